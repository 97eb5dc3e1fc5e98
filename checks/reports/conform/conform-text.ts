/**
 * Renders the results of `conform`, which compares an implementation with its model: a heading, and
 * a row for each scenario with its difference, if any.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { counted, sanitize } from "../../base/text.ts";
import { traitorRolesOf } from "../../model/byzantine/traitors.ts";
import { conclusionOf } from "../../results/conclusion.ts";
import type { AsyncCoverage, ConformResult, RandomRuns } from "../../results/conform-report.ts";
import { confinementText } from "../check/adversary-text.ts";
import { boundsText, networkOf, parametersText } from "../check/bounds-text.ts";
import type { ReportContext } from "../check/report-context.ts";
import { secondsText } from "../render/numbers.ts";
import { rowLines } from "../render/summary-text.ts";
import { TONES } from "../render/summary.ts";
import { paint, wrapText } from "../render/terminal.ts";
import { differenceText } from "./difference-text.ts";

export interface ConformTextOptions extends Pick<ReportContext, "bounds" | "inRounds"> {
  /** Length of the longest scenario name, to align the rows. */
  readonly width: number;
  /** Whether to add statistics to the row. */
  readonly verbose?: boolean;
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
  if (result.difference === null) return `${row}\n`;

  const lines = [
    row,
    "",
    ...rowLines([["bounds", [...parametersText(result.parameters), ...options.bounds].join("; ")]]),
    ...differenceText(result.difference, options.inRounds),
    "",
  ];
  return `${lines.join("\n")}\n`;
};

/** Renders the row of a skipped scenario, with the command that runs it. */
export const skippedText = (scenario: string, reason: string, again: string): string =>
  `  ${sanitize(`${scenario}  skipped, since it is ${reason}: ${again}`)}\n`;

const VERDICT_WORDS: Readonly<Record<ConformResult["verdict"], string>> = {
  "conforms-within-bounds": "matches",
  "no-difference-found": "matches in a sample",
  differs: "differs",
  vacuous: "the implementation got no event",
  "budget-exceeded": "stopped early",
  "invalid-model": "invalid model",
};

const rowOf = (result: ConformResult, { verbose }: ConformTextOptions): string => {
  const word = paint(TONES[conclusionOf(result.verdict)], VERDICT_WORDS[result.verdict]);
  return verbose && result.problem === null ? `${word}: ${statisticsText(result)}` : word;
};

const statisticsText = (result: ConformResult): string => {
  const { pairs, nodes, states, seconds, random } = result;
  const amount = random === null ? counted(pairs, "combination") : runsText(random, pairs);
  const compared = `${amount} at ${counted(nodes.length, "node")}`;
  const statesText = states === null ? "" : `, ${counted(states, "state")}`;
  return `${compared}${interruptionsText(result.async)}${statesText}, ${secondsText(seconds)}`;
};

const interruptionsText = (coverage: AsyncCoverage | undefined): string => {
  if (coverage === undefined) return "";
  const { overlaps, interleavings, crashes } = coverage;
  const overlapped =
    overlaps === null
      ? "no concurrent events"
      : `${counted(overlaps, "concurrent event")} in ${counted(interleavings, "interleaving")}`;
  return `, ${overlapped}${crashes === 0 ? "" : `, ${counted(crashes, "send")} cut short by a crash`}`;
};

const runsText = ({ done, seed }: RandomRuns, events: number): string =>
  `${counted(events, "event")} in ${counted(done, "random run")} of seed ${seed}`;
