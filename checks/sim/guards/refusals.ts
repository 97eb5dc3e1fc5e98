/** The messages with which guards stop a host, and how they tell what it was doing. */
import { callersOf } from "../../base/host/stack.ts";

const SHARED = "the real module is shared by all hosts and runs; load it with host.import";
export const REAL_IMPORT = `import() in the code of a world is not simulated: ${SHARED}`;
export const realRequire = (id: string): string => `require("${id}") is not simulated: ${SHARED}`;

export const realUse = (what: string, module: string): string =>
  `${what} would escape from the simulation: load node:${module}, or the module that uses it, ` +
  "with host.import";

/** For a real function that a module kept in a variable before the search could replace it. */
export const takenEarly = (what: string): string =>
  `${what} would escape from the simulation: its function was taken before the search, as by a ` +
  "promisify at the top of a file, or a named import in a vm context; take it inside the host, or load " +
  "that file with host.import";

// Tells on whose behalf Node is about to use a real resource, from the raw frames of the stack.

const isOfNode = (file: string): boolean => file.startsWith("node:");

/** The module loaders of Node, Jest and Vitest. */
const LOADER =
  /^node:internal\/modules\/|\/node_modules\/(?:jest-runtime\/|vite-node\/|vite\/.*module-runner)/;
/** `assert.ok` reads the source line of a failed assertion. */
const DIAGNOSTICS = /^node:(?:assert|internal\/(?:assert|errors|source_map)\b)/;

/** Why the running function of Node, below the frames of a guard, accesses a file. */
export const purposeOfAccess = (): "diagnostics" | "import" | "other" => {
  const files = callersOf(16);
  if (files === null) return "diagnostics";
  const below = files.slice(files.findIndex(isOfNode));
  const end = below.findIndex((file) => !isOfNode(file));
  const ofNode = end < 0 ? below : below.slice(0, end);
  if (ofNode.some((file) => DIAGNOSTICS.test(file))) return "diagnostics";
  return ofNode.some((file) => LOADER.test(file)) ? "import" : "other";
};

/** Whether a module loader creates the promise whose hook is running. */
export const isImporting = (): boolean => callersOf(8)?.some((file) => LOADER.test(file)) ?? false;
