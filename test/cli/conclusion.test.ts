/** Tests the field `conclusion` of JSON documents. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { document, strategosHere, temporaryFolder, write } from "./strategos.ts";

const twoPhase = "test/reference/two-phase.ts";
const hasty = ["check", twoPhase, "--bug", "commits-when-one-is-prepared"];

const conclusionIn = (file: string): unknown => JSON.parse(readFileSync(file, "utf8")).conclusion;

describe("the conclusion of a document", () => {
  it.each([
    ["passed", 0, hasty],
    ["failed", 1, ["check", twoPhase, "--expect", "violated"]],
    ["incomplete", 3, ["check", twoPhase, "--max-states", "5"]],
    ["incomplete", 3, ["check", "--all", twoPhase, "--max-states", "1"]],
    ["passed", 0, ["simulate", twoPhase, "--runs", "1000"]],
    ["incomplete", 3, ["simulate", twoPhase, "--runs", "1"]],
  ])("is %s if the exit status is %d: %j", async (conclusion, status, args) => {
    const ended = await strategosHere([...args, "--json"]);
    expect([JSON.parse(ended.out).conclusion, ended.status]).toEqual([conclusion, status]);
  });

  it("is absent if the command checks nothing", async () => {
    expect(await document(["list", twoPhase])).not.toHaveProperty("conclusion");
  });

  it("stays that of the check in a trace that replay writes again", async () => {
    const [first, second] = [temporaryFolder(), temporaryFolder()];
    await strategosHere([...hasty, "--expect", "holds-within-bounds", "--out", first]);
    const replayed = await document(["replay", join(first, "trace.json"), "--out", second]);
    expect(replayed["conclusion"]).toBe("passed");
    expect(conclusionIn(join(second, "trace.json"))).toBe("failed");
  });

  it("may be missing from a stored document", async () => {
    const folder = temporaryFolder();
    const stored = async (name: string, args: readonly string[]): Promise<string> => {
      const { conclusion: _, module: __, ...older } = await document(args);
      return write(folder, name, JSON.stringify(older));
    };
    const trace = await stored("old.json", hasty);
    const again = ["replay", trace, "--model", twoPhase, "--out", folder];
    expect((await strategosHere(again)).status).toBe(0);
    expect(conclusionIn(join(folder, "trace.json"))).toBeUndefined();
    const all = await stored("all.json", ["check", "--all", twoPhase, "--max-states", "1"]);
    expect(await document(["merge", all])).toMatchObject({ conclusion: "incomplete" });
  });
});
