/**
 * The adversary: what a traitor may say to a node. Menus are derived from the schemas of the
 * messages, so models need not describe them.
 */
import type { Instance, Message, Node } from "../../model/instance.ts";
import type { EnvelopeTable } from "../network/envelopes.ts";
import type { Forgery } from "./forgeries.ts";
import { forgeriesBy } from "./signing.ts";

/** A menu: the messages that a traitor may send to one reader in one round. */
export interface Menu {
  /** Identifies the menu: two that differ in any offer have different keys. Memos rely on this. */
  readonly key: number;
  /** The messages, in reading order. A traitor may send any subset. */
  readonly offers: readonly Offer[];
}

interface Offer {
  readonly envelope: number;
  /** The key of its slot. Messages of one slot replace each other. */
  readonly slot: string;
}

/** A traitor that speaks to a node. */
export interface Speaker {
  readonly sender: number;
  /** The round in which it is heard; 0 outside rounds. */
  readonly round: number;
  readonly traitors: ReadonlySet<number>;
  /** The signed values that they have by then, as envelopes. */
  readonly known: readonly number[];
}

export interface Adversary {
  menu(reader: Node, speaker: Speaker): Menu;
  /** The messages of one tag. Of all signatures, only those that matter to it make a difference. */
  menuOf(reader: Node, tag: number, speaker: Speaker): Menu;
  /** For each message, by `role.Tag`, the most values that one menu so far has for it. */
  readonly widths: ReadonlyMap<string, number>;
}

export class Menus implements Adversary {
  readonly widths = new Map<string, number>();
  readonly #instance: Instance;
  readonly #envelopes: EnvelopeTable;
  #size = 0;
  /** By sender, reader, tag and round, and by whatever traitors can sign. */
  readonly #menus = new Map<string, Menu>();
  /** By role and tag of the reader, and by whatever traitors can sign. */
  readonly #forgeries = new Map<string, readonly Forgery[]>();
  /** For each list of forgeries, by sender, reader and round. */
  readonly #alike = new Map<readonly Forgery[], Map<string, Menu>>();
  /** For each message, the schemas of the signed values that may be in it. */
  readonly #schemas = new Map<Message, ReadonlySet<number>>();

  constructor(instance: Instance, envelopes: EnvelopeTable) {
    this.#instance = instance;
    this.#envelopes = envelopes;
  }

  menu(reader: Node, speaker: Speaker): Menu {
    return this.#known(reader, speaker);
  }

  menuOf(reader: Node, tag: number, speaker: Speaker): Menu {
    const schemas = this.#schemasIn(reader.receives[tag]!);
    const matters = (one: number): boolean => schemas.has(this.#envelopes.knownSchema(one));
    return this.#known(reader, { ...speaker, known: speaker.known.filter(matters) }, tag);
  }

  #known(reader: Node, speaker: Speaker, tag?: number): Menu {
    const { sender, round, traitors, known } = speaker;
    // Oral messages do not depend on what traitors have heard.
    const signed = this.#instance.signatures.isEmpty ? [] : [...traitors, "", ...known];
    const place = [sender, reader.index, tag, round].join(" ");
    const name = [place, ...signed].join(" ");
    const menu = this.#menus.get(name) ?? this.#menuOf(reader, speaker, place, tag);
    this.#menus.set(name, menu);
    return menu;
  }

  #menuOf(reader: Node, speaker: Speaker, place: string, tag?: number): Menu {
    const { sender, round } = speaker;
    const forgeries = this.#forgeriesFor(reader, speaker, tag);
    const alike = this.#alike.get(forgeries) ?? new Map<string, Menu>();
    this.#alike.set(forgeries, alike);
    const found = alike.get(place);
    if (found !== undefined) return found;
    if (alike.size === 0) this.#noteWidths(reader, forgeries);
    const offers = forgeries.map((forgery) => ({
      envelope: this.#envelopes.intern(sender, reader.index, forgery.tag, forgery.payload, round),
      slot: forgery.slot,
    }));
    const menu = { key: this.#size++, offers };
    alike.set(place, menu);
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
    // In rounds, each reader has ids of its own for what traitors know.
    if (tag === undefined) return derive();
    const name = [reader.role, tag, ...traitors, "", ...known].join(" ");
    const forgeries = this.#forgeries.get(name) ?? derive();
    this.#forgeries.set(name, forgeries);
    return forgeries;
  }

  #schemasIn(message: Message): ReadonlySet<number> {
    const known = this.#schemas.get(message);
    if (known !== undefined) return known;
    const schemas = new Set(this.#instance.signatures.schemasWithin(message.shape));
    this.#schemas.set(message, schemas);
    return schemas;
  }
}
