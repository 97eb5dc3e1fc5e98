/**
 * The signatures that the traitors of a run have collected. A run only lists the messages to traitors,
 * so that it can be rewound. They are read when a lie or a twin's message is verified.
 */
import type { SignedValue } from "../../../model/byzantine/signatures.ts";
import { canForge } from "../../../semantics/adversary/forgeable.ts";
import { type Knowledge, revealedBy } from "../../../semantics/adversary/knowledge.ts";
import type { Interned } from "../../../semantics/network/envelopes.ts";

/** The messages that loyal nodes have sent to traitors, as a linked list from the latest back. */
export interface Overheard {
  readonly envelope: number;
  readonly before: Overheard | null;
}

export class Collection {
  readonly #interned: Interned;
  /** The memo of `revealedBy`, by message. */
  readonly #revealed = new Map<number, readonly SignedValue[]>();
  #known = new Map<string, SignedValue>();
  #bySchema: object[][] = [];
  /** The messages from which `#known` and `#bySchema` have been collected. */
  #read: Overheard | null = null;
  /** The events of the messages that `#traitors` can make from `#known`. A broadcast has one event. */
  #forgeable = new WeakSet<object>();
  #traitors: ReadonlySet<number> | null = null;

  constructor(interned: Interned) {
    this.#interned = interned;
  }

  /** Returns the signed values in some messages. The result is valid until a call with other ones. */
  knowledgeOf(overheard: Overheard | null): Knowledge {
    const unread: number[] = [];
    let link = overheard;
    for (; link !== null && link !== this.#read; link = link.before) unread.push(link.envelope);
    if (link !== this.#read) {
      this.#known = new Map();
      this.#bySchema = [];
      this.#traitors = null;
    }
    this.#read = overheard;

    const { keyOf } = this.#interned.instance.signatures;
    for (const envelope of unread.toReversed())
      for (const signed of this.#revealedBy(envelope)) {
        const key = keyOf(signed);
        if (this.#known.has(key)) continue;
        this.#known.set(key, signed);
        (this.#bySchema[signed.schema] ??= []).push(signed.value as object);
      }
    return this.#known;
  }

  /** Lists the collected values of one schema of `Signatures`, oldest first. */
  valuesOf(overheard: Overheard | null, schema: number): readonly object[] {
    this.knowledgeOf(overheard);
    return this.#bySchema[schema] ?? [];
  }

  canForge(overheard: Overheard | null, traitors: ReadonlySet<number>, envelope: number): boolean {
    const known = this.knowledgeOf(overheard);
    if (traitors !== this.#traitors) this.#forgeable = new WeakSet();
    this.#traitors = traitors;

    const event = this.#interned.envelopes.event(envelope);
    if (this.#forgeable.has(event)) return true;
    if (!canForge(this.#interned, traitors, envelope, (key) => known.has(key))) return false;
    this.#forgeable.add(event);
    return true;
  }

  #revealedBy(envelope: number): readonly SignedValue[] {
    return this.#revealed.getOrInsertComputed(envelope, () => revealedBy(this.#interned, envelope));
  }
}
