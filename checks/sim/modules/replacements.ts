/**
 * Implements a host's option `replace`, which substitutes a value or another module for a package,
 * a built-in or a file. Each replacement that a host loads is named in the verdict.
 */
import { isCompound } from "../../base/values.ts";
import { type WorldAssumption, worldCaveatText, type WorldWarning } from "../kernel/caveats.ts";
import type { Incarnation, Machine, Run } from "../kernel/interfaces.ts";
import { builtinName } from "./builtins.ts";
import { Unloadable } from "./load-error.ts";
import { isPathSpecifier } from "./resolve.ts";
import { Source } from "./source.ts";

/** A module whose exports come from a function, which each simulated process calls once. */
export interface VirtualModule {
  readonly createExports: (
    incarnation: Incarnation,
    loadBuiltin: (name: string) => unknown,
  ) => unknown;
}

/** What a specifier resolves to. A string is the name of a built-in module, such as `fs`. */
export type ImportTarget = Source | VirtualModule | string;

interface Replacement {
  /** The key in the option `replace`. */
  readonly name: string;
  readonly substitute: ImportTarget;
  readonly assumption: WorldAssumption;
}

/** For each host of a run, its replacements by the file, built-in or package that they replace. */
const createTables = () => new Map<Machine, Map<unknown, Replacement>>();

/**
 * Validates a host's option `replace`, and applies it to all processes of the host.
 * @param observer the process that sets up the world, which reports invalid options.
 * @param file the file against which names and paths are resolved.
 */
export const declareReplacements = (
  observer: Incarnation,
  machine: Machine,
  replace: unknown,
  file: string,
): void => {
  const refuse = (problem: string): never =>
    observer.refuse(`replace of the host ${machine.name}: ${problem}`);
  if (!isCompound(replace) || Array.isArray(replace))
    return refuse('expected an object like { "a-package": { send() {} } }');

  const resolve = (name: string) => builtinName(name) ?? Source.of(file).resolve(name, "import");
  const substituteFor = (name: string, value: unknown): ImportTarget => {
    if (isCompound(value) || typeof value === "function") return moduleOfValue(name, value);
    if (typeof value !== "string")
      return refuse(`expected exports or a path for "${name}", actual ${String(value)}`);
    const target = resolve(value);
    return target instanceof Unloadable ? refuse(target.problem) : target;
  };

  const table = new Map<unknown, Replacement>();
  for (const [name, value] of Object.entries(replace)) {
    const shown = typeof value === "string" ? value : "a stand-in";
    const assumption = { kind: "replacement", name, substitute: shown } as const;
    const replacement = { name, substitute: substituteFor(name, value), assumption };

    // A package need not be installed, and is matched by its name, whichever copy is imported.
    const original = resolve(name);
    if (!isPathSpecifier(name)) table.set(name, replacement);
    else if (original instanceof Unloadable) refuse(original.problem);
    table.set(original, replacement);
  }
  machine.run.extension(createTables).set(machine, table);
};

const moduleOfValue = (name: string, value: object): VirtualModule => ({
  createExports: (_, loadBuiltin) => {
    const builtin = builtinName(name);
    if (builtin === "process") return Object.assign(loadBuiltin(builtin) as object, value);
    if (typeof value === "function") return value;

    const own = Object.getOwnPropertyDescriptors(value);
    if (builtin !== null) {
      const original = loadBuiltin(builtin) as object;
      return Object.create(original, { ...Object.getOwnPropertyDescriptors(original), ...own });
    }
    // Code that was compiled to CommonJS looks for `default` only in exports with this mark.
    return "default" in own ? Object.create(value, { ...own, __esModule: { value: true } }) : value;
  },
});

/**
 * Returns what a host gets in place of an import, and names it in the verdict; null if the import
 * is not replaced. A file that replaces a module gets the original, so that it can wrap it.
 * @param original what the specifier resolves to without replacements.
 */
export const applyReplacement = (
  { run, machine }: Incarnation,
  specifier: string,
  original: ImportTarget | Unloadable,
  importer: Source | null,
): ImportTarget | null => {
  const table = run.extension(createTables).get(machine);
  const replacement = table?.get(specifier) ?? table?.get(original);
  if (replacement === undefined || replacement.substitute === importer) return null;

  run.assume(replacement.assumption);
  return replacement.substitute;
};

/**
 * Warns of the replacements that no host has loaded, whose names are probably misspelt.
 * @param assumptions those of all runs of the search.
 */
export const unusedReplacementWarnings = (
  run: Run,
  assumptions: Run["assumptions"],
): readonly WorldWarning[] => {
  const isLoaded = ({ assumption }: Replacement): boolean =>
    [assumptions, run.assumptions].some((known) => known.has(worldCaveatText(assumption)));
  const names = [...run.extension(createTables).values()]
    .flatMap((table) => [...table.values()])
    .filter((replacement) => !isLoaded(replacement))
    .map(({ name }) => name);
  return [...new Set(names)].map((name) => ({ kind: "unused-replacement", name }));
};
