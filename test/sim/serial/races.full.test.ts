import { describe, expect, test } from "vitest";
import { pageOfWorld } from "../../../checks/reports/world/world-page.ts";
import { assertHolds, simulate } from "../../../checks/sim.ts";
import { shop } from "./shop-world.ts";
import { worldText, worldWords } from "../../reports/world-report-text.ts";
import { runs } from "../../support/tiers.ts";

const pair = (a: string, b = a, first?: string) => shop([a, b], { pairs: [[a, b]] }, first);
const retry = (name: string) => shop([name], { pairs: [], retries: [name] });
const CRASHES = { faults: { crash: { app: 1 } }, outages: [5], runs: 60 };

describe("requests at once", () => {
  test("a double insert is reported with its difference, its SQL and a token", async () => {
    const world = shop(["read", "signUp"]);
    const report = await simulate(world);
    const sentence = "signUp and signUp at once left 2 rows in users, which no serial order does";
    const row = 'users has the extra row {id: 2, email: "ann"}';

    expect(report).toMatchObject({ property: "serializable", reason: sentence });
    expect(report.search.runs).toBeLessThan(20);
    expect(report.races!.differences).toEqual([row, "signUp got 201 instead of 422"]);
    expect(worldText(report)).toMatch(/extra row.*set-up.*INSERT.*shop\.ts:\d.*FAIL.*left 2 rows/s);
    expect(pageOfWorld(report, report.counterexample!, []).difference).toContain(row);
    await expect(assertHolds(world, { replay: report.schedule!.token })).rejects.toThrow(sentence);
  });

  test("a search for several failures counts the runs with a race", async () => {
    const { failures } = await simulate(pair("signUp"), { failures: 2, runs: 15 });

    expect(failures).toMatchObject([{ property: "serializable" }]);
    expect(failures![0]!.runs).toBeGreaterThan(1);
  });

  test.each([
    ["a lost update after the reply", pair("depositLater"), "left balance = 110 in accounts"],
    ["a lost update of a slow request", pair("add", "depositSlowly"), "left balance = 110"],
    ["a unique violation with 500", pair("join500"), /got (201 and 500|500 and 201), which/],
    ["a conflict with an effect", pair("joinWithBonus"), "left balance = 110"],
    ["a wrong parent", pair("orderLatest/a", "orderLatest/b"), "left parent = the id of {"],
    ["a lost hash", pair("setPassword", "rename", "signUp"), "left hash = an old value in users"],
    ["a lost update of a time", pair("extend", "extend", "signUp"), 'left at = "2024-01-01T00:15'],
    ["a lost update that a double cannot hold", pair("tip"), "100.000000000000000001"],
    ["a mix-up of like rows", pair("fillCart/0", "fillCart/1", "openCarts"), "in carts"],
    ["a request that hangs", pair("hang"), "left balance = 110"],
  ])("%s is a race", async (_, world, reason) => {
    const report = await simulate(world);
    expect(report.reason).toMatch(reason);
    expect(report.search.runs).toBeLessThan(40);
  });

  test("a race within a deferred trigger is found in few runs", async () => {
    expect((await simulate(pair("book"), { runs: 10 })).reason).toMatch("left 2 rows in seats");
  });

  test("ids, hashes, times, conflicts and late work raise no alarm", async () => {
    const pairs = [
      ["order/a", "order/b"],
      ["join409", "join409"],
      ["addLater", "signUp"],
    ] as const;
    const each = runs({ usual: 12, nightly: 30 });
    const report = await simulate(shop(pairs.flat(), { pairs, bodies: true }), { runs: 3 * each });

    expect(report).toMatchObject({ verdict: "nothing-found", reason: null, warnings: [] });
    expect(report.races!.trials.map((trial) => trial.runs)).toEqual([each, each, each]);
    expect(report.assumptions).toContain(
      "the exact times and random values in items.meta.took, members.hash, users.at and users.hash do not matter",
    );
  });

  test("work that outlasts `quiet` is awaited", async () => {
    expect((await simulate(pair("addMuchLater"), { runs: 10 })).verdict).toBe("nothing-found");
  });

  test("an error in a serial order is reported with that order's token", async () => {
    const report = await simulate(pair("throwIfLate"));
    expect(report.schedule?.token).toBe("v6; 1; serial throwIfLate+throwIfLate");
  });
});

