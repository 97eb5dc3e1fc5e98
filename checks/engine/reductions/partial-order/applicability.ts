/**
 * Decides which partial-order reductions preserve the properties of a check, and for which
 * messages. `docs/decisions/24-partial-order-reduction.md` has the soundness argument that each
 * condition serves.
 */
import { equal } from "../../../../models/language/protocol.ts";
import { isInterruptible } from "../../../model/faults/file-crashes.ts";
import {
  messageFaultObstacle,
  NEEDS_TIME,
  nodeFaultObstacle,
} from "../../../model/faults/soundness.ts";
import {
  hasDetectors,
  type Instance,
  mayBeDown,
  type MessageType,
  type Node,
} from "../../../model/instance.ts";
import { singlesOutNode } from "../../../model/instance/for-each.ts";
import { isInOrder } from "../../../model/instance/network-kinds.ts";
import {
  isTerminal,
  propertyScope,
  type CheckedProperty,
} from "../../../model/properties/checked-property.ts";
import { NotReducible } from "../../../model/reductions.ts";
import type { Fallback } from "../../../results/report.ts";
import {
  PARTIAL_ORDER,
  type PartialOrder,
  URGENT_REDUCTIONS,
  type Urgent,
} from "../../../results/constants.ts";

/** The partial-order reductions that a search may use, and why it may not use the others. */
export interface Applicability {
  /**
   * Maps each of three partial-order reductions to the message types that it may handle. An empty
   * set turns the reduction off.
   * - `deadMessages` drops messages that can never have an effect.
   * - `commutingDeliveries` delivers a message at once if the order of delivery cannot matter.
   * - `eagerSends` sends messages as early as possible.
   */
  readonly messages: Readonly<Record<Urgent, ReadonlySet<MessageType>>>;
  /** Whether the search postpones the steps that concern only one node (`deferred-steps.ts`). */
  readonly defers: boolean;
  /**
   * The reductions that are off, wholly or for some message types, each with the reason to report.
   */
  readonly fallbacks: readonly Fallback[];
}

/**
 * Explains why no partial-order reduction applies to a check. Returns null if at least one applies.
 * @param mayDefer whether the search may postpone steps that concern only one node. Pass false if
 * the scenario sets `reduce`: postponing would change any state counts that the scenario declares.
 * Also pass false if the scenario expects a violation: with postponing, another violation with a
 * longer trace might be found first.
 */
export const whyNotReducible = (
  instance: Instance,
  properties: readonly CheckedProperty[],
  mayDefer: boolean,
): string | null => {
  const { inRounds, scenario, nodes } = instance;
  if (inRounds) return "the model runs in synchronous rounds";
  if (nodes.every(({ receives }) => receives.length === 0)) return "the model has no messages";
  if (instance.time !== null && !mayDefer) return NEEDS_TIME;
  if (instance.connections.length > 0)
    return "a connection that breaks loses the messages in flight";
  if (scenario.caps !== undefined && !equal(scenario.caps, { events: Infinity }))
    return "caps count the messages in flight";

  const applicability = applicabilityOf(instance, properties, mayDefer);
  if (reductionsIn(applicability).length > 0) return null;

  const { fallbacks } = applicability;
  const reasons = [...fallbacks.map(({ reason }) => reason), whyNotUrgent(instance, properties)];
  return [...new Set(reasons.filter((reason) => reason !== null))].join("; ");
};

const whyNotUrgent = (
  instance: Instance,
  properties: readonly CheckedProperty[],
): string | null => {
  const liveness = properties.find((property) => propertyScope(property) === "run");
  if (instance.scenario.countsVotes === true) return "the scenario uses countsVotes";
  if (hasDetectors(instance)) return "failure detectors wait for the messages in flight";
  if (liveness === undefined) return null;
  return `it does not preserve the liveness property ${liveness.name} (--property selects others)`;
};

