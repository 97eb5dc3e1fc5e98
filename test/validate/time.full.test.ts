/** Tests `validate` on logs whose times are partial, extreme, or still growing. A unit is 100 ms. */
import { describe, expect, it } from "vitest";
import { validate } from "../../checks/validate/validate.ts";
import { explainedBy, simulate, world } from "../../checks/sim.ts";
import "../../checks/vitest.ts";
import { strategosHere, temporaryFolder, write } from "../cli/strategos.ts";
import { lease } from "./lease.ts";

/** These logs test the clock of each node, and say nothing of the order between nodes. */
const UNIT = { unit: 100, accepts: ["no-common-clock"] };
const NO_TIME = "any whole units of time pass around a line that has no time (at)";
const line = (on: string | undefined, at?: number, more = {}) => ({
  node: "client1",
  on,
  at,
  ...more,
});
/** The client's countdown lasts 400 ms. */
const expiring = (at: number, ...between: object[]) => [
  line("Lock", 0),
  ...between,
  line("Expire", at),
];

it("does not let jitter add up over many lines", async () => {
  const periods = (period: number) =>
    Array.from({ length: 50 }, (_, n) => [
      line("Lock", n * period),
      line("Expire", (n + 1) * period),
    ]).flat();
  expect((await validate(lease, periods(400), UNIT)).verdict).toBe("explained");
  expect((await validate(lease, periods(390), UNIT)).rejection).toMatchObject({ line: 6 });
});

describe("where only some lines have a time", () => {
  const state = (fields: object) => line(undefined, undefined, { state: fields });

  it("a line that only compares the state hides no early timeout", async () => {
    const logs = (at: number) => expiring(at, state({ phase: "asked" }));
    await expect(logs(400)).toBeExplainedBy(lease, UNIT);
    await expect(logs(10)).not.toBeExplainedBy(lease, UNIT);
  });

  it.each([
    [expiring(10, state({ left: 2 }))],
    [[{ node: "client1", initial: { phase: "asked", left: 4 } }, line("Expire", 0)]],
    [[line("Lock"), line("Expire", 0)]],
  ])("a pass of %j says that time was searched for", async (lines) => {
    const { verdict, assumptions } = await validate(lease, lines, UNIT);
    expect([verdict, assumptions]).toEqual(["explained", expect.arrayContaining([NO_TIME])]);
  });

  it("a world says so if a host's own times follow the simulator's", async () => {
    const mixed = world((w) => {
      w.host("client1", () => {
        for (const one of [line("Lock"), line("Expire", 0)]) console.log(JSON.stringify(one));
      });
      w.logs("follows the model", explainedBy(lease, UNIT));
    });
    expect((await simulate(mixed, { deviations: 0 })).assumptions).toContain(NO_TIME);
  });

  it("a restart without one may begin a clock anywhere", async () => {
    const granted = (token: number, at: number) => ({
      ...line("Acquire", at, { state: { token } }),
      node: "server",
    });
    const logs = (at?: number) => [
      line("Lock", 0),
      { ...line("Lock", 0), node: "client2" },
      granted(1, 100),
      { node: "server", on: "Restart", at },
      granted(2, 160),
    ];
    await expect(logs()).toBeExplainedBy(lease, UNIT);
    await expect(logs(150)).not.toBeExplainedBy(lease, UNIT);
  });
});

describe("extreme times", () => {
  it("are refused if they cannot be milliseconds", async () => {
    await expect(validate(lease, expiring(1e308), UNIT)).rejects.toThrow(
      "log:2: at: 1e+308 is too large",
    );
  });

  it("are explained at once where the design counts ticks", async () => {
    const ticks = { ...UNIT, scenario: "ticks" };
    const outcomeOf = async (...lines: object[]) => (await validate(lease, lines, ticks)).verdict;
    expect(await outcomeOf(...expiring(300))).toBe("explained");
    expect(await outcomeOf(...expiring(250))).toBe("not-explained");
    expect(await outcomeOf(...expiring(1e12))).toBe("explained");
    expect(await outcomeOf(line("Lock", 0), line("Use", 1e12))).toBe("not-explained");
  });

  it("a wide jitter explains what a narrow one does", async () => {
    const lines = [
      { node: "client1", initial: { phase: "asked", left: 4 } },
      line(undefined, 0, { state: { left: 2 } }),
      line("Expire", 200),
    ];
    for (const jitter of [25, 400]) await expect(lines).toBeExplainedBy(lease, { ...UNIT, jitter });
  });
});

it("toBeExplainedBy takes unit and jitter, and says how early a line is", async () => {
  await expect(expiring(300)).toBeExplainedBy(lease, { ...UNIT, jitter: 100 });
  await expect(expect(expiring(300)).toBeExplainedBy(lease, UNIT)).rejects.toThrow(
    /100\s+ms\s+too\s+early/,
  );
  await expect(expect(expiring(300)).not.toBeExplainedBy(lease)).rejects.toThrow("--unit or unit");
});

describe("a growing log", () => {
  it("keeps its clock while it is idle, and is rejected without an end", async () => {
    const [lock, expire] = expiring(300).map((value, at) => ({ number: at + 1, value }));
    function* batches() {
      yield* [[lock!], [], [], [expire!]];
      for (;;) yield [];
    }
    const follow = new AbortController().signal;
    const report = await validate(lease, { name: "log", batches: batches() }, { ...UNIT, follow });
    expect(report).toMatchObject({ verdict: "not-explained", rejection: { line: 2 } });
  });

  it.each([
    ["100", { status: 0, verdict: "explained" }],
    ["99", { status: 1, rejection: { line: 2 } }],
  ])("is followed with --unit 100 --jitter %s", async (jitter, expected) => {
    const lines = expiring(300).map((one, seq) => JSON.stringify({ ...one, seq: seq + 1 }));
    const folder = temporaryFolder();
    const source = JSON.stringify(`${import.meta.dirname}/lease.ts`);
    const model = write(folder, "model.ts", `export { lease as default } from ${source};`);
    const flags = ["--unit", "100", "--jitter", jitter, "--follow", "--timeout", "0.01", "--json"];
    const { status, out, err } = await strategosHere([
      "validate",
      model,
      write(folder, "a.log", ...lines),
      ...flags,
      "--accepts=no-common-clock",
    ]);
    expect({ status, ...JSON.parse(out) }, err).toMatchObject(expected);
  });
});
