/**
 * Runs code that may abort Node, such as a termination of V8's execution, in a process of its own.
 * In Vitest's worker, an abort would show no cause, and would also end other test files.
 */
import { root, temporaryFolder, write } from "../cli/strategos.ts";
import { NODE_FLAGS } from "./node-flags.mjs";
import { ended, start } from "./processes.ts";

/**
 * Calls a function that `module` exports under its own name, and returns a JSON copy of its result.
 * @throws with the child's signal or exit status and its standard error, if it has no result.
 */
export const callInChild = async <T>(module: URL, { name }: () => T): Promise<Awaited<T>> => {
  const program = write(
    temporaryFolder(),
    "call.mjs",
    `import { ${name} } from ${JSON.stringify(module)};`,
    `console.log(JSON.stringify(await ${name}()));`,
  );
  const child = start(process.execPath, ["--enable-source-maps", ...NODE_FLAGS, program], {
    cwd: root,
  });
  const { status, out, err } = await ended(child);
  if (status === 0 && out !== "") return JSON.parse(out);
  throw new Error(`${name} ended with ${child.signalCode ?? `exit status ${status}`}:\n${err}`);
};
