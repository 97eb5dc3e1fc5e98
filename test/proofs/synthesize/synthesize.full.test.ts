import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import { fitsPattern } from "../../../checks/proofs/synthesize/query.ts";
import { adversaryRunsOf, decisionsIn } from "../../../checks/proofs/synthesize/runs.ts";
import { synthesize } from "../../../checks/proofs/synthesize/synthesize.ts";
import { modelOfTables } from "../../../checks/proofs/synthesize/table-model.ts";
import { SynthesizeDocument } from "../../../checks/reports/documents/documents.ts";
import type { BitTable, SynthesisQuestion } from "../../../checks/results/synthesize-report.ts";
import { decoderOf } from "../../../models/language/schema-codec.ts";
import { strategos, strategosHere, temporaryFolder } from "../../cli/strategos.ts";
import { runs } from "../../support/tiers.ts";

const generals = (nodes: number, traitors: number, rounds: number): SynthesisQuestion => ({
  problem: "generals",
  nodes,
  traitors,
  rounds,
  losses: 0,
});
const two = (losses: number | null, rounds: number): SynthesisQuestion => ({
  ...generals(2, 0, rounds),
  problem: "two-generals",
  losses,
});
const run = (line: string) => strategosHere(["synthesize", ...line.split(" ")]);

describe("the command", () => {
  it("finds no algorithm for three generals, and writes its queries", async () => {
    const folder = temporaryFolder();
    const { status, out } = await run(`generals --rounds 3 --out ${folder}`);
    expect([status, out]).toEqual([0, expect.stringContaining("no algorithm of at most 3 rounds")]);
    const read = (extension: string) =>
      readFileSync(join(folder, `synthesize.${extension}`), "utf8");
    const { attempts } = decoderOf(SynthesizeDocument)(JSON.parse(read("json")));
    // Each bit of a traitor, times the orders of a loyal commander.
    expect(attempts.map(({ runs }) => runs)).toEqual([4 + 2 * 2, 16 + 2 * 4, 64 + 2 * 16]);
    expect(read("smt2").match(/:status \w+/g)).toEqual(Array(3).fill(":status unsat"));
  });

  it("finds OM(1) for four generals", async () => {
    const { status, out } = await run("generals --nodes 4");
    expect(status).toBe(0);
    expect(out).toMatch(/1 round +none[^]*DONE .* an algorithm of 2 rounds exists/);
    expect(out).toContain("round 2 sends 1 to lieutenant2 and lieutenant3 if commander[1] = 1");
    expect(out).toContain("or lieutenant2[2] = 1 and lieutenant3[2] = 1");
  });

  it("has no answer at its time limit", async () => {
    const { status, out } = await run("two-generals --timeout 0.001ms");
    expect([status, out]).toEqual([3, expect.stringContaining("unknown: the time limit")]);
  });

  it("has no answer after Ctrl-C", async () => {
    const words = ["synthesize", "generals", "--rounds", "5"];
    const { status, out } = await strategos(words, { isInterrupted: true });
    expect([status, out]).toEqual([3, expect.stringContaining("unknown: interrupted")]);
  });

  it.each([
    ["general", 'did you mean "generals"'],
    ["generals --traitors 2", "two loyal generals"],
    ["generals --nodes 1000000", "at most 7 nodes"],
    ["two-generals --rounds 6", "at most 5 rounds"],
    ["generals --nodes 7 --traitors 2", "more than 5,000 runs"],
    ["generals --losses 1", "for two-generals only"],
    ["two-generals --traitors 1", "no traitors"],
  ])("refuses %s", async (line, why) => {
    expect(await run(line)).toEqual({ status: 2, out: "", err: expect.stringContaining(why) });
  });
});

describe("the fewest rounds", () => {
  const fewest = async (question: SynthesisQuestion) => {
    const { algorithm, outcome } = await synthesize(question);
    return algorithm?.rounds ?? outcome;
  };

  it("exceed the losses of two generals by one, and do not exist without a bound", async () => {
    for (const losses of runs({ usual: [0, 1, 2], nightly: [0, 1, 2, 3] }))
      expect(await fewest(two(losses, 4))).toBe(losses + 1);
    expect(await fewest(two(null, runs({ usual: 4, nightly: 5 })))).toBe("no-algorithm");
  });

  it.each([
    [3, 0, 1],
    [3, 1, "no-algorithm"],
    [4, 2, "no-algorithm"],
    [5, 1, 2],
  ])("of %i generals with %i traitors: %s", async (nodes, traitors, expected) => {
    expect(await fewest(generals(nodes, traitors, nodes === 5 ? 2 : 3))).toBe(expected);
  });
});

// A run or a demand too many would make "no algorithm" false.
describe("the solver's conditions and the model checker", () => {
  const isCorrect = (question: SynthesisQuestion, tables: readonly BitTable[]): boolean =>
    [...adversaryRunsOf(question, tables)].every((adversaryRun) => {
      const decisions = decisionsIn(adversaryRun, tables, (head, view) => {
        const { ones } = tables.find((table) => table === head)!;
        return ones.some((pattern) => fitsPattern(view.join(""), pattern)) ? "1" : "0";
      });
      return decisions.every((bit) => bit === (adversaryRun.demanded ?? decisions[0]));
    });

  /** The table without one of its patterns, or with one symbol changed. */
  const mutantsOf = (table: BitTable): readonly BitTable[] =>
    table.ones
      .flatMap((pattern, at) => [
        table.ones.toSpliced(at, 1),
        ...pattern.split("").map((symbol, place, all) => {
          const changed = all.with(place, symbol === "-" ? "0" : "-");
          return table.ones.with(at, changed.join(""));
        }),
      ])
      .concat([["-".repeat(table.reads.length)]])
      .map((ones) => ({ ...table, ones }));

  it.each([generals(4, 1, 2), two(1, 2)])("agree on mutants for $problem", async (question) => {
    const { tables } = (await synthesize(question)).algorithm!;
    const verdicts = new Set<string>();
    for (const [at, table] of tables.entries())
      for (const mutant of mutantsOf(table)) {
        const mutated = tables.with(at, mutant);
        const { verdict } = await check(modelOfTables(question, mutated));
        const expected = isCorrect(question, mutated) ? "holds-within-bounds" : "violated";
        expect(verdict, JSON.stringify(mutant)).toBe(expected);
        verdicts.add(verdict);
      }
    expect(verdicts.size).toBe(2);
  });
});
