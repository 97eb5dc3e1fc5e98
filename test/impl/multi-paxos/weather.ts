/**
 * A deterministic simulation of five Multi-Paxos servers in virtual time. It injects packet loss,
 * duplication, delay, crashes and partitions, then stops the faults and checks convergence.
 */
import type { MultiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { Options } from "../../../impl/consensus/multi-paxos/options.ts";
import type { Effects, Message, Request } from "../../../impl/consensus/multi-paxos/values.ts";
import type { Dice } from "../../fuzz/dice.ts";
import { BadNetwork, type Mishaps } from "../bad-network.ts";
import { Broken } from "../broken.ts";
import { Clock } from "../clock.ts";
import { Host, requestInWords } from "./host.ts";

const SITES = [1, 2, 3, 4, 5];
const CLIENTS = [1, 2, 3];
const HEARTBEAT = 3;

/** The probabilities of network faults, per packet, and of other events, per tick. */
export interface Climate extends Mishaps {
  readonly cut: number;
  readonly crash: number;
  readonly snapshot: number;
}

const CALM: Climate = { loss: 0, delay: 0, repetition: 0, cut: 0, crash: 0, snapshot: 0 };

const climateOf = (dice: Dice): Climate => ({
  loss: dice.pick([0, 0.1, 0.3]),
  delay: dice.pick([0, 0.1, 0.3]),
  repetition: dice.pick([0, 0.1]),
  cut: dice.pick([0, 0.05, 0.2]),
  crash: dice.pick([0, 0.05, 0.2]),
  snapshot: dice.pick([0, 0.05, 0.3]),
});

/** Only partitions, which often isolate the leader. Tests whether a lease outlasts an election. */
export const RIVALRY: Climate = { ...CALM, cut: 0.03 };

export class Weather {
  readonly #dice: Dice;
  readonly #hosts: readonly Host[];
  readonly #clocks: ReadonlyMap<Host, Clock>;
  readonly #network: BadNetwork<Message>;
  /** The global sequence of applied requests, of which every server must have a prefix. */
  readonly #applied: string[] = [];
  /** The number of the request that each client is currently retrying. */
  readonly #numbers = new Map(CLIENTS.map((client) => [client, 1]));
  /** For each read id, the number of requests applied when the read was issued. */
  readonly #reads = new Map<number, number>();
  /** Snapshots that a host has taken but not yet used for compaction. */
  readonly #photographs = new Map<Host, ReturnType<Host["photograph"]>>();
  readonly count = { applied: 0, reads: 0, installed: 0 };
  #now = 0;
  #climate: Climate = CALM;

  constructor(dice: Dice, options: Partial<Options>, Core?: typeof MultiPaxos) {
    this.#dice = dice;
    this.#hosts = SITES.map((site) => new Host(site, SITES, options, Core));
    this.#clocks = new Map(this.#hosts.map((host) => [host, new Clock(dice)]));
    this.#network = new BadNetwork(dice);
  }

  /**
   * Runs the simulation with fault injection for `time` ticks.
   *
   * @throws InvariantViolation on the first safety violation
   */
  storm(time: number, climate = climateOf(this.#dice)): void {
    this.#climate = climate;
    for (let tick = 0; tick < time; tick++) {
      this.#pass();
      this.#harm();
      for (const host of this.#hosts)
        if (host.core.phase === "leading" || this.#dice.chance(0.1)) this.#ask(host);
    }
  }

  /** Stops all faults. Returns whether all servers converge and apply a new request in time. */
  clear(time: number): boolean {
    this.#climate = CALM;
    this.#network.heal();
    const last = { client: 0, number: 1, command: "" };
    for (let tick = 0; tick < time; tick++) {
      this.#pass();
      const histories = new Set(this.#hosts.map(({ applied }) => applied.join("; ")));
      if (histories.size === 1 && this.#applied.includes(requestInWords(last))) return true;
      for (const host of this.#hosts) this.#submit(host, last);
    }
    return false;
  }

  get #leaders(): readonly number[] {
    return this.#hosts.filter(({ core }) => core.phase === "leading").map(({ site }) => site);
  }

  /** Advances the simulation by one tick: delivers packets and fires timers. */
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
      if (expired === "election") this.#tell(host, () => host.tell((core) => core.leaderTimeout()));
      if (this.#now % HEARTBEAT === 0)
        this.#tell(host, () => host.tell((core) => core.heartbeat()));
    }
  }

  #harm(): void {
    const [dice, climate] = [this.#dice, this.#climate];
    if (dice.chance(climate.cut)) this.#network.cut(SITES, this.#leaders);
    if (dice.chance(climate.cut / 5)) this.#network.heal();
    if (!dice.chance(climate.crash)) return;
    const host = dice.pick(this.#hosts);
    host.restart();
    this.#photographs.delete(host);
    this.#clocks.get(host)!.forgetRounds();
    this.#clocks.get(host)!.restart();
  }

  /** Issues a random workload: requests, including stale duplicates, reads and compactions. */
  #ask(host: Host): void {
    const dice = this.#dice;
    const client = dice.pick(CLIENTS);
    const number = this.#numbers.get(client)! - (dice.chance(0.2) ? 1 : 0);
    if (number > 0 && dice.chance(0.5)) this.#submit(host, { client, number, command: "" });
    if (dice.chance(0.5)) this.#read(host);
    if (dice.chance(this.#climate.snapshot)) this.#photographs.set(host, host.photograph());
    const photograph = this.#photographs.get(host);
    if (photograph && dice.chance(this.#climate.snapshot))
      this.#tell(host, () => host.compact(photograph));
  }

  #submit(host: Host, request: Request): void {
    this.#tell(host, () => host.tell((core) => core.submit([request])));
  }

  #read(host: Host): void {
    const id = this.#reads.size;
    this.#reads.set(id, this.#applied.length);
    const freshFrom = this.#clocks.get(host)!.freshFrom();
    this.#tell(host, () => host.tell((core) => core.read(id, freshFrom)));
  }

  #tell(host: Host, input: () => Effects): void {
    const { messages, applied, installed, reads, restartsTimer } = input();
    if (applied.length > 0 || installed !== null) this.#judge(host);
    if (installed !== null) this.count.installed++;
    for (const id of reads) {
      this.count.reads++;
      if (host.applied.length < this.#reads.get(id)!)
        throw new Broken(`${host.site} serves stale read ${id}`);
    }
    const [clock, { round, acceptor }] = [this.#clocks.get(host)!, host.core];
    if (restartsTimer) clock.restart();
    if (round > 0) clock.noteRound(acceptor.promised, round);
    for (const message of messages)
      this.#network.post(host.site, message, this.#now, this.#climate);
  }

  /** Checks that all servers apply the same requests in the same order, each at most once. */
  #judge({ site, applied }: Host): void {
    for (const [at, request] of applied.entries()) {
      const known = this.#applied[at];
      if (known !== undefined && known !== request)
        throw new Broken(`${site} applies ${request}, where ${known} was applied`);
      if (known !== undefined) continue;
      if (this.#applied.includes(request)) throw new Broken(`${site} applies ${request} twice`);
      this.#applied.push(request);
      this.count.applied++;
      for (const [client, number] of this.#numbers)
        if (request === requestInWords({ client, number })) this.#numbers.set(client, number + 1);
    }
  }
}
