/** The unverified assumptions behind a verdict. Each text completes the phrase "assuming that". */
import type { Instance } from "../../model/instance.ts";
import { passingText } from "../../model/instance/time.ts";
import { propertyScope, type CheckedProperty } from "../../model/properties/checked-property.ts";
import { hasSignatures, partsOf, type Shape } from "../../model/schema/shape.ts";
import type { Tables } from "../states/tables.ts";
import { assumptionsOfAnyFiles, assumptionsOfFiles } from "./file-assumptions.ts";
import { stoppableSteps, stoppedSteps } from "./stopped-steps.ts";

export const RECURSION = "the rules follow the recursion that the model declares";

export const IN_PART = "(partly verified; check --verify-reductions verifies it fully)";
export const ONLY_COUNTING = `nodes only count votes ${IN_PART}`;
/** Applies to violations too: single deliveries cannot confirm them. */
export const VOTES_AS_GUARDS = "nodes only count votes, and count those in flight";

/**
 * Lists the assumptions of random simulation, which applies a scenario's reductions unverified.
 * @param isViolated whether a run violates a property. Only `countsVotes` can add spurious runs.
 */
export const assumptionsOfSchedules = (
  instance: Instance,
  isViolated: boolean,
): readonly string[] => {
  const { scenario, nodes } = instance;
  const hasObsolete = nodes.some(({ receives }) =>
    receives.some(({ obsolete }) => obsolete !== null),
  );
  const used = [
    ...(scenario.countsVotes ? ["countsVotes"] : []),
    ...(scenario.lossy && !isViolated ? ["lossy"] : []),
    ...(hasObsolete && !isViolated ? ["obsolete"] : []),
  ];
  return [
    ...used.map((name) => `${name} changes no verdict (check verifies that)`),
    ...(isViolated ? [] : [...stoppedSteps(instance), ...stoppableSteps(instance)].map(stopsText)),
    ...(isViolated ? [] : assumptionsOfAnyFiles(instance)),
    ...(isViolated ? [] : assumptionsOfFlaws(instance)),
    ...(isViolated ? [] : assumptionsOfTime(instance)),
  ];
};

export const limitEndsRunsText = (timer: string): string =>
  `runs end when ${timer} is due beyond its limit`;

/** What `check` verifies by further searches, and a simulation does not. */
const assumptionsOfTime = ({ time, scenario, nodes }: Instance): readonly string[] => {
  if (time === null) return [];
  const limited = nodes
    .flatMap(({ inputs }) => inputs)
    .filter((input) => input.left !== undefined && input.budget >= 0);
  return [
    ...(scenario.discrete === true ? [] : [passingText(time.resolution)]),
    ...new Set(limited.map(({ tag }) => limitEndsRunsText(tag))),
  ];
};

const stopsText = (tag: string): string => `${tag} stops while a node cannot take part`;

const assumptionsOfFlaws = ({ traitors, signatures }: Instance): readonly string[] =>
  traitors === 0 ? [] : [...new Set(signatures.flaws.flatMap(({ assumes }) => assumes ?? []))];

/** Lists the unverified assumptions that could hide a violation. */
export const assumptionsOfHolding = (tables: Tables): readonly string[] => [
  ...Array.from(
    tables.symmetry?.verification.sampled ?? [],
    (subject) => `the ${subject} are symmetric ${IN_PART}`,
  ),
  ...stoppableSteps(tables.instance).map(stopsText),
  ...assumptionsOfFiles(tables),
  ...(hasOpaqueCertificates(tables) ? ["certificates are threshold signatures"] : []),
  ...assumptionsOfFlaws(tables.instance),
];

/**
 * Whether traitors have seen a quorum certificate that hides its signers, and could reuse its
 * individual signatures as votes or in another certificate. The checker does not explore that.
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

const isSentSingly = ({ nodes, signatures }: Instance, votes: number): boolean => {
  const has = (shape: Shape): boolean =>
    (hasSignatures(shape) && signatures.schemaOf(shape) === votes) || partsOf(shape).some(has);
  return nodes.some(({ receives }) => receives.some(({ shape }) => has(shape)));
};

/**
 * Lists the assumptions of dropping obsolete messages. A drop is visible to failure detectors and
 * to `inboxEmpty`, and turns a step that only sends obsolete messages into stuttering.
 * @param violated the violated property that determines the verdict, if any.
 */
export const assumptionsOfObsolete = (
  tables: Tables,
  properties: readonly CheckedProperty[],
  violated: CheckedProperty | undefined,
): readonly string[] => {
  const { instance, observed, obsolete } = tables;
  if (!obsolete.hasDropped) return [];
  const isWaitedFor = instance.nodes.some(
    ({ inputs, receives }) =>
      inputs.some(({ detects }) => detects !== null) &&
      receives.some((one) => one.obsolete !== null),
  );
  const seesStuttering =
    violated === undefined
      ? properties.some((property) => propertyScope(property) === "run")
      : ["final", "deadlock", "run"].includes(propertyScope(violated));
  return isWaitedFor || observed.dependsOnInbox || (seesStuttering && maySendInVain(tables))
    ? ["obsolete messages are no longer in flight"]
    : [];
};

/** Whether some step leaves its node unchanged, and sends a message that may be obsolete. */
const maySendInVain = ({ steps, envelopes, joint }: Tables): boolean => {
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
