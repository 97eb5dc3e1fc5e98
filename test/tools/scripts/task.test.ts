/** Tests the task runner in a folder where stubs stand in for the commands of the task `start`. */
import { once } from "node:events";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { root, temporaryFolder, write } from "../../cli/strategos.ts";
import { ended, runNode, start } from "../../support/processes.ts";

const RUNNER = "tools/scripts/task.mjs";
const WAIT = 'console.log("waiting"); setInterval(() => {}, 1_000);';

const startTask = (preparation: string, command: string, ...args: readonly string[]) => {
  const folder = temporaryFolder();
  for (const file of [RUNNER, "test/support/node-flags.mjs"])
    cpSync(join(root, file), join(folder, file));
  write(folder, "tools/scripts/ready.mjs", preparation);
  write(folder, "tools/scripts/start.mjs", command);
  return start(process.execPath, [join(folder, RUNNER), "start", ...args]);
};

it("gives the arguments unchanged to the last command, and exits with its status", async () => {
  const print = "console.log(JSON.stringify(process.argv.slice(2)));";
  const task = startTask(print, `${print} process.exitCode = 3;`, "--site", "a $b", "");
  expect(await ended(task)).toEqual({ status: 3, out: '[]\n["--site","a $b",""]\n', err: "" });
});

it("stops if the preparation fails", async () => {
  const task = startTask("process.exit(4);", 'console.log("ran");');
  expect(await ended(task)).toEqual({ status: 4, out: "", err: "" });
});

it.each(["SIGINT", "SIGTERM"] as const)(
  "passes %s on, and waits for the command",
  async (signal) => {
    const task = startTask("", `process.on("${signal}", () => process.exit(5)); ${WAIT}`);
    await once(task.stdout!, "data");
    task.kill(signal);
    expect(await once(task, "exit")).toEqual([5, null]);
  },
);

it("dies of the signal that kills the command", async () => {
  const task = startTask("", WAIT);
  await once(task.stdout!, "data");
  task.kill("SIGTERM");
  expect(await once(task, "exit")).toEqual([null, "SIGTERM"]);
});

it("rejects an unknown task, and lists exactly the tasks of package.json", async () => {
  const { scripts } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const names = Object.keys(scripts).filter((name) => scripts[name] === `node ${RUNNER} ${name}`);
  expect(await runNode([join(root, RUNNER), "toString"])).toEqual({
    status: 2,
    out: "",
    err: `task: expected one of ${names.join(", ")}, actual "toString"\n`,
  });
});
