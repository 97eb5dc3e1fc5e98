/**
 * The Byzantine adversary: computes the sets of messages ("menus") that a traitor can send to a
 * node. They are derived from the message schemas, so models need not define them.
 */
import { cached } from "../../base/collections.ts";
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
  /** The messages that a Byzantine node can forge, in the fixed order of an inbox. */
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

export type ForgeryLister = typeof forgeriesBy;

export type AdversaryMenus = Journalled & Pick<Menus, "menu" | "menuOf" | "widths">;

export class Menus implements Journalled {
  /**
   * Called for each new menu (list of messages that a traitor can send), to record it in the
   * checkpoint. Menus are numbered as they are created, and the memo `MenuEffects` stores those
   * numbers. So a resumed search must recreate the menus in the same order.
   */
  onEntry: Journalled["onEntry"] = null;
  /**
   * Per role and message type, such as `server.Vote`, the maximum number of payloads that a
   * Byzantine node could choose from so far.
   */
  readonly widths = new Map<string, number>();
  readonly #instance: Instance;
  readonly #envelopes: EnvelopeTable;
  readonly #list: ForgeryLister;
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
   * Ensures that equal sets of forgeable messages share one `Menu` object. It is keyed by the list
   * of forgeable payloads, then by sender, receiver, message type and round.
   */
  readonly #menusByForgeries = new Map<readonly Forgery[], Map<string, Menu>>();
  /** Per message type, the schemas of the signed values that it can contain. */
  readonly #schemasIn = cached(({ shape }: MessageType) => {
    const { signatures } = this.#instance;
    return new Set(signedShapesIn(shape).flatMap((signed) => signatures.schemasOf(signed)));
  });

  constructor(instance: Instance, envelopes: EnvelopeTable, list: ForgeryLister = forgeriesBy) {
    this.#list = list;
    this.#instance = instance;
    this.#envelopes = envelopes;
  }

  /** Returns the messages of all types that a traitor can forge for a node. */
  menu(receiver: Node, speaker: Speaker): Menu {
    const size = this.#size;
    const menu = this.#lookUpMenu(receiver, speaker);
    const { sender, round, traitors, known } = speaker;
    if (this.#size > size)
      this.onEntry?.([receiver.index, sender, round, traitors.size, ...traitors, ...known]);
    return menu;
  }

  restore([receiver, sender, round, count, ...known]: MemoEntry): void {
    const traitors = new Set(known.splice(0, count));
    this.menu(this.#instance.nodes[receiver!]!, {
      sender: sender!,
      round: round!,
      traitors,
      known,
    });
  }

  /**
   * Returns the messages of one type that a Byzantine node can forge. Of the signatures it has
   * collected, only those that the type can contain matter.
   */
  menuOf(receiver: Node, tag: number, speaker: Speaker): Menu {
    const schemas = this.#schemasIn(receiver.receives[tag]!);
    const isRelevant = (signature: number): boolean =>
      schemas.has(this.#envelopes.known(signature).schema);
    const { sender, round, traitors, known } = speaker;
    return this.#lookUpMenu(
      receiver,
      { sender, round, traitors, known: known.filter(isRelevant) },
      tag,
    );
  }

  #lookUpMenu(receiver: Node, speaker: Speaker, tag?: number): Menu {
    const { sender, round, traitors, known } = speaker;
    const key = [sender, receiver.index, tag ?? -1, round];
    // The set of traitors and their collected signatures belong to the key only if the model has
    // signatures. Otherwise they do not affect what can be forged.
    if (!this.#instance.signatures.isEmpty) key.push(...traitors, -1, ...known);
    const id = this.#keys.intern(key);
    return (this.#menus[id] ??= this.#internMenu(receiver, speaker, key.slice(0, 4).join(), tag));
  }

  #internMenu(receiver: Node, speaker: Speaker, linkKey: string, tag?: number): Menu {
    const { sender, round } = speaker;
    const forgeries = this.#forgeriesFor(receiver, speaker, tag);
    const byLink = this.#menusByForgeries.getOrInsertComputed(forgeries, () => new Map());
    const found = byLink.get(linkKey);
    if (found !== undefined) return found;

    if (byLink.size === 0) this.#noteWidths(receiver, forgeries);
    const offers = forgeries.map((forgery) => ({
      envelope: this.#envelopes.intern(sender, receiver.index, forgery.tag, forgery.payload, round),
      slot: forgery.slot,
    }));
    const menu = { key: this.#size++, offers };
    byLink.set(linkKey, menu);
    return menu;
  }

  #noteWidths({ receives }: Node, forgeries: readonly Forgery[]): void {
    for (const [at, { name }] of receives.entries()) {
      const { length } = forgeries.filter(({ tag }) => tag === at);
      this.widths.set(name, Math.max(length, this.widths.get(name) ?? 0));
    }
  }

  #forgeriesFor(receiver: Node, { traitors, known }: Speaker, tag?: number): readonly Forgery[] {
    const derive = (): readonly Forgery[] => {
      const collected = known.map((signature) => this.#envelopes.known(signature));
      return this.#list(traitors, collected, this.#instance, receiver, tag);
    };
    // Without a `tag`, the caller wants forged messages of all types, which happens only for
    // synchronous models. There, each collected signature is interned once per receiver. So the ids
    // in `known`, which are part of the key, differ between receivers, and caching would not help.
    if (tag === undefined) return derive();
    const name = [receiver.role, tag, ...traitors, "", ...known].join(" ");
    return this.#forgeries.getOrInsertComputed(name, derive);
  }
}