describe("statements that cannot conflict", () => {
  test.each([
    ["depositAmidReads", "add"],
    ["add", "depositAmidReads"],
  ])("do not delay the race of %s and %s", async (a, b) => {
    const { reason, search } = await simulate(pair(a, b), { runs: 50 });
    expect(reason).toMatch("left balance = 110");
    expect(search.runs).toBe(2);
  });

  test("are still reordered, and show the same race in memory as all single deviations", async () => {
    const pairs = [
      ["orderAsAnn", "readAsBob"],
      ["add", "add"],
    ] as const;
    const ordered = await simulate(shop(pairs.flat(), { pairs }), { runs: 40 });
    const systematic = await simulate(pair(...pairs[0]), { deviations: 1 });

    expect(ordered.reason).toMatch('left name = "bob" in orders');
    expect(ordered.reason).toBe(systematic.reason);
    // The pair that conflicts has had all its runs by then.
    expect(ordered.races!.trials[1]!.runs).toBe(20);
  });
});

test("a lock within one process passes, with a list of assumptions, until there are replicas", async () => {
  const search = (replicas: number) =>
    simulate(shop(["depositInTurn"], {}, "read", replicas), { runs: 10 });
  const report = await search(1);
  const text = worldText(report);

  const printed = report.assumptions.length - (report.details?.length ?? 0);
  expect(text).toContain(`the ${printed} assumptions listed above`);
  expect(text.match(/^ {2}- /gm)).toHaveLength(printed);
  expect(text).toContain('such as "v6; 1; race depositInTurn+depositInTurn"');
  expect((await search(2)).reason).toMatch("left balance = 110");
});

describe("a retry", () => {
  test("without a key has its effect twice", async () => {
    expect((await simulate(retry("add"))).reason).toBe(
      "add and its retry left balance = 120 in accounts, which a single request does not",
    );
  });

  test("with a key that is stored too late has its effect twice after a crash", async () => {
    const { reason, schedule } = await simulate(retry("payThenKey"), CRASHES);
    expect(reason).toMatch("balance = 120");
    expect(schedule!.deviations).toEqual(["app crashes"]);
  });

  test("with a key in the same transaction has its effect once", async () => {
    const report = await simulate(retry("payOnce"), { ...CRASHES, runs: 30 });
    expect(report).toMatchObject({ verdict: "nothing-found", reason: null });
    expect(report.assumptions).toContain("the reply to a retry does not matter");
  });
});

describe("what was not checked is no pass", () => {
  test("pairs that fail, vary or were not tried", async () => {
    const names = ["broken", "missing", "hourly", "add"];
    const pairs = names.map((name) => [name, name] as const);
    const report = await simulate(shop(names, { pairs }), { runs: 3 });

    expect(report.verdict).toBe("vacuous");
    expect(report.vacuity).toEqual([
      expect.stringContaining("broken fails in every serial order, with 500"),
      expect.stringContaining("missing fails in every serial order, with 404"),
      expect.stringContaining("(hourly, then hourly) differ: orders has the extra row"),
      "not tried: add and add at once; raise `runs`",
    ]);
    expect(worldWords(report)).toContain('relation "nowhere" does not exist');
  });

  test("a racy pair with too few runs to overlap", async () => {
    const { vacuity } = await simulate(pair("add", "depositSlowly"), { runs: 1 });
    expect(vacuity).toEqual([expect.stringContaining("raise `runs` to 50")]);
  });

  test("requests that change only what is ignored", async () => {
    const report = await simulate(shop(["deposit"], { ignore: ["accounts"] }), { runs: 2 });
    expect(report.vacuity).toEqual(["no request changed a table of w.postgres()"]);
  });
});
