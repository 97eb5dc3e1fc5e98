/**
 * A deterministic simulation of the bank on a `Cluster`. It injects faults and makes requests at
 * random, checks every answer against the commits in the coordinator's log, then stops the faults
 * and checks that everything ends.
 */
import type { Answer } from "../../../impl/core.ts";
import type {
  bank,
  BankCore,
  BankRequest,
  BankResult,
  BankTypes,
} from "../../../impl/services/bank.ts";
import { compareIds, type Transfer } from "../../../impl/services/bank/values.ts";
import type { Prng } from "../../fuzz/prng.ts";
import { Cluster, type Packet, type TestNode } from "../cluster.ts";
import { InvariantViolation } from "../invariant-violation.ts";

/** In milliseconds. A long delay, of up to 150 steps, outlasts every timeout of the bank. */
const STEP = 25;
const LONG = 150;
const STEPS = 300;

const [ACCOUNTS, BALANCE, PENDING_MAX] = [4, 2_000, 12];

/** Each run draws one probability of each fault, per packet or per step (swarm testing). */
const CHANCES = {
  loss: [0, 0.05, 0.2],
  delay: [0, 0.05, 0.2],
  replay: [0, 0.1, 0.4],
  partition: [0, 0.005, 0.02],
  crash: [0, 0.02, 0.1],
  stall: [0, 0.1, 0.3],
} as const;

interface Call {
  readonly request: BankRequest;
  /** The number of commits before the request. */
  readonly after: number;
  /** Whether its node has not restarted since. */
  readonly isAwaited: () => boolean;
  isCommitted: boolean;
  answer?: Answer<BankResult>;
}

const check = (holds: boolean, message: string): void => {
  if (!holds) throw new InvariantViolation(message);
};

/**
 * Returns how the requests were answered.
 *
 * @throws InvariantViolation
 */
export const runBank = (create: typeof bank, prng: Prng): readonly string[] =>
  new Run(create, prng).run();

class Run {
  readonly #prng: Prng;
  readonly #cluster: Cluster<BankTypes, BankCore>;
  #chances: Partial<Record<keyof typeof CHANCES, number>>;
  #packets: (Packet<BankTypes> & { readonly readyAt: number })[] = [];
  #now = 0;
  readonly #stalledUntil = [0, 0, 0];
  /** The one-way links that lose every packet. */
  #cuts = new Set<string>();
  readonly #calls: Call[] = [];
  /** No two transfers of a run are equal, so that a transaction shows whose it is. */
  readonly #byTransfer = new Map<string, Call>();
  readonly #byTransaction = new Map<string, Transfer>();
  /** The pairs of a node and a transaction whose decision it has announced. */
  readonly #decided = new Set<string>();
  readonly #commits = new Set<string>();
  /** The balances after each number of commits. */
  readonly #states = [Array.from({ length: ACCOUNTS }, () => BALANCE)];

