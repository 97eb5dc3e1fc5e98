/**
 * Single-decree Paxos: Lamport, "Paxos Made Simple" (2001). The nodes choose one value, once. In
 * phase 1, a quorum of acceptors promise a proposer to reject lower ballots, and report what they
 * have accepted. In phase 2, it proposes the reported value of the highest ballot, or its own if
 * there is none. A value is chosen once a quorum has accepted it in one ballot.
 *
 * Invariant: if a value is chosen in a ballot, every proposal of a higher ballot has that value. It
 * holds because each quorum of phase 1 intersects each quorum of phase 2.
 *
 * Example: of the acceptors A, B and C, the first two accept "x" in ballot 1. A proposer of "y"
 * gets promises for ballot 2 from B and C. B reports "x", so ballot 2 proposes "x" too.
 *
 * Any node takes the request `propose`, and responds with the chosen value, which may be another's.
 * It repeats the request (timer `retry`) until then. A request makes each proposer start a ballot
 * after a random, growing delay (timer `ballot`).
 */
import { match } from "ts-pattern";
import {
  codecOf,
  Natural,
  optionsOf,
  Positive,
  Schema as S,
  TextOrBytes,
  variant,
} from "../codec.ts";
import {
  after,
  type Boot,
  type Core,
  type Input,
  type Output,
  type Protocol,
  refused,
} from "../core.ts";
import { OutputBuilder } from "../output-builder.ts";
import { Founding, foundingOf } from "../parts/founding.ts";
import { Waiting } from "../parts/waiting.ts";
import type { Step } from "../step.ts";
import {
  Acceptor,
  AcceptorRecord,
  Client,
  type Cluster,
  Content,
  Learner,
  type Message,
  Proposer,
  type Value,
} from "./paxos/roles.ts";

export { Acceptor, Client, Learner, Proposer };
export type { Cluster, Content, Value };
export type { Proposal } from "./paxos/roles.ts";

const DiskRecord = S.Union(
  Founding,
  variant("proposer", { ballot: Natural }),
  variant("acceptor", AcceptorRecord.fields),
);
type DiskRecord = typeof DiskRecord.Type;

const Request = variant("propose", { value: TextOrBytes });

export interface PaxosTypes {
  readonly message: Content;
  readonly record: DiskRecord;
  readonly request: typeof Request.Type;
  readonly result: Value;
}

const Nodes = S.NullOr(S.NonEmptyArray(Natural));

const Options = S.Struct({
  /** The nodes in each role; null for all. Learners hear from the acceptors, and notify the rest. */
  proposers: Nodes,
  acceptors: Nodes,
  learners: Nodes,
  /** The sizes of the quorums of the two phases; null for a majority. They must intersect. */
  prepare: S.NullOr(Positive),
  accept: S.NullOr(Positive),
  /** The milliseconds after which a request is repeated. */
  retry: Positive,
});
export type Options = typeof Options.Type;

const DEFAULTS: Options = {
  proposers: null,
  acceptors: null,
  learners: null,
  prepare: null,
  accept: null,
  retry: 100,
};

const VALUE_LENGTH_MAX = 2 ** 20;
/** A log of this many records is replaced by the last of each kind. */
const RECORDS_MAX = 64;
/** The delay before a ballot doubles this often, so that one proposer gets time to finish. */
const DOUBLINGS_MAX = 5;

/** A node with all four Paxos roles. The cluster determines in which of them it takes part. */
export class PaxosNode implements Core<PaxosTypes> {
  readonly client: Client;
  readonly proposer: Proposer;
  readonly acceptor: Acceptor;
  readonly learner: Learner;
  readonly #self: number;
  readonly #cluster: Cluster;
  readonly #retry: number;
  readonly #output = new OutputBuilder<PaxosTypes>();
  readonly #waiting = new Waiting<Value>();
  /** The last record of each kind, and the length of the log. */
  readonly #latest: Map<string, DiskRecord>;
  #records: number;
  #requested: Value | null = null;
  #isBallotSet = false;
  #ballots = 0;

  /** @throws Error if the records are those of another node or cluster */
  constructor(boot: Boot<PaxosTypes>, cluster: Cluster, retry = DEFAULTS.retry) {
    const { self, records } = boot;
    this.#self = self;
    this.#cluster = cluster;
    this.#retry = retry;
    this.#latest = new Map(records.map((record) => [record.kind, record]));
    this.#records = records.length;

    const founding = foundingOf(boot, ...settingsOf(cluster));
    if (records.length === 0) this.#write(founding);

    const ballots = records.flatMap((record) => (record.kind === "proposer" ? record.ballot : []));
    const states = records.filter((record) => record.kind === "acceptor");
    this.client = new Client(cluster);
    this.proposer = Proposer.recover(self, cluster, ballots);
    this.acceptor = Acceptor.recover(cluster, states);
    this.learner = new Learner(cluster);
  }

  /** The chosen value; null until this node has learned it. */
  get chosen(): Value | null {
    return this.learner.learned;
  }

  /** Returns the output of startup: on a new node, the first record of its log. */
  start(): Output<PaxosTypes> {
    return this.#output.take();
  }

