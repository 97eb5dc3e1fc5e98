/** Defects: implementations with one place made wrong, which tests have to notice. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileNamed } from "../../../checks/base/host/places.ts";
import { root } from "../../cli/strategos.ts";

export interface Mistake {
  /** In kebab-case: what has become true of the implementation, or is not true of it any more. */
  readonly name: string;
  /** The file with the mistake, if the core is a folder. */
  readonly part?: string;
  /** Occurs exactly once in the core. */
  readonly find: string;
  readonly replace: string;
}

/** A mistake that the comparison with the model notices. */
export interface Defect extends Mistake {
  readonly scenario: string;
  /** For a comparison that takes long: `npm run nightly` makes it. */
  readonly nightly?: true;
  /** Where model and implementation part first. */
  readonly shows: Shows;
  /** How random runs find the same where there is too much to try all of it. */
  readonly drawn?: Drawn;
  /** A scenario in which nothing can happen that would show it. */
  readonly hiddenIn?: string;
}

export interface Shows {
  readonly node: string;
  /** Its tag, who sent it if it is a message, and the round but for the first. */
  readonly event: string;
  /** So many actions, or turns, are the fewest that lead there. */
  readonly after: number;
  readonly differs: readonly string[];
}

interface Drawn {
  /** As `participants=20`. */
  readonly parameters: readonly string[];
  /** The actions, or turns, to which a run is shrunk: none of the actions can be left out. */
  readonly after: number;
}

/** The defect's text is not that of the core any more. */
export class StaleDefect extends Error {
  override name = "StaleDefect";
}

/** The text of a core with its defect. @throws StaleDefect */
export const broken = (text: string, { name, find, replace }: Mistake): string => {
  const [before, after, ...more] = text.split(find);
  if (before !== undefined && after !== undefined && more.length === 0)
    return before + replace + after;
  const count = after === undefined ? "not at all" : `${more.length + 1} times`;
  throw new StaleDefect(`defect ${name}: its text occurs ${count}, instead of once`);
};

/**
 * Copies the implementations of this repository, makes a mistake in the core of a model, and
 * answers where its adapter is. A copy needs nothing beside it, since its imports of the language
 * are types.
 */
export const copyOf = (folder: string, model: string, mistake?: Mistake): string => {
  const copy = join(folder, mistake?.name ?? "sound");
  cpSync(join(root, "impl"), copy, { recursive: true });
  const adapter = fileNamed(`${model}.ts`, join(copy, "adapters"));
  if (mistake === undefined) return adapter;
  const core = adapter.replace("/adapters/", "/");
  const { part } = mistake;
  const file = part === undefined ? core : join(core.replace(/\.ts$/, ""), part);
  writeFileSync(file, broken(readFileSync(file, "utf8"), mistake));
  return adapter;
};
