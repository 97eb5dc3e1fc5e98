/** Implements a host's option `addons`, by which the user states that native add-ons only compute. */
import { basename, dirname, resolve } from "node:path";
import { isListOf, isText } from "../../base/options.ts";
import { callingPackage, replacementAdvice } from "../builtins/refusing.ts";
import type { Incarnation, Machine } from "../kernel/interfaces.ts";
import { createAddonExports } from "./addons.ts";
import { Unloadable } from "./load-error.ts";
import type { Compiled } from "./source.ts";

const declared = new WeakMap<Machine, { readonly names: string[]; readonly folder: string }>();

/**
 * @param observer the process that sets up the world, which reports an invalid option.
 * @param file the file against which paths are resolved.
 */
export const declareAddons = (
  observer: Incarnation,
  machine: Machine,
  names: unknown,
  file: string,
): void => {
  if (!isListOf(names, isText))
    observer.refuse(`addons of the host ${machine.name}: expected a list like ["a-package"]`);
  declared.set(machine, { names: names as string[], folder: dirname(file) });
};

/** Matches the add-ons whose packages do the same work in JavaScript if they fail to load. */
const ACCELERATOR =
  /\/node_modules\/@?(bufferutil|utf-8-validate|msgpackr-extract|cbor-extract|cpu-features|ssh2|sse4_crc32)\//;

const noteMissingAddon = ({ run }: Incarnation, file: string, caller: string | null): void => {
  const accelerator = ACCELERATOR.exec(file)?.[1];
  if (accelerator !== undefined) run.assume({ kind: "missing-accelerator", name: accelerator });
  else run.assume({ kind: "missing-addon", name: caller ?? basename(file) });
};

/**
 * Returns the module for a `.node` file that the host has declared, and otherwise `refusal` with
 * advice. A binary is often in a package of its own, so the package that loads it counts too.
 */
export const compileAddon = (
  incarnation: Incarnation,
  file: string,
  refusal: Unloadable,
): Compiled | Unloadable => {
  const { names = [], folder = "" } = declared.get(incarnation.machine) ?? {};
  const caller = callingPackage();
  const name = names.find(
    (entry) =>
      entry === caller ||
      file.includes(`/node_modules/${entry}/`) ||
      resolve(folder, entry) === file,
  );
  if (name === undefined) {
    noteMissingAddon(incarnation, file, caller);
    const allow = `if it only computes, give the host the option addons: ["${caller ?? file}"]`;
    return new Unloadable(`${refusal.problem}: ${allow}; ${replacementAdvice(file)}`, refusal.code);
  }

  incarnation.run.assume({ kind: "pure-addon", name });
  return {
    format: "value",
    create: () => createAddonExports(incarnation, { name, isDeclared: true }, { root: file, file }),
  };
};
