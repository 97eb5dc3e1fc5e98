/** The unverified assumptions behind a verdict. Each text completes the phrase "assuming that". */
import { groupedBy } from "../../base/collections.ts";
import { attempt, InvalidModel } from "../../base/errors.ts";
import { outcomesOf } from "../../model/apply.ts";
import { mayBetray } from "../../model/byzantine/traitors.ts";
import { callsTo, haveSameFiles, isInterruptible } from "../../model/faults/file-crashes.ts";
import { type Instance, mayBeDown } from "../../model/instance.ts";
import type { JointStep } from "../../model/instance/joint-steps.ts";
import { passingText } from "../../model/instance/time.ts";
import { applyJointRule } from "../../model/joint-rule.ts";
import { propertyScope, type CheckedProperty } from "../../model/properties/checked-property.ts";
import { hasSignatures, partsOf, type Shape } from "../../model/schema/shape.ts";
import { coalitionsOf } from "../../semantics/adversary/coalitions.ts";
import type { Tables } from "../states/tables.ts";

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
  const ofVotes = scenario.countsVotes ? [unchangedText("countsVotes")] : [];
  if (isViolated) return ofVotes;
  const mayLosePower = nodes.some(({ interruptedBy }) => interruptedBy.includes("powerLoss"));
  return [
    ...ofVotes,
    ...(scenario.lossy ? [unchangedText("lossy")] : []),
    ...(hasObsolete ? [unchangedText("obsolete")] : []),
    ...[...stoppedSteps(instance), ...stoppableSteps(instance)].map(stopsText),
    // Random runs do not keep what their rules did to files.
    ...(mayLosePower ? ["each change to a file's name or size is atomic in a power loss"] : []),
    ...assumptionsOfFlaws(instance),
    ...assumptionsOfTime(instance),
  ];
};

const unchangedText = (name: string): string => `${name} changes no verdict (check verifies that)`;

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

export const isSymmetryAssumed = (assumption: string): boolean =>
  assumption.includes(`are symmetric ${IN_PART}`);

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

/** The changes that some file systems make in parts (Pillai et al., OSDI 2014). */
const SPLIT = ["rename", "unlink", "truncate"];

const atomicText = (calls: readonly string[]): string =>
  `${calls.join(" and ")} ${calls.length === 1 ? "is" : "are"} atomic in a power loss`;

const wholeText = (rule: string): string => `no crash falls between the file changes of ${rule}`;

const assumptionsOfFiles = (tables: Tables): readonly string[] => {
  const { instance, steps, history } = tables;
  if (!instance.nodes.some(isInterruptible)) return [];
  const changes = new Set<string>();
  const whole = new Set([...initialRules(instance), ...jointRules(tables)]);
  const unrecorded = new Set<string>();
  for (let step = 0; step < steps.size; step++) {
    const node = instance.nodes[steps.node(step)]!;
    const use = attempt(() => steps.fileUse(step));
    // The search would have reported the error, had a crash been possible in this step.
    if (use instanceof InvalidModel) continue;
    const { name } = steps.handler(node, steps.event(step));
    if (node.interruptedBy.includes("powerLoss"))
      for (const one of use.changes) changes.add(one === "shorten" ? "truncate" : one);
    if (use.isOpaque) whole.add(name);
    if (use.crashes.length > 0 && history.records(step)) unrecorded.add(name);
  }
  const split = SPLIT.filter((one) => changes.has(one));
  return [
    ...(split.length === 0 ? [] : [atomicText(split)]),
    ...[...whole].toSorted().map(wholeText),
    ...[...unrecorded]
      .toSorted()
      .map((rule) => `the history records nothing of ${rule} if a crash interrupts it`),
  ];
};

const initialRules = ({ model, nodes }: Instance): readonly string[] =>
  nodes
    .filter(isInterruptible)
    .filter(({ role, context }) =>
      outcomesOf(model, role, context).some(({ state }) => callsTo(state).length > 0),
    )
    .map(({ role }) => `initial.${role}`);

const jointRules = ({ instance, steps, joint }: Tables): ReadonlySet<string> => {
  const names = new Set<string>();
  for (const { step, before } of joint.withFiles) {
    if (names.has(step.name)) continue;
    const states = step.nodes.map((node, at) => steps.state(node, before[at]!));
    const changesFiles = applyJointRule(instance, step, states)!.some(
      ({ state }, at) =>
        isInterruptible(instance.nodes[step.nodes[at]!]!) &&
        (callsTo(state).length > 0 || !haveSameFiles(state, states[at]!)),
    );
    if (changesFiles) names.add(step.name);
  }
  return names;
};

// Finds joint (multi-node) steps that a crashed, partitioned or Byzantine node blocks. A model's
// clock tick is such a step, and blocking it can hide bugs: a lease that never expires is safe.

/** Names the multi-node steps that are never enabled, except those declared as `unused`. */
export const stoppedSteps = (instance: Instance): readonly string[] => {
  const { nodes, apart, partitions } = instance;
  const isStopped = (traitors: ReadonlySet<number>) => (step: JointStep) =>
    step.nodes.some(
      (at) => traitors.has(at) || (nodes[at]!.startsDown && nodes[at]!.faults.restart < 0),
    ) ||
    (partitions.length === 0 && step.links.some((link) => apart.links.includes(link)));
  return tagsOf(instance, (steps) =>
    coalitionsOf(instance).every((traitors) => steps.every(isStopped(traitors))),
  );
};

/**
 * Names the atomic multi-node steps that a crash, a partition or a Byzantine participant can block.
 */
const stoppableSteps = (instance: Instance): readonly string[] => {
  const { nodes, apart, partitions } = instance;

  const cuts = new Set([apart, ...partitions].flatMap(({ links }) => links));
  const mayStop = (step: JointStep): boolean =>
    step.nodes.some((at) => mayBetray(instance, nodes[at]!.role) || mayBeDown(nodes[at]!)) ||
    step.links.some((link) => cuts.has(link));
  const isOfAll = ({ tag }: JointStep): boolean =>
    (instance.bug?.joint?.[tag]?.partners ?? instance.model.joint![tag]!.partners) === "all";
  const stopped = stoppedSteps(instance);
  return tagsOf(instance, (steps) => steps.some((step) => isOfAll(step) && mayStop(step))).filter(
    (tag) => !stopped.includes(tag),
  );
};

const tagsOf = (
  { joint, scenario }: Instance,
  holds: (steps: readonly JointStep[]) => boolean,
): readonly string[] =>
  [...groupedBy(joint, ({ tag }) => tag)].flatMap(([tag, steps]) =>
    holds(steps) && scenario.unused?.includes(tag) !== true ? [tag] : [],
  );
