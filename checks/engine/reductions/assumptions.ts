/**
 * Lists what a verdict assumes but the checker has not verified, so that the report can say so.
 * Each text completes the phrase "assuming that", as in "assuming that nodes only count votes".
 */
import type { Instance } from "../../model/instance.ts";
import { resolutionText } from "../../model/instance/time.ts";
import { propertyScope, type CheckedProperty } from "../../model/properties/checked-property.ts";
import { isSignedShape, partsOf, type Shape } from "../../model/schema/shape.ts";
import type { Tables } from "../states/tables.ts";
import { assumptionsOfFiles } from "./file-assumptions.ts";
import { stoppableSteps, stoppedSteps } from "./stopped-joint-steps.ts";

/**
 * The assumption in a verdict of compositional checking. That method visits no states, but combines
 * results for the recursive calls that a protocol such as OM(m) declares.
 */
export const FOLLOWS_DECLARED_RECURSION = "the rules follow the recursion that the model declares";

/** The suffix of an assumption whose verification has stopped at its work limit. */
export const PARTLY_VERIFIED = "(partly verified; check --verify-reductions verifies it fully)";

/** What a pass assumes if the `countsVotes` reduction was verified only in part. */
export const ONLY_COUNTING = `nodes only count votes ${PARTLY_VERIFIED}`;

/**
 * The text that a verdict prints after "assuming that", for a model whose rule waits for a quorum
 * but never stores a vote. Such a rule fires only because the checker delivers all votes in flight
 * at once. Even a violation gets this text, since no replay with single deliveries can confirm its
 * trace.
 */
export const VOTES_AS_GUARDS = "nodes only count votes, and count those in flight";

/**
 * Lists the assumptions of random simulation, which applies a scenario's reductions unverified.
 * @param isViolated whether a run violates a property. Then only `countsVotes` is listed, because
 *   it can add runs that the model lacks. `obsolete` can add runs too, but the trace shows each
 *   message that it drops.
 */
export const assumptionsOfSchedules = (
  instance: Instance,
  isViolated: boolean,
): readonly string[] => {
  const { scenario, nodes } = instance;
  const hasObsolete = nodes.some(({ receives }) =>
    receives.some(({ obsolete }) => obsolete !== null),
  );
  const voteAssumptions = scenario.countsVotes ? [unchangedText("countsVotes")] : [];
  if (isViolated) return voteAssumptions;

  const mayLosePower = nodes.some(({ interruptedBy }) => interruptedBy.includes("powerLoss"));
  return [
    ...voteAssumptions,
    ...(scenario.lossy ? [unchangedText("lossy")] : []),
    ...(hasObsolete ? [unchangedText("obsolete")] : []),
    ...[...stoppedSteps(instance), ...stoppableSteps(instance)].map(stopsText),
    // The verdict of `check` names the file operations that it assumes to be atomic, such as
    // `rename`. Random runs do not record which operations the rules use, so this text covers all.
    ...(mayLosePower ? ["each change to a file's name or size is atomic in a power loss"] : []),
    ...assumptionsOfFlaws(instance),
    ...assumptionsOfTime(instance),
  ];
};

const unchangedText = (name: string): string => `${name} changes no verdict (check verifies that)`;

export const limitEndsRunsText = (timer: string): string =>
  `runs end when ${timer} is due beyond its limit`;

/**
 * Lists the assumptions about time that `check` verifies by further searches, and that random
 * simulation leaves unverified: the unit of time, and the limits on how often timers fire.
 */
const assumptionsOfTime = ({ time, scenario, nodes }: Instance): readonly string[] => {
  if (time === null) return [];
  const limitedTimers = nodes
    .flatMap(({ inputs }) => inputs)
    .filter((input) => input.left !== undefined && input.budget >= 0);
  return [
    ...(scenario.discrete === true ? [] : [resolutionText(time.resolution)]),
    ...new Set(limitedTimers.map(({ tag }) => limitEndsRunsText(tag))),
  ];
};

const stopsText = (tag: string): string => `${tag} stops while a node cannot take part`;

/**
 * A model may declare flaws in its signatures, which traitors can exploit. For some flaws the
 * checker only approximates the possible attacks. Returns the texts with which the verdict says so.
 */
const assumptionsOfFlaws = ({ traitors, signatures }: Instance): readonly string[] =>
  traitors === 0 ? [] : [...new Set(signatures.flaws.flatMap(({ assumes }) => assumes ?? []))];

export const isSymmetryAssumed = (assumption: string): boolean =>
  assumption.includes(`are symmetric ${PARTLY_VERIFIED}`);

/** Lists the unverified assumptions that could hide a violation. */
export const assumptionsOfPass = (tables: Tables): readonly string[] => [
  ...Array.from(
    tables.symmetry?.verification.sampled ?? [],
    (subject) => `the ${subject} are symmetric ${PARTLY_VERIFIED}`,
  ),
  ...stoppableSteps(tables.instance).map(stopsText),
  ...assumptionsOfFiles(tables),
  ...(hasOpaqueCertificates(tables) ? ["certificates are threshold signatures"] : []),
  ...assumptionsOfFlaws(tables.instance),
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

/** What a result assumes if deleting the messages that are declared `obsolete` may change it. */
export const OBSOLETE_NOT_IN_FLIGHT = "obsolete messages are no longer in flight";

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
