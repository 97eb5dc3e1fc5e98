/**
 * A deterministic simulation of five Raft servers in virtual time. It injects packet loss,
 * duplication, delay, crashes and partitions, then stops the faults and checks convergence.
 */
import type { Options } from "../../../impl/consensus/raft/options.ts";
import type { Raft } from "../../../impl/consensus/raft/raft.ts";
import type { Effects, Message } from "../../../impl/consensus/raft/values.ts";
import type { Prng } from "../../fuzz/prng.ts";
import { PacketSimulator, type PacketSimulatorOptions } from "../packet-simulator.ts";
import { InvariantViolation } from "../invariant-violation.ts";
import { Clock } from "../clock.ts";
import { Invariants } from "./invariants.ts";
import { Host } from "./host.ts";

const SITES = [1, 2, 3, 4, 5];
const HEARTBEAT = 3;

/** The probabilities of network faults, per packet, and of crashes and requests, per tick. */
export interface Probabilities extends PacketSimulatorOptions {
  readonly partitionProbability: number;
  readonly crashProbability: number;
  readonly writeProbability: number;
  readonly transferProbability: number;
  readonly reconfigurationProbability: number;
  readonly compactionProbability: number;
}

/**
 * The candidate probabilities of each fault and request, per tick or per packet. Each run draws one
 * of each (swarm testing), so some runs have many of one kind and none of another.
 */
const CHANCES: { readonly [Name in keyof Probabilities]: readonly number[] } = {
  packetLossProbability: [0, 0.1, 0.3],
  packetDelayProbability: [0, 0.1, 0.3],
  packetReplayProbability: [0, 0.1],
  partitionProbability: [0, 0.05, 0.2],
  crashProbability: [0, 0.05, 0.2],
  writeProbability: [0.02, 0.2],
  transferProbability: [0, 0.02, 0.2],
  reconfigurationProbability: [0, 0.1, 0.5],
  compactionProbability: [0, 0.05],
};

const drawProbabilities = (choose: (chances: readonly number[]) => number): Probabilities =>
  Object.fromEntries(
    Object.entries(CHANCES).map(([what, chances]) => [what, choose(chances)]),
  ) as Record<keyof Probabilities, number>;

const NO_FAULTS: Probabilities = drawProbabilities(() => 0);

/**
 * Injects only partitions, often of the leader, to test whether a lease outlasts an election.
 * Writes are rare, so that a previously partitioned server is often up to date and electable.
 */
export const PARTITIONS_ONLY: Probabilities = {
  ...NO_FAULTS,
  partitionProbability: 0.03,
  writeProbability: 0.02,
};

export class Simulator {
  readonly #prng: Prng;
  readonly #hosts: readonly Host[];
  readonly #clocks: ReadonlyMap<Host, Clock>;
  readonly #network: PacketSimulator<Message>;
  readonly #invariants = new Invariants();
  /** For each read id, the number of entries committed when the read was issued. */
  readonly #reads = new Map<number, number>();
  #servedReads = 0;
  #now = 0;
  #probabilities: Probabilities = NO_FAULTS;

  constructor(prng: Prng, options: Partial<Options>, Core?: typeof Raft) {
    this.#prng = prng;
    this.#hosts = SITES.map((site) => new Host(site, SITES, options, Core));
    this.#clocks = new Map(this.#hosts.map((host) => [host, new Clock(prng)]));
    this.#network = new PacketSimulator(prng);
  }

  get committed(): number {
    return this.#invariants.committed;
  }

  get servedReads(): number {
    return this.#servedReads;
  }

