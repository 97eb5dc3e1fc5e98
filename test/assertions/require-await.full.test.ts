import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { runNode } from "../support/processes.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const MESSAGE = "put `await` before `assertHolds`";

const run = (code: string) => {
  const script = `import { requireAwait } from "./checks/assertions/require-await.ts";
    const check = () => requireAwait("assertHolds", new Promise((end) => setTimeout(end, 1)));
    ${code}`;
  return runNode(["--input-type=module", "--eval", script], { cwd: root });
};

it("a process that exits before an assertion has ended fails", async () => {
  expect(await run("check(); process.exit(0);")).toMatchObject({
    status: 1,
    err: expect.stringContaining(MESSAGE),
  });
  expect(await run("await check(); process.exit(0);")).toMatchObject({ status: 0, err: "" });
});

it("Jest has an error for its test for as long as an assertion is pending", async () => {
  const { out } = await run(`const suppressedErrors = [];
    globalThis[Symbol.for("$$jest-matchers-object")] = { state: { suppressedErrors } };
    const result = check();
    const during = suppressedErrors.map(String);
    await result;
    console.log(JSON.stringify([during, suppressedErrors]));`);
  expect(JSON.parse(out)).toEqual([[expect.stringContaining(MESSAGE)], []]);
});
