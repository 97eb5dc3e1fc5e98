/** Compares the verdicts on temporal formulas with brute force, with SPIN, and with TLC's. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { temporaryFolder } from "../../cli/strategos.ts";
import {
  compareFormulas,
  formulaOver,
  randomTree,
  treeText,
} from "../../fuzz/liveness/formulas.ts";
import { isIn, seen, walkOn } from "../../fuzz/liveness/graphs.ts";
import { prngOf } from "../../fuzz/prng.ts";
import { inSeries } from "../../fuzz/series.ts";
import commit from "../../reference/non-blocking-commit.ts";
import hourClock from "../../reference/real-time-clock.ts";
import termination from "../../reference/termination-detection.ts";
import { runs } from "../../support/tiers.ts";

it("formulas agree with their values on all short fair lassos of random graphs", async () => {
  const span = { seed: 1, from: 1, compared: runs({ usual: 200, nightly: 5_000 }) };
  const { difference, features } = await inSeries(span, (run) =>
    compareFormulas(prngOf(span.seed, run), check),
  );
  expect(difference?.differences).toBeUndefined();
  expect([...features.keys()].toSorted().join()).toBe("cycle,end,holds,prefix,undecided,vacuous");
});

describe("SPIN", () => {
  const cwd = temporaryFolder();
  const run = (program: string, ...args: readonly string[]): string =>
    execFileSync(program, args, { cwd, encoding: "utf8", timeout: 60_000 });

  // With one request, a fair run moves while it can, as a run of SPIN does.
  it.each([1, 2, 3])("has the same verdicts on random graph %i", async (seed) => {
    const prng = prngOf(seed, 0);
    const places = [0, 1, 2, 3, 4, 5, 6];
    const calls = places.map((at) => prng.some(places, 0.3).filter((to) => to !== at));
    calls[0]!.push(1);
    const sets = Object.entries({ p: [0, 1, 2, 3], q: [1, 3, 5], r: [2, 3, 4, 6] });
    const texts = Array.from({ length: 20 }, () => treeText(randomTree(prng, ["p", "q", "r"])))
      // SPIN has no leads-to.
      .map((text) => text.replaceAll("~>", "U"));
    const moves = calls.flatMap((all, at) =>
      all.map((to) => `:: d_step { at == ${at}; at = ${to} }`),
    );
    const promela = [
      "byte at = 0;",
      ...sets.map(
        ([name, set]) => `#define ${name} (${set.map((at) => `at == ${at}`).join(" || ")})`,
      ),
      `active proctype walker() { do ${moves.join(" ")} od }`,
      ...texts.map(
        (text, at) => `ltl f${at} { ${text.replaceAll("=>", "->").replaceAll("!", "! ")} }`,
      ),
    ];
    writeFileSync(join(cwd, "walk.pml"), promela.join("\n"));
    run("spin", "-a", "walk.pml");
    run("gcc", "-w", "-o", "pan", "pan.c");
    const theirs = texts.map((text, at) => {
      const [, errors] = /errors: (\d+)/.exec(run("./pan", "-a", "-w10", "-N", `f${at}`))!;
      return `${text} ${errors === "0" ? "holds" : "violated"}`;
    });
    const predicates = Object.fromEntries(sets.map(([name, set]) => [name, isIn(...set)]));
    const properties = Object.fromEntries(
      texts.map((text, at) => [`f${at}`, formulaOver(seen, text, predicates)]),
    );
    const ours = await check(walkOn({ edges: {}, calls, properties }), { goOn: true });
    expect(ours.properties.map(({ status }, at) => `${texts[at]} ${status}`)).toEqual(theirs);
    expect(new Set(ours.properties.map(({ status }) => status)).size).toBe(2);
  });
});

describe("the TLA+ Examples", () => {
  it("nbacg_guer01 satisfies its four formulas, in TLC's 24,922 states", async () => {
    expect(await check(commit)).toMatchObject({
      verdict: "holds-within-bounds",
      states: 24_922,
      depth: 16,
    });
  });

  it("nbacg_guer01 needs its premise, and every vote", async () => {
    const hasty = await check(commit, { bug: "commits-on-a-majority" });
    expect(hasty.property).toBe("abort-validity");
    expect(hasty.counterexample).toMatchObject({ length: 5, minimal: true });
    const unconditional = { ...commit.properties["termination"]!, formula: "calm => <>decided" };
    const report = await check({ ...commit, properties: { unconditional }, bugs: {} });
    expect(report.counterexample!.steps.map(({ message }) => message?.tag)).toContain("Crash");
  });

  it("EWD840 has TLC's 302 states, and violates only FalseLiveness, as its authors say", async () => {
    const { states, properties, counterexample } = await check(termination);
    expect(states).toBe(302);
    expect(properties.map(({ name, status }) => `${name} ${status}`)).toEqual([
      "liveness holds",
      "quiescence holds",
      "false-liveness violated",
    ]);
    expect(counterexample!.loop).toBeLessThan(counterexample!.length);
  });

  it("MCRealTimeHourClock violates ErrorTemporal, by stopping at 4", async () => {
    const { property, counterexample } = await check(hourClock);
    expect(property).toBe("error-temporal");
    expect(counterexample).toMatchObject({ loop: 1, steps: [{ state: { now: 4 } }] });
  });
});
