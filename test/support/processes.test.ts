/**
 * Tests that child processes never leak. All descendants inherit the first child's stdout, which
 * closes only when the last of them has exited.
 */
import { once } from "node:events";
import { expect, it } from "vitest";
import { ended, start } from "./processes.ts";

/** A shell with a child process, both ignoring SIGINT, SIGTERM and SIGHUP. */
const STUBBORN = ["-c", "trap '' INT TERM HUP; sleep 9999 & echo started; wait"];

it("kills a child and its descendants on timeout", async () => {
  expect(await ended(start("sh", STUBBORN, { timeout: 1 }))).toMatchObject({ status: null });
});

it("kills all descendants when the parent process is killed", async () => {
  const script = `
    import { start } from ${JSON.stringify(new URL("processes.ts", import.meta.url))};
    start("sh", ${JSON.stringify(STUBBORN)}, { stdio: "inherit" });
    console.log("guarded");`;
  const args = ["--input-type=module", "--eval", script];
  const parent = start(process.execPath, args);
  const end = ended(parent);
  let printed = "";
  while (printed.split("\n").length < 3) printed += await once(parent.stdout!, "data");
  parent.kill("SIGKILL");
  expect(await end).toMatchObject({ status: null, out: expect.stringContaining("started") });
});
