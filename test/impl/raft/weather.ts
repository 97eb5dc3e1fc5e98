/**
 * A deterministic simulation of five Raft servers in virtual time. It injects packet loss,
 * duplication, delay, crashes and partitions, then stops the faults and checks convergence.
 */
import type { Options } from "../../../impl/consensus/raft/options.ts";
import type { Raft } from "../../../impl/consensus/raft/raft.ts";
import type { Effects, Message } from "../../../impl/consensus/raft/values.ts";
import type { Dice } from "../../fuzz/dice.ts";
import { BadNetwork, type Mishaps } from "../bad-network.ts";
import { Broken } from "../broken.ts";
import { Clock } from "../clock.ts";
import { Claims } from "./claims.ts";
import { Host } from "./host.ts";

const SITES = [1, 2, 3, 4, 5];
const HEARTBEAT = 3;

/** The probabilities of network faults, per packet, and of crashes and requests, per tick. */
export interface Climate extends Mishaps {
  readonly cut: number;
  readonly crash: number;
  readonly write: number;
  readonly handOver: number;
  readonly change: number;
  readonly compaction: number;
}

/**
 * The candidate probabilities of each fault and request, per tick or per packet. Each run draws one
 * of each (swarm testing), so some runs have many of one kind and none of another.
 */
const CHANCES: { readonly [Name in keyof Climate]: readonly number[] } = {
  loss: [0, 0.1, 0.3],
  delay: [0, 0.1, 0.3],
  repetition: [0, 0.1],
  cut: [0, 0.05, 0.2],
  crash: [0, 0.05, 0.2],
  write: [0.02, 0.2],
  handOver: [0, 0.02, 0.2],
  change: [0, 0.1, 0.5],
  compaction: [0, 0.05],
};

const climateOf = (choose: (chances: readonly number[]) => number): Climate =>
  Object.fromEntries(
    Object.entries(CHANCES).map(([what, chances]) => [what, choose(chances)]),
  ) as Record<keyof Climate, number>;

const CALM: Climate = climateOf(() => 0);

/**
 * Only partitions, which often isolate the leader. Tests whether a lease outlasts an election.
 * Writes are rare, so that a previously partitioned server is often up to date and electable.
 */
export const RIVALRY: Climate = { ...CALM, cut: 0.03, write: 0.02 };

export class Weather {
  readonly #dice: Dice;
  readonly #hosts: readonly Host[];
  readonly #clocks: ReadonlyMap<Host, Clock>;
  readonly #network: BadNetwork<Message>;
  readonly #claims = new Claims();
  /** For each read id, the number of entries committed when the read was issued. */
  readonly #reads = new Map<number, number>();
  #answered = 0;
  #now = 0;
  #climate: Climate = CALM;

  constructor(dice: Dice, options: Partial<Options>, Core?: typeof Raft) {
    this.#dice = dice;
    this.#hosts = SITES.map((site) => new Host(site, SITES, options, Core));
    this.#clocks = new Map(this.#hosts.map((host) => [host, new Clock(dice)]));
    this.#network = new BadNetwork(dice);
  }

  get committed(): number {
    return this.#claims.committed;
  }

  get answeredReads(): number {
    return this.#answered;
  }

