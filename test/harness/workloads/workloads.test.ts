import { describe, expect, it } from "vitest";
import { UsageError } from "../../../checks/base/errors.ts";
import { Random } from "../../../checks/base/random.ts";
import { checkRun } from "../../../checks/harness/run/check-run.ts";
import { Failed, Recorder, type Request } from "../../../checks/harness/run/recorder.ts";
import type { Workload } from "../../../checks/harness/run/workload.ts";
import { bank, type BankCall } from "../../../checks/harness/workloads/bank.ts";
import { counter } from "../../../checks/harness/workloads/counter.ts";
import { keyValue, type KeyValueCall } from "../../../checks/harness/workloads/key-value.ts";
import { log, type LogCall } from "../../../checks/harness/workloads/log.ts";
import { set } from "../../../checks/harness/workloads/set.ts";
import { listAppend, rwRegister } from "../../../checks/harness/workloads/transactions.ts";

const generated = <R extends Request>(workload: Workload<R>, length = 1000): R[] => {
  const generator = workload.start(new Random(1));
  return Array.from({ length }, () => generator.next("c1"));
};

/** Runs a workload one call at a time. `corrupt` runs before the final reads. */
const play = async <R extends Request>(
  workload: Workload<R>,
  invoke: (request: R) => unknown,
  corrupt = (): unknown => null,
) => {
  const [generator, recorder] = [workload.start(new Random(1)), new Recorder()];
  const call = async (client: string, request: R, isFinal: boolean): Promise<void> => {
    const completion = await recorder.record(client, request, () => invoke(request), { isFinal });
    generator.observe?.(client, request, completion);
  };
  for (let count = 0; count < 300; count++)
    await call(`c${count % 3}`, generator.next(`c${count % 3}`), false);
  corrupt();
  for (const reads of generator.finalReads!())
    for (const read of reads) await call("c3", read, true);
  const { verdict } = await checkRun(recorder, { workload }, []);
  return { verdict, calls: recorder.calls };
};

describe("keyValue", () => {
  const storeOf = (values: Map<number, number>) => (call: KeyValueCall) => {
    if (call.do === "get") return values.get(call.key);
    if (call.do === "put") return void values.set(call.key, call.value);
    return values.get(call.key) === call.from && Boolean(values.set(call.key, call.to));
  };

  it("writes each value once, and retires a key after its writes", () => {
    const workload = keyValue({ keyCount: 3, maxWritesPerKey: 5, compareAndSet: false });
    const puts = generated(workload).filter((call) => call.do === "put");
    expect(new Set(puts.map(({ value }) => value)).size).toBe(puts.length);
    const counts = [...Map.groupBy(puts, ({ key }) => String(key)).values()].map(
      ({ length }) => length,
    );
    expect(Math.max(...counts)).toBe(5);
    expect(counts.filter((count) => count < 5).length).toBeLessThanOrEqual(3);
  });

  it("has compare-and-sets of which most succeed, and many fail", async () => {
    const { verdict, calls } = await play(keyValue(), storeOf(new Map()));
    const answers = calls.map(
      ({ completion }) => completion?.outcome === "ok" && completion.answer,
    );
    const swaps = answers.filter((_, index) => calls[index]!.request.do === "compare-and-set");
    expect(verdict).toBe("nothing-found");
    expect(swaps.filter(Boolean).length / swaps.length).toSatisfy(
      (part) => part > 0.5 && part < 0.9,
    );
  });

  it("notices that a long retired key was lost", async () => {
    const values = new Map<number, number>();
    expect((await play(keyValue(), storeOf(values), () => values.delete(0))).verdict).toBe(
      "violated",
    );
  });
});

describe("transactions", () => {
  it("have from one to the given number of steps", () => {
    const lengths = generated(rwRegister({ maxTxnLength: 3 })).map(({ value }) => value.length);
    expect(new Set(lengths)).toEqual(new Set([1, 2, 3]));
  });

  it.each([
    ["nothing-found", false],
    ["violated", true],
  ])("end with reads of every key: %s", async (verdict, isLost) => {
    const lists = new Map<number, number[]>();
    const played = await play(
      listAppend({ levels: ["strict-serializable"] }),
      ({ value: steps }) =>
        steps.map(([kind, key, value]) => {
          if (kind === "append") lists.set(key, [...(lists.get(key) ?? []), value]);
          return [kind, key, value ?? lists.get(key) ?? []];
        }),
      () => isLost && lists.get(0)!.pop(),
    );
    expect(played.verdict).toBe(verdict);
  });
});

