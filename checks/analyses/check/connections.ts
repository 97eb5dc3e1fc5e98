/**
 * Verifies that a pass does not depend on the defaults of a scenario's `connections`. Each default
 * leaves out runs that only some real systems have, such as a half-open connection. A second search
 * includes those runs. If it finds a violation, the verdict stays a pass, since the user's system
 * may well lack such runs, but it names the default as an assumption.
 */
import type { Connections, Scenario } from "../../../models/language/protocol.ts";
import { UsageError, unlessThrows } from "../../base/errors.ts";
import { guessDialler, MAX_BROKEN, noticeTags } from "../../model/faults/connections.ts";
import { withScenarioChange, type Instance, type Node } from "../../model/instance.ts";
import { isInOrder } from "../../model/instance/network-kinds.ts";
import { KINDS } from "../../model/kinds.ts";
import { type Assumption, assume, withVerification } from "../../results/assumptions.ts";
import { CRASH_KEYS } from "../../results/faults.ts";
import { assuming, claimsAbsence, confirming } from "./caveats.ts";
import type { CheckPlan } from "./plan.ts";
import type { InstanceResult } from "./result.ts";
import { verifyBySecondSearch } from "./second-search.ts";
import type { CheckContext } from "./task.ts";

interface ConnectionDefault {
  readonly field: keyof Connections;
  /**
   * Describes what this default setting of `connections` assumes, such as "a crash breaks
   * connections". A passing verdict that may depend on the setting lists it. Returns null if
   * the setting cannot affect the result.
   */
  readonly assumption: (instance: Instance, result: InstanceResult) => Assumption | null;
  /**
   * Returns the scenario fields that turn off this default setting of `connections`. A second
   * search uses them to cover the runs that the default leaves out, such as runs with half-open
   * connections.
   */
  readonly otherwise: (roles: readonly string[], scenario: Scenario) => Partial<Scenario>;
}

const rolesOf = (nodes: readonly Node[]): string =>
  [...new Set(nodes.map(({ role }) => role))].join(" or ");

/**
 * Returns the nodes that can crash without some peer noticing, because the scenario declares no
 * connection between the two nodes. Most models need no connections, so a pair of nodes is
 * considered only if it shows one of two signs of relying on a connection:
 * - either node has a rule for `Disconnected` or `Reconnected`;
 * - a crash loses messages (`resetsLinks`), the crashing node can restart, and the peer receives
 *   messages in order.
 */
const nodesCrashingUnnoticed = (instance: Instance): readonly Node[] => {
  const { model, bug, nodes, ends, connections, scenario } = instance;
  const hasRules = ({ role }: Node): boolean =>
    noticeTags(model.vocabulary.roles[role]!).some(
      (tag) => (bug?.rules?.[role]?.[tag] ?? model.rules[role]?.[tag]) !== undefined,
    );
  const staysOrdered = ({ faults }: Node, { receives }: Node): boolean =>
    scenario.resetsLinks === true &&
    faults.restart >= 0 &&
    receives.some(({ network }) => isInOrder(network));
  if (scenario.resetsLinks !== true && !nodes.some(hasRules)) return [];

  const dials = guessDialler(model, nodes);
  // A node that dials a connection counts as a client. Two clients are not expected to be
  // connected, so no connection is missing between them.
  const isClient = ({ index, role }: Node): boolean =>
    connections.length > 0 && ends[index]!.some(({ peer }) => dials(role, nodes[peer]!.role));
  const isMissing = (node: Node, other: Node): boolean =>
    node !== other &&
    ([node, other].some(hasRules) || staysOrdered(node, other)) &&
    ![node, other].every(isClient) &&
    ends[node.index]!.every(({ peer }) => peer !== other.index);

  return nodes
    .filter(({ faults }) => CRASH_KEYS.some((fault) => faults[fault] >= 0))
    .filter((node) => nodes.some((other) => isMissing(node, other)));
};

/** Whether a result says that a liveness property, or a property of final states, holds. */
const hasHoldingProgressProperty = ({ properties }: InstanceResult): boolean =>
  Object.entries(KINDS)
    .filter(([, { scope }]) => scope !== "state" && scope !== "step")
    .some(([name]) => properties.some(({ kind, status }) => kind === name && status === "holds"));