const whyNotDeferrable = (
  { model, scenario, nodes, joint, partitions, budgets, time }: Instance,
  properties: readonly CheckedProperty[],
): string | null => {
  if (time !== null) return NEEDS_TIME;
  if (scenario.within !== undefined) return "a local step may leave the bounds";
  if (joint[0] !== undefined) return `${joint[0].name} reads the states of several nodes`;
  if (partitions.length > 0) return "a partition can prevent a delivery";

  for (const property of properties) {
    const { name, definition } = property;
    const isLiveness = propertyScope(property) === "run";
    if (definition.kind === "temporal") return `${name} depends on the order of local steps`;
    if (scenario.lossy === true && (isLiveness || isTerminal(property)))
      return `${name} depends on which messages are lost`;
    if (scenario.countsVotes === true && definition.kind === "alwaysPossible")
      return `${name} depends on which votes are still in flight`;
    if (scenario.symmetric === true && isLiveness && singlesOutNode(model, definition))
      return `${name} is about one node`;
  }

  const faultObstacles = nodes.map((node) => nodeFaultObstacle("deferredSteps", budgets, node));
  return faultObstacles.find((reason) => reason !== null) ?? null;
};

/**
 * Decides which partial-order reductions are sound for a check. Call it only if `whyNotReducible`
 * has returned null, since that function alone tests for features that rule out all of them.
 */
export const applicabilityOf = (
  instance: Instance,
  properties: readonly CheckedProperty[],
  mayDefer: boolean,
): Applicability => {
  const terminal = properties.find(isTerminal)?.name ?? null;
  const deferralObstacle = mayDefer ? whyNotDeferrable(instance, properties) : null;
  const defers = mayDefer && deferralObstacle === null;
  const fallbacks: Fallback[] = [];
  if (deferralObstacle !== null)
    fallbacks.push({ reduction: "deferredSteps", property: null, reason: deferralObstacle });

  const allowsUrgentSteps = whyNotUrgent(instance, properties) === null;
  const allowedBy = (reduction: Urgent): ReadonlySet<MessageType> => {
    // The reductions `deferredSteps` and `commutingDeliveries` cannot be combined: the first
    // postpones a delivery that the second would take at once.
    if (!allowsUrgentSteps || (defers && reduction === "commutingDeliveries")) return new Set();

    const { concerns, obstacle } = CONDITIONS[reduction];
    const candidates = instance.nodes.flatMap((node) =>
      node.receives.filter(concerns).map((message) => {
        const ofNode = nodeFaultObstacle(reduction, instance.budgets, node);
        const ofMessage = messageFaultObstacle(reduction, instance.budgets, node, message.tag);
        const specificObstacle = obstacle({ instance, node, message, terminal, ofNode, ofMessage });
        return { message, reason: specificObstacle ?? ofNode ?? ofMessage };
      }),
    );

    const refused = candidates.filter(({ reason }) => reason !== null);
    for (const reason of new Set(refused.map((refusal) => refusal.reason!)))
      fallbacks.push({ reduction, property: null, reason });

    // The nodes of a role share their `MessageType` objects. So if the reduction is unsound for a
    // message type at one node, it is turned off for that type at all nodes.
    const isAllowed = (message: MessageType): boolean =>
      refused.every((refusal) => refusal.message !== message);
    return new Set(candidates.map(({ message }) => message).filter(isAllowed));
  };

  const messages = {
    deadMessages: allowedBy("deadMessages"),
    commutingDeliveries: allowedBy("commutingDeliveries"),
    eagerSends: allowedBy("eagerSends"),
  };
  return { messages, defers, fallbacks };
};

export const reductionsIn = ({ messages, defers }: Applicability): readonly PartialOrder[] =>
  PARTIAL_ORDER.filter((reduction) =>
    reduction === "deferredSteps" ? defers : messages[reduction].size > 0,
  );

/**
 * Returns the partial-order reductions to use once `deferredSteps` (postponing node-local steps) is
 * abandoned for `reason`. They may include `commutingDeliveries`, which `deferredSteps` rules out.
 * @throws NotReducible if no other reduction applies.
 */
export const withoutDeferral = (
  instance: Instance,
  properties: readonly CheckedProperty[],
  reason: string,
): Applicability => {
  const urgent = applicabilityOf(instance, properties, false);
  return dropReductions({ ...urgent, defers: true }, ["deferredSteps"], reason);
};

/**
 * Returns `applicability` with the given reductions turned off, and `reason` noted for the report.
 * @throws NotReducible if no reduction is left.
 */
