/** History files for the tests of `linearize`. */
import { strategosHere, temporaryFolder, write } from "./strategos.ts";

/** The JSON lines of a client's invocation, immediately followed by its response. */
export const call = (client: string, rest: object, answer: unknown): readonly string[] => [
  JSON.stringify({ client, ...rest }),
  JSON.stringify({ client, answer }),
];
export const writes = (client: string, value: unknown) =>
  call(client, { do: "write", value }, null);
export const reads = (client: string, value: unknown) => call(client, { do: "read" }, value);

/**
 * Creates a folder with `good.jsonl` and `stale.jsonl`, and a function to run `linearize` in it.
 */
export const folderOfHistories = () => {
  const folder = temporaryFolder();
  const run = (...args: readonly string[]) =>
    strategosHere(["linearize", ...args], { cwd: folder });
  write(folder, "good.jsonl", ...writes("ann", 1), ...reads("bob", 1));
  write(
    folder,
    "stale.jsonl",
    ...reads("ann", null),
    ...writes("ann", 1),
    ...writes("bob", 2),
    ...reads("carl", 1),
    // This write starts after the read by client `carl` has ended, so it cannot explain that read.
    ...writes("ann", 1),
  );
  return { folder, run };
};
