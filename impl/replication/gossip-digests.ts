/**
 * Gossip without I/O: every site writes a small state of its own, such as its address and its load,
 * and learns those of all others. States are compared by digests, as in section 3.2 of van Renesse
 * et al., "Efficient Reconciliation and Flow Control for Anti-Entropy Protocols" (2008).
 *
 * A host calls `beat` at regular intervals, then `ask` with a peer that it has drawn, and hands
 * each message that arrives to `receive`. Messages may be lost, late, or arrive twice. A site that
 * starts again has forgotten its versions, and needs a new number. If one stops before its last
 * change of a key has left it, the others may keep different older values of that key.
 */
import { type Addressed, NOTHING, type Output, send } from "../output.ts";

/** The last version that a site knows of each site, by number. */
export type Digest = readonly number[];

/** A site numbers its changes from 1 on. */
export interface Change {
  readonly site: number;
  readonly key: string;
  readonly value: string;
  readonly version: number;
}

export type Content =
  | { readonly kind: "ask"; readonly digest: Digest }
  | { readonly kind: "answer"; readonly digest: Digest; readonly changes: readonly Change[] }
  | { readonly kind: "news"; readonly changes: readonly Change[] };

export type Message = Addressed & Content;

export interface Options {
  /** The number of changes of each site that one message has at most. */
  readonly room: number;
  /** The number of own heartbeats without news of a site after which it is suspected. */
  readonly patience: number;
}

/** The key that `beat` writes. */
export const HEARTBEAT = "heartbeat";

/** All that is known of a site. */
interface Known {
  version: number;
  silence: number;
  /** The last change of each key, the oldest first. */
  readonly changes: Map<string, Change>;
}

export class Gossip {
  readonly #self: number;
  readonly #options: Options;
  readonly #sites: readonly Known[];

  constructor(self: number, sites: number, options: Options) {
    this.#self = self;
    this.#options = options;
    this.#sites = Array.from({ length: sites }, () => ({
      version: 0,
      silence: 0,
      changes: new Map(),
    }));
  }

  get changes(): readonly Change[] {
    return this.#sites.flatMap(({ changes }) => [...changes.values()]);
  }

  /** The number of own heartbeats since there was news of a site. */
  silenceOf(site: number): number {
    return this.#sites[site]?.silence ?? 0;
  }

  /** A suspicion may be wrong, and ends with the next news of the site. */
  isSuspected(site: number): boolean {
    return this.silenceOf(site) >= this.#options.patience;
  }

  write(key: string, value: string): void {
    const version = this.#sites[this.#self]!.version + 1;
    this.#keep({ site: this.#self, key, value, version });
  }

  beat(): void {
    for (const known of this.#sites) known.silence++;
    this.write(HEARTBEAT, "");
  }

  ask(peer: number): Output<Message> {
    return send({ to: [peer], kind: "ask", digest: this.#digest() });
  }

  receive(from: number, content: Content): Output<Message> {
    if (!this.#isPeer(from)) return NOTHING;
    if (content.kind === "ask") return this.#answer(from, content.digest);
    for (const change of content.changes) this.#learn(change);
    if (content.kind === "news") return NOTHING;
    const changes = this.#changesAfter(content.digest);
    return changes.length === 0 ? NOTHING : send({ to: [from], kind: "news", changes });
  }

  #answer(from: number, theirs: Digest): Output<Message> {
    const digest = this.#digest();
    if (digest.every((version, site) => version === theirs[site])) return NOTHING;
    return send({ to: [from], kind: "answer", digest, changes: this.#changesAfter(theirs) });
  }

  #digest(): Digest {
    return this.#sites.map(({ version }) => version);
  }

  /**
   * A digest claims all changes up to its versions. So where there is no room for all, the oldest
   * go first: a later one alone would hide them for ever.
   */
  #changesAfter(digest: Digest): readonly Change[] {
    return this.#sites.flatMap(({ changes }, site) => {
      const isNews = ({ version }: Change): boolean => version > (digest[site] ?? 0);
      return [...changes.values()].filter(isNews).slice(0, this.#options.room);
    });
  }

  /** Ignores what others say of this site, and what it has heard before. */
  #learn(change: Change): void {
    if (this.#isPeer(change.site) && change.version > this.#sites[change.site]!.version)
      this.#keep(change);
  }

  #keep(change: Change): void {
    const known = this.#sites[change.site]!;
    known.version = change.version;
    known.silence = 0;
    // Moves it to the end, so that changes stay in the order of their versions.
    known.changes.delete(change.key);
    known.changes.set(change.key, change);
  }

  #isPeer(site: number): boolean {
    return site !== this.#self && this.#sites[site] !== undefined;
  }
}
