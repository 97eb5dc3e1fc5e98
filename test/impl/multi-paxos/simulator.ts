/**
 * A deterministic simulation of five Multi-Paxos servers in virtual time. It injects packet loss,
 * duplication, delay, crashes and partitions, then stops the faults and checks convergence.
 */
import type { MultiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { Options } from "../../../impl/consensus/multi-paxos/options.ts";
import type { Effects, Message, Request } from "../../../impl/consensus/multi-paxos/values.ts";
import type { Prng } from "../../fuzz/prng.ts";
import { PacketSimulator, type PacketSimulatorOptions } from "../packet-simulator.ts";
import { InvariantViolation } from "../invariant-violation.ts";
import { Clock } from "../clock.ts";
import { Host, formatRequest } from "./host.ts";

const SITES = [1, 2, 3, 4, 5];
const CLIENTS = [1, 2, 3];
const HEARTBEAT = 3;

/** The probabilities of network faults, per packet, and of other events, per tick. */
export interface Probabilities extends PacketSimulatorOptions {
  readonly partitionProbability: number;
  readonly crashProbability: number;
  readonly snapshotProbability: number;
}

const NO_FAULTS: Probabilities = {
  packetLossProbability: 0,
  packetDelayProbability: 0,
  packetReplayProbability: 0,
  partitionProbability: 0,
  crashProbability: 0,
  snapshotProbability: 0,
};

const drawProbabilities = (prng: Prng): Probabilities => ({
  packetLossProbability: prng.pick([0, 0.1, 0.3]),
  packetDelayProbability: prng.pick([0, 0.1, 0.3]),
  packetReplayProbability: prng.pick([0, 0.1]),
  partitionProbability: prng.pick([0, 0.05, 0.2]),
  crashProbability: prng.pick([0, 0.05, 0.2]),
  snapshotProbability: prng.pick([0, 0.05, 0.3]),
});

/** Injects only partitions, often of the leader, to test whether a lease outlasts an election. */
export const PARTITIONS_ONLY: Probabilities = { ...NO_FAULTS, partitionProbability: 0.03 };

export class Simulator {
  readonly #prng: Prng;
  readonly #hosts: readonly Host[];
  readonly #clocks: ReadonlyMap<Host, Clock>;
  readonly #network: PacketSimulator<Message>;
  /** The global sequence of applied requests, of which every server must have a prefix. */
  readonly #applied: string[] = [];
  /** The number of the request that each client is currently retrying. */
  readonly #numbers = new Map(CLIENTS.map((client) => [client, 1]));
  /** For each read id, the number of requests applied when the read was issued. */
  readonly #reads = new Map<number, number>();
  /** State machine snapshots that have been taken but not yet used for log compaction. */
  readonly #snapshots = new Map<Host, ReturnType<Host["takeSnapshot"]>>();
  readonly count = { applied: 0, reads: 0, installed: 0 };
  #now = 0;
  #probabilities: Probabilities = NO_FAULTS;

  constructor(prng: Prng, options: Partial<Options>, Core?: typeof MultiPaxos) {
    this.#prng = prng;
    this.#hosts = SITES.map((site) => new Host(site, SITES, options, Core));
    this.#clocks = new Map(this.#hosts.map((host) => [host, new Clock(prng)]));
    this.#network = new PacketSimulator(prng);
  }

  /**
   * Runs the simulation with fault injection for `time` ticks.
   *
   * @throws InvariantViolation on the first safety violation
   */
  runWithFaults(time: number, probabilities = drawProbabilities(this.#prng)): void {
    this.#probabilities = probabilities;
    for (let tick = 0; tick < time; tick++) {
      this.#tick();
      this.#injectFaults();
      for (const host of this.#hosts)
        if (host.core.phase === "leading" || this.#prng.chance(0.1)) this.#sendRequests(host);
    }
  }

  /** Stops all faults. Returns whether all servers converge and apply a new request in time. */
  runUntilConverged(time: number): boolean {
    this.#probabilities = NO_FAULTS;
    this.#network.heal();
    const last = { client: 0, number: 1, command: "" };
    for (let tick = 0; tick < time; tick++) {
      this.#tick();
      const histories = new Set(this.#hosts.map(({ applied }) => applied.join("; ")));
      if (histories.size === 1 && this.#applied.includes(formatRequest(last))) return true;
      for (const host of this.#hosts) this.#submit(host, last);
    }
    return false;
  }

  get #leaders(): readonly number[] {
    return this.#hosts.filter(({ core }) => core.phase === "leading").map(({ site }) => site);
  }

  /** Advances the simulation by one tick: delivers packets and fires timers. */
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
      if (expired === "election") this.#step(host, () => host.step((core) => core.leaderTimeout()));
      if (this.#now % HEARTBEAT === 0)
        this.#step(host, () => host.step((core) => core.heartbeat()));
    }
  }

  #injectFaults(): void {
    const [prng, probabilities] = [this.#prng, this.#probabilities];
    if (prng.chance(probabilities.partitionProbability))
      this.#network.partition(SITES, this.#leaders);
    if (prng.chance(probabilities.partitionProbability / 5)) this.#network.heal();
    if (!prng.chance(probabilities.crashProbability)) return;
    const host = prng.pick(this.#hosts);
    host.restart();
    this.#snapshots.delete(host);
    this.#clocks.get(host)!.forgetRounds();
    this.#clocks.get(host)!.restart();
  }

  /** Issues a random workload: requests, including stale duplicates, reads and compactions. */
  #sendRequests(host: Host): void {
    const prng = this.#prng;
    const client = prng.pick(CLIENTS);
    const number = this.#numbers.get(client)! - (prng.chance(0.2) ? 1 : 0);
    if (number > 0 && prng.chance(0.5)) this.#submit(host, { client, number, command: "" });
    if (prng.chance(0.5)) this.#read(host);
    if (prng.chance(this.#probabilities.snapshotProbability))
      this.#snapshots.set(host, host.takeSnapshot());
    const pendingSnapshot = this.#snapshots.get(host);
    if (pendingSnapshot && prng.chance(this.#probabilities.snapshotProbability))
      this.#step(host, () => host.compact(pendingSnapshot));
  }

  #submit(host: Host, request: Request): void {
    this.#step(host, () => host.step((core) => core.submit([request])));
  }

  #read(host: Host): void {
    const id = this.#reads.size;
    this.#reads.set(id, this.#applied.length);
    const freshFrom = this.#clocks.get(host)!.freshFrom();
    this.#step(host, () => host.step((core) => core.read(id, freshFrom)));
  }

  #step(host: Host, input: () => Effects): void {
    const { messages, applied, installed, reads, restartsTimer } = input();
    if (applied.length > 0 || installed !== null) this.#checkApplied(host);
    if (installed !== null) this.count.installed++;
    for (const id of reads) {
      this.count.reads++;
      if (host.applied.length < this.#reads.get(id)!)
        throw new InvariantViolation(`${host.site} serves stale read ${id}`);
    }
    const [clock, { round, acceptor }] = [this.#clocks.get(host)!, host.core];
    if (restartsTimer) clock.restart();
    if (round > 0) clock.noteRound(acceptor.promised, round);
    for (const message of messages)
      this.#network.post(host.site, message, this.#now, this.#probabilities);
  }

  /** Checks that all servers apply the same requests in the same order, each at most once. */
  #checkApplied({ site, applied }: Host): void {
    for (const [at, request] of applied.entries()) {
      const known = this.#applied[at];
      if (known !== undefined && known !== request)
        throw new InvariantViolation(`${site} applies ${request}, where ${known} was applied`);
      if (known !== undefined) continue;
      if (this.#applied.includes(request))
        throw new InvariantViolation(`${site} applies ${request} twice`);
      this.#applied.push(request);
      this.count.applied++;
      for (const [client, number] of this.#numbers)
        if (request === formatRequest({ client, number })) this.#numbers.set(client, number + 1);
    }
  }
}
