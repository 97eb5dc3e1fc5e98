/**
 * Checks a recursive protocol, such as oral messages, by combining the outcomes of its recursive
 * calls instead of visiting states. That decides the model's declared `recursion`. Only the
 * catalogue's rules are known to follow it, so for any other rules a pass is a sample: they are
 * tested at the given size, and searched at the smallest.
 */
import { host } from "../../base/host/host.ts";
import type { Composition } from "../../engine/composition/compose.ts";
import { memoryLimitOf } from "../../engine/search/limits.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { assume } from "../../results/assumptions.ts";
import {
  explainViolation,
  findViolation,
  type RoundViolation,
} from "../../semantics/traces/round-violation.ts";
import {
  type Confirmation,
  type EvidenceSource,
  type Ledger,
  NO_EVIDENCE,
  openLedger,
} from "./evidence/ledger.ts";
import { isPropertyObligation } from "./evidence/obligations.ts";
import { type InstanceResult, resultOfLedger, isCompleteWithoutViolation } from "./result.ts";
import { isCatalogueRecursion } from "./rounds/catalogue-recursion.ts";
import { atEndOfRun } from "./rounds/end-of-run.ts";
import { type CheckTask, searchSettingsOf, runOptionsOf } from "./task.ts";

const UNFOLLOWED = "the rules do not break a property that the recursion breaks";
/** Composition cannot decide these kinds, but a simulation can refute them. */
const SIMULATED_KINDS = new Set(["alwaysStep", "temporal"]);

interface Composed {
  readonly composition: Composition;
  /** The violation that the recursion's worst strategy causes in the model's rules. */
  readonly replayed: RoundViolation | null;
  /** The properties that are left to a simulation. */
  readonly simulated: readonly CheckedProperty[];
}

export const checkByComposition = async (task: CheckTask): Promise<InstanceResult> => {
  task.observers.checkpoints?.note("no checkpoints are written: composition visits no states");

  // Composition is loaded on demand, so that other checks start no slower.
  const { collectCompositionNotes } = await import("./composition-notes.ts");
  const simulated = task.properties.filter(({ definition }) =>
    SIMULATED_KINDS.has(definition.kind),
  );
  const result = await holdAgainstRules(task, await composeAllBut(task, simulated));
  return { ...result, ...(isCompleteWithoutViolation(result) && collectCompositionNotes(task)) };
};

/** Composes again without the properties that the last states of runs turn out not to decide. */
const composeAllBut = async (
  task: CheckTask,
  simulated: readonly CheckedProperty[],
): Promise<Composed> => {
  const { instance, properties, options } = task;
  const { compose } = await import("../../engine/composition/compose.ts");
  const composed = properties.filter((property) => !simulated.includes(property));
  const composition = await compose(
    instance,
    composed.map(atEndOfRun),
    searchSettingsOf(task),
    host,
    { ...options, ...runOptionsOf(task) },
  );

  const { worst, statuses } = composition;
  const predicted = properties.filter(({ name }) => name === worst?.property.name);
  const replayed = worst && findViolation(instance, worst.strategy, predicted);
  const failsAtEnd = (name: string): boolean =>
    statuses.some(({ property, settled }) => property.name === name && settled !== null);
  const open = composed.filter(
    ({ name, definition: { kind } }) =>
      name !== replayed?.property.name &&
      (kind === "leadsTo" || (kind === "eventually" && failsAtEnd(name))),
  );
  return open.length > 0
    ? composeAllBut(task, [...simulated, ...open])
    : { composition, replayed, simulated };
};

