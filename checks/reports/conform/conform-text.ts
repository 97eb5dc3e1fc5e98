/**
 * Renders the results of `conform`, which compares an implementation with its model: a heading, a
 * row for each scenario, and the overall verdict.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { counted, listed, sanitize } from "../../base/text.ts";
import { traitorRolesOf } from "../../model/byzantine/traitors.ts";
import { conclusionOf, conclusionOfConformance, isSampledPass } from "../../results/conclusion.ts";
import type { AsyncCoverage, ConformResult, RandomRuns } from "../../results/conform-report.ts";
import { confinementText } from "../check/adversary-text.ts";
import { boundsText, networkOf, parametersText } from "../check/bounds-text.ts";
import { uncheckedText } from "../check/caveats.ts";
import type { ReportContext } from "../check/report-context.ts";
import { stopText } from "../check/stop-text.ts";
import { secondsText } from "../render/numbers.ts";
import { reproductionLines, rowLines } from "../render/summary-text.ts";
import { TONES } from "../render/summary.ts";
import { paint, wrapText } from "../render/terminal.ts";
import { differenceText } from "./difference-text.ts";

export interface ConformTextOptions extends Pick<ReportContext, "bounds" | "inRounds" | "limits"> {
  /** Length of the longest scenario name, to align the rows. */
  readonly width: number;
  /** The command line that reproduces the result. */
  readonly again?: string;
}

/**
 * Returns the options of `conformText` that can be derived from the model.
 * @param scenarios the names of all scenarios in the report, to align their rows.
 */
export const textOptionsOf = (model: Model, scenario: string, scenarios: readonly string[]) => {
  const declared = model.scenarios[scenario]!;
  return {
    bounds: [
      ...boundsText({ ...declared, network: networkOf(model, declared) }),
      ...confinementText(traitorRolesOf(model)),
    ],
    inRounds: model.vocabulary.synchronous === true,
    width: Math.max(...scenarios.map(({ length }) => length)),
  };
};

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

export const conformText = (result: ConformResult, options: ConformTextOptions): string => {
  const name = sanitize(result.scenario);
  const row = wrapText(`  ${name.padEnd(options.width)}  `, rowOf(result, options));
  if (result.difference === null) return [row, ...untakenLines(result), ""].join("\n");

  const lines = [
    row,
    "",
    ...rowLines([["bounds", [...parametersText(result.parameters), ...options.bounds].join("; ")]]),
    ...differenceText(result.difference, options.inRounds),
    "",
    ...reproductionLines([options.again ?? []].flat()),
    "",
  ];
  return `${lines.join("\n")}\n`;
};

const untakenLines = ({ untaken }: ConformResult): readonly string[] => {
  if (untaken === undefined) return [];
  const text =
    `what follows ${sanitize(untaken.join(", "))}, where the implementation took another ` +
    "outcome; let the adapter follow event.outcome";
  return [wrapText("    not compared  ", text)];
};

/** Renders the row of a skipped scenario, with the command that runs it. */
export const skippedText = (scenario: string, reason: string, again: string): string =>
  `  ${sanitize(`${scenario}  skipped, since it is ${reason}: ${again}`)}\n`;

const rowOf = (result: ConformResult, { limits }: ConformTextOptions): string => {
  const { pairs, nodes, states, seconds, difference, random } = result;
  const amount = random === null ? counted(pairs, "pair") : runsText(random, pairs);
  const compared = `${amount} at ${counted(nodes.length, "node")}`;
  const statesText = states === null ? "" : `, ${counted(states, "state")}`;
  const counts = `${compared}${interruptionsText(result.async)}${statesText}, ${secondsText(seconds)}`;

  const paintVerdict = (headline: string): string =>
    paint(TONES[conclusionOf(result.verdict)], headline);
  switch (result.verdict) {
    case "conforms-within-bounds":
      return `${paintVerdict("conforms within these bounds")}: ${counts}`;
    case "no-difference-found":
      return `${paintVerdict("no difference found")}: ${counts}`;
    case "differs":
      return `${paintVerdict(`differs at ${difference?.node}`)}: ${counts}`;
    case "vacuous":
      return `${paintVerdict("vacuous")}: the implementation got no event: ${counts}`;
    case "budget-exceeded":
      return `${paintVerdict("budget exceeded")}: stopped by ${stopText(result, limits)}; no difference in ${counts}; the rest is unknown`;
    case "invalid-model":
      return paintVerdict("invalid model");
  }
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
  const { overlaps, shortSleep, unit } = first.async;
  const scope = first.random === null ? "each event" : "one event of each run";
  const overlapped =
    overlaps === null
      ? "Each event was finished before the next; overlapping events were not compared"
      : `A second event, but no third, overlapped ${scope} at each of its suspension points`;
  // A timer of up to `shortSleep` ms is a sleep within a handler: it fires by itself, and takes no
  // model time. A longer one is a timeout. `unit` is undefined if no compared role has countdowns:
  // then no model time passes, and a timeout fires only if the adapter calls `host.fireTimer`.
  const timers =
    unit === undefined
      ? `Timers above ${shortSleep} ms fired only through the adapter.`
      : `A unit of time was ${unit} ms, and timers of up to ${shortSleep} ms took none.`;
  return `${wrapText("", `${overlapped}. ${timers}`, 2)}\n`;
};

const runsText = ({ done, seed }: RandomRuns, events: number): string =>
  `${counted(events, "event")} in ${counted(done, "random run")} of seed ${seed}`;

/** Names, for each scenario, the roles that got no event and the unspent fault budgets. */
export const unexercisedPhrases = (results: readonly ConformResult[]): readonly string[] =>
  results.flatMap(({ scenario, unexercised }) =>
    unexercised === undefined ? [] : `in ${scenario}, ${listed(unexercised)}`,
  );

/** Renders the last line of the report: the overall verdict of all scenarios. */
export const conformEnd = (results: readonly ConformResult[]): string => {
  const countOf = (verdict: ConformResult["verdict"]): number =>
    results.filter((result) => result.verdict === verdict).length;
  const all = counted(results.length, "scenario");
  if (countOf("differs") > 0)
    return `${paint("bad", "does not conform")}: differs in ${countOf("differs")} of ${all}\n`;
  if (countOf("invalid-model") > 0) return `${paint("bad", "the model is invalid")}\n`;
  if (countOf("budget-exceeded") > 0)
    return `${paint("doubtful", "no verdict within these limits")}: no difference so far\n`;
  if (conclusionOfConformance(results) === "vacuous")
    return `${paint(TONES.vacuous, "vacuous")}: no event was compared; check the scenario's limits and the adapter's roles\n`;

  const unchecked = results.flatMap((result) => result.unchecked ?? []);
  const gaps = asyncText(results) + uncheckedText([...unexercisedPhrases(results), ...unchecked]);
  const sampled = results.find(({ verdict }) => isSampledPass(verdict));
  if (sampled !== undefined) {
    const why =
      sampled.random === null
        ? "the implementation did not take every outcome"
        : "random runs are not exhaustive";
    return `${paint("good", "no difference found")}: ${why}\n${gaps}`;
  }

  const exercised = counted(results.length - countOf("vacuous"), "scenario");
  const sentence = `: every reachable pair of a node's state and an event was compared in ${exercised},`;
  const histories = "each after one shortest path to it; --runs N tries others.";
  const bounds = "These bounds say nothing about larger ones.";
  const explanation = `${sentence} ${histories} ${bounds}`;
  return `${wrapText(paint("good", "conforms within these bounds"), explanation, 2)}\n${gaps}`;
};
