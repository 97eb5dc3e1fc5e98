/** Parses the command line of `npm run mutants`. */
import { parseArgs } from "node:util";
import { closest } from "fastest-levenshtein";
import { parseShard } from "../../checks/analyses/suite/shards.ts";
import type { Mutant } from "./mutant.ts";
import { HELP, listing } from "./text.ts";

export interface Request {
  readonly mutants: readonly Mutant[];
  readonly isJson: boolean;
  /** Whether to stop at the first mutant that is not killed. */
  readonly bails: boolean;
  /** Text to print instead of running mutants, for `--help` and `--list`. */
  readonly print: string | null;
}

/** Parses the arguments. Returns a one-line error message if they are invalid. */
export const readArguments = (
  args: readonly string[],
  all: readonly Mutant[],
): Request | string => {
  const flag = { type: "boolean", default: false } as const;
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        only: { type: "string", multiple: true },
        from: { type: "string" },
        shard: { type: "string", default: "1/1" },
        bail: flag,
        json: flag,
        list: flag,
        help: { ...flag, short: "h" },
      },
    });
    const { only, from, shard, bail, json, list, help } = values;
    const names = all.map(({ name }) => name);
    const unknown = [...(only ?? []), from].find(
      (name) => name !== undefined && !names.includes(name),
    );
    if (unknown !== undefined)
      return `unknown mutant "${unknown}"; did you mean "${closest(unknown, names)}"? (see --list)`;
    const rest = from === undefined ? all : all.slice(names.indexOf(from));
    const { index, count } = parseShard(shard);
    const chosen = rest.filter(({ name }) => only?.includes(name) ?? true);
    // Neighbours have the same tests, whose run without a mutant they share.
    const mutants = chosen.filter(
      (_, at) => Math.floor((at * count) / chosen.length) === index - 1,
    );
    const print = help ? HELP : list ? listing(mutants, json) : null;
    return { mutants, isJson: json, bails: bail, print };
  } catch (error) {
    return String(error instanceof Error ? error.message : error).split("\n")[0]!;
  }
};
