/** One site in Bracha's broadcast. Only a site's first message of each kind counts. */
import { Schema as S, Text } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { NOTHING, type Step, send } from "../../step.ts";

export type Value = string;

export const Content = S.Struct({ kind: S.Literal("initial", "echo", "ready"), value: Text });
export type Content = typeof Content.Type;

export type Message = Addressed & Content;

export interface Group {
  /** The number of nodes, which are numbered from 0. */
  readonly sites: number;
  /** The node that originates the broadcast. */
  readonly source: number;
  /** The maximum number of Byzantine nodes, f. */
  readonly faulty: number;
}

/** Tallies votes, keeping only the first vote of each node. */
class Poll {
  readonly #votes = new Map<number, Value>();
  #isOver = false;

  get votes(): ReadonlyMap<number, Value> {
    return this.#votes;
  }

  /** Records a vote. Returns the number of votes for its value, or 0 if the vote is ignored. */
  cast(site: number, value: Value): number {
    if (this.#isOver || this.#votes.has(site)) return 0;
    this.#votes.set(site, value);
    return [...this.#votes.values()].filter((vote) => vote === value).length;
  }

  close(): void {
    this.#isOver = true;
    this.#votes.clear();
  }
}

export class ReliableBroadcast {
  readonly #self: number;
  readonly #group: Group;
  readonly #others: readonly number[];
  readonly #echoes = new Poll();
  readonly #readies = new Poll();
  #echoed: Value | null = null;
  #ready: Value | null = null;
  #delivered: Value | null = null;

  constructor(self: number, group: Group) {
    this.#self = self;
    this.#group = group;
    const everyone = Array.from({ length: group.sites }, (_, site) => site);
    this.#others = everyone.filter((site) => site !== self);
  }

  /** The value that this node has echoed in Bracha's broadcast; null if none yet. */
  get echoed(): Value | null {
    return this.#echoed;
  }

  /** The value for which this node sent Bracha's `ready`, the only one it can deliver; or null. */
  get ready(): Value | null {
    return this.#ready;
  }

  /** The delivered value of the broadcast; null until delivery. */
  get delivered(): Value | null {
    return this.#delivered;
  }

  /**
   * The received votes that still matter in Bracha's broadcast: echoes until this node sends
   * `ready`, readies until it delivers.
   */
  get votes(): Readonly<Record<"echoes" | "readies", ReadonlyMap<number, Value>>> {
    return { echoes: this.#echoes.votes, readies: this.#readies.votes };
  }

  /** Starts the broadcast at the source. A second call is ignored. */
  broadcast(value: Value): Step<Message> {
    if (this.#self !== this.#group.source || this.#echoed !== null) return NOTHING;
    return send(this.#multicast("initial", value), ...this.#echo(value));
  }

  receive(from: number, { kind, value }: Content): Step<Message> {
    if (!this.#others.includes(from)) return NOTHING;
    if (kind === "echo") return send(...this.#countEcho(from, value));
    if (kind === "ready") return send(...this.#countReady(from, value));
    const isFirst = from === this.#group.source && this.#echoed === null;
    return isFirst ? send(...this.#echo(value)) : NOTHING;
  }

  /** Repeats all messages so far to a site that may have missed them. */
  repeat(site: number): Step<Message> {
    const initial = this.#self === this.#group.source ? this.#echoed : null;
    const sent = [
      ["initial", initial],
      ["echo", this.#echoed],
      ["ready", this.#ready],
    ] as const;
    return send(
      ...sent.flatMap(([kind, value]) => (value === null ? [] : [{ to: [site], kind, value }])),
    );
  }

  #multicast(kind: Content["kind"], value: Value): Message {
    return { to: this.#others, kind, value };
  }

  #echo(value: Value): readonly Message[] {
    this.#echoed = value;
    return [this.#multicast("echo", value), ...this.#countEcho(this.#self, value)];
  }

  /**
   * Sends `ready` after more than (n + f) / 2 matching echoes. At most one value gets that many,
   * since a correct site echoes only once.
   */
  #countEcho(from: number, value: Value): readonly Message[] {
    const { sites, faulty } = this.#group;
    return 2 * this.#echoes.cast(from, value) > sites + faulty ? this.#sendReady(value) : [];
  }

  /** Amplification: sends `ready` after f + 1 readies, at least one of them from a correct site. */
  #countReady(from: number, value: Value): readonly Message[] {
    const { faulty } = this.#group;
    const readies = this.#readies.cast(from, value);
    if (readies > 2 * faulty) this.#deliver(value);
    return readies > faulty && this.#ready === null ? this.#sendReady(value) : [];
  }

  #sendReady(value: Value): readonly Message[] {
    this.#ready = value;
    this.#echoes.close();
    return [this.#multicast("ready", value), ...this.#countReady(this.#self, value)];
  }

  /** Delivers after 2f + 1 readies: f + 1 are from correct sites, so all correct sites follow. */
  #deliver(value: Value): void {
    this.#delivered = value;
    this.#readies.close();
  }
}
