/**
 * The signatures that the traitors of a run have collected. Most runs seldom need them, so the
 * messages to traitors are only listed, and are read when a lie or a twin's message is verified.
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
  /** The memo of what can be learnt from a message, with the keys of these values. */
  readonly #lessons = new Map<number, readonly (readonly [string, SignedValue])[]>();
  #known = new Map<string, SignedValue>();
  #bySchema: object[][] = [];
  #read: Overheard | null = null;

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
    const holdsKey = (key: string): boolean => this.knowledgeOf(overheard).has(key);
    return canForge(this.#interned, traitors, envelope, holdsKey);
  }

  #lessonsOf(envelope: number) {
    const { instance, envelopes } = this.#interned;
    const { signatures } = instance;
    return getOrCreate(this.#lessons, envelope, () => {
      const within = signatures.within(envelopes.type(envelope).shape, envelopes.event(envelope));
      return derivableFrom(signatures, within).map(
        (signed) => [signatures.keyOf(signed), signed] as const,
      );
    });
  }
}
