/**
 * `stored/03b9b629` has the files that commit 03b9b629 wrote, and the modules for which it wrote
 * them. Never write them again: users have such files.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { draftKeyOf, readDraft } from "../../checks/pages/explore/editor/drafts.ts";
import { parseEditLink, unpackText } from "../../checks/pages/explore/editor/edit-link.ts";
import { strategos, write } from "../cli/strategos.ts";
import { ended, start } from "../support/processes.ts";
import { storedProject } from "./stored-project.ts";

const cwd = storedProject("03b9b629");
const run = (command: string, ...words: readonly string[]) =>
  strategos([...command.split(" "), ...words], { cwd });
const read = (file: string): string => readFileSync(join(cwd, file), "utf8");

describe("a model whose store has version 2", () => {
  it("resumes from a checkpoint of format 4, and reaches the released counts", async () => {
    const { out, err } = await run(
      "check claims.js --threads 1 --checkpoint checkpoint --resume --json",
    );

    expect(err).toContain("resuming from 100 states");
    expect(err).not.toContain("has changed");
    expect(JSON.parse(out)).toMatchObject({
      verdict: "holds-within-bounds",
      states: 345,
      generated: 915,
      depth: 9,
    });
  });

  it("takes the same steps for a path that begins with v3.", async () => {
    const { path, steps } = JSON.parse(read("trace/trace.json")).counterexample;
    const { out } = await run(
      `replay claims.js --scenario unlucky --property lucky --json --path ${path}`,
    );

    expect(path).toMatch(/^v3\./);
    expect(JSON.parse(out)).toMatchObject({ outcome: "violates", trace: { steps } });
  });

  it("keeps the counts that --update pinned, and they stay strict", async () => {
    const source = read("claims.js");
    write(cwd, "wrong.js", source.replace("states: 345", "states: 344"));

    expect((await run("check --all claims.js --threads 1")).status).toBe(0);
    expect(await run("check wrong.js --threads 1")).toMatchObject({
      status: 1,
      out: expect.stringContaining("344"),
    });
  });
});

it("tokens of version 4 replay the same events at the same times", async () => {
  const script = `
    import { readFileSync } from "node:fs";
    import { simulate } from "strategos/sim";
    import world, { events } from "./gossip.world.js";
    const runs = [];
    for (const { options } of JSON.parse(readFileSync("tokens.json", "utf8"))) {
      const { verdict, property } = await simulate(world, options);
      runs.push({ options, verdict, property, events: [...events] });
    }
    console.log(JSON.stringify(runs));`;
  const file = write(cwd, "replay-tokens.js", script);
  const { status, out, err } = await ended(start(process.execPath, [file], { cwd }));

  expect({ status, err }).toMatchObject({ status: 0 });
  expect(JSON.parse(out)).toEqual(JSON.parse(read("tokens.json")));
});

it("a token of a stepped program of version 1 gives the same lines to its port to version 2", async () => {
  const linesOf = (file: string): readonly object[] =>
    read(file)
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
  const { out } = await run(
    "simulate stepped/primary.world.js --step-timeout 120s --json --replay",
    "333076; after n1 #32=crash 5",
  );

  expect(JSON.parse(out)).toMatchObject({
    verdict: "violated",
    reason: expect.stringContaining("cannot recover"),
    coverage: {
      consensus: { commits: 6, reads: 6, snapshots: 3, restores: 1, membershipChanges: 2 },
    },
    counterexample: {
      cluster: {
        nodes: [
          { term: "1", isLeader: true, applied: ["c1", "c4", "c5", "c6", "c7", "c8"] },
          { leader: "n1", isLeader: false, applied: ["c1", "c4", "c5", "c6"] },
          { leader: "n1", isLeader: false, applied: ["c1", "c4", "c5", "c6"] },
        ],
      },
    },
  });
  expect(out).toContain("ignores c2");
  // A line may gain fields, since programs ignore those that they do not know.
  const [, ...afterReset] = linesOf("stepped/released-inputs.jsonl");
  expect(linesOf("stepped/inputs.jsonl")).toMatchObject([
    { body: { type: "reset", version: 2, latest_version: 2 } },
    ...afterReset,
  ]);
});

describe("the editor's drafts of version 1", () => {
  const { link, storage } = JSON.parse(read("editor.json"));
  const draftOf = (url: string, module: string | null) => {
    vi.stubGlobal("localStorage", { getItem: (key: string) => storage[key] ?? null });
    return readDraft(draftKeyOf(parseEditLink(url), module));
  };
  afterEach(() => void vi.unstubAllGlobals());

  it("are found for a link with a shared text", async () => {
    const original = '// 拜占庭将军\nexport { default } from "strategos/models/raft";\n';
    const { code, ...setting } = parseEditLink(link);

    expect(setting).toEqual({ model: "raft", scenario: "two-terms", bug: "votes-twice" });
    expect(await unpackText(code!)).toBe(original);
    expect(draftOf(link, null)).toEqual({ text: `${original}// My note.\n`, original });
  });

  it("are found for a model of the user's own module", () => {
    expect(draftOf("#edit=claims&v=1", "claims.js")).toEqual({
      text: "// After.\n",
      original: "// Before.\n",
    });
  });
});
