/** The assumptions of a verdict, which no search verifies. Each text completes "assuming that". */
import type { Tables } from "../states/tables.ts";
import type { Instance } from "../../model/instance.ts";
import { askedOf, type Claim } from "../../model/properties/claims.ts";
import { hasSignatures, partsOf, type Shape } from "../../model/schema/shape.ts";
import { stoppableSteps, stoppedSteps } from "./stopped-steps.ts";

export const RECURSION = "the rules follow the recursion that the model declares";

const IN_PART = "(verified in part; check --verify-reductions does all)";
export const ONLY_COUNTING = `nodes only count votes ${IN_PART}`;

/**
 * The assumptions of random schedules, which follow the reductions of a scenario and verify none.
 * @param isViolated whether a schedule violates a property. Only counted votes can add runs.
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
  ];
};

const stopsText = (tag: string): string => `${tag} stops while a node cannot take part`;

/** The assumptions that could hide a violation. */
export const assumptionsOfHolding = (tables: Tables): readonly string[] => [
  ...(tables.equivariance?.isSampled === true ? [`the rules are symmetric ${IN_PART}`] : []),
  ...stoppableSteps(tables.instance).map(stopsText),
  ...(hasOpaqueCertificates(tables) ? ["certificates are threshold signatures"] : []),
];

/**
 * Whether traitors have seen a certificate that names nobody, whose single signatures they could
 * use: as votes, or in another certificate. They do not know whose these are.
 */
const hasOpaqueCertificates = ({ instance, learning }: Tables): boolean => {
  const { certificates } = instance.signatures;
  return certificates.some(
    ({ schema, votes, needed, isMixed }) =>
      learning.schemas.has(schema) &&
      (isSentSingly(instance, votes) ||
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
 * An obsolete message leaves its inbox. That shows to a failure detector and to `inboxEmpty`, and
 * makes a step stutter that only sends such messages.
 * @param violated the claim that decides the verdict, if one is violated.
 */
export const assumptionsOfObsolete = (
  tables: Tables,
  claims: readonly Claim[],
  violated: Claim | undefined,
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
      ? claims.some((claim) => askedOf(claim) === "run")
      : ["final", "deadlock", "run"].includes(askedOf(violated));
  return isWaitedFor || observed.dependsOnInbox || (seesStuttering && maySendInVain(tables))
    ? ["obsolete messages are no longer in flight"]
    : [];
};

/** Whether a step leaves its node as it is, and sends a message that may be obsolete. */
const maySendInVain = ({ instance, steps, envelopes, joint }: Tables): boolean => {
  const mayBeObsolete = (envelope: number): boolean =>
    instance.nodes[envelopes.receiver(envelope)]!.receives[envelopes.tag(envelope)]!.obsolete !==
    null;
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
