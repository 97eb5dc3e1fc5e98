/** Lists what a verdict assumes but the checker has not verified, so that the report can say so. */
import { writtenRecordersOf } from "../../model/facts/fact-records.ts";
import type { Instance } from "../../model/instance.ts";
import { timeUnitsText } from "../../model/instance/time.ts";
import {
  propertyScope,
  type CheckedProperty,
  readsHistory,
} from "../../model/properties/checked-property.ts";
import { isSignedShape, partsOf, type Shape } from "../../model/schema/shape.ts";
import { type Assumption, assume, partlyVerified } from "../../results/assumptions.ts";
import type { Tables } from "../states/tables.ts";
import { assumptionsOfFiles } from "./file-assumptions.ts";
import { stoppableSteps, stoppedSteps } from "./stopped-joint-steps.ts";

/**
 * Lists the assumptions of random simulation, which applies a scenario's reductions unverified.
 * @param isViolated whether a run violates a property. Then only `countsVotes` is listed, because
 *   it can add runs that the model lacks. `obsolete` can add runs too, but the trace shows each
 *   message that it drops.
 */
export const assumptionsOfSchedules = (
  instance: Instance,
  isViolated: boolean,
): readonly Assumption[] => {
  const { scenario, nodes } = instance;
  const hasObsolete = nodes.some(({ receives }) =>
    receives.some(({ obsolete }) => obsolete !== null),
  );
  const voteAssumptions = scenario.countsVotes
    ? [assume("unverified-reduction", "countsVotes")]
    : [];
  if (isViolated) return voteAssumptions;

  const mayLosePower = nodes.some(({ interruptedBy }) => interruptedBy.includes("powerLoss"));
  return [
    ...voteAssumptions,
    ...(scenario.lossy ? [assume("unverified-reduction", "lossy")] : []),
    ...(hasObsolete ? [assume("unverified-reduction", "obsolete")] : []),
    ...[...stoppedSteps(instance), ...stoppableSteps(instance)].map(assumeStop),
    // The verdict of `check` names the file operations that it assumes to be atomic, such as
    // `rename`. Random runs do not record which operations the rules use, so this text covers all.
    ...(mayLosePower
      ? [assume("atomic-file-changes", "each change to a file's name or size")]
      : []),
    ...assumptionsOfFlaws(instance),
    ...assumptionsOfTime(instance),
  ];
};

/**
 * Lists the assumptions about time that `check` verifies by further searches, and that random
 * simulation leaves unverified: the unit of time, and the limits on how often timers fire.
 */
const assumptionsOfTime = ({ time, scenario, nodes }: Instance): readonly Assumption[] => {
  if (time === null) return [];
  const limitedTimers = nodes
    .flatMap(({ inputs }) => inputs)
    .filter((input) => input.left !== undefined && input.budget >= 0);
  return [
    ...(scenario.discrete === true ? [] : [assume("time-unit", timeUnitsText(time.resolution))]),
    ...limitedTimers.map(({ tag }) => assume("limit-ends-runs", tag)),
  ];
};

const assumeStop = (tag: string): Assumption => assume("joint-step-stops", tag);

/**
 * A model may declare flaws in its signatures, which traitors can exploit. For some flaws the
 * checker only approximates the possible attacks. Returns the assumptions with which the verdict says so.
 */
const assumptionsOfFlaws = ({ traitors, signatures }: Instance): readonly Assumption[] =>
  traitors === 0 ? [] : signatures.flaws.flatMap(({ assumes }) => assumes ?? []);

/** Lists what every claim about all runs of a scenario assumes, whichever method makes it. */
export const assumptionsOfScenario = (
  instance: Instance,
  properties: readonly CheckedProperty[],
): readonly Assumption[] => [
  ...(readsHistory(instance, properties) ? recorderAssumptions(instance) : []),
  ...stoppableSteps(instance).map(assumeStop),
  ...assumptionsOfFlaws(instance),
];

/**
 * Returns a caveat for a model whose history (ghost) variable records restarts, if the scenario has
 * a perfect failure detector.
 * A crash runs no rule, so the variable learns of the crash only at the restart. That is usually
 * harmless, since the search also tries restarting at once. But a perfect detector fires only while
 * the node is down, so its step is recorded before the crash that caused it.
 */
