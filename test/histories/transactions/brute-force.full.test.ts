/** Compares cycle detection with brute force on random transaction histories. */
import { describe, expect, it } from "vitest";
import { Random } from "../../../checks/base/random.ts";
import { transactions } from "../../../checks/index.ts";
import { type Isolation, levelsAtLeast, ORDERS } from "../../../checks/results/levels.ts";
import { runs } from "../../support/tiers.ts";
import {
  isReadCommitted,
  isSerializable,
  isSnapshotIsolated,
  type Rules,
  type Tried,
} from "./brute-force.ts";

const KEYS = ["x", "y"];

/** A random history whose reads are prefixes of one order, so many satisfy some isolation level. */
const drawn = (random: Random): readonly Tried[] => {
  const orders = new Map(KEYS.map((key): [string, number[]] => [key, []]));
  const clocks = [0, 0, 0];
  let count = 0;
  const all = Array.from({ length: 2 + random.below(4) }, () => {
    const steps = Array.from({ length: 1 + random.below(3) }, () => {
      const key = KEYS[random.below(KEYS.length)]!;
      const [order, written] = [orders.get(key)!, random.below(2) === 0 ? ++count : null];
      if (written !== null) order.splice(order.length - random.below(2), 0, written);
      return { key, written, seen: order.length - (random.below(2) === 0 ? random.below(3) : 0) };
    });
    const process = random.below(clocks.length);
    const start = clocks[process]! + 2 * random.next();
    clocks[process] = start + random.next();
    const outcome = (["fail", "info"] as const)[random.below(12)] ?? "ok";
    return { outcome, steps, process, start, end: clocks[process] } as const;
  });
  return all.map(({ steps, ...rest }) => ({
    ...rest,
    steps: steps.map(({ seen, ...step }) => ({
      ...step,
      read: orders.get(step.key)!.slice(0, Math.max(0, seen)),
    })),
  }));
};

/** Adds a final transaction that reads all committed appends. */
const withFinalRead = (history: readonly Tried[]): readonly Tried[] => {
  const all = history.flatMap(({ outcome, steps }) => (outcome === "ok" ? steps : []));
  const steps = KEYS.map((key) => {
    const some = all.filter((step) => step.key === key);
    const reads = some.flatMap(({ written, read }) => (written === null ? [read] : []));
    const longest = reads.toSorted((a, b) => b.length - a.length)[0] ?? [];
    const read = [...new Set([...longest, ...some.flatMap(({ written }) => written ?? [])])];
    return { key, written: null, read };
  });
  return [...history, { outcome: "ok", steps, process: 9, start: 98, end: 99 }];
};

const recordsOf = (history: readonly Tried[], hasRegisters: boolean): readonly object[] =>
  history
    .flatMap(({ outcome, steps, process, start, end }) => {
      const value = steps.map(({ key, written, read }) => {
        if (written !== null) return [hasRegisters ? "w" : "append", key, written];
        return ["r", key, hasRegisters ? (read.at(-1) ?? null) : read];
      });
      return [
        { type: "invoke", f: "txn", process, value, time: start },
        { type: outcome, f: "txn", process, value, time: end },
      ];
    })
    .toSorted((one, other) => one.time - other.time);

const PRECEDES: Readonly<Record<string, Rules["precedes"]>> = {
  none: () => false,
  process: (one, other) => one.process === other.process && one.end < other.start,
  "real-time": (one, other) => one.end < other.start,
};
const ORACLES = { reads: isReadCommitted, snapshots: isSnapshotIsolated, serial: isSerializable };

/**
 * Asserts at each order that no valid history is excluded.
 * @returns the highest fraction of the invalid ones that was missed.
 */
const missedOf = (
  isolation: Isolation & keyof typeof ORACLES,
  hasRegisters: boolean,
  adapt = (history: readonly Tried[]) => history,
): number => {
  const random = new Random(1);
  const count = runs({ usual: 500, nightly: 50_000 });
  const tallies = ORDERS.map((order) => ({ order, invalid: 0, missed: 0 }));
  for (let run = 0; run < count; run++) {
    const history = adapt(drawn(random));
    const records = recordsOf(history, hasRegisters);
    const report = transactions(records);
    const excluded = new Set([...report.excluded, ...(report.alsoExcluded ?? [])]);
    for (const tally of tallies) {
      const level = levelsAtLeast(isolation, tally.order)[0]!;
      if (!ORACLES[isolation](history, { hasRegisters, precedes: PRECEDES[tally.order]! })) {
        tally.invalid++;
        if (!excluded.has(level)) tally.missed++;
      } else if (excluded.has(level)) expect.fail(`${level}: ${JSON.stringify(records)}`);
    }
  }
  for (const { invalid } of tallies) expect(invalid / count).toBeCloseTo(0.5, 0);
  return Math.max(...tallies.map(({ invalid, missed }) => missed / invalid));
};

describe("with no order, process order and real-time order, brute force agrees", () => {
  it("on the serializability of lists", () => {
    expect(missedOf("serial", false)).toBe(0);
  });

  it("on snapshot isolation of lists if all appends were read", () => {
    expect(missedOf("snapshots", false, withFinalRead)).toBe(0);
  });

  it.each(["reads", "snapshots", "serial"] as const)("on registers, isolating %s", (isolation) => {
    expect(missedOf(isolation, true)).toBe(0);
  });

  it("on snapshot isolation of registers, if the history is too long for the exact search", () => {
    const value = Array.from({ length: 1001 }, (_, at) => ["w", "padding", at]);
    const padding = ["invoke", "ok"].map((type) => ({ type, process: 9, value, time: 99 }));
    const random = new Random(2);
    for (let run = 0; run < runs({ usual: 150, nightly: 5_000 }); run++) {
      const history = drawn(random);
      const order = ORDERS[run % ORDERS.length]!;
      const { verdict, refused = [] } = transactions([...recordsOf(history, true), ...padding], {
        level: levelsAtLeast("snapshots", order)[0]!,
      });
      const passes =
        verdict !== "excluded" && !refused.some(({ kind }) => kind === "unordered-writes");
      const rules = { hasRegisters: true, precedes: PRECEDES[order]! };
      expect([history, passes]).toEqual([history, isSnapshotIsolated(history, rules)]);
    }
  });

  it("on each violation of snapshot isolation of lists, and finds few more", () => {
    expect(missedOf("snapshots", false)).toBeLessThan(0.02);
  });
});
