/**
 * Try-confirm-cancel (TCC) without I/O: the manager of one transaction, and a branch, whose account
 * takes part in any number of transactions. The branch keeps a fence table like Apache Seata's
 * `tcc_fence_log`. Here each row also stores its amount, so the available balance follows from the
 * rows.
 *
 * Each method takes one input and returns the records to log and the messages to send. Unexpected
 * inputs (duplicate, stale, or from an unknown site) do not change the state.
 *
 * Sites are numbered: 1 to n are the branches. Managers have other numbers.
 */
import { Natural, Schema as S, variant } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { NOTHING, type Step, send } from "../../step.ts";

export const CallContent = S.Union(
  variant("try", { transaction: S.String, amount: Natural }),
  S.Struct({ kind: S.Literal("confirm", "cancel"), transaction: S.String }),
);
export type CallContent = typeof CallContent.Type;
export type Call = Addressed & CallContent;

export const ReplyContent = S.Struct({
  kind: S.Literal("reserved", "refused", "done"),
  transaction: S.String,
});
export type ReplyContent = typeof ReplyContent.Type;
export type Reply = Addressed & ReplyContent;

const reply = (to: number, kind: Reply["kind"], transaction: string): Step<Reply> =>
  send({ to: [to], kind, transaction });

export const Phase = S.Literal(
  "idle",
  "trying",
  "confirming",
  "cancelling",
  "confirmed",
  "cancelled",
);
export type Phase = typeof Phase.Type;

/** For each transaction phase: the reply expected from every participant, and the next phase. */
const STEPS: Readonly<Partial<Record<Phase, readonly [Reply["kind"], Phase]>>> = {
  trying: ["reserved", "confirming"],
  confirming: ["done", "confirmed"],
  cancelling: ["done", "cancelled"],
};

export class Manager {
  readonly #transaction: string;
  /** The amount that each participant in the transaction must pay, by node number. */
  readonly #amounts: ReadonlyMap<number, number>;
  #phase: Phase = "idle";
  /** Participants that have not yet replied in the current phase (try, confirm or cancel). */
  #missing: Set<number>;

  /** @param amounts the amount that each participant must pay, starting with node 1 */
  constructor(transaction: string, amounts: readonly number[]) {
    this.#transaction = transaction;
    this.#amounts = new Map(amounts.map((amount, index) => [index + 1, amount]));
    this.#missing = new Set(this.#amounts.keys());
  }

  /**
   * Recovers the transaction's phase from the log. Replies received before the crash are lost: the
   * caller must re-arm the try and retry timers, which then finish the transaction.
   */
  static recover(transaction: string, amounts: readonly number[], log: readonly Phase[]): Manager {
    const manager = new Manager(transaction, amounts);
    manager.#phase = log.at(-1) ?? "idle";
    return manager;
  }

  get phase(): Phase {
    return this.#phase;
  }

