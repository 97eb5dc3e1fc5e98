/**
 * Names that users may know from other tools, such as `verify` for `check`. They are used for "did
 * you mean" suggestions; only the aliases of `--version` are also accepted as typed.
 */
import { ownSpelling } from "./options/declaration.ts";

/** For each command, its aliases, separated by spaces. */
const COMMAND_ALIASES: Readonly<Record<string, string>> = {
  check: "verify run model-check modelcheck mc search analyze analyse",
  prove: "proof parameterized parameterised",
  simulate: "simulation sim fuzz random",
  explore: "playground tour tours learn ui web",
  replay: "trace play reproduce rerun",
  witness: "reach find",
  conform: "conformance refine",
  cover: "coverage mbt itf testgen",
  validate: "validation monitor logs",
  test: "maelstrom chaos",
  init: "new create generate scaffold",
  linearize: "linearise linearizable linearizability history histories jepsen knossos porcupine",
  list: "ls models catalog catalogue show info",
  merge: "join combine",
};

const VERSION_ALIASES = "version -v";

/**
 * For each option, its aliases, separated by spaces. If an alias is listed under several options,
 * the first option that the current command has is suggested.
 */
const OPTION_ALIASES: Readonly<Record<string, string>> = {
  "--property": "--invariant --invariants --inv --prop --properties --temporal --assert",
  "--max-depth": "--depth --steps --max-steps --max-length --length --bound -d",
  "--steps": "--depth --max-depth --max-steps --max-length --length --bound -d",
  "--runs": "--samples --max-samples --iterations --count -n",
  "--param": "--parameter --params --constant --constants --const --define -D",
  "--scenario": "--config --cfg -c",
  "--timeout": "--time --time-limit --max-time",
  "--time-limit": "--time --timeout --duration --seconds",
  "--fault": "--faults --chaos",
  "--max-states": "--states --state-limit",
  "--max-rule-calls": "--states --state-limit --max-states",
  "--max-memory": "--memory --heap",
  "--threads": "--workers",
  "--format": "--reporter",
  "--out": "--output --out-dir --output-dir --trace -o",
  "--output-file": "--output --out -o",
  "--verbose": "-v",
  "--impl": "--implementation --adapter",
  "--follow": "--tail --watch -f -F",
};

const isAmong = (words: string, word: string): boolean => words.split(" ").includes(word);

/** The Strategos command that other tools call `word`; null if there is none. */
export const commandAlias = (word: string): string | null =>
  Object.keys(COMMAND_ALIASES).find((command) =>
    isAmong(COMMAND_ALIASES[command]!, word.toLowerCase()),
  ) ?? null;

/**
 * The Strategos option that other tools call `word`; null if there is none.
 * @param known the options of the current command.
 */
export const optionAlias = (word: string, known: readonly string[]): string | null => {
  const aliased = Object.keys(OPTION_ALIASES).filter((option) =>
    isAmong(OPTION_ALIASES[option]!, word),
  );
  return [ownSpelling(word), ...aliased].find((option) => known.includes(option)) ?? null;
};

export const isVersion = (word: string): boolean => isAmong(VERSION_ALIASES, word);
