/**
 * The signatures that the traitors of a run have collected. A run only lists the messages to traitors,
 * so that it can be rewound. They are read when a lie or a twin's message is verified.
 */
import { getOrCreate } from "../../../base/collections.ts";
import type { SignedValue } from "../../../model/byzantine/signatures.ts";
import { canForge } from "../../../semantics/adversary/forgeable.ts";
import { derivableFrom, type Knowledge } from "../../../semantics/adversary/knowledge.ts";
import type { Interned } from "../../../semantics/network/envelopes.ts";

/** The messages that loyal nodes have sent to traitors, as a linked list from the latest back. */
export interface Overheard {
  readonly envelope: number;
  readonly before: Overheard | null;
}

export class Collection {
  readonly #interned: Interned;
  /** The memo of what can be learnt from the event of a message, with the keys of these values. */
  readonly #lessons = new WeakMap<object, readonly (readonly [string, SignedValue])[]>();
  #known = new Map<string, SignedValue>();
  #bySchema: object[][] = [];
  #read: Overheard | null = null;
  /** The events of the messages that `#traitors` can make from `#known`. A broadcast has one event. */
  #forgeable = new WeakSet<object>();
  #traitors: ReadonlySet<number> | null = null;

  constructor(interned: Interned) {
    this.#interned = interned;
  }

  /** The result is valid until the next call with other messages. */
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

    for (const envelope of unread.toReversed())
      for (const [key, signed] of this.#lessonsOf(envelope)) {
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

  #lessonsOf(envelope: number) {
    const { instance, envelopes } = this.#interned;
    const { signatures } = instance;
    const event = envelopes.event(envelope);
    return getOrCreate(this.#lessons, event, () => {
      const within = signatures.within(envelopes.type(envelope).shape, event);
      return derivableFrom(signatures, within).map(
        (signed) => [signatures.keyOf(signed), signed] as const,
      );
    });
  }
}
