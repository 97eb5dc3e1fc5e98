/**
 * One site's knowledge of all states, and the exchange of digests. If a site crashes before sending
 * its last change of a key, the others may keep different older values of that key.
 */
import type { Addressed } from "../../core.ts";
import { NOTHING, type Step, send } from "../../step.ts";
import type { Change, Content, Digest } from "./values.ts";

type Message = Addressed & Content;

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
  generation: number;
  version: number;
  silence: number;
  /** The latest change of each key, in version order. */
  readonly changes: Map<string, Change>;
}

/** Orders versions by generation first. One that a digest lacks is the lowest. */
const compare = (
  one: Digest[number],
  other: Digest[number] = { generation: 1, version: 0 },
): number => one.generation - other.generation || one.version - other.version;

export class Gossip {
  readonly #self: number;
  readonly #options: Options;
  readonly #sites: readonly SiteState[];

  constructor(self: number, generation: number, sites: number, options: Options) {
    this.#self = self;
    this.#options = options;
    this.#sites = Array.from({ length: sites }, (_, site) => ({
      generation: site === self ? generation : 1,
      version: 0,
      silence: 0,
      changes: new Map(),
    }));
  }

  get changes(): readonly Change[] {
    return this.#sites.flatMap(({ changes }) => [...changes.values()]);
  }

  get digest(): Digest {
    return this.#sites.map(({ generation, version }) => ({ generation, version }));
  }

  read(site: number, key: string): string | null {
    return this.#sites[site]?.changes.get(key)?.value ?? null;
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
    const { generation, version } = this.#sites[this.#self]!;
    this.#keep({ site: this.#self, key, value, generation, version: version + 1 });
  }

  beat(): void {
    for (const known of this.#sites) known.silence++;
    this.write(HEARTBEAT, "");
  }

  gossipWith(peer: number): Step<Message> {
    return send({ to: [peer], kind: "ask", digest: this.digest });
  }

  receive(from: number, content: Content): Step<Message> {
    if (!this.#isPeer(from)) return NOTHING;
    if (content.kind === "ask") return this.#handleDigest(from, content.digest);
    // Changes for the digest of an earlier generation would leave a gap in what this one knows.
    if (content.generation !== this.#sites[this.#self]!.generation) return NOTHING;
    for (const change of content.changes) this.#learn(change);
    if (content.kind === "news") return NOTHING;
    const missing = this.#missingIn(content.digest, from);
    return missing.changes.length === 0 ? NOTHING : send({ to: [from], kind: "news", ...missing });
  }

  #handleDigest(from: number, theirs: Digest): Step<Message> {
    const { digest } = this;
    if (digest.every((stamp, site) => compare(stamp, theirs[site]) === 0)) return NOTHING;
    return send({ to: [from], kind: "answer", digest, ...this.#missingIn(theirs, from) });
  }

  #missingIn(digest: Digest, of: number) {
    return { changes: this.#changesAfter(digest), generation: digest[of]?.generation ?? 1 };
  }

  /**
   * Returns the updates newer than a peer's version vector. If they do not all fit, the oldest go
   * first: a version implies all lower ones, so a skipped update would never be requested again.
   */
  #changesAfter(digest: Digest): readonly Change[] {
    return this.#sites.flatMap(({ changes }, site) => {
      const isNewer = (change: Change): boolean => compare(change, digest[site]) > 0;
      return [...changes.values()].filter(isNewer).slice(0, this.#options.maxChanges);
    });
  }

  /** Applies a gossiped change, unless it is stale or concerns this site's own state. */
  #learn(change: Change): void {
    if (this.#isPeer(change.site) && compare(change, this.#sites[change.site]) > 0)
      this.#keep(change);
  }

  #keep(change: Change): void {
    const known = this.#sites[change.site]!;
    if (change.generation > known.generation) known.changes.clear();
    known.generation = change.generation;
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
