/**
 * The Byzantine adversary: computes the sets of messages ("menus") that a traitor can send to a
 * node. They are derived from the message schemas, so models need not define them.
 */
import { getOrCreate, cached } from "../../base/collections.ts";
import type { MemoEntry, Journalled } from "../../base/journal.ts";
import { ListInterner } from "../../base/memory/list-interner.ts";
import type { Instance, MessageType, Node } from "../../model/instance.ts";
import { signedShapesIn } from "../../model/schema/shape.ts";
import type { EnvelopeTable } from "../network/envelopes.ts";
import type { Forgery } from "./forgeries.ts";
import { forgeriesBy } from "./signing.ts";

/** The messages that a Byzantine node can choose to send to one receiver in one round. */
export interface Menu {
  /**
   * A unique id of this set of forgeable messages, for use in memo keys: different sets have
   * different ids.
   */
  readonly key: number;
  /** The messages that a Byzantine node can forge, in delivery order. It may send any subset. */
  readonly offers: readonly Offer[];
}

interface Offer extends Pick<Forgery, "slot"> {
  readonly envelope: number;
}

/** A traitor as a sender, with the context that determines which messages it can forge. */
export interface Speaker {
  readonly sender: number;
  /** The round in which the message is received; 0 in asynchronous models. */
  readonly round: number;
  readonly traitors: ReadonlySet<number>;
  /** The signed values that traitors have collected so far, as interned ids. */
  readonly known: readonly number[];
}

export type AdversaryMenus = Journalled & Pick<Menus, "menu" | "menuOf" | "widths">;

export class Menus implements Journalled {
  /** Logs the menus of synchronous rounds, whose keys `MenuEffects` refers to. */
  onEntry: Journalled["onEntry"] = null;
  /**
   * Per role and message type, such as `server.Vote`, the maximum number of payloads that a
   * Byzantine node could choose from so far.
   */
  readonly widths = new Map<string, number>();
  readonly #instance: Instance;
  readonly #envelopes: EnvelopeTable;
  #size = 0;
  /**
   * Memo of the messages that a Byzantine node can send, keyed by sender, receiver, message type,
   * round and the signatures available to it.
   */
  readonly #menus: Menu[] = [];
  readonly #keys = new ListInterner();
  /**
   * Memo of forgeable messages, keyed by receiver role, tag and the signatures available to
   * traitors.
   */
  readonly #forgeries = new Map<string, readonly Forgery[]>();
  /**
   * Shares equal sets of messages that a Byzantine node can send: keyed by the list of forgeable
   * messages, then by sender, receiver, message type and round.
   */
  readonly #menusByForgeries = new Map<readonly Forgery[], Map<string, Menu>>();
  /** Per message type, the schemas of the signed values that it can contain. */
  readonly #schemasIn = cached(({ shape }: MessageType) => {
    const { signatures } = this.#instance;
    return new Set(signedShapesIn(shape).flatMap((signed) => signatures.schemasOf(signed)));
  });

  constructor(instance: Instance, envelopes: EnvelopeTable) {
    this.#instance = instance;
    this.#envelopes = envelopes;
  }

  menu(reader: Node, speaker: Speaker): Menu {
    const size = this.#size;
    const menu = this.#known(reader, speaker);
    const { sender, round, traitors, known } = speaker;
    if (this.#size > size)
      this.onEntry?.([reader.index, sender, round, traitors.size, ...traitors, ...known]);
    return menu;
  }

  restore([reader, sender, round, count, ...known]: MemoEntry): void {
    const traitors = new Set(known.splice(0, count));
    this.menu(this.#instance.nodes[reader!]!, { sender: sender!, round: round!, traitors, known });
  }

  /**
   * Returns the messages of one type that a Byzantine node can forge. Of the signatures it has
   * collected, only those that the type can contain matter.
   */
  menuOf(reader: Node, tag: number, speaker: Speaker): Menu {
    const schemas = this.#schemasIn(reader.receives[tag]!);
    const matters = (one: number): boolean => schemas.has(this.#envelopes.known(one).schema);
    const { sender, round, traitors, known } = speaker;
    return this.#known(reader, { sender, round, traitors, known: known.filter(matters) }, tag);
  }

  #known(reader: Node, speaker: Speaker, tag?: number): Menu {
    const { sender, round, traitors, known } = speaker;
    const key = [sender, reader.index, tag ?? -1, round];
    // Without signatures, the forgeable messages do not depend on what traitors have received.
    if (!this.#instance.signatures.isEmpty) key.push(...traitors, -1, ...known);
    const number = this.#keys.intern(key);
    return (this.#menus[number] ??= this.#menuOf(reader, speaker, key.slice(0, 4).join(), tag));
  }

  #menuOf(reader: Node, speaker: Speaker, place: string, tag?: number): Menu {
    const { sender, round } = speaker;
    const forgeries = this.#forgeriesFor(reader, speaker, tag);
    const byLink = getOrCreate(this.#menusByForgeries, forgeries, () => new Map());
    const found = byLink.get(place);
    if (found !== undefined) return found;
    if (byLink.size === 0) this.#noteWidths(reader, forgeries);
    const offers = forgeries.map((forgery) => ({
      envelope: this.#envelopes.intern(sender, reader.index, forgery.tag, forgery.payload, round),
      slot: forgery.slot,
    }));
    const menu = { key: this.#size++, offers };
    byLink.set(place, menu);
    return menu;
  }

  #noteWidths({ receives }: Node, forgeries: readonly Forgery[]): void {
    for (const [at, { name }] of receives.entries()) {
      const { length } = forgeries.filter(({ tag }) => tag === at);
      this.widths.set(name, Math.max(length, this.widths.get(name) ?? 0));
    }
  }

  #forgeriesFor(reader: Node, { traitors, known }: Speaker, tag?: number): readonly Forgery[] {
    const derive = (): readonly Forgery[] => {
      const has = known.map((one) => this.#envelopes.known(one));
      return forgeriesBy(traitors, has, this.#instance, reader, tag);
    };
    // Not memoised: in synchronous models, the ids of collected signatures differ per receiver.
    if (tag === undefined) return derive();
    const name = [reader.role, tag, ...traitors, "", ...known].join(" ");
    return getOrCreate(this.#forgeries, name, derive);
  }
}
