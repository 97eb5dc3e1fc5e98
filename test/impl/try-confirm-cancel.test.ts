import { describe, expect, it } from "vitest";
import {
  type Reply,
  Branch,
  type Call,
  Manager,
  type Phase,
  type Row,
} from "../../impl/commit/try-confirm-cancel.ts";
import { NOTHING, type Step, send } from "../../impl/step.ts";
import { prngOf } from "../fuzz/prng.ts";
import { sized } from "../support/tiers.ts";
import { PacketSimulator, type PacketSimulatorOptions } from "./packet-simulator.ts";

const transaction = "order 7";
const replyOf = (kind: Reply["kind"]): Reply => ({ to: [0], kind, transaction });

describe("a TCC manager", () => {
  /** Starts a purchase that reserves 200 from a voucher and 800 from an account. */
  const trying = (): Manager => {
    const manager = new Manager(transaction, [200, 800]);
    manager.begin();
    return manager;
  };

  it("sends each branch its try, and logs its decision before sending it", () => {
    const manager = new Manager(transaction, [200, 800]);
    expect(manager.begin()).toEqual({
      records: ["trying"],
      messages: [
        { to: [1], kind: "try", transaction, amount: 200 },
        { to: [2], kind: "try", transaction, amount: 800 },
      ],
    });
    expect(manager.receive(2, replyOf("reserved"))).toEqual(NOTHING);
    expect(manager.receive(1, replyOf("reserved"))).toEqual({
      records: ["confirming"],
      messages: [{ to: [1, 2], kind: "confirm", transaction }],
    });
  });

  it.each([
    ["a branch refuses", (manager: Manager) => manager.receive(2, replyOf("refused"))],
    ["a try times out", (manager: Manager) => manager.tryTimeout()],
  ])("cancels on all branches if %s", (_, fail) => {
    const cancel = { to: [1, 2], kind: "cancel", transaction };
    expect(fail(trying())).toEqual({ records: ["cancelling"], messages: [cancel] });
  });

  it("retries the branches that have not replied, and finishes when all have", () => {
    const manager = trying();
    manager.tryTimeout();
    expect(manager.receive(1, replyOf("done"))).toEqual(NOTHING);
    expect(manager.retry()).toEqual(send({ to: [2], kind: "cancel", transaction }));
    expect(manager.receive(2, replyOf("done"))).toEqual({ records: ["cancelled"], messages: [] });
    expect(manager.retry()).toEqual(NOTHING);
  });

  it("recovers from its log and resends its decision", () => {
    const manager = Manager.recover(transaction, [200, 800], ["trying", "confirming"]);
    expect([manager.begin(), manager.tryTimeout()]).toEqual([NOTHING, NOTHING]);
    expect(manager.retry()).toEqual(send({ to: [1, 2], kind: "confirm", transaction }));
  });

  it("ignores unknown sites and other transactions", () => {
    const manager = trying();
    for (const unknownSite of [-1, 0, 3, Number.NaN])
      expect(manager.receive(unknownSite, replyOf("refused"))).toEqual(NOTHING);
    const other = { ...replyOf("refused"), transaction: "order 8" };
    expect([manager.receive(1, other), manager.phase]).toEqual([NOTHING, "trying"]);
  });
});

describe("a TCC branch", () => {
  const call = (kind: "confirm" | "cancel"): Call => ({ to: [1], kind, transaction });
  const tryFor = (amount: number): Call => ({ to: [1], kind: "try", transaction, amount });
  const amountsOf = ({ available, reserved, spent }: Branch) => [available, reserved, spent];

  it.each([
    ["confirm", [200, 0, 800]],
    ["cancel", [1000, 0, 0]],
  ] as const)("applies a %s once, and replies to duplicates", (kind, amounts) => {
    const branch = new Branch(1000);
    branch.receive(0, tryFor(800));
    expect(amountsOf(branch)).toEqual([200, 800, 0]);
    expect(branch.receive(0, call(kind)).records).toHaveLength(1);
    expect(branch.receive(0, call(kind))).toEqual(send(replyOf("done")));
    expect(amountsOf(branch)).toEqual(amounts);
  });

  it("accepts a cancel before its try, and ignores the late try", () => {
    const branch = new Branch(1000);
    const row: Row = { transaction, status: "suspended", amount: 0 };
    expect(branch.receive(0, call("cancel"))).toEqual({
      records: [row],
      messages: [replyOf("done")],
    });
    for (let time = 0; time < 3; time++) expect(branch.receive(0, tryFor(800))).toEqual(NOTHING);
    expect(amountsOf(branch)).toEqual([1000, 0, 0]);
  });

  it.each([1001, -1, Number.NaN])("refuses to reserve %d of 1000", (amount) => {
    const branch = new Branch(1000);
    expect(branch.receive(0, tryFor(amount))).toEqual(send(replyOf("refused")));
    expect(branch.statusOf(transaction)).toBeNull();
  });

  it("ignores a cancel after a confirm, and a confirm after a cancel", () => {
    const [paid, released] = [new Branch(1000), new Branch(1000)];
    for (const branch of [paid, released]) branch.receive(0, tryFor(800));
    paid.receive(0, call("confirm"));
    released.receive(0, call("cancel"));
    expect(paid.receive(0, call("cancel"))).toEqual(NOTHING);
    expect(released.receive(0, call("confirm"))).toEqual(NOTHING);
  });
});

