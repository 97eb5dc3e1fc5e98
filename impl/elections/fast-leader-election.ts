/**
 * ZooKeeper's Fast Leader Election alone, among servers whose logs do not change. The founding
 * nodes vote, and all others observe. Two servers may believe that they lead, but only one has a
 * quorum: what the leader does must be safe anyway, as ZAB is.
 */
import { match } from "ts-pattern";
import {
  codecOf,
  Natural,
  NO_VALUES,
  optionsOf,
  Positive,
  Schema as S,
  variant,
} from "../codec.ts";
import { after, type Boot, type Core, type Input, type Output, type Protocol } from "../core.ts";
import { Waiting } from "../parts/waiting.ts";
import { OutputBuilder } from "../output-builder.ts";
import { DEFAULT_WAITS, Elector } from "./fast-leader-election/elector.ts";
import { Notification } from "./fast-leader-election/values.ts";
import { Quorums } from "./quorums.ts";

export type { LogEnd, Notification, Vote } from "./fast-leader-election/values.ts";
export { Elector, Quorums };

const Options = S.Struct({
  /** Where this server's log ends. The newest log wins, and then the highest number. */
  epoch: Natural,
  zxid: S.BigIntFromSelf.pipe(S.betweenBigInt(0n, 2n ** 64n - 1n)),
  /** By node number, for hierarchical quorums. Default: 1 for each. */
  weights: S.Array(Natural),
  groups: S.Array(Natural),
  /** The milliseconds to wait for a better vote, and the limit of the backoff. As in ZooKeeper. */
  finalizeWait: Positive,
  retryMax: Positive,
  /**
   * The milliseconds between the notifications with which a leader and its followers monitor each
   * other. Default: 100. With null, only the request `look` starts an election, even the first.
   */
  heartbeat: S.NullOr(Positive),
});
export type FastLeaderElectionOptions = typeof Options.Type;

const DEFAULTS: FastLeaderElectionOptions = {
  ...DEFAULT_WAITS,
  epoch: 0,
  zxid: 0n,
  weights: [],
  groups: [],
  heartbeat: 100,
};

/** The heartbeats within which a server must hear from its leader, or a leader from a quorum. */
const HEARTBEATS_PER_CHECK = 5;

/** Both are done once this server knows a leader, whose number is the result. */
const Request = S.Union(
  variant("leader", {}),
  /** Starts the next election, unless one is running. */
  variant("look", {}),
);

export interface FastLeaderElectionTypes {
  readonly message: Notification;
  readonly record: never;
  readonly request: typeof Request.Type;
  readonly result: number;
}
type T = FastLeaderElectionTypes;

export class ElectionNode implements Core<T> {
  readonly elector: Elector;
  readonly #self: number;
  readonly #quorums: Quorums;
  readonly #options: FastLeaderElectionOptions;
  readonly #output = new OutputBuilder<T>();
  readonly #waiting = new Waiting<number>();
  /** The servers that have named the same leader as this one since the last check. */
  readonly #agreeing = new Set<number>();
  #heartbeats = 0;

  /** @throws RangeError if no voter has a weight */
  constructor({ self, peers }: Boot<T>, options: FastLeaderElectionOptions) {
    const { weights, groups, heartbeat } = options;
    const shareOf = (sid: number) => ({ weight: weights[sid] ?? 1, group: groups[sid] ?? 1 });
    this.#quorums = new Quorums(new Map(peers.map((sid) => [sid, shareOf(sid)])));
    if (!this.#quorums.isQuorum(peers)) throw new RangeError("a voter must have a weight");
    this.#self = self;
    this.#options = options;
    this.elector = new Elector(self, this.#quorums, options);
    if (heartbeat === null) return;
    this.#output.add({ timers: [after("heartbeat", heartbeat)] });
    this.#look();
  }

  view() {
    const { state, round, leader } = this.elector;
    return { role: state, round, leader };
  }

  take(input: Input<T>): Output<T> {
    const { elector } = this;
    match(input)
      .with({ kind: "message" }, ({ from, message }) => this.#receive(from, message))
      .with({ kind: "timer", name: "election" }, () => this.#output.add(elector.elapse()))
      .with({ kind: "timer", name: "heartbeat" }, () => this.#beat())
      .with({ kind: "request" }, ({ id, request }) => {
        if (request.kind === "look" && elector.state !== "looking") this.#look();
        this.#output.add({ events: this.#waiting.add(id) });
      })
      .with({ kind: "link", up: true }, ({ peer }) => {
        if (elector.state === "looking") this.#output.add(elector.notify([peer]));
      })
      .with({ kind: "timer" }, { kind: "link" }, { kind: "synced" }, { kind: "flush" }, () => {})
      .exhaustive();
    this.#output.add({ events: this.#waiting.answers(elector.leader) });
    return this.#output.take();
  }

  #look(): void {
    const { epoch, zxid } = this.#options;
    this.#heartbeats = 0;
    this.#agreeing.clear();
    this.#output.add(this.elector.look({ epoch, zxid }));
  }

  #receive(from: number, notification: Notification): void {
    const { elector } = this;
    const reaction = elector.receive(from, notification);
    const { state, vote } = notification;
    if (state !== "looking" && vote.leader === elector.leader && this.#quorums.isVoter(from))
      this.#agreeing.add(from);
    // Voters answer whatever an observer sends, so its own answers would never end. It polls.
    const polls = this.#options.heartbeat !== null && !this.#quorums.isVoter(this.#self);
    this.#output.add(polls ? { timers: reaction.timers } : reaction);
  }

  #beat(): void {
    const { leader } = this.elector;
    const { heartbeat } = this.#options;
    const self = this.#self;
    if (heartbeat === null) return;
    this.#output.add({ timers: [after("heartbeat", heartbeat)] });
    if (leader === null) return;
    const others = this.#quorums.voters.filter((sid) => sid !== self);
    this.#output.add(this.elector.notify(leader === self ? others : [leader]));
    if (++this.#heartbeats % HEARTBEATS_PER_CHECK !== 0) return;
    const agreeing = [self, ...this.#agreeing];
    this.#agreeing.clear();
    if (leader === self ? !this.#quorums.isQuorum(agreeing) : !agreeing.includes(leader))
      this.#look();
  }
}

const codecs = { message: codecOf(Notification), record: NO_VALUES, request: codecOf(Request) };

/** @throws TypeError for an option that is unknown or wrong */
export default function fastLeaderElection(
  given: Partial<FastLeaderElectionOptions> = {},
): Protocol<T, ElectionNode> {
  const name = "fast-leader-election";
  const options = optionsOf(name, Options, DEFAULTS, given);
  return {
    name,
    links: "lossy",
    codecs,
    start: (boot) => {
      const core = new ElectionNode(boot, options);
      return { core, output: core.take({ kind: "flush" }) };
    },
  };
}