  /**
   * Runs the simulation with fault injection for `time` ticks.
   *
   * @throws InvariantViolation on the first safety violation
   */
  storm(time: number, climate = climateOf((chances) => this.#dice.pick(chances))): void {
    this.#climate = climate;
    for (let tick = 0; tick < time; tick++) {
      this.#pass();
      this.#harm();
      // Send most requests to leaders, since other servers drop nearly all of them.
      for (const host of this.#hosts)
        if (host.core.phase === "leader" || this.#dice.chance(0.1)) this.#ask(host);
    }
  }

  /**
   * Stops all faults. Returns whether all servers become voters and apply a new command in time.
   */
  clear(time: number): boolean {
    this.#climate = CALM;
    this.#network.heal();
    for (let tick = 0; tick < time; tick++) {
      this.#pass();
      if (tick % 10 !== 0) continue;
      if (this.#isCalm()) return true;
      for (const host of this.#hosts) {
        this.#tell(host, () => host.tell((core) => core.propose("calm")));
        this.#tell(host, () =>
          host.tell((core) => core.changeMembers({ voters: SITES, learners: [] })),
        );
      }
    }
    return false;
  }

  #isCalm(): boolean {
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
  #pass(): void {
    this.#now++;
    for (const { from, to, message, arrives } of this.#network.takeDue(this.#now)) {
      const [sender, host] = [this.#hosts[from - 1]!, this.#hosts[to - 1]!];
      if (arrives) this.#tell(host, () => host.tell((core) => core.receive(from, message)));
      if (message.kind === "install")
        this.#tell(sender, () => sender.tell((core) => core.snapshotSent(to)));
    }
    for (const host of this.#hosts) {
      const expired = this.#clocks.get(host)!.pass();
      if (expired === "lease") this.#tell(host, () => host.tell((core) => core.leaseTimeout()));
      if (expired === "election")
        this.#tell(host, () => host.tell((core) => core.electionTimeout()));
      if (this.#now % HEARTBEAT === 0)
        this.#tell(host, () => host.tell((core) => core.heartbeat()));
      if (this.#dice.chance(0.5)) this.#tell(host, () => host.sync());
      for (const peer of host.core.awaited)
        this.#tell(host, () => host.tell((core) => core.replicate(peer)));
    }
  }

  #harm(): void {
    const dice = this.#dice;
    if (dice.chance(this.#climate.cut)) this.#network.cut(SITES, this.#leaders);
    if (dice.chance(this.#climate.cut / 5)) this.#network.heal();
    if (!dice.chance(this.#climate.crash)) return;
    const host = dice.pick(this.#hosts);
    host.restart(dice.chance(0.5));
    this.#clocks.get(host)!.forgetRounds();
    this.#clocks.get(host)!.restart();
  }

  /** Issues a random workload: writes, reads, leader transfers, compactions, membership changes. */
  #ask(host: Host): void {
    const [dice, climate] = [this.#dice, this.#climate];
    const { commit, snapshot } = host.core.log;
    if (dice.chance(climate.write))
      this.#tell(host, () => host.tell((core) => core.propose(`c${this.#now}`)));
    if (dice.chance(0.5)) this.#read(host);
    if (dice.chance(climate.handOver))
      this.#tell(host, () => host.tell((core) => core.handOver(dice.pick(SITES))));
    if (dice.chance(climate.compaction) && commit > snapshot.index)
      this.#tell(host, () => host.compact(commit - dice.below(commit - snapshot.index)));
    if (!dice.chance(climate.change)) return;
    const voters = this.#otherVoters(host);
    const learners = SITES.filter((site) => !voters.includes(site) && dice.chance(0.5));
    if (voters.length > 0)
      this.#tell(host, () => host.tell((core) => core.changeMembers({ voters, learners })));
  }

  /** Picks a random new voter set: either a single-server change or an arbitrary subset. */
  #otherVoters({ core }: Host): readonly number[] {
    if (this.#dice.chance(0.5)) return this.#dice.some(SITES, 0.7);
    const { voters } = core.log.membership;
    const site = this.#dice.pick(SITES);
    return voters.includes(site) ? voters.filter((one) => one !== site) : [...voters, site];
  }

  #read(host: Host): void {
    const id = this.#reads.size;
    this.#reads.set(id, this.#claims.committed);
    const freshFrom = this.#clocks.get(host)!.freshFrom();
    this.#tell(host, () => host.tell((core) => core.read(id, freshFrom)));
  }

  #tell(host: Host, input: () => Effects): void {
    const effects = input();
    const { messages, reads, restartsTimer } = effects;
    const others = this.#hosts.filter((other) => other !== host);
    this.#claims.judge(host, effects, others);
    for (const id of reads) {
      this.#answered++;
      if (host.applied.length < this.#reads.get(id)!)
        throw new Broken(`${host.site} serves stale read ${id}`);
    }
    const [clock, { phase, term, round }] = [this.#clocks.get(host)!, host.core];
    if (restartsTimer) clock.restart();
    if (phase === "leader") clock.noteRound(term, round);
    for (const message of messages)
      this.#network.post(host.site, message, this.#now, this.#climate);
  }
}
