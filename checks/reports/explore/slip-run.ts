/**
 * Replays the stored run of a slip in the editor's margin. The mark was filled because of this very
 * run, so its click cannot show anything else, however large the scenario is.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { withoutObsolete } from "../../analyses/play/edit-hints.ts";
import { follow } from "../../analyses/simulate/follow.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import { compareWithOriginal } from "../../model/edit.ts";
import { subjectOfCheck } from "../check/titles.ts";
import { violationEnding } from "../check/violation-ending.ts";
import { endingView } from "../render/ending.ts";
import { instanceOfTrace, pageOfCheck } from "../trace/trace-page.ts";
import type { DraftFile, DraftResult, SlipRun } from "./document.ts";
import { withPropertyDoc } from "./property-doc.ts";

/** @throws UsageError unless the mutant can take the run, and violates its property there. */
export const followSlip = (mutant: Model, original: Model, run: SlipRun) => {
  const { scenario, parameters, property, path, dropped = [] } = run;
  const choice = { scenario, ...(parameters && { parameters }) };
  compareWithOriginal(mutant, original, choice);
  const model = dropped.reduce(withoutObsolete, mutant);

  const followed = follow(model, path, { ...choice, properties: [property] });
  if (followed.outcome === "violates") return { model, followed };
  throw new UsageError(`the stored run of this mutation does not violate ${property}`);
};

export const replaySlip = (
  mutant: Model,
  original: Model,
  draft: DraftFile,
  { id, run }: NonNullable<DraftFile["slip"]>,
): DraftResult => {
  const { model, followed } = followSlip(mutant, original, run);
  const { trace } = followed;
  const overrides = Object.entries(run.parameters ?? {});
  const command = commandLine(
    "check",
    original.name,
    "--mutant",
    id,
    "--scenario",
    run.scenario,
    ...overrides.flatMap((pair) => ["--param", pair.join("=")]),
    "--property",
    run.property,
    "--fastest",
  );

  const subject = subjectOfCheck(followed, {
    overrides: overrides.map((pair) => pair.join(" = ")),
  });
  const inRounds = model.vocabulary.synchronous === true;
  const ending = { ...violationEnding(subject, run.property, trace, inRounds), details: [] };
  const instance = instanceOfTrace(model, followed, trace);
  const violation = { ...followed, counterexample: trace, properties: [{ name: run.property }] };
  const page = pageOfCheck(violation, trace, instance, () => [command]);
  return { ending: endingView("failed", ending), page: withPropertyDoc(page, draft), error: null };
};