  take(input: Input<PaxosTypes>): Output<PaxosTypes> {
    match(input)
      .with({ kind: "message" }, ({ from, message }) => this.#receive(from, message))
      .with({ kind: "request" }, ({ id, request }) => this.#request(id, request.value))
      .with({ kind: "timer", name: "ballot" }, () => this.#startBallot())
      .with({ kind: "timer" }, () => this.#repeat())
      .with({ kind: "link" }, { kind: "synced" }, { kind: "flush" }, () => {})
      .exhaustive();

    this.#output.add({ events: this.#waiting.answers(this.chosen) });
    return this.#output.take();
  }

  view(): object {
    const { phase, ballot } = this.proposer;
    return {
      phase,
      ballot,
      promised: this.acceptor.state.promised,
      isChosen: this.chosen !== null,
    };
  }

  #request(id: number, value: Value): void {
    if (value.length > VALUE_LENGTH_MAX)
      return this.#output.add({ events: [refused(id, "too-large")] });

    const refusals = this.#waiting.add(id);
    this.#output.add({ events: refusals });
    if (refusals.length > 0 || this.chosen !== null) return;

    // Restarting the timer for each request could keep it from ever firing.
    if (this.#requested === null) this.#output.add({ timers: [after("retry", this.#retry)] });
    this.#requested ??= value;
    this.#output.add(this.client.request(this.#requested));
  }

  /** Repeats the request, also to the learners, whose only notification may have been lost. */
  #repeat(): void {
    const value = this.#requested;
    if (value === null || this.chosen !== null) return;

    const to = [...new Set([...this.#cluster.proposers, ...this.#cluster.learners])];
    const timers = [after("retry", this.#retry)];
    this.#output.add({ messages: [{ to, kind: "request", value }], timers });
  }

  #receive(from: number, message: Content): void {
    match(message)
      .with({ kind: "request" }, (request) => this.#serve(from, request))
      .with({ kind: "promise" }, { kind: "refused" }, () =>
        this.#output.add(this.proposer.receive(from, message)),
      )
      .with({ kind: "prepare" }, { kind: "accept" }, () =>
        this.#carryOut(this.acceptor.receive(from, message), (state) => ({
          kind: "acceptor",
          ...state,
        })),
      )
      .with({ kind: "accepted" }, { kind: "learned" }, () => {
        this.client.receive(message);
        this.#output.add(this.learner.receive(from, message));
      })
      .exhaustive();
  }

  #serve(from: number, request: Content): void {
    const value = this.chosen;
    if (value !== null)
      return this.#output.add({ messages: [{ to: [from], kind: "learned", value }] });

    if (!this.#cluster.proposers.includes(this.#self)) return;
    this.proposer.receive(from, request);

    if (this.#isBallotSet) return;
    this.#isBallotSet = true;
    const longest = (this.#retry / 2) * 2 ** Math.min(this.#ballots, DOUBLINGS_MAX);
    this.#output.add({ timers: [{ name: "ballot", after: [0, longest] }] });
  }

  #startBallot(): void {
    this.#isBallotSet = false;
    if (this.chosen !== null) return;

    this.#ballots++;
    this.#carryOut(this.proposer.propose(), (ballot) => ({ kind: "proposer", ballot }));
  }

  #carryOut<State>(step: Step<Message, State>, recordOf: (state: State) => DiskRecord): void {
    for (const state of step.records) this.#write(recordOf(state));
    this.#output.add({ messages: step.messages });
  }

  #write(record: DiskRecord): void {
    this.#latest.set(record.kind, record);
    this.#output.add({ records: [record] });

    if (++this.#records < RECORDS_MAX) return;
    this.#records = this.#latest.size;
    this.#output.add({ checkpoint: [...this.#latest.values()] });
  }
}

/** The settings that must not change at a restart, since two values could then be chosen. */
const settingsOf = ({ proposers, acceptors, quorums }: Cluster): readonly string[] => [
  `proposers ${proposers.join(" ")}`,
  `acceptors ${acceptors.join(" ")}`,
  `quorums of ${quorums.prepare} and ${quorums.accept}`,
];

const clusterOf = (peers: readonly number[], options: Options): Cluster => {
  const nodesIn = (role: "proposers" | "acceptors" | "learners") => {
    const nodes = [...new Set(options[role] ?? peers)].toSorted((left, right) => left - right);
    if (nodes.every((node) => peers.includes(node))) return nodes;
    throw new RangeError(`paxos: the ${role} must be among the nodes ${peers.join(", ")}`);
  };
  const acceptors = nodesIn("acceptors");
  const learners = nodesIn("learners");

  const size = acceptors.length;
  const majority = Math.floor(size / 2) + 1;
  const prepare = options.prepare ?? majority;
  const accept = options.accept ?? majority;
  if (Math.max(prepare, accept) > size || prepare + accept <= size)
    throw new RangeError(
      `paxos: quorums of ${prepare} and ${accept} must fit in ${size} acceptors, and intersect`,
    );

  const audience = peers.filter((node) => !learners.includes(node));
  const proposers = nodesIn("proposers");
  return { proposers, acceptors, learners, audience, quorums: { prepare, accept } };
};

const codecs = {
  message: codecOf(Content),
  record: codecOf(DiskRecord),
  request: codecOf(Request),
};

/** @throws TypeError if an option is invalid */
export default function paxos(given: Partial<Options> = {}): Protocol<PaxosTypes, PaxosNode> {
  const options = optionsOf("paxos", Options, DEFAULTS, given);
  return {
    name: "paxos",
    links: "lossy",
    codecs,
    start: (boot) => {
      const core = new PaxosNode(boot, clusterOf(boot.peers, options), options.retry);
      return { core, output: core.start() };
    },
  };
}
