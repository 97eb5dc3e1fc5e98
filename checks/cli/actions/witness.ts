/**
 * `strategos witness MODEL PROPERTY`: finds a shortest trace that satisfies a reachability
 * (`sometimes`) property.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { commandLine } from "../../base/text.ts";
import { discardingOnError } from "../../io/files/destination.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";
import { assertWitness } from "../../model/properties/witnesses.ts";
import { boundsOf } from "../../reports/check/bounds-text.ts";
import { problemLine } from "../../reports/check/stop-text.ts";
import { witnessText } from "../../reports/check/witness-text.ts";
import { choiceWords, pathLines, type ParameterFlags } from "../../reports/render/command-lines.ts";
import { jsonText } from "../../reports/render/terminal.ts";
import { warnIfNightly } from "../../reports/suite/nightly-notice.ts";
import {
  type CheckOptions,
  type CheckReport,
  type Counterexample,
  type LimitOptions,
} from "../../results/report.ts";
import { witnessOf } from "../../results/witness-report.ts";
import type { ExitStatus } from "../exit-status.ts";
import { limitsGiven } from "../options/limit-flags.ts";
import { parametersOf } from "../options/parameters.ts";
import { checkErrorText } from "../output/check-errors.ts";
import { assertForceHasOut, type OutFlags } from "../output/page-files.ts";
import { witnessFolder, writeWitness } from "../output/trace-files.ts";
import { explore } from "../search-model.ts";

/** The flags of `witness`, as parsed by `commander`. */
export interface WitnessFlags extends ParameterFlags, LimitOptions, OutFlags {
  readonly scenario?: string;
  readonly bug?: string;
  readonly json?: true;
}

export const runWitness = async (
  name: string,
  property: string,
  flags: WitnessFlags,
): Promise<ExitStatus> => {
  assertForceHasOut(flags);
  const { model } = await loadModel(name);
  assertWitness(model, property);
  const { out, force } = flags;
  const destination = out === undefined ? null : witnessFolder(out, !!force);
  const report = await discardingOnError(destination, () => searched(model, name, property, flags));
  if (report.problem !== null)
    process.stderr.write(checkErrorText(report, problemLine(report.problem)));
  if (report.verdict === "invalid-model") {
    destination?.discard();
    return 2;
  }
  const found = witnessOf(report, property);
  const command = commandLine("witness", name, property, ...choiceWords(flags));
  const again = (witness: Counterexample): readonly string[] =>
    pathLines(name, [witness], choiceWords(flags));
  const saved =
    destination === null
      ? null
      : writeWitness(destination, found, model, { found: command, again });
  const textOptions = {
    inRounds: model.vocabulary.synchronous === true,
    bounds: boundsOf(model, report),
    limits: limitsGiven(flags),
    again: [command, ...(found.witness === null ? [] : again(found.witness))],
  };
  const text = (): string => witnessText(found, textOptions) + (saved?.text ?? "");
  process.stdout.write(flags.json ? jsonText(found) : text());
  return { met: 0, "not-met": 1, unknown: 3 }[found.status] as ExitStatus;
};

const searched = async (
  model: Model,
  name: string,
  property: string,
  flags: WitnessFlags,
): Promise<CheckReport> => {
  const options = await optionsOf(model, property, flags);
  const { signal, stopListening } = onInterrupt();
  const report = await explore(model, options, signal, `${model.name} ${property}`, () =>
    warnIfNightly(model, name, flags, ["witness", name, property]),
  );
  stopListening();
  return report;
};

const optionsOf = async (
  model: Model,
  seek: string,
  flags: WitnessFlags,
): Promise<CheckOptions> => {
  const { scenario, bug } = flags;
  const parameters = await parametersOf(model, flags);
  const given = { scenario, bug, parameters, seek, ...limitsGiven(flags) };
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
};
