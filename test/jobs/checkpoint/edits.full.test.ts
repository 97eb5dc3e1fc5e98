/** Tests which edits of a model keep its checkpoint, and that none leads to a wrong verdict. */
import { cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { check, type CheckOptions } from "../../../checks/index.ts";
import { loadModel } from "../../../checks/io/loaders/load-model.ts";
import { CheckpointFolder } from "../../../checks/jobs/checkpoint/folder.ts";
import { strategos } from "../../cli/strategos.ts";
import { type Files, project } from "../cache/project.ts";

/** A buffer that holds two items early in its only run. A resumed search does not see that state. */
const FILES: Files = {
  "limits.ts": "export const CAPACITY = 3; export const OTHER = 1;",
  "a.ts": `
import { always, become, int, Schema as S, vocabulary } from "strategos/model";
import { CAPACITY } from "./limits.ts";
const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ last: int(1, 9) }),
  roles: { node: { state: S.Struct({ step: int(0, 9) }), requests: { Next: {} } } },
});
const LENGTHS = [0, 1, 2, 1, 0, 1, 0];
const after = (step) => {
  return step + 1;
};
const length = observe({ node: ({ step }) => LENGTHS[step] });
export default model({
  name: "buffer", source: "none", population: () => ({ node: 1 }),
  defaults: { last: () => 6 },
  initial: { node: () => [become({ step: 0 })] },
  rules: { node: rules.node({
    Next: ({ step }, _, { parameters }) => step < parameters.last ? become({ step: after(step) }) : null,
  }) },
  properties: { fits: always(length, ({ node }) => node[0] <= CAPACITY) },
  scenarios: { only: { accepts: ["always-true"], parameters: {} } },
});`,
};

const RESUME = ["--checkpoint", "saved", "--resume", "--threads", "1", "--json"];

/** Resumes in this process, which is faster. The project's path stands for its edited sources. */
const resume = async (cwd: string, options: CheckOptions = {}) => {
  const { model } = await loadModel(join(cwd, "a.ts"));
  const folder = join(cwd, "saved");
  const settings = { folder, interval: null, sources: cwd, engine: "", options: {} };
  const notes: string[] = [];
  const checkpoints = new CheckpointFolder(settings);
  checkpoints.note = (text) => void notes.push(text);

  const { verdict, states } = await check(model, { ...options, checkpoints });
  return { verdict, states, notes };
};

let original: Promise<string> | undefined;

const saveFiveStates = async (): Promise<string> => {
  const cwd = project(FILES);
  await resume(cwd, { maxStates: 5 });
  return cwd;
};

/** Returns a project with the checkpoint of `FILES`, in which some text has been replaced. */
const edit = async (before: string, after: string): Promise<string> => {
  const files = Object.entries(FILES).map(([name, text]) => [name, text.replace(before, after)]);
  expect(Object.fromEntries(files)).not.toEqual(FILES);

  const cwd = project(Object.fromEntries(files));
  original ??= saveFiveStates();
  cpSync(join(await original, "saved"), join(cwd, "saved"), { recursive: true });
  return cwd;
};

describe("a checkpoint", () => {
  it.each([
    ["a comment", "  return step", "  // The next one.\n  return step"],
    ["a scenario", "parameters: {} }", "parameters: {} }, short: { parameters: { last: 2 } }"],
    [
      "a bug",
      "  scenarios:",
      `bugs: { skips: { breaks: "fits", in: "only", length: 1, rules: { node: { Next: () => null } } } },
      scenarios:`,
    ],
    [
      "a pinned count",
      "parameters: {} }",
      'parameters: {}, expect: { verdict: "holds-within-bounds", states: 7 } }',
    ],
    ["an export that it does not use", "OTHER = 1", "OTHER = 1, NEW = 2"],
  ])("is restored after the model has gained %s", async (_, before, after) => {
    expect(await resume(await edit(before, after))).toEqual({
      verdict: "holds-within-bounds",
      states: 7,
      notes: ["resuming from 5 states"],
    });
  });

  it.each([
    ["an imported constant", "CAPACITY = 3", "CAPACITY = 1", "a saved state now violates fits"],
    ["an observed table", "[0, 1, 2,", "[0, 1, 4,", "a saved state now violates fits"],
    ["a property", "<= CAPACITY", "<= CAPACITY - 2", "a saved state now violates fits"],
    ["a helper of a rule", "step + 1", "step + 3", "it now has only 3 states"],
    ["a default", "last: () => 6", "last: () => 2", "it now has only 3 states"],
    [
      "its scenario",
      "parameters: {} }",
      "parameters: {}, faults: { crash: 1 } }",
      "it now has other states at depth 2",
    ],
  ])("is refused, and kept, after an edit of %s", async (_, before, after, difference) => {
    const cwd = await edit(before, after);

    await expect(resume(cwd)).rejects.toThrow(`or a file it imports, has changed; ${difference};`);
    expect(readdirSync(join(cwd, "saved"))).toEqual(["search.000001.checkpoint"]);
  });

  it("is not trusted after a schema has lost a saved state", async () => {
    const cwd = await edit("step: int(0, 9)", "step: int(0, 2)");

    expect(await resume(cwd)).toMatchObject({ verdict: "invalid-model" });
  });

  it("gives the edited model's verdict if the edit concerns only later states", async () => {
    const cwd = await edit("1, 0];", "1, 9];");

    expect(await resume(cwd)).toMatchObject({ verdict: "violated", states: 7 });
  });

  it("is superseded once by a repeated search that agrees with it", async () => {
    const cwd = await edit("step + 1", "1 + step");

    expect((await resume(cwd, { maxStates: 3 })).notes[1]).toContain("nothing was saved");
    expect((await resume(cwd, { maxStates: 6 })).notes).toContain(
      "the searches agree; resuming from 5 states",
    );
    expect(await resume(cwd)).toEqual({
      verdict: "holds-within-bounds",
      states: 7,
      notes: ["resuming from 6 states"],
    });
  });
});

it("check --resume continues at once after the model has gained a scenario", async () => {
  const cwd = project(FILES);
  await strategos(["check", "a.ts", ...RESUME, "--max-states", "5"], { cwd });
  const scenarios = "parameters: {} }, short: { parameters: { last: 2 } }";
  project({ "a.ts": FILES["a.ts"]!.replace("parameters: {} }", scenarios) }, cwd);

  expect(await strategos(["check", "a.ts", ...RESUME], { cwd })).toMatchObject({
    status: 0,
    err: "strategos: saved: resuming from 5 states\n",
  });
});

describe("a released checkpoint of a model that imports the catalogue", () => {
  const derived = (changes: string): Files => ({
    "a.ts": `import base from "strategos/models/two-phase-commit";

export default { ...base, name: "own-commit"${changes} };
`,
  });

  /** Never write these again: users have such files. Each has 100 states of `derived("")`. */
  const resumeFrom = (commit: string, files: Files) => {
    const cwd = project(files);
    cpSync(new URL(`derived/${commit}`, import.meta.url), join(cwd, "saved"), { recursive: true });
    return strategos(["check", "a.ts", ...RESUME], { cwd });
  };

  it.each(["14abad7d", "1fe86137", "1d6136cc"])("is resumed if %s wrote it", async (commit) => {
    const { status, out, err } = await resumeFrom(commit, derived(""));

    expect(err).toContain("resuming from 100 states");
    expect([status, JSON.parse(out)]).toMatchObject([0, { states: 6_623, generated: 18_260 }]);
  });

  it("is refused if the scenario has gained a fault", async () => {
    const scenario = `{ ...base.scenarios["nobody-crashes"], faults: { drop: 1 } }`;
    const files = derived(`, scenarios: { "nobody-crashes": ${scenario} }`);

    expect(await resumeFrom("14abad7d", files)).toMatchObject({
      status: 2,
      err: expect.stringContaining("it now has other states"),
    });
  });
});
