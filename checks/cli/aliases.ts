/** Other tools' names for our commands and options, used in "did you mean" suggestions. */
import { respell } from "./options/declaration.ts";

const COMMANDS: Readonly<Record<string, string>> = {
  check: "verify run model-check modelcheck mc search prove analyze analyse",
  simulate: "simulation sim fuzz random",
  explore: "playground tour tours learn ui web",
  replay: "trace play reproduce rerun",
  witness: "reach cover find",
  conform: "conformance refine",
  validate: "validation monitor logs",
  test: "maelstrom chaos",
  init: "new create generate scaffold",
  linearize: "linearise linearizable linearizability history histories jepsen knossos porcupine",
  list: "ls models catalog catalogue show info",
  merge: "join combine",
};

const VERSION = "version -v";

/**
 * Aliases for each of our options. If an alias fits several, the first that the command has wins.
 */
const OPTIONS: Readonly<Record<string, string>> = {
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
  "--max-rule-calls": "--states --state-limit",
  "--max-memory": "--memory --heap",
  "--out": "--output --out-dir --output-dir --trace -o",
  "--output-file": "--output --out -o",
  "--coverage": "--verbose -v",
  "--impl": "--implementation --adapter",
  "--follow": "--tail --watch -f -F",
};

const isAmong = (words: string, word: string): boolean => words.split(" ").includes(word);

/** The Strategos command that other tools call `word`; null if there is none. */
export const commandAlias = (word: string): string | null =>
  Object.keys(COMMANDS).find((ours) => isAmong(COMMANDS[ours]!, word.toLowerCase())) ?? null;

/**
 * The Strategos option that other tools call `word`; null if there is none.
 * @param known the options of the current command.
 */
export const optionAlias = (word: string, known: readonly string[]): string | null =>
  [respell(word), ...Object.keys(OPTIONS).filter((ours) => isAmong(OPTIONS[ours]!, word))].find(
    (ours) => known.includes(ours),
  ) ?? null;

export const isVersion = (word: string): boolean => isAmong(VERSION, word);