/**
 * The default settings of a scenario's `connections`, each of which excludes some runs. They are
 * turned off in this order, to see whether a pass depends on them. A default that proves irrelevant
 * stays off while the later defaults are tested, so that combinations are covered.
 */
const DEFAULTS: readonly ConnectionDefault[] = [
  {
    field: "of",
    assumption: (instance) => {
      const roles = rolesOf(nodesCrashingUnnoticed(instance));
      const connection = instance.connections.length === 0 ? "connection" : "further connection";
      return roles === "" ? null : assume("unnoticed-crash", roles, connection);
    },
    otherwise: (of) => ({ connections: { of } }),
  },
  {
    field: "closesFirst",
    assumption: ({ nodes, ends }) => {
      const roles = rolesOf(
        nodes.filter(({ index }) => ends[index]!.some((end) => end.closesFirst)),
      );
      return roles === "" ? null : assume("closes-first", roles);
    },
    otherwise: () => ({ connections: { closesFirst: [] } }),
  },
  {
    field: "halfOpen",
    assumption: ({ connections }, result) =>
      connections.length > 0 && hasHoldingProgressProperty(result) ? assume("no-half-open") : null,
    otherwise: (halfOpen) => ({ connections: { halfOpen } }),
  },
  {
    field: "readsAfterClose",
    assumption: ({ connections }) =>
      connections.length > 0 ? assume("no-read-after-close") : null,
    otherwise: (readsAfterClose) => ({ connections: { readsAfterClose } }),
  },
  {
    field: "reroutesReplies",
    assumption: ({ connections }) => (connections.length > 0 ? assume("no-rerouted-reply") : null),
    otherwise: () => ({ connections: { reroutesReplies: true } }),
  },
  {
    // Once a scenario allows the fault `disconnect`, a crash also breaks connections and loses the
    // messages to the crashed node. A second search without connections covers the runs in which
    // those messages arrive after the restart.
    field: "of",
    assumption: ({ nodes, connections, scenario }) =>
      connections.some(({ budget }) => budget >= 0) &&
      scenario.resetsLinks !== true &&
      nodes.some(({ faults }) => faults.restart >= 0)
        ? assume("crash-resets-links")
        : null,
    otherwise: (_, { faults }) => ({
      faults: { ...faults, disconnect: 0 },
      connections: { of: [] },
    }),
  },
];

/** Applies a change to an instance's scenario. Returns null if the changed scenario is invalid. */
const instanceWith = (instance: Instance, change: Partial<Scenario>): Instance | null => {
  const connections = { ...instance.scenario.connections, ...change.connections };
  return unlessThrows(UsageError, () => withScenarioChange(instance, { ...change, connections }));
};

const BOUNDED = assume("few-broken-connections", String(MAX_BROKEN));

/**
 * Tests whether a pass depends on the default settings of the scenario's `connections`, which leave
 * out behaviours such as half-open connections. Repeats the search with each default turned off.
 * Returns the original result, `first`, plus an assumption for each default that a passing property
 * may depend on.
 */
export const verifyConnections = async (
  first: InstanceResult,
  { instance: original, options, observers }: CheckPlan,
  context: CheckContext,
): Promise<InstanceResult> => {
  if (!claimsAbsence(first)) return confirming(first, "connections");

  const roles = Object.keys(original.model.vocabulary.roles);
  let result = first;
  let instance = original;
  for (const { field, assumption: assumptionOf, otherwise } of DEFAULTS) {
    const isStated = original.scenario.connections?.[field] !== undefined;
    const assumption = isStated ? null : assumptionOf(instance, first);
    if (assumption === null) continue;

    const wider = instanceWith(instance, otherwise(roles, original.scenario));
    if (wider === null) {
      result = assuming(result, assumption);
      continue;
    }

    const second = await verifyBySecondSearch(
      result,
      { instance: wider, assumption },
      { ...context, options, observers },
    );
    if (second.kind === "refuted") {
      const { property, seconds } = second.result;
      const needed = withVerification(assumption, "violated", property!, `connections.${field}`);
      result = assuming({ ...result, seconds }, needed);
      continue;
    }

    const isIrrelevant = second.kind === "confirmed" && !second.assumesMore;
    if (isIrrelevant) instance = wider;
    result = second.result;
  }

  const isBounded = original.ends.flat().some(({ maxBroken }) => maxBroken < Infinity);
  return confirming(isBounded ? assuming(result, BOUNDED) : result, "connections");
};