  constructor(create: typeof bank, prng: Prng) {
    const options = { accounts: ACCOUNTS, balance: BALANCE, pendingMax: PENDING_MAX };
    const protocol = create({ ...options, checkpointAfter: prng.pick([3, 20, 1_000]) });
    this.#prng = prng;
    this.#chances = Object.fromEntries(
      Object.entries(CHANCES).map(([name, chances]) => [name, prng.pick(chances)]),
    );
    this.#cluster = new Cluster(protocol);
    this.#cluster.onEvent = (_, event) => {
      this.#readLog();
      if (event.kind === "answer") this.#checkAnswer(this.#calls[event.id]!, event);
    };
  }

  run(): readonly string[] {
    const { nodes } = this.#cluster;
    const rate = this.#prng.pick([0.05, 0.3]);
    while (this.#now < STEPS) {
      this.#injectFaults();
      for (const node of nodes) if (this.#prng.chance(rate)) this.#request(node);
      this.#step();
    }
    [this.#chances, this.#cuts] = [{}, new Set()];
    this.#cluster.heal();
    const isIdle = () =>
      this.#packets.length === 0 && nodes.every(({ timers }) => timers.size === 0);
    for (let calm = 0; calm < LONG || !isIdle(); calm++) {
      check(calm < 5 * LONG, "the nodes do not come to an end");
      this.#step();
    }
    const views = nodes.map(({ core }) => core.view());
    const balances: object = Object.assign({}, ...views.map((view) => view.balances));
    check(
      views.every(({ inDoubt, pending }) => inDoubt.length + pending === 0),
      "something is left",
    );
    check(
      String(Object.values(balances)) === String(this.#states.at(-1)),
      "the final balances are not those of the commits",
    );
    const isLost = ({ answer, isAwaited }: Call) => answer === undefined && isAwaited();
    check(!this.#calls.some(isLost), "a request is never answered");
    return this.#calls.map(({ answer }) =>
      answer?.outcome === "done" ? answer.result.kind : (answer?.outcome ?? "unanswered"),
    );
  }

  #request(node: TestNode<BankTypes, BankCore>): void {
    const prng = this.#prng;
    const from = prng.below(ACCOUNTS);
    const to = (from + 1 + prng.below(ACCOUNTS - 1)) % ACCOUNTS;
    const transfer: Transfer = { from, to, amount: 1 + prng.below(BALANCE) };
    const isRead = prng.chance(0.2) || this.#byTransfer.has(nameOf(transfer));
    const request: BankRequest = isRead ? { kind: "read" } : { kind: "transfer", ...transfer };
    const { incarnation } = node;
    const isAwaited = () => node.incarnation === incarnation;
    const call = { request, after: this.#commits.size, isAwaited, isCommitted: false };
    if (!isRead) this.#byTransfer.set(nameOf(transfer), call);
    node.take({ kind: "request", id: this.#calls.push(call) - 1, request });
  }

  /** A transfer takes effect when its commit record is on the coordinator's disk. */
  #readLog(): void {
    for (const record of this.#cluster.node(0).disk.slice(-4 * PENDING_MAX)) {
      if (record.kind !== "commit" || this.#commits.has(String(record.id))) continue;
      this.#commits.add(String(record.id));
      const transfer = this.#byTransaction.get(String(record.id))!;
      const call = this.#byTransfer.get(nameOf(transfer))!;
      check(!call.isCommitted, "a transfer commits twice");
      check(
        (call.answer?.outcome ?? "unknown") === "unknown",
        "a transfer commits after its answer",
      );
      call.isCommitted = true;
      const balances = [...this.#states.at(-1)!];
      balances[transfer.to]! += transfer.amount;
      check((balances[transfer.from]! -= transfer.amount) >= 0, "an account is overdrawn");
      this.#states.push(balances);
    }
  }

  #checkAnswer(call: Call, answer: Answer<BankResult>): void {
    const { request, after, isCommitted } = call;
    check(call.answer === undefined, "a request is answered twice");
    call.answer = answer;
    if (answer.outcome === "unknown") return;
    const result = answer.outcome === "done" ? answer.result : null;
    check(isCommitted === (result?.kind === "committed"), "an answer contradicts the log");
    const during = this.#states.slice(after);
    if (result?.kind === "balances") {
      const read = String(result.balances.map(([, balance]) => balance));
      check(
        during.some((state) => String(state) === read),
        "a read is stale or inconsistent",
      );
    }
    if (result?.kind === "insufficient-funds" && request.kind === "transfer")
      check(
        during.some((state) => state[request.from]! < request.amount),
        "the funds were sufficient",
      );
  }

  #step(): void {
    const [cluster, prng] = [this.#cluster, this.#prng];
    cluster.now = ++this.#now * STEP;
    for (const node of cluster.nodes)
      node.isDiskStalled = this.#now < this.#stalledUntil[node.self]!;
    const ready = this.#packets.filter(({ readyAt }) => readyAt <= this.#now);
    this.#packets = this.#packets.filter(({ readyAt }) => readyAt > this.#now);
    for (const packet of ready) {
      if (!this.#cuts.has(`${packet.from} ${packet.to}`)) cluster.deliver(packet);
      if (prng.chance(0.3)) cluster.node(packet.to).endTurn();
    }
    while (cluster.fireNext(cluster.now));
    for (const node of cluster.nodes) {
      if (!node.isDiskStalled) node.sync();
      node.endTurn();
    }
    this.#readLog();
    for (const packet of cluster.inFlight.splice(0)) {
      this.#observe(packet);
      if (!this.#happens("loss")) this.#post(packet, this.#happens("delay"));
      if (this.#happens("replay")) this.#post(packet, true);
    }
  }

  #observe({ from, message }: Packet<BankTypes>): void {
    if (!("floor" in message)) return;
    const { kind, id, floor } = message;
    const vote = `${from} ${String(id)}`;
    if (kind === "prepare") this.#byTransaction.set(String(id), message.transfer);
    if (kind === "yes") check(!this.#decided.has(vote), "a bank votes yes after its decision");
    if (kind === "ack" || (kind === "abort" && compareIds(id, floor) >= 0)) this.#decided.add(vote);
  }

  #post(packet: Packet<BankTypes>, isLate: boolean): void {
    const delay = this.#prng.below(isLate ? this.#prng.pick([10, LONG]) : 2);
    this.#packets.push({ ...packet, readyAt: this.#now + 1 + delay });
  }

  /** Packets outlive connections, and so their sender's and their receiver's incarnation. */
  #injectFaults(): void {
    const [cluster, prng] = [this.#cluster, this.#prng];
    const pick = () => prng.pick(cluster.peers);
    if (this.#happens("partition")) cluster.link(pick(), pick(), false);
    if (this.#happens("partition", 3)) this.#cuts.add(`${pick()} ${pick()}`);
    if (prng.chance(0.03)) {
      this.#cuts.clear();
      cluster.heal();
    }
    if (this.#happens("stall")) this.#stalledUntil[pick()] = this.#now + 2 + prng.below(6);
    if (!this.#happens("crash")) return;
    for (const self of prng.chance(0.1) ? cluster.peers : [pick()])
      cluster.restart(self, prng.pick([0, 0, 1, 2, Infinity]));
    this.#readLog();
  }

  #happens(name: keyof typeof CHANCES, factor = 1): boolean {
    return this.#prng.chance((this.#chances[name] ?? 0) * factor);
  }
}

const nameOf = ({ from, to, amount }: Transfer): string => `${from} ${to} ${amount}`;
