/** Renders the results of `conform` for a terminal. */
import { match } from "ts-pattern";
import { counted } from "../../base/text.ts";
import type { AsyncCoverage, ConformResult, Random } from "../../results/conform-report.ts";
import type { LimitOptions } from "../../results/report.ts";
import { parametersText } from "../check/bounds-text.ts";
import { uncheckedText } from "../check/caveats.ts";
import { stopText } from "../check/limits.ts";
import { secondsText } from "../render/numbers.ts";
import { sanitize, sanitizeDeep, paint, wrapped } from "../render/terminal.ts";
import { differenceText } from "./conform-difference.ts";

/** Rendering options, and context that the conformance result does not contain. */
export interface ConformTextOptions {
  /** Network and faults of the scenario. */
  readonly bounds: readonly string[];
  readonly inRounds: boolean;
  /** Length of the longest scenario name, to align the rows. */
  readonly width: number;
  readonly limits: LimitOptions;
  /** The command line that reproduces the result. */
  readonly again: string;
}

/**
 * Renders the first line of the report.
 * @param given parameters that override those of the scenarios.
 */
export const conformHead = (
  model: string,
  impl: string | null,
  given: readonly (readonly [name: string, value: string])[] = [],
): string => {
  const values = given.map(([name, value]) => `${name} = ${value}`).join(", ");
  const name = paint("strong", sanitize(model));
  const parameters = values === "" ? "" : ` with ${sanitize(values)}`;
  return `${name}${parameters}, compared with ${sanitize(impl ?? "its implementation")}\n`;
};

export const conformText = (result: ConformResult, surroundings: ConformTextOptions): string => {
  const options = sanitizeDeep(surroundings);
  const name = sanitizeDeep(result.scenario);
  const row = wrapped(`  ${name.padEnd(options.width)}  `, rowOf(result, options));
  if (result.difference === null) return `${row}\n`;
  const given = parametersText(result.parameters).map(sanitize);
  const lines = [
    row,
    "",
    wrapped("bounds  ", [...given, ...options.bounds].join("; ")),
    ...differenceText(result.difference, options.inRounds),
    "",
    "to see it again:",
    `  ${options.again}`,
    "",
  ];
  return `${lines.join("\n")}\n`;
};

/** Renders the row of a skipped nightly scenario, with the command that runs it. */
export const skippedText = (scenario: string, again: string): string =>
  `  ${sanitize(`${scenario}  skipped, since it is nightly: ${again}`)}\n`;

const rowOf = (result: ConformResult, { limits }: ConformTextOptions): string => {
  const { pairs, nodes, states, seconds, difference, random } = result;
  const what = random === null ? counted(pairs, "pair") : runsText(random, pairs);
  const compared = `${what} at ${counted(nodes.length, "node")}`;
  const of = states === null ? "" : `, ${counted(states, "state")}`;
  const counts = `${compared}${interruptionsText(result.async)}${of}, ${secondsText(seconds)}`;
  return match(result.verdict)
    .with(
      "conforms-within-bounds",
      () => `${paint("good", "conforms within these bounds")}: ${counts}`,
    )
    .with("no-difference-found", () => `${paint("good", "no difference found")}: ${counts}`)
    .with("differs", () => `${paint("bad", `differs at ${difference?.node}`)}: ${counts}`)
    .with("budget-exceeded", () => {
      const limit = stopText(result, limits);
      const sentence = `stopped by ${limit}; no difference in ${counts}; the rest is unknown`;
      return `${paint("doubtful", "budget exceeded")}: ${sentence}`;
    })
    .with("invalid-model", () => paint("bad", "invalid model"))
    .exhaustive();
};

const interruptionsText = (coverage: AsyncCoverage | undefined): string => {
  if (coverage === undefined) return "";
  const { overlaps, interleavings, crashes } = coverage;
  const overlapped =
    overlaps === null
      ? "overlaps skipped"
      : `${counted(overlaps, "overlap")} in ${counted(interleavings, "interleaving")}`;
  return `, ${overlapped}${crashes === 0 ? "" : `, ${counted(crashes, "send")} cut short by a crash`}`;
};

/** Says which executions of asynchronous code were compared; empty for synchronous code. */
const asyncText = ([first]: readonly ConformResult[]): string => {
  if (first?.async === undefined) return "";
  const { overlaps, shortSleep } = first.async;
  const which = first.random === null ? "each event" : "one event of each run";
  const overlapped =
    overlaps === null
      ? "Each event was finished before the next; overlapping events were not compared"
      : `A second event, but no third, overlapped ${which} at each of its suspension points`;
  const timers = `Timers above ${shortSleep} ms fired only through the adapter.`;
  return `${wrapped("", `${overlapped}. ${timers}`, 2)}\n`;
};

const runsText = ({ done, seed }: Random, events: number): string =>
  `${counted(events, "event")} in ${counted(done, "random run")} of seed ${seed}`;

/** Renders the last line of the report: the overall verdict of all scenarios. */
export const conformEnd = (results: readonly ConformResult[]): string => {
  const of = (verdict: ConformResult["verdict"]): number =>
    results.filter((result) => result.verdict === verdict).length;
  const all = counted(results.length, "scenario");
  if (of("differs") > 0)
    return `${paint("bad", "does not conform")}: differs in ${of("differs")} of ${all}\n`;
  if (of("invalid-model") > 0) return `${paint("bad", "the model is invalid")}\n`;
  if (of("budget-exceeded") > 0)
    return `${paint("doubtful", "no verdict within these limits")}: no difference so far\n`;
  const gaps = asyncText(results) + uncheckedText(results.flatMap((one) => one.unchecked ?? []));
  if (of("no-difference-found") > 0)
    return `${paint("good", "no difference found")}: random runs are not exhaustive\n${gaps}`;
  const sentence = `: every reachable pair of a node's state and an event was compared in ${all},`;
  const histories = "each after one shortest path to it; --runs N tries others.";
  const bounds = "These bounds say nothing about larger ones.";
  const said = `${sentence} ${histories} ${bounds}`;
  return `${wrapped(paint("good", "conforms within these bounds"), said, 2)}\n${gaps}`;
};