describe("log", () => {
  /** Has sparse offsets, and returns two messages a poll. */
  const brokerOf = (logs: Map<string, [number, number][]>) => {
    const committed: Record<string, number> = {};
    return (call: LogCall): unknown => {
      if (call.do === "send") {
        logs.set(call.key, [...(logs.get(call.key) ?? []), [call.value * 10, call.value]]);
        return call.value * 10;
      }
      if (call.do === "list-committed-offsets")
        return Object.fromEntries(call.keys.map((key) => [key, committed[key]]));
      const entries = Object.entries(call.offsets);
      if (call.do === "commit-offsets")
        return entries.forEach(([key, to]) => (committed[key] = Math.max(committed[key] ?? 0, to)));
      const from = (key: string, start: number) => logs.get(key)?.filter(([at]) => at >= start);
      return Object.fromEntries(
        entries.map(([key, start]) => [key, from(key, start)?.slice(0, 2)]),
      );
    };
  };

  it("ends by polling every message once", async () => {
    const logs = new Map<string, [number, number][]>();
    const { verdict, calls } = await play(log(), brokerOf(logs));
    const polled = calls.flatMap(({ isFinal, request, completion }) =>
      isFinal && request.do === "poll" && completion?.outcome === "ok"
        ? Object.values(completion.answer as object).flat()
        : [],
    );
    expect(polled).toEqual([...logs.values()].flat());
    expect(verdict).toBe("nothing-found");
  });

  it("notices that the end of a log was lost", async () => {
    const logs = new Map<string, [number, number][]>();
    expect((await play(log(), brokerOf(logs), () => logs.get("0")!.pop())).verdict).toBe(
      "violated",
    );
  });

  it("stops polling a server that ignores the offset", async () => {
    const broker = brokerOf(new Map());
    const fromStart = (call: LogCall) =>
      broker(
        call.do === "poll" ? { ...call, offsets: { [Object.keys(call.offsets)[0]!]: 0 } } : call,
      );
    expect((await play(log(), fromStart)).verdict).toBe("violated");
  });
});

describe("bank", () => {
  it.each([
    ["nothing-found", 0],
    ["violated", 1],
  ])("knows the total that the accounts start with: %s", async (verdict, surplus) => {
    const balances = [1000 + surplus, 1000, 1000];
    const invoke = (call: BankCall): unknown => {
      if (call.do === "read") return Object.fromEntries(balances.entries());
      const { amount } = call;
      if (amount > balances[call.from]!) throw new Failed("insufficient funds");
      balances[call.from]! -= amount;
      balances[call.to]! += amount;
      return null;
    };
    expect((await play(bank({ accounts: 3, balance: 1000 }), invoke)).verdict).toBe(verdict);
  });

  it("transfers between all pairs of distinct accounts", () => {
    const transfers = generated(bank({ accounts: 3 })).filter((call) => call.do === "transfer");
    const pairs = new Set(transfers.map(({ from, to }) => `${from}${to}`));
    expect([...pairs].toSorted()).toEqual(["01", "02", "10", "12", "20", "21"]);
  });
});

describe("counter", () => {
  it.each([
    [false, [1]],
    [true, [1, -1]],
  ])("never adds 0, and subtracts only on request: %s", (decrements, signs) => {
    const adds = generated(counter({ decrements })).filter((call) => call.do === "add");
    expect(new Set(adds.map(({ amount }) => Math.sign(amount)))).toEqual(new Set(signs));
  });
});

describe("set", () => {
  it("reads in half of its calls at first, and rarely once the set is large", () => {
    const calls = generated(set(), 40_000);
    const readsIn = (start: number): number =>
      calls.slice(start, start + 1000).filter((call) => call.do === "read").length;
    expect(readsIn(0)).toBeGreaterThan(400);
    expect(readsIn(39_000)).toBeLessThan(20);
  });
});

describe("the options of a workload", () => {
  it.each<[(options: object) => unknown, object, string]>([
    [listAppend, { level: "serializable" }, 'did you mean "levels"?'],
    [listAppend, { levels: [] }, "levels: expected a list of at least one of read-uncommitted"],
    [rwRegister, { levels: ["serialisable"] }, 'actual ["serialisable"]'],
    [keyValue, { keyCount: 0 }, "keyCount: expected a whole number of at least 1"],
    [log, { maxWritesPerKey: 1.5 }, "maxWritesPerKey"],
    [set, { guarantee: "sequential" }, "expected one of linearizable, eventual"],
    [counter, { decrements: 1 }, "expected true or false"],
    [bank, { accounts: 1 }, "at least 2"],
  ])("are validated before a run: %#", (create, options, message) => {
    expect(() => create(options)).toThrow(UsageError);
    expect(() => create(options)).toThrow(message);
  });
});
