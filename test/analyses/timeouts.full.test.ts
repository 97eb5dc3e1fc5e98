/** Tests that a timeout and Ctrl-C stop work that would never end, in each phase of an analysis. */
import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { ddmin } from "../../checks/base/ddmin.ts";
import { withDeadline } from "../../checks/base/replay-deadline.ts";
import { check, simulate } from "../../checks/index.ts";
import { strategos, temporaryFolder, write } from "../cli/strategos.ts";
import { endless } from "./endless.ts";

const timeout = 0.2;
const STOPPED = { verdict: "budget-exceeded", stopped: "time" };
const OVERRUN = "one step was too large to end soon after the";

describe("a timeout", () => {
  it.each([true, false])(
    "stops a simulation among its initial states; guided: %s",
    async (guided) => {
      const report = await simulate(endless(), { scenario: "many-starts", guided, timeout });

      expect(report).toMatchObject({ ...STOPPED, problem: null, random: { done: 0 } });
    },
  );

  it("stops the only schedule of a simulation, which then does not count", async () => {
    const options = { scenario: "one-start", runs: 1, steps: Number.MAX_SAFE_INTEGER, timeout };

    const report = await simulate(endless(), { ...options, guided: false });

    expect(report).toMatchObject({ ...STOPPED, problem: null, random: { done: 0 } });
  });

  it("stops a check in a loop that polls no limit, and later checks still work", async () => {
    const report = await check(
      endless(() => false),
      { scenario: "many-starts", timeout },
    );
    const later = await check(endless(), { parameters: { nodes: 3 } });

    expect(report).toMatchObject({ ...STOPPED, problem: { message: `${OVERRUN} timeout` } });
    expect(later).toMatchObject({ verdict: "holds-within-bounds", states: 8 });
  });

  it("ends shrinking with the smallest failing run so far", () => {
    let replays = 0;
    const replay = (items: readonly number[]): readonly number[] | null => {
      replays++;
      return items.includes(1) ? items : null;
    };

    const shrunk = withDeadline(
      () => replays > 0,
      () => ddmin([1, 2, 3, 4], replay),
    );

    expect(shrunk).toEqual([1, 2]);
  });
});

describe("the command line", () => {
  /** Runs a command on the model whose function `mayStart` has this source text. */
  const run = (mayStart: string, command: string) => {
    const cwd = temporaryFolder();
    const module = JSON.stringify(resolve(import.meta.dirname, "endless.ts"));
    const lines = [`import { endless } from ${module};`, "let calls = 0;"];
    write(cwd, "m.ts", ...lines, `export default endless(${mayStart});`);
    return strategos(command.split(" "), { cwd });
  };

  const interrupting = (result: boolean): string =>
    `() => { if (++calls === 1_000) process.kill(process.pid, "SIGINT"); return ${result}; }`;

  it("stops a replay at the timeout, as incomplete", async () => {
    const { status, err } = await run("() => false", "replay m.ts --path 0 --timeout 1");

    expect({ status, err }).toEqual({ status: 3, err: expect.stringContaining(OVERRUN) });
  });

  it.each([
    ["simulate", true],
    ["check", false],
  ])("stops the set-up of %s at Ctrl-C", async (command, mayStart) => {
    const { status, out } = await run(interrupting(mayStart), `${command} m.ts --json`);

    expect(status).toBe(3);
    expect(JSON.parse(out)).toMatchObject({ verdict: "budget-exceeded", stopped: "interrupt" });
  });
});
