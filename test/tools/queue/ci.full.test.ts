/** Tests the command lines of `.ci/run` and `npm run verify`, mostly through `--plan`. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { costliestFirst, readCosts } from "../../../tools/queue/costs.ts";
import { allTestFiles } from "../../../tools/queue/test-files.ts";
import { runNode } from "../../support/processes.ts";

const run = (line: string) => runNode(`tools/queue/${line}`.split(" "));

const filesIn = (plan: string) => plan.match(/(?<=^ *\S+ {2})test\/\S+$/gm) ?? [];

it("the parts of the hosted workflow run each test file once, and the checks once", async () => {
  const workflow = readFileSync(".github/workflows/ci.yml", "utf8");
  expect(workflow).toContain("bash .ci/run --all --shard ${{ matrix.part }}");
  const plans: string[] = [];
  for (const part of /^ +part: \[(.*)\]/m.exec(workflow)![1]!.split(", "))
    plans.push((await run(`ci.ts --plan --all --shard ${part}`)).out);

  expect(plans.flatMap(filesIn).toSorted()).toEqual(allTestFiles());
  expect(plans.filter((plan) => plan.includes("npm run lint"))).toHaveLength(1);
});

it("a merge runs the checks, the gate, the rotation and each kind of the soak", async () => {
  const { out } = await run("ci.ts --plan");
  expect(out.match(/^=== \w+/gm)).toEqual(
    ["checks", "gate", "rotation", "soak", "soak", "soak", "soak"].map((name) => `=== ${name}`),
  );
  expect(filesIn(out).toSorted()).toEqual(allTestFiles());
});

it("--all resumes: a second run repeats no file that has passed, and has the same counts", async () => {
  // With as many parts as there are files, each part has one file.
  const files = costliestFirst(allTestFiles(), readCosts());
  const shard = `${files.indexOf("test/tools/queue/journal.test.ts") + 1}/${files.length}`;
  const first = await run(`ci.ts --again --shard ${shard}`);
  const second = await run(`ci.ts --all --shard ${shard}`);

  const counts = first.out.trimEnd().split("\n").at(-1)!;
  expect(counts).toMatch(/^[1-9]\d* passed, 0 failed, 0 skipped$/);
  expect(first).toMatchObject({ status: 0, out: expect.stringContaining("Test Files") });
  expect(second).toMatchObject({ status: 0, out: expect.not.stringContaining("Test Files") });
  expect(second.out).toContain(`\n${counts}\n`);
});

it("verify chooses tests of other folders by the recorded footprints", async () => {
  const files = filesIn((await run("verify.ts --plan checks/engine/composition")).out);
  expect(files).toContain("test/laws/methods.full.test.ts");
  expect(files).not.toContain("test/histories/transactions/brute-force.full.test.ts");
});

it.each([
  ["ci.ts static", /too many arguments/],
  ["ci.ts --shard 3/2", /Expected I\/N with I from 1 to N/],
  ["ci.ts --soak 0", /Expected 1 to 9999 minutes/],
  ["ci.ts --all --soak 5", /cannot be used with/],
  ["verify.ts nowhere.ts", /there is no file nowhere.ts/],
  ["verify.ts --since nowhere", /git knows no revision "nowhere"/],
])("%s is refused", async (line, message) => {
  expect(await run(line)).toEqual({ status: 2, out: "", err: expect.stringMatching(message) });
});
