/**
 * A deterministic simulation of any replicated log on a `Cluster`, in ticks of virtual time. It
 * injects faults and makes requests at random, then stops the faults and waits for convergence.
 * `LogChecker` checks every event. Options are named as in TigerBeetle's simulator.
 */
import type { LogOptions } from "../../impl/consensus/log-options.ts";
import {
  DEFAULT_TIMING,
  type LogCore,
  type LogRequest,
  type LogTypes,
  type ReplicatedLog,
} from "../../impl/consensus/replicated-log.ts";
import type { Prng } from "../fuzz/prng.ts";
import { Cluster, type ClusterOptions, type Packet, type TestNode } from "./cluster.ts";
import { InvariantViolation } from "./invariant-violation.ts";
import { LogChecker } from "./log-checker.ts";

/** In milliseconds. A long delay, stall or pause of up to 50 ticks outlasts any election timeout. */
const TICK = DEFAULT_TIMING.electionTimeout / 20;
const LONG = 50;

/**
 * The candidate probabilities of each fault and request, per packet or per tick. Each run draws one
 * of each (swarm testing), so some runs have many of one kind and none of another.
 */
const CHANCES = {
  packetLossProbability: [0, 0.1, 0.3],
  packetDelayProbability: [0, 0.1, 0.3],
  packetReplayProbability: [0, 0.1],
  // Only at the low rates does a new leader have time to be elected, and to commit.
  partitionProbability: [0, 0.02, 0.02, 0.2],
  crashProbability: [0, 0.02, 0.05, 0.2],
  /** That a crashed node stays down for a while. */
  downtimeProbability: [0, 0.1, 0.5],
  checkpointLossProbability: [0, 0.5],
  diskStallProbability: [0, 0.1, 0.5],
  pauseProbability: [0, 0, 0.02],
  writeProbability: [0.02, 0.2, 0.6],
  transferProbability: [0, 0.02, 0.2],
  reconfigurationProbability: [0, 0.1, 0.5],
  compactionProbability: [0, 0.05, 0.3],
} as const;

export type Probabilities = Readonly<Record<keyof typeof CHANCES, number>>;

const drawProbabilities = (choose: (chances: readonly number[]) => number): Probabilities =>
  Object.fromEntries(
    Object.entries(CHANCES).map(([name, chances]) => [name, choose(chances)]),
  ) as Probabilities;

const NO_FAULTS = drawProbabilities(() => 0);

/**
 * Injects only partitions, often of the leader, to test whether a lease outlasts an election.
 * Writes are rare, so that a node that was cut off is often up to date and can be elected.
 */
export const PARTITIONS_ONLY: Probabilities = {
  ...NO_FAULTS,
  partitionProbability: 0.03,
  writeProbability: 0.05,
};

/** Limits that a few short commands reach, so that flow control and snapshots come into play. */
export const SMALL: Partial<LogOptions> = {
  batchLengthMax: 150,
  windowLengthMax: 400,
  backlogLengthMax: 2_000,
  tailLength: 0,
  tailLengthMax: 200,
};

export interface ScheduleOptions<T extends LogTypes, C extends LogCore<T>> extends Pick<
  ClusterOptions,
  "host"
> {
  /** The number of nodes. Default: 5. */
  readonly size?: number;
  /** The founding nodes, if the others can join later. Default: all. */
  readonly peers?: readonly number[];
  /** The ticks with faults. Default: 300. */
  readonly ticks?: number;
  /** Fixed probabilities. The others are drawn. */
  readonly probabilities?: Partial<Probabilities> | undefined;
  /** How much faster or slower than real time a clock may run. Default: 0.05. */
  readonly clockDrift?: number;
  /** Checks the protocol's own invariants after each tick. */
  readonly check?: (cluster: Cluster<T, C>) => void;
}

/**
 * Runs a log that has the default timing, and returns the counts of what happened.
 *
 * @throws InvariantViolation at the first violation of safety, or if the nodes do not converge
 */
export const runRandomSchedule = <T extends LogTypes, C extends LogCore<T>>(
  log: ReplicatedLog<T, C>,
  prng: Prng,
  options: ScheduleOptions<T, C> = {},
): LogChecker["counts"] => new Schedule(log, prng, options).run();

