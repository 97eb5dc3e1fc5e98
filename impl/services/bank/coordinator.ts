/**
 * The bank's coordinator: schedules requests, and has one presumed-abort coordinator for each
 * transfer. Reads and transfers take turns, as under a phase-fair readers-writer lock: the balances
 * are read only while no transaction is open, so that both banks have applied exactly the commits.
 */
import { match, P } from "ts-pattern";
import {
  Coordinator,
  type CoordinatorRecord,
  type Message,
} from "../../commit/presumed-abort/roles.ts";
import type { Boot } from "../../core.ts";
import type { OutputBuilder } from "../../output-builder.ts";
import type { Step } from "../../step.ts";
import { ForwardedRequests } from "./forwarding.ts";
import {
  type Balances,
  type BankAnswer,
  type BankMessage,
  type BankOptions,
  type BankRecord,
  type BankRequest,
  BANKS,
  type BankTypes,
  type BankView,
  compareIds,
  type Id,
  isDue,
  keyOf,
  type Objection,
  type Respond,
  type Role,
  type StepMessage,
  TICK,
  type Transfer,
} from "./values.ts";

interface Client {
  readonly respond: Respond;
  /** The tick at which the request is given up. */
  readonly deadline: number;
}

interface Job extends Client {
  readonly transfer: Transfer;
  attempts: number;
}

interface Transaction {
  readonly id: Id;
  readonly site: Coordinator;
  /** Missing if the transaction was recovered from the log. */
  readonly job?: Job;
  readonly since: number;
}

interface Read {
  readonly id: Id;
  readonly since: number;
  readonly byBank: Map<number, Balances>;
}

/** How many transactions a transfer may take that meets conflicts. */
const ATTEMPTS_MAX = 3;

const isOpen = ({ site: { phase } }: Transaction): boolean =>
  phase === "collecting" || phase === "committed";

export class BankCoordinator implements Role {
  readonly #incarnation: number;
  readonly #options: BankOptions;
  readonly #output: OutputBuilder<BankTypes>;
  readonly #forwarded: ForwardedRequests;
  readonly #links = new Set<number>();
  /** The transactions from the floor on, in ascending order. Their limit bounds the banks' too. */
  readonly #transactions = new Map<string, Transaction>();
  #queue: Job[] = [];
  #readers: Client[] = [];
  #read: Read | null = null;
  #nextNumber = 1;
  #tick = 0;

  constructor(boot: Boot<BankTypes>, options: BankOptions, output: OutputBuilder<BankTypes>) {
    this.#incarnation = boot.incarnation;
    this.#options = options;
    this.#output = output;
    this.#forwarded = new ForwardedRequests(boot.incarnation, output);
    const commits = new Map<string, Id>();
    for (const record of boot.records)
      if (record.kind === "commit") commits.set(keyOf(record.id), record.id);
      else if (record.kind === "end") commits.delete(keyOf(record.id));
    for (const id of [...commits.values()].toSorted(compareIds)) {
      const site = Coordinator.recover(BANKS.length, ["commit"]);
      this.#transactions.set(keyOf(id), { id, site, since: 0 });
    }
  }

  get isWaiting(): boolean {
    return this.#transactions.size + this.#queue.length + this.#readers.length > 0;
  }

