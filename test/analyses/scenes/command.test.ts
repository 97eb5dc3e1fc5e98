import { describe, expect, it } from "vitest";
import { document, reported, strategosHere, temporaryFolder, write } from "../../cli/strategos.ts";

const generals = "models/traitors/oral-messages.ts";
const run = (...args: readonly string[]) => strategosHere(["scenes", generals, ...args]);
const report = (...args: readonly string[]) => reported(["scenes", generals, ...args]);

describe("strategos scenes", () => {
  it("exits with 0 whether or not an indistinguishability chain exists", async () => {
    expect(await report("--nodes", "3", "--traitors", "1")).toMatchObject({
      status: 0,
      err: "",
      report: { outcome: "chain", chain: [{}, {}, {}] },
    });
    expect(await report("--nodes", "4", "--traitors", "1", "--param", "m=2")).toMatchObject({
      status: 0,
      err: "",
      report: { outcome: "no-chain", chain: null },
    });
  });

  it("exits with 1 if fewer than two nodes are loyal", async () => {
    expect(await report("--nodes", "3", "--traitors", "2")).toMatchObject({
      status: 1,
      report: { outcome: "vacuous" },
    });
  });

  it("exits with 3 at a limit, or if there is too much to explore", async () => {
    const limited = await run("--max-states", "5");
    const large = await report("--nodes", "10", "--traitors", "3");
    expect([limited.status, large.status]).toEqual([3, 3]);
    expect(limited.out).toContain("Stopped by --max-states 5.");
    expect(large.report).toMatchObject({ outcome: "budget-exceeded", stopped: "strategies" });
  });

  it("uses the parameters of the first scenario by default", async () => {
    expect((await run()).out).toContain("nodes = 3; traitors = 1; m = 1");
  });

  it("prints numbers, not formatted texts, in its JSON", async () => {
    const said = await document(["scenes", generals, "--nodes", "4", "--traitors", "1"]);
    expect(said).toMatchObject({ version: 1, model: "oral-messages", scenes: 32, views: 24 });
    expect(said).toMatchObject({ parameters: { nodes: 4, traitors: 1, m: 1 }, chain: null });
  });

  it.each([
    [["two-phase-commit"], "two-phase-commit has no scenes: it does not define the order"],
    [["two-phase-commit", "--nodes", "3"], "two-phase-commit has no scenes"],
    [["oral-mesages.ts"], "oral-mesages.ts: no such file"],
    [["no-such-model"], 'unknown model "no-such-model"'],
    [[generals, "--nodes", "2"], "--nodes: expected a whole number from 3 to 100, actual 2"],
    [[generals, "--traitors", "9"], "--traitors: expected a whole number from 0 to 3, actual 9"],
    [[generals, "--param", "relays=1"], 'unknown parameter "relays" of oral-messages'],
    [[generals, "--nodes", "3", "--param", "nodes=3"], 'parameter "nodes" is given twice'],
    [[generals, "--scenario", "x"], 'unknown option "--scenario" of scenes'],
    [[], "missing required argument 'MODEL'"],
  ])("exits with 2 and a one-line error for %j", async (args, line) => {
    const { status, out, err } = await strategosHere(["scenes", ...args]);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain(line);
    expect(err.split("\n")).toHaveLength(2);
  });

  it("exits with 2 for a model that observes an unknown role", async () => {
    const file = write(
      temporaryFolder(),
      "odd.ts",
      `import model from "${process.cwd()}/models/traitors/oral-messages.ts";`,
      "export default { ...model, scenes: { ...model.scenes, views: { general: () => 1 } } };",
    );
    const { status, err } = await strategosHere(["scenes", file]);
    expect(status).toBe(2);
    expect(err).toContain('scenes.views: it observes "general", which is not one of commander');
  });

  it("has an example in its help", async () => {
    const { status, out } = await strategosHere(["scenes", "--help"]);
    expect(status).toBe(0);
    expect(out).toContain("$ strategos scenes oral-messages --nodes 3 --traitors 1\n");
  });
});