/** `silent` and `one-way` partitions are like a firewall: no node sees a connection close. */
interface Partition {
  readonly mode: "closed" | "silent" | "one-way";
  readonly some: readonly number[];
  readonly others: readonly number[];
}

const NO_PARTITION: Partition = { mode: "closed", some: [], others: [] };

class Schedule<T extends LogTypes, C extends LogCore<T>> {
  readonly #prng: Prng;
  readonly #options: ScheduleOptions<T, C>;
  readonly #cluster: Cluster<T, C>;
  readonly #all: readonly number[];
  readonly #isOrdered: boolean;
  readonly #checker = new LogChecker();
  #probabilities: Probabilities;
  #packets: (Packet<T> & { readonly readyAt: number })[] = [];
  #partition = NO_PARTITION;
  /** For each node, the tick at which its disk and its process go on. */
  readonly #stalledUntil: number[] = [];
  readonly #pausedUntil: number[] = [];
  /** The nodes that have crashed, with the tick at which each starts again. */
  readonly #downUntil = new Map<number, number>();
  /** Whether all nodes have always been the voters, so that any majority is a quorum. */
  #hasFixedVoters = true;
  #now = 0;

  constructor(log: ReplicatedLog<T, C>, prng: Prng, options: ScheduleOptions<T, C>) {
    const { size = 5, clockDrift = 0.05, probabilities } = options;
    [this.#prng, this.#options, this.#isOrdered] = [prng, options, log.links === "ordered"];
    this.#probabilities = { ...drawProbabilities((all) => prng.pick(all)), ...probabilities };
    this.#all = [...Array(size).keys()];
    const { peers = this.#all, host } = options;
    this.#cluster = new Cluster(log, {
      size,
      peers,
      host,
      random: () => prng.below(1_000) / 1_000,
    });
    this.#cluster.onEvent = ({ self }, event) => this.#checker.take(self, event);
    for (const node of this.#cluster.nodes) node.clockRate = 1 + clockDrift * prng.pick([-1, 0, 1]);
  }

  run(): LogChecker["counts"] {
    while (this.#now < (this.#options.ticks ?? 300)) {
      this.#injectFaults();
      // Most requests go to leaders, since the others refuse nearly all of them.
      this.#tick((node) => {
        if (node.core.leader === node.self || this.#prng.chance(0.1)) this.#makeRequests(node);
      });
    }
    this.#probabilities = NO_FAULTS;
    this.#setPartition(NO_PARTITION);
    // A majority must not depend on what only the others know.
    const minority = this.#hasFixedVoters ? (this.#all.length - 1) >> 1 : 0;
    const absent = [...this.#downUntil.keys()].slice(0, minority);
    if (absent.length > 0) this.#converge(absent);
    this.#converge([]);
    return this.#checker.counts;
  }

  /** Waits until all other nodes vote, have answered all requests, and have applied a command. */
  #converge(absent: readonly number[]): void {
    const checker = this.#checker;
    const nodes = this.#cluster.nodes.filter(({ self }) => !absent.includes(self));
    for (const self of this.#downUntil.keys())
      this.#downUntil.set(self, absent.includes(self) ? Infinity : 0);
    const [{ nextId }, { acknowledged }] = [checker, checker.counts];
    for (let tick = 0; tick < 2_000; tick++) {
      this.#tick((node) => {
        if (tick % 20 !== 0 || node.core.leader !== node.self) return;
        this.#propose(node);
        if (!this.#knowsAll(node)) this.#changeMembers(node, this.#all, []);
      });
      const { counts } = checker;
      const isCurrent = ({ self }: TestNode<T, C>) =>
        checker.stateOf(self).commands === counts.applied;
      const hasProgress = checker.oldestPending > nextId && counts.acknowledged > acknowledged;
      if (hasProgress && nodes.every((node) => isCurrent(node) && this.#knowsAll(node))) return;
    }
    const views = nodes.map(({ core }) => JSON.stringify(core.view())).join("\n");
    const pending = checker.oldestPending < nextId ? `, nor answer ${checker.oldestPending}` : "";
    throw new InvariantViolation(`the cluster did not converge${pending}:\n${views}`);
  }

  /** Requests come first, so that a node that was paused gets them before its overdue timers. */
  #tick(makeRequests: (node: TestNode<T, C>) => void): void {
    const cluster = this.#cluster;
    cluster.now = ++this.#now * TICK;
    for (const [self, until] of this.#downUntil) if (until <= this.#now) this.#restart(self);
    const running = cluster.nodes.filter(
      ({ self }) => !this.#isPaused(self) && !this.#downUntil.has(self),
    );
    for (const node of running) {
      node.isDiskStalled = this.#now < (this.#stalledUntil[node.self] ?? 0);
      node.skipsCheckpoints = this.#happens("checkpointLossProbability");
      makeRequests(node);
    }
    this.#deliver();
    for (const node of running) {
      if (!node.isDiskStalled) node.sync();
      for (const name of Array.from(node.timers.keys()))
        if ((node.timers.get(name) ?? Infinity) <= cluster.now) node.fire(name);
      node.endTurn();
      this.#hasFixedVoters &&= this.#knowsAll(node);
      // A term that is not yet on the disk has had no effect.
      if (!node.isDiskStalled) this.#checker.observe(node.self, node.core.view());
    }
    for (const packet of cluster.inFlight.splice(0)) this.#post(packet);
    this.#options.check?.(cluster);
  }

  #post(packet: Packet<T>): void {
    const copies = !this.#isOrdered && this.#happens("packetReplayProbability") ? 2 : 1;
    for (let copy = 0; copy < copies; copy++) {
      if (!this.#isOrdered && this.#happens("packetLossProbability")) continue;
      // On an ordered link a delay holds up all later packets, so it must be rarer.
      const isLate = this.#happens("packetDelayProbability", this.#isOrdered ? 0.05 : 1);
      const readyAt = this.#now + 1 + this.#prng.below(isLate ? LONG : 2);
      this.#packets.push({ ...packet, readyAt });
    }
  }

  /** A partition loses the packets of a lossy link, and holds up those of an ordered one. */
  #deliver(): void {
    const heldUp = new Set<string>();
    this.#packets = this.#packets.filter((packet) => {
      const { from, to, readyAt } = packet;
      if (this.#downUntil.has(to)) return readyAt > this.#now;
      const isCut = this.#isCut(from, to);
      const waits = readyAt > this.#now || this.#isPaused(to);
      if (this.#isOrdered && (waits || isCut)) heldUp.add(`${from} ${to}`);
      if (waits || heldUp.has(`${from} ${to}`)) return true;
      if (!isCut) this.#cluster.deliver(packet);
      if (this.#prng.chance(0.3)) this.#cluster.node(to).endTurn();
      return false;
    });
  }

  #injectFaults(): void {
    const [prng, all, { nodes }] = [this.#prng, this.#all, this.#cluster];
    if (this.#happens("partitionProbability")) this.#setPartition(this.#drawPartition());
    if (this.#happens("partitionProbability", 0.2)) this.#setPartition(NO_PARTITION);
    if (this.#isOrdered && this.#happens("packetLossProbability", 0.3)) {
      this.#close(prng.pick(all), prng.pick(all));
      this.#setPartition(this.#partition);
    }
    if (this.#happens("diskStallProbability"))
      this.#stalledUntil[prng.pick(all)] = this.#now + 2 + prng.below(prng.pick([3, 3, LONG]));
    if (this.#happens("pauseProbability"))
      this.#pausedUntil[prng.pick(all)] = this.#now + prng.below(LONG);
    if (!this.#happens("crashProbability")) return;
    // Only a node with a stalled disk has records to lose. Sometimes all lose power together.
    const stalled = nodes.filter((node) => node.isDiskStalled);
    const one = prng.pick(stalled.length > 0 && prng.chance(0.5) ? stalled : nodes);
    for (const node of prng.chance(0.05) ? nodes : [one]) this.#crash(node);
  }

  #crash({ self }: TestNode<T, C>): void {
    for (const other of this.#all) this.#close(self, other);
    this.#checker.crash(self);
    const downtime = this.#happens("downtimeProbability") ? this.#prng.below(4 * LONG) : 0;
    this.#downUntil.set(self, this.#now + downtime);
  }

  #restart(self: number): void {
    this.#downUntil.delete(self);
    this.#pausedUntil[self] = this.#stalledUntil[self] = 0;
    this.#cluster.node(self).boot(this.#prng.pick([0, 0, 1, 2, 3, 5, Infinity]));
    this.#setPartition(this.#partition);
  }

  /** Separates random nodes, often a single leader, from all or some of the others. */
  #drawPartition(): Partition {
    const [prng, all, { nodes }] = [this.#prng, this.#all, this.#cluster];
    const leaders = nodes.filter(({ self, core }) => core.leader === self);
    const isolatesLeader = leaders.length > 0 && prng.chance(0.5);
    const some = isolatesLeader ? [prng.pick(leaders).self] : prng.some(all, 0.4);
    const rest = all.filter((self) => !some.includes(self));
    const others = prng.some(rest, prng.pick([0.5, 1]));
    return { mode: prng.pick(["closed", "silent", "one-way"] as const), some, others };
  }

  #setPartition(partition: Partition): void {
    this.#partition = partition;
    for (const one of this.#all)
      for (const other of this.#all)
        if (partition.mode === "closed" && this.#isCut(one, other)) this.#close(one, other);
        else if (!this.#downUntil.has(one) && !this.#downUntil.has(other))
          this.#cluster.link(one, other, true);
  }

  /** On a lossy link, packets may outlive their connection, and so their sender's incarnation. */
  #close(one: number, other: number): void {
    this.#cluster.link(one, other, false);
    const isOnLink = ({ from, to }: Packet<T>) =>
      (from === one && to === other) || (from === other && to === one);
    if (this.#isOrdered) this.#packets = this.#packets.filter((packet) => !isOnLink(packet));
  }

  #isCut(from: number, to: number): boolean {
    const { mode, some, others } = this.#partition;
    const isBetween = (one: number, other: number) => some.includes(one) && others.includes(other);
    return isBetween(from, to) || (mode !== "one-way" && isBetween(to, from));
  }

  #knowsAll({ core }: TestNode<T, C>): boolean {
    return core.view().voters.length === this.#all.length;
  }

  #isPaused(self: number): boolean {
    return this.#now < (this.#pausedUntil[self] ?? 0);
  }

  #makeRequests(node: TestNode<T, C>): void {
    const [prng, all] = [this.#prng, this.#all];
    for (let count = 0; count < 3 && this.#happens("writeProbability"); count++)
      this.#propose(node);
    if (prng.chance(0.5)) this.#request(node, { kind: "read" });
    if (this.#happens("transferProbability"))
      this.#request(node, { kind: "transfer-leadership", to: prng.pick(all) });
    if (this.#happens("compactionProbability"))
      this.#request(node, this.#checker.compaction(node.self, prng.pick([0, 0, 1, 5])));
    if (!this.#happens("reconfigurationProbability")) return;
    // Either one node joins or leaves, or the voters are an arbitrary subset.
    const [{ voters }, changed] = [node.core.view(), prng.pick(all)];
    const next = prng.chance(0.5)
      ? prng.some(all, 0.7)
      : all.filter((self) => voters.includes(self) !== (self === changed));
    const learners = all.filter((self) => !next.includes(self) && prng.chance(0.5));
    this.#changeMembers(node, next, learners);
  }

  #propose(node: TestNode<T, C>): void {
    this.#request(node, { kind: "propose", command: `c${this.#checker.nextId}` });
  }

  #changeMembers(
    node: TestNode<T, C>,
    [first, ...rest]: readonly number[],
    learners: readonly number[],
  ): void {
    if (first !== undefined)
      this.#request(node, { kind: "change-members", voters: [first, ...rest], learners });
  }

  #request(node: TestNode<T, C>, request: LogRequest): void {
    node.take({ kind: "request", id: this.#checker.request(node.self, request), request });
  }

  #happens(name: keyof Probabilities, factor = 1): boolean {
    return this.#prng.chance(this.#probabilities[name] * factor);
  }
}
