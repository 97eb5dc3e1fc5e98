/**
 * `stored/d9e6eca9` has the files that commit d9e6eca9 wrote, and the modules for which it wrote
 * them. Never write them again: users have such files.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parseEditLink, textOfLink } from "../../checks/pages/explore/editor/edit-link.ts";
import { strategos, write } from "../cli/strategos.ts";
import { ended, start } from "../support/processes.ts";
import { storedProject } from "./stored-project.ts";

const cwd = storedProject("d9e6eca9");
const run = (command: string, ...words: readonly string[]) =>
  strategos([...command.split(" "), ...words], { cwd });
const read = (file: string): string => readFileSync(join(cwd, file), "utf8");

it("a checkpoint of format 5 resumes, and reaches the counts that are pinned with a storeVersion", async () => {
  const { status, out, err } = await run(
    "check claims.js --threads 1 --checkpoint checkpoint --resume --json",
  );

  expect(status).toBe(0);
  expect(err).toContain("resuming from 100 states");
  expect(err).not.toContain("has changed");
  expect(JSON.parse(out)).toMatchObject({
    verdict: "holds-within-bounds",
    states: 345,
    generated: 915,
    depth: 9,
  });
});

it("a mutant's trace and its path replay on that mutant", async () => {
  const { mutant, counterexample } = JSON.parse(read("mutant/trace.json"));
  const { path, steps } = counterexample;
  const ofFile = await run("replay mutant/trace.json --json");
  const ofPath = await run(`replay lock.js --mutant ${mutant} --path ${path} --json`);

  expect(JSON.parse(ofFile.out)).toMatchObject({ outcome: "violates", length: steps.length });
  expect(JSON.parse(ofPath.out)).toMatchObject({ outcome: "violates", trace: { steps } });
});

it("tokens of versions 1, 2 and 5 replay the same events at the same times", async () => {
  const script = `
    import { readFileSync } from "node:fs";
    import { simulate } from "strategos/sim";
    const runs = [];
    for (const { module, options } of JSON.parse(readFileSync("tokens.json", "utf8"))) {
      const { default: world, events } = await import(module);
      const { verdict, property } = await simulate(world, options);
      runs.push({ module, options, verdict, property, events: [...events] });
    }
    console.log(JSON.stringify(runs));`;
  const file = write(cwd, "replay-tokens.js", script);
  const { status, out, err } = await ended(start(process.execPath, [file], { cwd }));

  expect({ status, err }).toMatchObject({ status: 0 });
  expect(JSON.parse(out)).toEqual(JSON.parse(read("tokens.json")));
});

it("a token of version 5 gives a stepped program of version 2 the same lines", async () => {
  const linesOf = (file: string): readonly object[] =>
    read(file)
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
  const { out } = await run(
    "simulate stepped/primary.world.js --step-timeout 120s --json --replay",
    "v5; 333026; io n1 #3=diskError EIO",
  );

  expect(JSON.parse(out)).toMatchObject({
    verdict: "violated",
    reason: expect.stringContaining("cannot recover"),
  });
  // A line may gain fields, since programs ignore those that they do not know.
  expect(linesOf("stepped/inputs.jsonl")).toMatchObject(linesOf("stepped/released-inputs.jsonl"));
});

it("an editor link of version 2 opens with all changes of its patch", async () => {
  const source = read("lock.js");
  const link = parseEditLink(JSON.parse(read("editor.json")).link);

  expect(link).toMatchObject({ model: "lock", scenario: "two", patch: expect.any(String) });
  expect(await textOfLink(link, source)).toBe(
    source.replace(/ *if \(!node.isFree\).*\n/, "").replace("one client at a time", "拜占庭将军"),
  );
});
