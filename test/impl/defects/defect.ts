/** Mutation testing of the implementations: a defect is one planted bug that tests must detect. */
import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileNamed } from "../../../checks/base/host/paths.ts";
import { root } from "../../cli/strategos.ts";

export interface Mutation {
  /** A kebab-case description of the faulty behaviour. */
  readonly name: string;
  /** The file to mutate, relative to the implementation's folder. Default: the one with the text. */
  readonly part?: string;
  /** The source text to replace. It must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
}

/** A planted bug that the conformance check against the model must detect. */
export interface Defect extends Mutation {
  readonly scenario: string;
  /** Marks a slow conformance check, which only the soak runs. */
  readonly nightly?: true;
  /** Skips the smallest state limit of `conformQuickly`, within which the defect does not show. */
  readonly isDeep?: true;
  /** The first difference between model and implementation that `conform` must report. */
  readonly shows: Shows;
  /**
   * The settings and expected result for finding a planted bug by random runs instead of search.
   */
  readonly drawn?: Drawn;
  /**
   * A model configuration that cannot trigger the planted bug, so the conformance check must pass.
   */
  readonly hiddenIn?: string;
}

export interface Shows {
  readonly node: string;
  /**
   * The event's name, its sender if it is a message, and its synchronous round unless that is 0.
   */
  readonly event: string;
  /** The number of steps in the shortest trace after which model and implementation differ. */
  readonly after: number;
  readonly differs: readonly string[];
}

interface Drawn {
  /** Model parameter overrides, such as `participants=20`. */
  readonly parameters: readonly string[];
  /** The number of steps in the shrunk failing run. No single action can be removed from it. */
  readonly after: number;
  /** Marks a long run, whose minimisation is slow. CI still finds the defect by search. */
  readonly nightly?: true;
}

/** Thrown when a defect's `find` text no longer occurs exactly once in the source. */
export class StaleDefect extends Error {
  override name = "StaleDefect";
}

/** Returns the source text with the defect planted. @throws StaleDefect */
export const mutate = (text: string, { name, find, replace }: Mutation): string => {
  const [before, after, ...more] = text.split(find);
  if (before !== undefined && after !== undefined && more.length === 0)
    return before + replace + after;
  const count = after === undefined ? "not at all" : `${more.length + 1} times`;
  throw new StaleDefect(`defect ${name}: its text occurs ${count}, instead of once`);
};

/** By the folder of a copy. Restoring one file is much faster than copying all of them again. */
const undoMutation = new Map<string, () => void>();

/** Copies `impl`, with links to what it imports: packages, and `Schema` in a sibling folder `models`. */
export const copyImplementations = (copy: string): void => {
  cpSync(join(root, "impl"), copy, { recursive: true });
  symlinkSync(join(root, "node_modules"), join(copy, "node_modules"), "junction");
  const models = join(dirname(copy), "models");
  if (!existsSync(models)) symlinkSync(join(root, "models"), models, "junction");
};

/**
 * Copies the implementations, plants a bug in the one for `model`, and returns the path of its
 * adapter.
 * @param name of the copy's folder. An earlier copy there is reused, without its bug.
 */
export const copyOf = (
  folder: string,
  model: string,
  mutation?: Mutation,
  name: string = mutation?.name ?? "sound",
): string => {
  const copy = join(folder, name);
  if (existsSync(copy)) undoMutation.get(copy)?.();
  else copyImplementations(copy);

  const adapter = fileNamed(`${model}.ts`, join(copy, "adapters"));
  if (mutation === undefined) return adapter;
  const file = fileOf(adapter.replace("/adapters/", "/"), mutation);
  const original = readFileSync(file, "utf8");
  writeFileSync(file, mutate(original, mutation));
  undoMutation.set(copy, () => writeFileSync(file, original));
  return adapter;
};

const fileOf = (core: string, { part, find }: Mutation): string => {
  const folder = core.replace(/\.ts$/, "");
  if (part !== undefined) return join(folder, part);
  const parts = existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
  const files = [core, ...parts].filter((file) => file.endsWith(".ts") && existsSync(file));
  return files.find((file) => readFileSync(file, "utf8").includes(find)) ?? core;
};
