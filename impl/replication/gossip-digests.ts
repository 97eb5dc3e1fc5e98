/**
 * Anti-entropy gossip without I/O: every site owns a small key-value state, such as its address and
 * load, and learns the states of all others. Sites reconcile by digests, as in section 3.2 of van
 * Renesse et al., "Efficient Reconciliation and Flow Control for Anti-Entropy Protocols" (2008).
 *
 * The host periodically calls `beat`, then `gossipWith` a random peer, and passes every incoming
 * message to `receive`. Messages may be lost, delayed or duplicated. A restarted site has lost its
 * versions and needs a new number. If a site crashes before sending its last change of a key, the
 * others may keep different older values of that key.
 */
import { type Addressed, NOTHING, type Step, send } from "../step.ts";

/** A version vector: the highest known version of each site, indexed by site number. */
export type Digest = readonly number[];

/** A write to one key of a site's gossiped state. Each site numbers its versions from 1. */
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
  /** The maximum number of key updates per originating node in one gossip message. */
  readonly maxChanges: number;
  /**
   * The number of local heartbeats without news of a node after which it is suspected to be down.
   */
  readonly suspectAfter: number;
}

/** The gossip key that each heartbeat writes. */
export const HEARTBEAT = "heartbeat";

/** The local copy of one node's gossiped key-value state. */
interface SiteState {
  version: number;
  silence: number;
  /** The latest change of each key, in version order. */
  readonly changes: Map<string, Change>;
}

export class Gossip {
  readonly #self: number;
  readonly #options: Options;
  readonly #sites: readonly SiteState[];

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

  /** Returns the number of local heartbeats since the last update from a node. */
  silenceOf(site: number): number {
    return this.#sites[site]?.silence ?? 0;
  }

  /** Whether the failure detector suspects a site. It may be wrong; the next update clears it. */
  isSuspected(site: number): boolean {
    return this.silenceOf(site) >= this.#options.suspectAfter;
  }

  write(key: string, value: string): void {
    const version = this.#sites[this.#self]!.version + 1;
    this.#keep({ site: this.#self, key, value, version });
  }

  beat(): void {
    for (const known of this.#sites) known.silence++;
    this.write(HEARTBEAT, "");
  }

  gossipWith(peer: number): Step<Message> {
    return send({ to: [peer], kind: "ask", digest: this.#digest() });
  }

  receive(from: number, content: Content): Step<Message> {
    if (!this.#isPeer(from)) return NOTHING;
    if (content.kind === "ask") return this.#handleDigest(from, content.digest);
    for (const change of content.changes) this.#learn(change);
    if (content.kind === "news") return NOTHING;
    const changes = this.#changesAfter(content.digest);
    return changes.length === 0 ? NOTHING : send({ to: [from], kind: "news", changes });
  }

  #handleDigest(from: number, theirs: Digest): Step<Message> {
    const digest = this.#digest();
    if (digest.every((version, site) => version === theirs[site])) return NOTHING;
    return send({ to: [from], kind: "answer", digest, changes: this.#changesAfter(theirs) });
  }

  #digest(): Digest {
    return this.#sites.map(({ version }) => version);
  }

  /**
   * Returns the updates newer than a peer's version vector. If they do not all fit, the oldest go
   * first: a version implies all lower ones, so a skipped update would never be requested again.
   */
  #changesAfter(digest: Digest): readonly Change[] {
    return this.#sites.flatMap(({ changes }, site) => {
      const isNewer = ({ version }: Change): boolean => version > (digest[site] ?? 0);
      return [...changes.values()].filter(isNewer).slice(0, this.#options.maxChanges);
    });
  }

  /** Applies a gossiped change, unless it is stale or concerns this site's own state. */
  #learn(change: Change): void {
    if (this.#isPeer(change.site) && change.version > this.#sites[change.site]!.version)
      this.#keep(change);
  }

  #keep(change: Change): void {
    const known = this.#sites[change.site]!;
    known.version = change.version;
    known.silence = 0;
    // Reinsert the key, so that the map stays in version order.
    known.changes.delete(change.key);
    known.changes.set(change.key, change);
  }

  #isPeer(site: number): boolean {
    return site !== this.#self && this.#sites[site] !== undefined;
  }
}