  request(request: BankRequest, respond: Respond): void {
    const { accounts, pendingMax, timeout } = this.#options;
    if (request.kind === "transfer" && Math.max(request.from, request.to) >= accounts)
      return respond({ outcome: "done", result: { kind: "no-such-account" } });
    if (this.#queue.length + this.#readers.length >= pendingMax)
      return respond({ outcome: "refused", reason: "busy" });
    const deadline = this.#tick + 1 + Math.ceil(timeout / TICK);
    if (request.kind === "read") this.#readers.push({ respond, deadline });
    else this.#queue.push({ respond, deadline, transfer: request, attempts: 0 });
  }

  receive(from: number, message: BankMessage): void {
    if (!BANKS.includes(from)) return;
    if ("floor" in message) return this.#step(from, message);
    match(message)
      .with({ kind: "forward" }, (forward) => {
        const respond = this.#forwarded.admit(from, forward);
        if (respond !== null) this.request(forward.request, respond);
      })
      .with({ kind: "balances" }, ({ id, balances }) => this.#collect(from, id, balances))
      .with({ kind: P.union("read", "answer", "incarnation") }, () => {})
      .exhaustive();
  }

  link(peer: number, up: boolean): void {
    if (up) this.#links.add(peer);
    else this.#links.delete(peer);
  }

  tick(): void {
    const now = ++this.#tick;
    for (const transaction of this.#transactions.values()) {
      const { site, job, since } = transaction;
      if (site.phase === "collecting" && job!.deadline <= now) {
        this.#carryOut(transaction, site.voteTimeout());
        job!.respond({ outcome: "refused", reason: "timeout" });
      } else if (isDue(now - since)) this.#carryOut(transaction, site.retry());
    }
    this.#queue = this.#expire(this.#queue);
    this.#readers = this.#expire(this.#readers);
    if (this.#read === null) return;
    if (this.#readers.length === 0) this.#read = null;
    else if (isDue(now - this.#read.since)) this.#askBanks(this.#read);
  }

  flush(): void {
    for (const [key, transaction] of this.#transactions) {
      if (isOpen(transaction)) break;
      this.#transactions.delete(key);
    }
    if (this.#read !== null || !this.#isConnected) return;
    if (this.#readers.length === 0) return this.#beginTransfers();
    if (this.#transactions.size > 0) return;
    this.#read = { id: this.#newId(), since: this.#tick, byBank: new Map() };
    this.#askBanks(this.#read);
  }

  checkpoint(): readonly BankRecord[] {
    const committed = this.#open.filter(({ site }) => site.phase === "committed");
    return committed.map(({ id }) => ({ kind: "commit", id }));
  }

  view(): BankView {
    const open = this.#open;
    const voting = open.filter(({ site }) => site.phase === "collecting");
    return {
      role: "coordinator",
      balances: {},
      inDoubt: open.map(({ id }) => keyOf(id)),
      remembered: this.#transactions.size,
      pending: this.#queue.length + this.#readers.length + voting.length,
    };
  }

  get #open(): readonly Transaction[] {
    return [...this.#transactions.values()].filter(isOpen);
  }

  get #isConnected(): boolean {
    return BANKS.every((bank) => this.#links.has(bank));
  }

  #newId(): Id {
    return [this.#incarnation, this.#nextNumber++];
  }

  #expire<Waiting extends Client>(clients: readonly Waiting[]): Waiting[] {
    const reason = this.#isConnected ? "timeout" : "unavailable";
    for (const { deadline, respond } of clients)
      if (deadline <= this.#tick) respond({ outcome: "refused", reason });
    return clients.filter(({ deadline }) => deadline > this.#tick);
  }

  /** After a conflict, a transfer waits until it has the payer to itself, and the rest behind it. */
  #beginTransfers(): void {
    let begun = 0;
    for (const job of this.#queue) {
      if (this.#transactions.size >= this.#options.pendingMax) break;
      if (job.attempts > 0 && this.#isInUse(job.transfer.from)) break;
      job.attempts++;
      begun++;
      const id = this.#newId();
      const site = new Coordinator(BANKS.length);
      const transaction = { id, site, job, since: this.#tick };
      this.#transactions.set(keyOf(id), transaction);
      this.#carryOut(transaction, site.begin());
    }
    this.#queue.splice(0, begun);
  }

  #isInUse(account: number): boolean {
    return this.#open.some(
      ({ job }) =>
        job === undefined || job.transfer.from === account || job.transfer.to === account,
    );
  }

  #step(from: number, message: StepMessage): void {
    const { id, kind } = message;
    const transaction = this.#transactions.get(keyOf(id));
    const { site, job } = transaction ?? { site: Coordinator.recover(BANKS.length, []) };
    const wasCollecting = site.phase === "collecting";
    this.#carryOut({ id, job }, site.receive(from, kind));
    if (!wasCollecting || site.phase === "collecting") return;
    if (kind === "no") this.#decline(job!, message.objection);
    else job!.respond({ outcome: "done", result: { kind: "committed" } });
  }

  #decline(job: Job, objection: Objection): void {
    if (objection === "conflict" && job.attempts < ATTEMPTS_MAX) this.#queue.push(job);
    else job.respond({ outcome: "done", result: { kind: objection } });
  }

  #carryOut(
    { id, job }: { readonly id: Id; readonly job?: Job | undefined },
    { records, messages }: Step<Message, CoordinatorRecord>,
  ): void {
    // A lost `end` only repeats the commit, so nothing waits for its fsync.
    for (const kind of records)
      this.#output.add(kind === "end" ? { later: [{ kind, id }] } : { records: [{ kind, id }] });
    const [oldest] = this.#transactions.values();
    const floor = oldest?.id ?? ([this.#incarnation, this.#nextNumber] as const);
    for (const { to, kind } of messages)
      if (kind === "prepare")
        this.#output.add({ messages: [{ to, kind, id, floor, transfer: job!.transfer }] });
      else if (kind !== "no") this.#output.add({ messages: [{ to, kind, id, floor }] });
  }

  #askBanks({ id, byBank }: Read): void {
    const to = BANKS.filter((bank) => !byBank.has(bank));
    this.#output.add({ messages: [{ to, kind: "read", id }] });
  }

  /** Nothing commits during a read, so its result is also fresh for readers that came later. */
  #collect(from: number, id: Id, balances: Balances): void {
    const read = this.#read;
    if (read === null || compareIds(id, read.id) !== 0) return;
    if (read.byBank.set(from, balances).size < BANKS.length) return;
    const all = [...read.byBank.values()].flat().toSorted(([one], [other]) => one - other);
    const answer: BankAnswer = { outcome: "done", result: { kind: "balances", balances: all } };
    for (const { respond } of this.#readers.splice(0)) respond(answer);
    this.#read = null;
    // Before the next read, which would otherwise starve the transfers.
    this.#beginTransfers();
  }
}
