/**
 * A deterministic simulation of four PBFT nodes, in ticks of virtual time: faults and requests at
 * random, then no faults but the lies until all correct nodes have converged.
 *
 * The faulty node equivocates by running as twins (Bano et al., 2020): node 4 has its key and its
 * number. It also forgets its log, and alters and omits messages.
 */
import { match } from "ts-pattern";
import type { Answer } from "../../../impl/core.ts";
import type pbft from "../../../impl/traitors/pbft.ts";
import type { PbftMessage, PbftTypes } from "../../../impl/traitors/pbft.ts";
import { pack, unpack } from "../../../impl/traitors/pbft/operations.ts";
import { NULL_DIGEST } from "../../../impl/traitors/pbft/signing.ts";
import type { Prng } from "../../fuzz/prng.ts";
import { Cluster, type Packet } from "../cluster.ts";
import { InvariantViolation } from "../invariant-violation.ts";
import { ledger, PbftChecker, UNCHECKED } from "./checker.ts";
import { optionsAt, type PbftCluster } from "./setup.ts";

const TICK = 25;
const TIMING = { heartbeat: 50, electionTimeout: 200, timeout: 1_000 };
/** A long delay or stall of up to this many ticks outlasts the timeout of a view. */
const LONG = 20;
const REPLICAS = [0, 1, 2, 3];
const TWIN = 4;

/** Each run draws one probability of each kind, per packet or per tick (swarm testing). */
const CHANCES = {
  packetLossProbability: [0, 0.05, 0.2],
  packetDelayProbability: [0, 0.05, 0.2],
  packetReplayProbability: [0, 0.1],
  partitionProbability: [0, 0.03, 0.1],
  crashProbability: [0, 0.03, 0.1],
  powerLossProbability: [0, 0.02],
  diskStallProbability: [0, 0.05, 0.2],
  requestProbability: [0.05, 0.3],
  liarProbability: [0, 1, 1],
  lieProbability: [0, 0.1, 0.5],
  omissionProbability: [0, 0, 0.2, 1],
} as const;

type Probabilities = Readonly<Record<keyof typeof CHANCES, number>>;

const drawProbabilities = (choose: (chances: readonly number[]) => number): Probabilities =>
  Object.fromEntries(
    Object.entries(CHANCES).map(([name, chances]) => [name, choose(chances)]),
  ) as Probabilities;

/** @throws InvariantViolation at the first violation of safety, or if the nodes do not converge */
export const runSchedule = (
  protocol: typeof pbft,
  prng: Prng,
  fixed: Partial<Probabilities> = {},
): PbftChecker["counts"] => new Schedule(protocol, prng, fixed).run();

class Schedule {
  readonly #prng: Prng;
  readonly #cluster: PbftCluster;
  readonly #checker = new PbftChecker();
  readonly #liar: number | null;
  readonly #correct: readonly number[];
  /** The checks of the pending requests of each node, by id. */
  readonly #pending = REPLICAS.map(() => new Map<number, (answer: Answer<string>) => void>());
  readonly #ids = REPLICAS.map(() => 0);
  readonly #stalledUntil: number[] = [];
  #chances: Probabilities;
  #packets: (Packet<PbftTypes> & { readonly readyAt: number })[] = [];
  /** The nodes that are cut off from the others, and those that talk to the second twin. */
  #isolated: readonly number[] = [];
  #deceived: readonly number[];
  #now = 0;
  #writes = 0;