  /** Participants that have sent the expected reply in the current phase of the transaction. */
  get responded(): readonly number[] {
    return [...this.#amounts.keys()].filter((site) => !this.#missing.has(site));
  }

  begin(): Step<Call, Phase> {
    return this.#phase === "idle" ? this.#enter("trying") : NOTHING;
  }

  /** Cancels the transaction. Call it when a reply to a try request times out. */
  tryTimeout(): Step<Call, Phase> {
    return this.#phase === "trying" ? this.#enter("cancelling") : NOTHING;
  }

  /**
   * Resends confirm or cancel, since messages may be lost. Call it periodically until the
   * transaction ends.
   */
  retry(): Step<Call> {
    return this.#phase === "trying" ? NOTHING : send(...this.#calls());
  }

  receive(from: number, { kind, transaction }: ReplyContent): Step<Call, Phase> {
    if (transaction !== this.#transaction || !this.#amounts.has(from)) return NOTHING;
    if (kind === "refused") return this.tryTimeout();
    const [awaited, next] = STEPS[this.#phase] ?? [];
    if (next === undefined || kind !== awaited) return NOTHING;
    this.#missing.delete(from);
    return this.#missing.size === 0 ? this.#enter(next) : NOTHING;
  }

  #enter(phase: Phase): Step<Call, Phase> {
    this.#phase = phase;
    this.#missing = new Set(this.#amounts.keys());
    return { records: [phase], messages: this.#calls() };
  }

  /** Returns the pending try, confirm or cancel requests to participants that have not replied. */
  #calls(): readonly Call[] {
    const transaction = this.#transaction;
    const to = [...this.#missing];
    if (this.#phase === "confirming") return [{ to, kind: "confirm", transaction }];
    if (this.#phase === "cancelling") return [{ to, kind: "cancel", transaction }];
    if (this.#phase !== "trying") return [];
    return [...this.#amounts].map(([site, amount]) => ({
      to: [site],
      kind: "try",
      transaction,
      amount,
    }));
  }
}

/** A participant's record of one try-confirm-cancel transaction: its status and amount. */
export const Row = S.Struct({
  transaction: S.String,
  status: S.Literal("tried", "committed", "rollbacked", "suspended"),
  amount: Natural,
});
export type Row = typeof Row.Type;

type Status = Row["status"];

export class Branch {
  readonly #deposit: number;
  /** Each transaction's status. A row may be deleted once its try request can no longer arrive. */
  readonly #fence = new Map<string, Row>();
  readonly #sums: Record<Status, number> = { tried: 0, committed: 0, rollbacked: 0, suspended: 0 };

  /** @param rows the transaction status records written before a restart, oldest first */
  constructor(deposit: number, rows: Iterable<Row> = []) {
    this.#deposit = deposit;
    for (const row of rows) this.#write(row);
  }

  get available(): number {
    return this.#deposit - this.reserved - this.spent;
  }

  get reserved(): number {
    return this.#sums.tried;
  }

  get spent(): number {
    return this.#sums.committed;
  }

  statusOf(transaction: string): Status | null {
    return this.#fence.get(transaction)?.status ?? null;
  }

  receive(from: number, call: CallContent): Step<Reply, Row> {
    if (call.kind === "try") return this.#reserve(from, call.transaction, call.amount);
    return call.kind === "confirm"
      ? this.#confirm(from, call.transaction)
      : this.#cancel(from, call.transaction);
  }

  #reserve(from: number, transaction: string, amount: number): Step<Reply, Row> {
    if (this.#fence.has(transaction)) return NOTHING;
    if (!(amount >= 0 && amount <= this.available)) return reply(from, "refused", transaction);
    return this.#enter(from, "reserved", { transaction, status: "tried", amount });
  }

  #confirm(from: number, transaction: string): Step<Reply, Row> {
    const row = this.#fence.get(transaction);
    if (row?.status === "tried") return this.#enter(from, "done", { ...row, status: "committed" });
    return row?.status === "committed" ? reply(from, "done", transaction) : NOTHING;
  }

  #cancel(from: number, transaction: string): Step<Reply, Row> {
    const row = this.#fence.get(transaction);
    // The cancel overtook its try request: record it, so that the late try reserves no funds.
    if (row === undefined)
      return this.#enter(from, "done", { transaction, status: "suspended", amount: 0 });
    if (row.status === "tried") return this.#enter(from, "done", { ...row, status: "rollbacked" });
    return row.status === "committed" ? NOTHING : reply(from, "done", transaction);
  }

  #enter(from: number, kind: Reply["kind"], row: Row): Step<Reply, Row> {
    this.#write(row);
    return { records: [row], messages: [{ to: [from], kind, transaction: row.transaction }] };
  }

  #write(row: Row): void {
    const old = this.#fence.get(row.transaction);
    if (old !== undefined) this.#sums[old.status] -= old.amount;
    this.#sums[row.status] += row.amount;
    this.#fence.set(row.transaction, row);
  }
}
