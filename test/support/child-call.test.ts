import { expect, it } from "vitest";
import { callInChild } from "./child-call.ts";

it.for([
  ['process.kill(process.pid, "SIGKILL")', "SIGKILL"],
  ["process.exit(7)", "exit status 7"],
  ["process.exit(0)", "exit status 0"],
])("a child that calls %s is reported with its last words", async ([code, cause]) => {
  const die = () => {};
  const source = `import { writeSync } from "node:fs"; export const die = () => { writeSync(2, "last words"); ${code} }`;
  const module = new URL(`data:text/javascript,${encodeURIComponent(source)}`);
  await expect(callInChild(module, die)).rejects.toThrow(
    new RegExp(`^die ended with ${cause}:[^]*last words`),
  );
});
