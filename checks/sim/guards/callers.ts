/**
 * Finds out from the call stack why Node uses a real resource while a host runs. Reading a source
 * file for an error message is harmless, whereas an `import()` or the host's own access is
 * reported.
 */
import { callersOf } from "../../base/host/stack.ts";

const isNodeModule = (file: string): boolean => file.startsWith("node:");

/** The module loaders of Node, Jest and Vitest. */
const LOADER =
  /^node:internal\/modules\/|\/node_modules\/(?:jest-runtime\/|vite-node\/|vite\/.*module-runner)/;
/** The modules of Node that read source files for error messages, as a failed `assert.ok` does. */
const DIAGNOSTICS = /^node:(?:assert|internal\/(?:assert|errors|source_map)\b)/;

/**
 * Finds out why a simulated host has reached the real file system: Node builds an error message
 * (`diagnostics`), loads a module (`import`), or neither. Call it from the code that intercepts the
 * access, since it inspects the frames of Node directly below that code on the stack.
 */
export const purposeOfAccess = (): "diagnostics" | "import" | "other" => {
  const files = callersOf(16);
  if (files === null) return "diagnostics";

  const below = files.slice(files.findIndex(isNodeModule));
  const end = below.findIndex((file) => !isNodeModule(file));
  const nodeFrames = end < 0 ? below : below.slice(0, end);
  if (nodeFrames.some((file) => DIAGNOSTICS.test(file))) return "diagnostics";
  return nodeFrames.some((file) => LOADER.test(file)) ? "import" : "other";
};

/**
 * Whether a module loader is among the nearest callers on the stack. Call it when a promise hook
 * announces a new promise, to find out whether the promise belongs to an `import()`.
 */
export const isImporting = (): boolean => callersOf(7)?.some((file) => LOADER.test(file)) ?? false;