const recorderAssumptions = ({ model, nodes, scenario }: Instance): readonly Assumption[] => {
  const recordsRestart = nodes.some(({ role, faults }) => {
    const recorders = writtenRecordersOf(model)[role];
    return faults.restart >= 0 && typeof recorders === "object" && "Restart" in recorders;
  });
  return recordsRestart && (scenario.perfect?.length ?? 0) > 0 ? [assume("late-crash-record")] : [];
};

/** Lists the kinds of function whose symmetry was verified on only a sample of their calls. */
export const assumptionsOfSymmetry = ({ symmetry }: Tables): readonly Assumption[] =>
  Array.from(symmetry?.verification.sampled ?? [], (functions) =>
    partlyVerified(assume("symmetry", functions)),
  );

/** Lists the crashes and attacks that the semantics omits, if the memoised steps would allow them. */
export const assumptionsOfFaults = (tables: Tables): readonly Assumption[] => [
  ...assumptionsOfFiles(tables),
  ...(hasOpaqueCertificates(tables) ? [assume("threshold-signatures")] : []),
];

/**
 * Whether the search may miss an attack in which traitors take a quorum certificate apart, and
 * reuse its signatures as single votes or in another certificate. The checker does not try that
 * attack on certificates that do not list their signers.
 */
const hasOpaqueCertificates = ({ instance, learning }: Tables): boolean => {
  const { certificates, flaws } = instance.signatures;
  return certificates.some(
    ({ schema, votes, needed, isMixed }) =>
      learning.schemas.has(schema) &&
      (isSentSingly(instance, votes) ||
        flaws.length > 0 ||
        isMixed ||
        certificates.some(
          (other) => other.votes === votes && (other.isMixed || other.needed > needed),
        )),
  );
};

/**
 * Whether any message can contain one node's signed vote on its own, outside a quorum certificate.
 * @param votes the kind of vote, as an index among the model's schemas of signed values.
 */
const isSentSingly = ({ nodes, signatures }: Instance, votes: number): boolean => {
  const containsVote = (shape: Shape): boolean =>
    (isSignedShape(shape) && signatures.schemaOf(shape) === votes) ||
    partsOf(shape).some(containsVote);
  return nodes.some(({ receives }) => receives.some(({ shape }) => containsVote(shape)));
};

/** Whether these properties may hold only because the search has deleted obsolete messages. */
export const passReliesOnObsolete = (
  tables: Tables,
  properties: readonly CheckedProperty[],
): boolean =>
  isDeletionVisible(
    tables,
    properties.some((property) => propertyScope(property) === "run"),
  );

/**
 * Whether a property's counterexample or witness may exist only because the search has deleted
 * obsolete messages.
 */
export const runReliesOnObsolete = (tables: Tables, property: CheckedProperty): boolean =>
  isDeletionVisible(tables, ["final", "deadlock", "run"].includes(propertyScope(property)));

/**
 * The search deletes messages that the model declares `obsolete`, such as votes of an old term.
 * Returns whether the deletion may have changed a result:
 * - Failure detectors and `inboxEmpty` depend on whether a message is in flight.
 * - A step that only sends obsolete messages no longer changes the state.
 * @param seesStuttering whether the result depends on which steps change the state, as quiescence
 *   does.
 */
const isDeletionVisible = (tables: Tables, seesStuttering: boolean): boolean => {
  const { instance, observed, obsolete } = tables;
  if (!obsolete.hasDropped) return false;

  const isSeenByDetector = instance.nodes.some(
    ({ inputs, receives }) =>
      inputs.some(({ detects }) => detects !== null) &&
      receives.some((message) => message.obsolete !== null),
  );
  return (
    isSeenByDetector || observed.dependsOnInbox || (seesStuttering && mayOnlySendObsolete(tables))
  );
};

/**
 * Whether some memoised step may do nothing but send messages that the model declares `obsolete`.
 * The search deletes such messages, so the step would seem to have no effect.
 */
const mayOnlySendObsolete = ({ steps, envelopes, joint }: Tables): boolean => {
  const mayBeObsolete = (envelope: number): boolean => envelopes.type(envelope).obsolete !== null;
  for (let step = 0; step < steps.size; step++) {
    const event = steps.event(step);
    const consumes =
      (event & 1) === 0 &&
      envelopes.kind(event >> 1) !== "set" &&
      !steps.sends(step).includes(event >> 1);
    if (
      !consumes &&
      steps.after(step) === steps.before(step) &&
      steps.sends(step).some(mayBeObsolete)
    )
      return true;
  }
  return [...joint.bareSends].some(mayBeObsolete);
};
