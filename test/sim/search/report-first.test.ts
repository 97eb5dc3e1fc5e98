/** A search tells of a violation before it shrinks it. */
import { expect, it } from "vitest";
import { simulate, type WorldViolation } from "../../../checks/sim.ts";
import { strategos, temporaryFolder, write } from "../../cli/strategos.ts";
import { forgetful } from "../consensus/forgetful.ts";

const OPTIONS = {
  properties: ["agreement"],
  faults: { crash: 20, partition: 20, drop: 50 },
  seed: 2,
};

it("reports the reason and a token that replays it, and then each attempt", async () => {
  const calls: WorldViolation[] = [];
  const report = await simulate(forgetful, { ...OPTIONS, onViolation: (call) => calls.push(call) });
  const [first] = calls;

  expect(calls.map(({ attempts }) => attempts)).toEqual([...calls.keys()]);
  expect(first!.deviations).toBe(report.schedule!.before);
  expect(calls.at(-1)!.deviations).toBe(report.schedule!.deviations.length);
  const { seed: _, ...bounds } = OPTIONS;
  expect((await simulate(forgetful, { ...bounds, replay: first!.token })).reason).toBe(
    first!.reason,
  );
});

it("an interrupt during shrinking keeps the best run so far", async () => {
  const stop = new AbortController();
  let best = Infinity;
  const { verdict, schedule } = await simulate(forgetful, {
    ...OPTIONS,
    signal: stop.signal,
    onViolation({ deviations }) {
      if (deviations < best && best < Infinity) stop.abort();
      best = deviations;
    },
  });

  expect(stop.signal.aborted).toBe(true);
  expect(verdict).toBe("violated");
  expect(schedule!.deviations).toHaveLength(best);
  expect(best).toBeLessThan(schedule!.before);
});

it("the command prints the violation of any world at once, unless it prints JSON", async () => {
  const cwd = temporaryFolder();
  const library = new URL("../../../dist/checks/sim.js", import.meta.url).href;
  write(
    cwd,
    "w.mjs",
    `import { world } from "${library}";
    export default world((w) => {
      let starts = 0;
      w.host("a", async (host) => void (starts++, await host.sleep(5)));
      w.always("once", () => starts < 2);
    }, { faults: { crash: 1 } });`,
  );
  const run = (...flags: string[]) =>
    strategos(["simulate", "w.mjs", "--jobs", "1", ...flags], { cwd });

  expect((await run()).err).toMatch(
    /^strategos: found a violation of "once"\. Shrinking it now; .* --replay '.*crash 5'\n$/,
  );
  expect((await run("--json")).err).toBe("");
});
