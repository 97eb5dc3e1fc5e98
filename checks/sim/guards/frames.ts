/** Tells on whose behalf Node is about to use a real resource, from the raw frames of the stack. */
import { callersOf } from "../../base/host/stack.ts";

const isOfNode = (file: string): boolean => file.startsWith("node:");

/** The module loaders of Node and of Vitest. */
const LOADER = /^node:internal\/modules\/|\/node_modules\/(?:vite-node\/|vite\/.*module-runner)/;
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