  constructor(protocol: typeof pbft, prng: Prng, fixed: Partial<Probabilities>) {
    this.#prng = prng;
    this.#chances = { ...drawProbabilities((all) => prng.pick(all)), ...fixed };
    const liar = prng.chance(this.#chances.liarProbability) ? prng.pick([0, ...REPLICAS]) : null;
    [this.#liar, this.#correct] = [liar, REPLICAS.filter((self) => self !== liar)];
    this.#deceived = prng.some(this.#correct, 0.5);
    const interval = prng.pick([1, 2, 5]);
    const sizes = {
      interval,
      window: interval * prng.pick([1, 2, 3]),
      snapshotAfter: prng.pick([1, 8_000]),
    };
    const protocols = [...REPLICAS, liar ?? 0].map((self) => {
      const own = protocol({ ...optionsAt(self), machine: ledger, ...TIMING, ...sizes });
      return { ...own, start: (boot) => own.start({ ...boot, self }) } satisfies typeof own;
    });
    const size = liar === null ? 4 : 5;
    this.#cluster = new Cluster((self) => protocols[self]!, { size, peers: REPLICAS });
    this.#cluster.onEvent = ({ self }, event) => {
      if (!this.#correct.includes(self)) return;
      if (event.kind !== "answer") return this.#checker.take(self, event);
      this.#pending[self]!.get(event.id)!(event);
      this.#pending[self]!.delete(event.id);
    };
    for (const node of this.#cluster.nodes) node.clockRate = prng.pick([0.9, 1, 1.1]);
  }

  run(): PbftChecker["counts"] {
    while (this.#now < 150) {
      this.#injectFaults();
      for (const { self } of this.#cluster.nodes)
        while (this.#prng.chance(this.#chances.requestProbability)) this.#request(self);
      this.#tick();
    }
    this.#converge();
    return this.#checker.counts;
  }

  /** Waits until each correct node has a new request done, and has applied all that was before. */
  #converge(): void {
    const { lieProbability, omissionProbability } = this.#chances;
    this.#chances = { ...drawProbabilities(() => 0), lieProbability, omissionProbability };
    this.#isolated = [];
    const [{ slots }, served] = [this.#checker, new Set<number>()];
    const viewOf = (self: number) => this.#cluster.node(self).core.view();
    for (let tick = 0; tick < 2_000; tick++) {
      for (const self of this.#correct)
        if (this.#pending[self]!.size === 0) this.#request(self, () => served.add(self));
      this.#tick();
      if (this.#correct.every((self) => served.has(self) && viewOf(self).applied > slots)) return;
    }
    const views = this.#correct.map((self) => `${self} ${JSON.stringify(viewOf(self))}`);
    throw new InvariantViolation(`the cluster did not converge:\n${views.join("\n")}`);
  }

  #request(self: number, onDone?: () => void): void {
    const node = this.#cluster.node(self);
    if (!this.#correct.includes(self))
      return void node.request({ kind: "write", command: UNCHECKED });
    const command = this.#prng.chance(0.3) ? null : `write-${++this.#writes}`;
    const check = this.#checker.invoke(command);
    this.#pending[self]!.set(++this.#ids[self]!, (answer) => {
      check(answer);
      if (answer.outcome === "done") onDone?.();
    });
    node.request(command === null ? { kind: "read", query: "" } : { kind: "write", command });
  }

  #injectFaults(): void {
    const [prng, chances, { nodes }] = [this.#prng, this.#chances, this.#cluster];
    if (prng.chance(chances.partitionProbability)) {
      this.#isolated = prng.chance(0.3) ? [] : prng.some(REPLICAS, 0.3);
      this.#deceived = prng.some(this.#correct, 0.5);
    }
    if (prng.chance(chances.diskStallProbability))
      this.#stalledUntil[prng.pick(nodes).self] = this.#now + prng.below(LONG);
    if (prng.chance(chances.crashProbability)) this.#crash(prng.pick(nodes).self);
    if (prng.chance(chances.powerLossProbability)) for (const { self } of nodes) this.#crash(self);
  }

  #crash(self: number): void {
    const [node, isCorrect] = [this.#cluster.node(self), this.#correct.includes(self)];
    const forgets = !isCorrect && this.#prng.chance(0.5);
    if (forgets) node.disk = [];
    const kept = forgets || node.disk.length === 0 ? 0 : this.#prng.below(8);
    this.#cluster.restart(self, kept);
    if (!isCorrect) return;
    this.#checker.restart(self, node.core.view().applied);
    this.#pending[self]!.clear();
    this.#ids[self] = 0;
  }

  #tick(): void {
    const cluster = this.#cluster;
    const end = ++this.#now * TICK;
    while (cluster.fireNext(end));
    cluster.now = end;
    for (let round = 0; round < 3; round++) {
      const ready = this.#packets.filter(({ readyAt }) => readyAt <= this.#now);
      this.#packets = this.#packets.filter(({ readyAt }) => readyAt > this.#now);
      for (const packet of ready) cluster.deliver(packet);
      for (const node of cluster.nodes) {
        node.isDiskStalled = this.#now < (this.#stalledUntil[node.self] ?? 0);
        if (!node.isDiskStalled) node.sync();
        node.endTurn();
      }
      for (const packet of cluster.inFlight.splice(0)) this.#route(packet);
    }
  }

  #route({ from, to, message }: Packet<PbftTypes>): void {
    const [prng, chances, liar] = [this.#prng, this.#chances, this.#liar];
    if (this.#correct.includes(from)) {
      this.#checker.send(from, to, message);
      const isToTwin = to === liar && this.#deceived.includes(from);
      return this.#post({ from, to: isToTwin ? TWIN : to, message });
    }
    if (to === liar) return this.#post({ from: to, to: from, message });
    if (this.#deceived.includes(to) !== (from === TWIN) && prng.chance(0.8)) return;
    if (prng.chance(chances.omissionProbability)) return;
    const lie = prng.chance(chances.lieProbability) ? altered(message, prng) : message;
    this.#post({ from: liar!, to, message: lie });
  }

  #post(packet: Packet<PbftTypes>): void {
    const [prng, chances] = [this.#prng, this.#chances];
    if (this.#isolated.includes(packet.from) !== this.#isolated.includes(packet.to)) return;
    if (prng.chance(chances.packetLossProbability)) return;
    const delay = prng.chance(chances.packetDelayProbability) ? prng.below(LONG) : 0;
    this.#packets.push({ ...packet, readyAt: this.#now + delay });
    if (prng.chance(chances.packetReplayProbability))
      this.#packets.push({ ...packet, readyAt: this.#now + prng.below(5 * LONG) });
  }
}

/** Alters what no signature protects. */
const altered = (message: PbftMessage, prng: Prng): PbftMessage =>
  match<PbftMessage, PbftMessage>(message)
    .with({ kind: "reply" }, (reply) => ({
      ...reply,
      result: pack([unpack(reply.result)[0] ?? "", "0"]),
    }))
    .with({ kind: "commit" }, (commit) => ({ ...commit, digest: NULL_DIGEST }))
    .with({ kind: "pre-prepare" }, { kind: "batch" }, (order) => ({
      ...order,
      slot: order.slot + 1,
    }))
    .with({ kind: "status" }, (status) => ({
      ...status,
      view: status.view + prng.below(3),
      suspects: true,
    }))
    .with({ kind: "view-change" }, ({ kind, change }) => ({
      kind,
      change: { ...change, prepared: [] },
    }))
    .with({ kind: "entries" }, ({ kind, entries }) => ({
      kind,
      entries: entries.map((entry) => ({ ...entry, batch: [] })),
    }))
    .with({ kind: "chunks" }, ({ kind, chunks }) => ({
      kind,
      chunks: chunks.with(0, { ...chunks[0]!, text: "forged" }),
    }))
    .otherwise(() => message);