describe("concurrent payments from shared accounts on a faulty network", () => {
  const networkOptions: PacketSimulatorOptions = {
    packetLossProbability: 0.1,
    packetDelayProbability: 0.2,
    packetReplayProbability: 0.3,
  };
  const DEPOSITS = [100, 60, 30];
  const PAYMENTS = 8;
  /** A number of ticks that exceeds the maximum packet delay. */
  const LAST_DELAY = 60;

  it.each(Array.from({ length: sized(5, 500) }, (_, run) => run))(
    "are atomic despite restarts, in run %i",
    (run) => {
      const prng = prngOf(1, run);
      const [calls, replies] = [new PacketSimulator<Call>(prng), new PacketSimulator<Reply>(prng)];
      const accounts = DEPOSITS.map((deposit) => {
        return { deposit, branch: new Branch(deposit), rows: [] as Row[] };
      });
      const payments = Array.from({ length: PAYMENTS }, (_, index) => {
        const [name, amounts] = [`payment ${index}`, DEPOSITS.map(() => prng.below(30))] as const;
        return { name, amounts, manager: new Manager(name, amounts), log: [] as Phase[] };
      });

      const carryOut = (index: number, now: number, output: Step<Call, Phase>): void => {
        payments[index]!.log.push(...output.records);
        for (const call of output.messages) calls.post(index, call, now, networkOptions);
      };
      const deliver = (now: number): void => {
        for (const { from, to, message, arrives } of calls.takeReady(now)) {
          const { branch, rows } = accounts[to - 1]!;
          const output = arrives ? branch.receive(from, message) : NOTHING;
          rows.push(...output.records);
          for (const reply of output.messages) replies.post(to, reply, now, networkOptions);
        }
        for (const { from, to, message, arrives } of replies.takeReady(now))
          if (arrives) carryOut(to, now, payments[to]!.manager.receive(from, message));
      };
      const wake = (index: number, now: number): void => {
        const payment = payments[index]!;
        const { name, amounts, log } = payment;
        if (prng.chance(0.02)) payment.manager = Manager.recover(name, amounts, log);
        if (prng.chance(0.1)) carryOut(index, now, payment.manager.begin());
        if (prng.chance(0.01)) carryOut(index, now, payment.manager.tryTimeout());
        if (prng.chance(0.2)) carryOut(index, now, payment.manager.retry());
      };
      const hasEnded = ({ manager: { phase } }: (typeof payments)[number]): boolean =>
        phase === "confirmed" || phase === "cancelled";

      let isCovered = true;
      for (let now = 0, calm = 0; calm < LAST_DELAY; now++) {
        if (now === 2_000) expect.fail("a payment did not terminate");
        if (payments.every(hasEnded)) calm++;
        deliver(now);
        for (const index of payments.keys()) wake(index, now);
        for (const account of accounts)
          if (prng.chance(0.02)) account.branch = new Branch(account.deposit, account.rows);
        isCovered &&= accounts.every(({ branch }) => branch.available >= 0);
      }
      expect(isCovered).toBe(true);
      const paid = payments.filter(({ manager }) => manager.phase === "confirmed");
      for (const [at, { branch }] of accounts.entries()) {
        const spent = paid.reduce((sum, { amounts }) => sum + amounts[at]!, 0);
        expect([branch.reserved, branch.spent]).toEqual([0, spent]);
      }
    },
  );
});
