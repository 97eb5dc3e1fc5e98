import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { TEST_PARTS } from "../../../tools/scripts/test-parts.mjs";
import { root } from "../../cli/strategos.ts";
import { ended, start } from "../../support/processes.ts";

const ci = (...args: readonly string[]) =>
  ended(start("bash", [".ci/run", ...args], { cwd: root }));

it("every test file is in exactly one part", () => {
  const files = readdirSync(join(root, "test"), { recursive: true, encoding: "utf8" });
  const partsOf = (file: string) =>
    TEST_PARTS.filter(({ paths }) => paths.some((path) => `test/${file}`.includes(path)));
  expect(files.filter((file) => file.endsWith(".test.ts") && partsOf(file).length !== 1)).toEqual(
    [],
  );
});

it("the workflow runs every part", async () => {
  const workflow = readFileSync(join(root, ".github/workflows/ci.yml"), "utf8");
  const inWorkflow = /^ +part: \[(.*)\]/m.exec(workflow)?.[1]?.split(", ");
  expect((await ci("--list")).out.match(/^\w+/gm)).toEqual(inWorkflow);
});

it("an unknown part is refused before any part runs", async () => {
  expect(await ci("static", "simm")).toMatchObject({
    status: 2,
    out: expect.stringMatching(/^ci: expected a part \(static, .*\), actual "simm"\n$/),
  });
});
