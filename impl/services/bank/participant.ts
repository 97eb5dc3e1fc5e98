/** A bank: its accounts, and one presumed-abort participant for each transaction. */
import { match, P } from "ts-pattern";
import { COORDINATOR, type Message, Participant } from "../../commit/presumed-abort/roles.ts";
import type { Boot } from "../../core.ts";
import type { OutputBuilder } from "../../output-builder.ts";
import { Accounts } from "./accounts.ts";
import { Forwarder } from "./forwarding.ts";
import {
  type BankMessage,
  bankOf,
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
  type Transfer,
} from "./values.ts";

/** The last record of a transaction, which is all that a bank knows of it. */
type Entry = Extract<BankRecord, { id: Id }>;

/** Inquiries are rare, since one makes a peer abort whose `prepare` is merely late. */
const INQUIRY_TICKS = 8;

export class BankParticipant implements Role {
  readonly #self: number;
  readonly #output: OutputBuilder<BankTypes>;
  readonly #forwarder: Forwarder;
  /** All the money of both banks. */
  readonly #total: number;
  #accounts: Accounts;
  /** The transactions from the floor on. This bank has not voted on one that is missing. */
  readonly #entries = new Map<string, Entry>();
  /** The ticks that each transaction in doubt has waited. */
  readonly #inDoubt = new Map<Entry, number>();
  #floor: Id = [0, 0];

  constructor(boot: Boot<BankTypes>, options: BankOptions, output: OutputBuilder<BankTypes>) {
    this.#self = boot.self;
    this.#output = output;
    this.#forwarder = new Forwarder(boot.incarnation, options, output);
    this.#total = options.accounts * options.balance;
    const own = [...Array(options.accounts).keys()].filter(
      (account) => bankOf(account) === boot.self,
    );
    this.#accounts = new Accounts(own.map((account) => [account, options.balance]));
    for (const record of boot.records)
      if (record.kind === "state") {
        this.#accounts = new Accounts(record.balances);
        this.#floor = record.floor;
      } else if (record.kind !== "open") this.#apply(record);
  }

  get isWaiting(): boolean {
    return this.#inDoubt.size + this.#forwarder.pending > 0;
  }

  request(request: BankRequest, respond: Respond): void {
    this.#forwarder.request(request, respond);
  }

  receive(from: number, message: BankMessage): void {
    if ("floor" in message) return this.#step(from, message);
    if (from !== COORDINATOR) return;
    match(message)
      .with({ kind: "read" }, ({ id }) => {
        const { balances } = this.#accounts;
        this.#output.add({ messages: [{ to: [from], kind: "balances", id, balances }] });
      })
      .with({ kind: "answer" }, ({ id, answer }) => this.#forwarder.answer(id, answer))
      .with({ kind: "incarnation" }, ({ incarnation }) => this.#forwarder.learn(incarnation))
      .with({ kind: P.union("balances", "forward") }, () => {})
      .exhaustive();
  }

  link(peer: number, up: boolean): void {
    if (peer !== COORDINATOR) return;
    if (!up) return this.#forwarder.disconnect();
    // The coordinator may have restarted, and then it does not announce its aborts.
    for (const { id } of this.#inDoubt.keys())
      this.#send(id, [{ to: [COORDINATOR], kind: "inquiry" }]);
  }

  tick(): void {
    this.#forwarder.tick();
    for (const [entry, age] of this.#inDoubt) {
      this.#inDoubt.set(entry, age + 1);
      if (isDue(age + 1, INQUIRY_TICKS))
        this.#send(entry.id, this.#siteAfter(entry.kind).wake().messages);
    }
  }

  checkpoint(): readonly BankRecord[] {
    const { balances } = this.#accounts;
    return [{ kind: "state", balances, floor: this.#floor }, ...this.#entries.values()];
  }

  view(): BankView {
    return {
      role: "bank",
      balances: Object.fromEntries(this.#accounts.balances),
      inDoubt: Array.from(this.#inDoubt.keys(), ({ id }) => keyOf(id)),
      remembered: this.#entries.size,
      pending: this.#forwarder.pending,
    };
  }

  #step(from: number, message: StepMessage): void {
    const { id, kind } = message;
    this.#forget(message.floor);
    // No bank is in doubt about a commit below the floor, so an inquirer there can be told to abort.
    // The coordinator repeats such a commit if it has lost its `end` record.
    const forgotten = kind === "commit" ? "commit" : "abort";
    const last = compareIds(id, this.#floor) < 0 ? forgotten : this.#entries.get(keyOf(id))?.kind;
    if (kind === "prepare" && last === "yes") return this.#send(id, [{ to: [from], kind: "yes" }]);
    const site = this.#siteAfter(last);
    const transfer = kind === "prepare" && last === undefined ? message.transfer : null;
    const objection = transfer && this.#objectionTo(transfer);
    if (objection !== null) site.giveUp();
    const { records, messages } = site.receive(from, kind);
    for (const record of records)
      this.#log(
        record === "yes" ? { kind: record, id, transfer: transfer! } : { kind: record, id },
      );
    // After a restart a missing record means "has not voted" here, so every abort needs one.
    if (last === undefined && site.phase === "aborted") this.#log({ kind: "abort", id });
    this.#send(id, messages, objection);
  }

  #siteAfter(last: Entry["kind"] | undefined): Participant {
    return last === undefined || last === "end"
      ? new Participant(this.#self, BANKS.length)
      : Participant.recover(this.#self, BANKS.length, [last]);
  }

  #objectionTo(transfer: Transfer): Objection | null {
    const isMissing = (account: number) =>
      bankOf(account) === this.#self && !this.#accounts.has(account);
    if (isMissing(transfer.from) || isMissing(transfer.to)) return "no-such-account";
    // The payee's bank objects too, since such an amount could make its sums inexact.
    if (transfer.amount > this.#total) return "insufficient-funds";
    return this.#accounts.objectionTo(transfer);
  }

  /** The floor needs no record: until a checkpoint has it, the log has the entries below it. */
  #forget(floor: Id): void {
    if (compareIds(floor, this.#floor) <= 0) return;
    this.#floor = floor;
    for (const [key, { kind, id }] of this.#entries) {
      if (compareIds(id, floor) >= 0) continue;
      if (kind === "yes") this.#log({ kind: "abort", id });
      this.#entries.delete(key);
    }
  }

  #log(entry: Entry): void {
    this.#apply(entry);
    this.#output.add({ records: [entry] });
  }

  #apply(entry: Entry): void {
    const key = keyOf(entry.id);
    const before = this.#entries.get(key);
    this.#entries.set(key, entry);
    if (before?.kind === "yes") {
      this.#accounts.finish(before.transfer, entry.kind === "commit");
      this.#inDoubt.delete(before);
    }
    if (entry.kind !== "yes") return;
    this.#accounts.prepare(entry.transfer);
    this.#inDoubt.set(entry, 0);
  }

  #send(id: Id, messages: readonly Message[], why: Objection | null = null): void {
    const floor = this.#floor;
    const objection = why ?? "conflict";
    for (const { to, kind } of messages)
      if (kind === "no") this.#output.add({ messages: [{ to, kind, id, floor, objection }] });
      else if (kind !== "prepare") this.#output.add({ messages: [{ to, kind, id, floor }] });
  }
}
