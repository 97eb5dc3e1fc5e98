/**
 * Checks a recursive protocol, such as oral messages, by combining the outcomes of its
 * recursive calls instead of visiting states. A pass assumes that the rules follow the model's
 * declared `recursion`.
 */
import { host } from "../../base/host/host.ts";
import type { Composition } from "../../engine/composition/compose.ts";
import { memoryLimitOf } from "../../engine/search/limits.ts";
import type { Instance } from "../../model/instance.ts";
import type { Counterexample } from "../../results/report.ts";
import { counterexampleOfStrategy } from "../../semantics/traces/round-counterexample.ts";
import { type EvidenceSource, NO_EVIDENCE, openLedger } from "./evidence/ledger.ts";
import type { CheckQuestion } from "./options.ts";
import { type InstanceResult, resultOfLedger, isCompleteWithoutViolation } from "./result.ts";
import { type CheckTask, searchSettingsOf, runOptionsOf } from "./task.ts";

export const checkByComposition = async (task: CheckTask): Promise<InstanceResult> => {
  const { instance, properties, options, limits, deadline } = task;
  task.observers.checkpoints?.note("no checkpoints are written: composition visits no states");

  // Composition is loaded on demand, so that other checks start no slower.
  const { compose } = await import("../../engine/composition/compose.ts");
  const { collectCompositionNotes } = await import("./composition-notes.ts");

  const composition = await compose(instance, properties, searchSettingsOf(task), host, {
    ...options,
    ...runOptionsOf(task),
  });
  const result = resultOfComposition(task, {
    ...composition,
    seconds: deadline.elapsedSeconds,
  });
  return {
    ...result,
    memoryLimit: memoryLimitOf(limits, composition.stopped),
    ...(isCompleteWithoutViolation(result) && collectCompositionNotes(task)),
  };
};

/**
 * Converts the outcome of a compositional check to a result, with a trace if there is a violation.
 * @throws Error if the counterexample does not replay: the model's `recursion` is then wrong.
 */
export const resultOfComposition = (
  question: CheckQuestion,
  composition: Composition,
): InstanceResult => {
  const { states, initial, depth, seconds, stopped, skipped, worst } = composition;
  const counterexample = worst && replayWorstStrategy(question.instance, composition, worst);
  const property = worst?.property.name ?? null;
  const ledger = openLedger(question)
    .record(["composition"], evidenceOfComposition(composition))
    .confirm({ technique: "composition", answer: "run", covers: ({ name }) => name === property });

  return resultOfLedger(ledger, question, {
    property,
    states,
    initial,
    generated: states,
    depth,
    seconds,
    stopped,
    ...(skipped !== undefined && { skipped }),
    // Composition executes no runs, so it cannot tell which rules fire.
    rules: [],
    counterexample,
  });
};

const evidenceOfComposition =
  ({ statuses, undecided, stopped, depth }: Composition): EvidenceSource =>
  (obligation) => {
    // A recursion has finitely many rounds, after which every run is quiescent.
    if (obligation.kind === "quiescence") return { answer: "run" };

    const open = undecided.find(({ property }) => property.name === obligation.name);
    if (open !== undefined) return { answer: "open", details: { reason: open.reason } };

    const status = statuses.find(({ property }) => property.name === obligation.name);
    if (status !== undefined && status.settled !== null)
      return { answer: "run", details: { depth } };
    const isCovered = status !== undefined || obligation.kind === "validity";
    return isCovered && stopped === null ? { answer: "no-run" } : NO_EVIDENCE;
  };

/**
 * Builds the counterexample for the minimal violation (fewest lies, then shortest) that a
 * compositional check has found, by replaying the traitors' messages through the model's rules.
 * @throws Error unless the replay gives the same violation, number of lies and length.
 */
const replayWorstStrategy = (
  instance: Instance,
  { statuses }: Composition,
  { property, strategy, lies, length, isMinimal }: NonNullable<Composition["worst"]>,
): Counterexample => {
  const properties = statuses.map(({ property }) => property);
  const shown = { property, properties, minimal: isMinimal };
  const found = counterexampleOfStrategy(instance, strategy, shown);
  if (found.lies === lies && found.length === length) return found;

  throw new Error(
    `the recursion of ${instance.model.name} does not match its rules: composition gives ` +
      `${lies} lies and ${length} messages, the rules give ${found.lies} and ${found.length}`,
  );
};