const holdAgainstRules = async (
  task: CheckTask,
  { composition, replayed, simulated }: Composed,
): Promise<InstanceResult> => {
  const { instance, properties } = task;
  const { worst, stopped, undecided } = composition;
  const isKnown = await isCatalogueRecursion(instance);
  const recorded = openLedger(task).record(["composition"], evidenceOfComposition(composition));
  const ledger = recorded.confirm(COPIES, ...(isKnown ? OF_CATALOGUE : [ORDER]));

  if (replayed !== null) {
    const trace = explainViolation(replayed, properties);
    const minimal =
      worst!.isMinimal && trace.lies === worst!.lies && trace.length === worst!.length;
    const covers = ({ name }: { readonly name: string }) => name === replayed.property.name;
    const confirmed = ledger.confirm({ technique: "composition", answer: "run", covers });
    const violation = { property: replayed.property.name, counterexample: { ...trace, minimal } };
    return resultOf(task, confirmed, composition, violation);
  }
  const isDecided = isKnown && simulated.length + undecided.length === 0;
  if (worst === null && (isDecided || stopped !== null)) return resultOf(task, ledger, composition);

  const { testRecursion } = await import("./rounds/test-recursion.ts");
  const premises = { difference: worst && UNFOLLOWED, isKnown, simulated };
  const test = await testRecursion(task, composition, premises);
  if (test.violation !== null) return resultOfSimulation(task, composition, test.violation);
  if (test.stopped !== null)
    return resultOf(task, openLedger(task), { ...composition, stopped: test.stopped });
  if (test.difference !== null)
    return resultOf(task, ledgerOfDifference(task, composition, test.difference), composition);

  const { searchSmallestSize } = await import("./smallest-recursion.ts");
  const mayPass = !undecided.some(({ property }) => property.decides);
  const small = mayPass ? await searchSmallestSize(task, simulated) : null;
  if (small !== null) {
    // A counterexample of the smallest size is no run of this scenario. But it suggests how often
    // the random traitors should repeat a message.
    const difference = `they violate ${small.property}, as ${small.flags} shows`;
    const guided = { ...premises, difference, burst: small.burst };
    const { violation } = await testRecursion(task, composition, guided);
    return violation === null
      ? resultOf(task, ledgerOfDifference(task, composition, difference), composition)
      : resultOfSimulation(task, composition, violation);
  }

  const sampled = recorded.record(["composition"], evidenceOfSample(test.exercised));
  const ofRules = isKnown ? OF_CATALOGUE : test.needsFixedOrder ? [] : [ORDER];
  return resultOf(task, sampled.confirm(COPIES, ...ofRules), composition);
};

/** Composition has no bound on copies, and `testRecursion` tries other orders of an inbox. */
const COPIES: Confirmation = { technique: "copies", answer: "no-run" };
const ORDER: Confirmation = { technique: "roundOrder", answer: "no-run" };
const OF_CATALOGUE: readonly Confirmation[] = [
  ORDER,
  { technique: "composition", answer: "no-run" },
  { technique: "composition", answer: "run" },
];

const resultOf = (
  task: CheckTask,
  ledger: Ledger,
  { states, initial, depth, stopped, skipped }: Composition,
  violation?: Pick<InstanceResult, "property" | "counterexample">,
): InstanceResult =>
  resultOfLedger(ledger, task, {
    method: "composition",
    states,
    initial,
    generated: states,
    depth,
    seconds: task.deadline.elapsedSeconds,
    stopped,
    memoryLimit: memoryLimitOf(task.limits, stopped),
    ...(skipped !== undefined && { skipped }),
    // Composition executes no runs, so it cannot tell which rules fire.
    rules: [],
    ...violation,
  });

const resultOfSimulation = (
  task: CheckTask,
  composition: Composition,
  found: RoundViolation,
): InstanceResult => {
  const { name } = found.property;
  const ledger = openLedger(task).record(["simulation"], (obligation) =>
    isPropertyObligation(obligation) && obligation.name === name ? { answer: "run" } : NO_EVIDENCE,
  );
  const violation = { property: name, counterexample: explainViolation(found, task.properties) };
  return { ...resultOf(task, ledger, composition, violation), method: "simulation" };
};

/** Leaves every property open, with the reason. */
const ledgerOfDifference = (
  task: CheckTask,
  { undecided }: Composition,
  difference: string,
): Ledger =>
  openLedger(task).record(["composition"], ({ name }) => {
    const reason =
      undecided.find(({ property }) => property.name === name)?.reason ??
      `${name} needs the rules to follow the recursion, but with some messages ${difference}`;
    return { answer: "open", details: { reason } };
  });

const evidenceOfComposition =
  ({ statuses, undecided, stopped, depth }: Composition): EvidenceSource =>
  ({ kind, name }) => {
    // A recursion has finitely many rounds, after which every run is quiescent.
    if (kind === "quiescence") return { answer: "run" };

    const open = undecided.find(({ property }) => property.name === name);
    if (open !== undefined) return { answer: "open", details: { reason: open.reason } };

    const status = statuses.find(({ property }) => property.name === name);
    // Every run triggers the kinds of `atEndOfRun`, and no bound ends a run early.
    if (status !== undefined && kind === "trigger") return { answer: "run" };
    if (status !== undefined && kind === "truncation") return { answer: "no-run" };
    if (status !== undefined && status.settled !== null)
      return { answer: "run", details: { depth } };
    const isCovered = status !== undefined || kind === "validity";
    return isCovered && stopped === null ? { answer: "no-run" } : NO_EVIDENCE;
  };

/** Simulated runs have triggered these properties, and none has violated them or ended early. */
const evidenceOfSample =
  (exercised: readonly CheckedProperty[]): EvidenceSource =>
  ({ kind, name }) => {
    if (!exercised.some((property) => property.name === name)) return NO_EVIDENCE;
    return kind === "trigger"
      ? { answer: "run" }
      : { answer: "no-run", assumes: [assume("sampled-runs", name)] };
  };