  /**
   * Runs the simulation with fault injection for `time` ticks.
   *
   * @throws InvariantViolation on the first safety violation
   */
  runWithFaults(
    time: number,
    probabilities = drawProbabilities((chances) => this.#prng.pick(chances)),
  ): void {
    this.#probabilities = probabilities;
    for (let tick = 0; tick < time; tick++) {
      this.#tick();
      this.#injectFaults();
      // Send most requests to leaders, since other servers drop nearly all of them.
      for (const host of this.#hosts)
        if (host.core.phase === "leader" || this.#prng.chance(0.1)) this.#sendRequests(host);
    }
  }

  /**
   * Stops all faults. Returns whether all servers become voters and apply a new command in time.
   */
  runUntilConverged(time: number): boolean {
    this.#probabilities = NO_FAULTS;
    this.#network.heal();
    for (let tick = 0; tick < time; tick++) {
      this.#tick();
      if (tick % 10 !== 0) continue;
      if (this.#hasConverged()) return true;
      for (const host of this.#hosts) {
        this.#step(host, () => host.step((core) => core.propose("calm")));
        this.#step(host, () =>
          host.step((core) => core.changeMembers({ voters: SITES, learners: [] })),
        );
      }
    }
    return false;
  }

  #hasConverged(): boolean {
    const histories = this.#hosts.map(({ applied }) => applied.join("; "));
    return (
      new Set(histories).size === 1 &&
      histories[0]!.includes("calm") &&
      this.#hosts.every(({ core }) => core.log.membership.voters.length === SITES.length)
    );
  }

  get #leaders(): readonly number[] {
    return this.#hosts.filter(({ core }) => core.phase === "leader").map(({ site }) => site);
  }

  /** Advances the simulation by one tick: delivers packets, fires timers, replicates entries. */
  #tick(): void {
    this.#now++;
    for (const { from, to, message, arrives } of this.#network.takeReady(this.#now)) {
      const [sender, host] = [this.#hosts[from - 1]!, this.#hosts[to - 1]!];
      if (arrives) this.#step(host, () => host.step((core) => core.receive(from, message)));
      if (message.kind === "install")
        this.#step(sender, () => sender.step((core) => core.snapshotSent(to)));
    }
    for (const host of this.#hosts) {
      const expired = this.#clocks.get(host)!.tick();
      if (expired === "lease") this.#step(host, () => host.step((core) => core.leaseTimeout()));
      if (expired === "election")
        this.#step(host, () => host.step((core) => core.electionTimeout()));
      if (this.#now % HEARTBEAT === 0)
        this.#step(host, () => host.step((core) => core.heartbeat()));
      if (this.#prng.chance(0.5)) this.#step(host, () => host.sync());
      for (const peer of host.core.peersToReplicate)
        this.#step(host, () => host.step((core) => core.replicate(peer)));
    }
  }

  #injectFaults(): void {
    const prng = this.#prng;
    if (prng.chance(this.#probabilities.partitionProbability))
      this.#network.partition(SITES, this.#leaders);
    if (prng.chance(this.#probabilities.partitionProbability / 5)) this.#network.heal();
    if (!prng.chance(this.#probabilities.crashProbability)) return;
    const host = prng.pick(this.#hosts);
    host.restart(prng.chance(0.5));
    this.#clocks.get(host)!.forgetRounds();
    this.#clocks.get(host)!.restart();
  }

  /** Issues a random workload: writes, reads, leader transfers, compactions, membership changes. */
  #sendRequests(host: Host): void {
    const [prng, probabilities] = [this.#prng, this.#probabilities];
    const { commit, snapshot } = host.core.log;
    if (prng.chance(probabilities.writeProbability))
      this.#step(host, () => host.step((core) => core.propose(`c${this.#now}`)));
    if (prng.chance(0.5)) this.#read(host);
    if (prng.chance(probabilities.transferProbability))
      this.#step(host, () => host.step((core) => core.transferLeadership(prng.pick(SITES))));
    if (prng.chance(probabilities.compactionProbability) && commit > snapshot.index)
      this.#step(host, () => host.compact(commit - prng.below(commit - snapshot.index)));
    if (!prng.chance(probabilities.reconfigurationProbability)) return;
    const voters = this.#otherVoters(host);
    const learners = SITES.filter((site) => !voters.includes(site) && prng.chance(0.5));
    if (voters.length > 0)
      this.#step(host, () => host.step((core) => core.changeMembers({ voters, learners })));
  }

  /** Picks a random new voter set: either a single-server change or an arbitrary subset. */
  #otherVoters({ core }: Host): readonly number[] {
    if (this.#prng.chance(0.5)) return this.#prng.some(SITES, 0.7);
    const { voters } = core.log.membership;
    const site = this.#prng.pick(SITES);
    return voters.includes(site) ? voters.filter((one) => one !== site) : [...voters, site];
  }

  #read(host: Host): void {
    const id = this.#reads.size;
    this.#reads.set(id, this.#invariants.committed);
    const freshFrom = this.#clocks.get(host)!.freshFrom();
    this.#step(host, () => host.step((core) => core.read(id, freshFrom)));
  }

  #step(host: Host, input: () => Effects): void {
    const effects = input();
    const { messages, reads, restartsTimer } = effects;
    const others = this.#hosts.filter((other) => other !== host);
    this.#invariants.check(host, effects, others);
    for (const id of reads) {
      this.#servedReads++;
      if (host.applied.length < this.#reads.get(id)!)
        throw new InvariantViolation(`${host.site} serves stale read ${id}`);
    }
    const [clock, { phase, term, round }] = [this.#clocks.get(host)!, host.core];
    if (restartsTimer) clock.restart();
    if (phase === "leader") clock.noteRound(term, round);
    for (const message of messages)
      this.#network.post(host.site, message, this.#now, this.#probabilities);
  }
}
