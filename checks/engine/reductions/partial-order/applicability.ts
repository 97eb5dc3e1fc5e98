/**
 * Decides which partial-order reductions preserve the properties of a check, and for which
 * messages. `docs/decisions/24-partial-order-reduction.md` has the soundness argument that each
 * condition serves.
 */
import { isInterruptible } from "../../../model/faults/file-crashes.ts";
import { messageFaultObstacle, nodeFaultObstacle } from "../../../model/faults/soundness.ts";
import { type Instance, mayBeDown, type MessageType, type Node } from "../../../model/instance.ts";
import { isInOrder } from "../../../model/instance/network-kinds.ts";
import {
  isTerminal,
  propertyScope,
  type CheckedProperty,
} from "../../../model/properties/checked-property.ts";
import type { Fallback } from "../../../results/report.ts";
import { PARTIAL_ORDER, type PartialOrder } from "../../../results/constants.ts";

export interface Applicability {
  /** For each reduction, the message types that it may handle. */
  readonly messages: Readonly<Record<PartialOrder, ReadonlySet<MessageType>>>;
  /** The reductions that concern some message type but would be unsound for it, with the reason. */
  readonly fallbacks: readonly Fallback[];
}

/** Explains why no partial-order reduction applies to a check; null if one does. */
export const whyNotReducible = (
  instance: Instance,
  properties: readonly CheckedProperty[],
): string | null => {
  const { inRounds, scenario, nodes } = instance;
  const liveness = properties.find((property) => propertyScope(property) === "run");
  if (inRounds) return "the model runs in synchronous rounds";
  if (nodes.every(({ receives }) => receives.length === 0)) return "the model has no messages";
  if (scenario.countsVotes === true) return "the scenario uses countsVotes";
  if (instance.time !== null) return "time waits for the messages and timers that are due";
  if (instance.connections.length > 0)
    return "a connection that breaks loses the messages in flight";
  if (scenario.caps !== undefined) return "caps count the messages in flight";
  if (nodes.some(({ inputs }) => inputs.some(({ detects }) => detects !== null)))
    return "failure detectors wait for the messages in flight";
  if (liveness !== undefined)
    return `it does not preserve the liveness property ${liveness.name} (--property selects others)`;
  const { messages, fallbacks } = applicabilityOf(instance, properties);
  if (PARTIAL_ORDER.some((reduction) => messages[reduction].size > 0)) return null;
  return [...new Set(fallbacks.map(({ reason }) => reason))].join("; ");
};

/** Call it only for a check that `whyNotReducible` has no general objection to. */
export const applicabilityOf = (
  instance: Instance,
  properties: readonly CheckedProperty[],
): Applicability => {
  const terminal = properties.find(isTerminal)?.name ?? null;
  const fallbacks: Fallback[] = [];
  const allowedBy = (reduction: PartialOrder): ReadonlySet<MessageType> => {
    const { concerns, obstacle } = CONDITIONS[reduction];
    const cases = instance.nodes.flatMap((node) =>
      node.receives.filter(concerns).map((message) => {
        const ofNode = nodeFaultObstacle(reduction, instance.budgets, node);
        const ofMessage = messageFaultObstacle(reduction, instance.budgets, node, message.tag);
        const own = obstacle({ instance, node, message, terminal, ofNode, ofMessage });
        return { message, reason: own ?? ofNode ?? ofMessage };
      }),
    );
    const refused = cases.filter(({ reason }) => reason !== null);
    for (const reason of new Set(refused.map((one) => one.reason!)))
      fallbacks.push({ reduction, property: null, reason });
    // The nodes of a role share their message types.
    const isAllowed = (message: MessageType): boolean =>
      refused.every((it) => it.message !== message);
    return new Set(cases.map(({ message }) => message).filter(isAllowed));
  };
  const messages = {
    deadMessages: allowedBy("deadMessages"),
    commutingDeliveries: allowedBy("commutingDeliveries"),
    eagerSends: allowedBy("eagerSends"),
  };
  return { messages, fallbacks };
};

interface Case {
  readonly instance: Instance;
  readonly node: Node;
  /** A type of message that the node receives. */
  readonly message: MessageType;
  /** The name of an `atQuiescence` or `noDeadlock` property, if one is checked. */
  readonly terminal: string | null;
  /** The objections of faults. They always count; a condition returns one only to give it precedence. */
  readonly ofNode: string | null;
  readonly ofMessage: string | null;
}

interface Conditions {
  readonly concerns: (message: MessageType) => boolean;
  readonly obstacle: (one: Case) => string | null;
}

const CONDITIONS: Readonly<Record<PartialOrder, Conditions>> = {
  deadMessages: {
    concerns: ({ obsolete }) => obsolete === null,
    obstacle: ({ instance, node, message: { network }, terminal, ofNode }) => {
      if (ofNode !== null) return ofNode;
      if (isInterruptible(node)) return `a ${node.role} can crash between file calls`;
      if (terminal !== null && network !== "bag" && !isInOrder(network))
        return resendingText(terminal, network);
      return jointObstacle(instance, node);
    },
  },
  commutingDeliveries: {
    concerns: ({ network }) => network !== "set",
    obstacle: ({ instance, node, message, terminal, ofNode, ofMessage }) => {
      const { traitors, scenario, nodes } = instance;
      if (traitors > 0) return "traitors can forge messages";
      if (ofNode !== null) return ofNode;
      if (scenario.resetsLinks === true && nodes.some(mayBeDown)) return "a crash resets links";
      if (message.network === "latest") return "a latest network replaces messages";
      if (ofMessage !== null) return ofMessage;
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