export const dropReductions = (
  applicability: Applicability,
  reductions: readonly PartialOrder[],
  reason: string,
): Applicability => {
  const { messages, defers, fallbacks } = applicability;
  const used = reductionsIn(applicability);
  const dropped = used.filter((reduction) => reductions.includes(reduction));
  if (dropped.length === used.length) throw new NotReducible("reduce", reason);

  const emptied = URGENT_REDUCTIONS.filter((reduction) => dropped.includes(reduction)).map(
    (reduction) => [reduction, new Set()],
  );
  return {
    messages: { ...messages, ...Object.fromEntries(emptied) },
    defers: defers && !dropped.includes("deferredSteps"),
    fallbacks: [
      ...fallbacks,
      ...dropped.map((reduction) => ({ reduction, property: null, reason })),
    ],
  };
};

/** A message type at one receiver, to be tested for whether a reduction may handle it. */
interface Candidate {
  readonly instance: Instance;
  readonly node: Node;
  /** A type of message that the node receives. */
  readonly message: MessageType;
  /**
   * The name of a checked property about the states in which runs end (`atQuiescence` or
   * `noDeadlock`); null if there is none. Such a property can rule out a reduction.
   */
  readonly terminal: string | null;
  /**
   * Why faults of the receiving node, such as crashes, make the reduction unsound; null if they do
   * not. The report shows one reason: the result of `Conditions.obstacle`, or else this text. So
   * `obstacle` may return this text first, if it should take precedence over other reasons.
   */
  readonly ofNode: string | null;
  /**
   * Why faults of the message, such as loss, make the reduction unsound; null if they do not. This
   * reason is reported if `Conditions.obstacle` and `ofNode` give none.
   */
  readonly ofMessage: string | null;
}

interface Conditions {
  /**
   * Whether the reduction is meant for a message type. Other types are skipped without a report.
   */
  readonly concerns: (message: MessageType) => boolean;
  /** Returns why the reduction would be unsound for a message type at a receiver, or null. */
  readonly obstacle: (candidate: Candidate) => string | null;
}

const CONDITIONS: Readonly<Record<Urgent, Conditions>> = {
  deadMessages: {
    // `BreakWatch` and a repeated `Watch` look dead, since only their faults have an effect.
    concerns: ({ obsolete, isFaultOnly, call, tag }) =>
      obsolete === null && !isFaultOnly && !(call?.isRequest && tag === "Watch"),
    obstacle: ({ instance, node, message: { tag, network, delay, call }, terminal, ofNode }) => {
      if (ofNode !== null) return ofNode;
      if (call?.reportedLosses.includes("drop")) return "a lost reply of the store fails its call";
      if (isInterruptible(node)) return `a ${node.role} can crash between file calls`;
      if (instance.scenario.delay !== undefined && delay === Infinity && isInOrder(network))
        return `${tag} can keep the messages behind it past their delay`;
      if (terminal !== null && network !== "bag" && !isInOrder(network))
        return resendingText(terminal, network);
      return jointObstacle(instance, node);
    },
  },
  commutingDeliveries: {
    concerns: ({ network }) => network !== "set",
    obstacle: ({ instance, node, message, terminal, ofNode, ofMessage }) => {
      const { traitors, scenario, nodes, time } = instance;
      if (time !== null) return NEEDS_TIME;
      if (traitors > 0) return "traitors can forge messages";
      if (ofNode !== null) return ofNode;
      if (scenario.resetsLinks === true && nodes.some(mayBeDown)) return "a crash resets links";
      if (message.network === "latest") return "a latest network replaces messages";
      if (ofMessage !== null) return ofMessage;
      if (message.outcomes.length > 0) return "an operation of the store can have a fault";
      if (scenario.lossy === true && (terminal !== null || isInOrder(message.network)))
        return "messages can be lost or duplicated";
      return jointObstacle(instance, node);
    },
  },
  eagerSends: {
    concerns: ({ network }) => network === "set",
    obstacle: ({ terminal }) => (terminal === null ? null : resendingText(terminal, "set")),
  },
};

const resendingText = (property: string, network: string): string =>
  `${property} depends on the messages in a ${network} network`;

const jointObstacle = ({ joint }: Instance, { index, role }: Node): string | null =>
  joint.some(({ nodes }) => nodes.includes(index)) ? `a ${role} takes joint steps` : null;
