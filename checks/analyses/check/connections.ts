/**
 * Verifies that a pass does not depend on the defaults of a scenario's `connections`. Each default
 * leaves out runs that only some real systems have, such as a half-open connection. A second search
 * includes those runs. If it finds a violation, the check fails with that run, until the scenario
 * states the default or accepts it.
 */
import type { Connections } from "../../../models/language/protocol.ts";
import { UsageError, unlessThrows } from "../../base/errors.ts";
import { guessDialler, MAX_BROKEN, noticeTags } from "../../model/faults/connections.ts";
import { withRelaxation, type Instance, type Node } from "../../model/instance.ts";
import { isInOrder, kindOfNetwork } from "../../model/instance/network-kinds.ts";
import { isDefaultStated } from "../../model/instance/relaxations.ts";
import { KINDS } from "../../model/kinds.ts";
import { type Assumption, assume, withVerification } from "../../results/assumptions.ts";
import { CRASH_KEYS } from "../../results/faults.ts";
import type { Relaxation } from "../../results/trace.ts";
import { assuming, claimsAbsence, confirming } from "./caveats.ts";
import type { CheckPlan } from "./plan.ts";
import type { InstanceResult } from "./result.ts";
import { isAccepted, verifyBySecondSearch } from "./second-search.ts";
import type { CheckContext } from "./task.ts";

interface ConnectionDefault {
  readonly kind: Relaxation["kind"];
  readonly field: keyof Connections;
  /**
   * Returns what a pass assumes unless the default is verified, and the roles that this names.
   * Returns null if the default cannot affect the result.
   */
  readonly premise: (
    instance: Instance,
    checksProgress: boolean,
  ) => ({ readonly assumption: Assumption } & Pick<Relaxation, "roles">) | null;
}

const rolesOf = (nodes: readonly Node[]): readonly string[] => [
  ...new Set(nodes.map(({ role }) => role)),
];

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
    // Counted votes have no network of their own, so ask the scenario too.
    receives.some(({ tag, network }) => [network, kindOfNetwork(scenario, tag)].some(isInOrder));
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
    kind: "unnoticed-crash",
    field: "of",
    premise: (instance) => {
      const roles = rolesOf(nodesCrashingUnnoticed(instance));
      const connection = instance.connections.length === 0 ? "connection" : "further connection";
      const assumption = assume("unnoticed-crash", roles.join(" or "), connection);
      return roles.length === 0 ? null : { assumption, roles };
    },
  },
  {
    kind: "closes-first",
    field: "closesFirst",
    premise: ({ nodes, ends }) => {
      const roles = rolesOf(
        nodes.filter(({ index }) => ends[index]!.some((end) => end.closesFirst)),
      );
      const assumption = assume("closes-first", roles.join(" or "));
      return roles.length === 0 ? null : { assumption, roles };
    },
  },
  {
    kind: "no-half-open",
    field: "halfOpen",
    premise: ({ connections }, checksProgress) =>
      connections.length > 0 && checksProgress ? { assumption: assume("no-half-open") } : null,
  },
  {
    kind: "no-read-after-close",
    field: "readsAfterClose",
    premise: ({ connections }) =>
      connections.length > 0 ? { assumption: assume("no-read-after-close") } : null,
  },
  {
    kind: "no-rerouted-reply",
    field: "reroutesReplies",
    premise: ({ connections }) =>
      connections.length > 0 ? { assumption: assume("no-rerouted-reply") } : null,
  },
  {
    kind: "crash-resets-links",
    field: "of",
    premise: ({ nodes, connections }) =>
      connections.some(({ budget }) => budget >= 0) &&
      nodes.some(({ faults }) => faults.restart >= 0)
        ? { assumption: assume("crash-resets-links") }
        : null,
  },
];

/**
 * Lists the defaults of `connections` that a scenario leaves unstated, and that could affect it.
 * @param checksProgress whether a liveness property, or a property of final states, is checked.
 */
export const unstatedConnectionDefaults = (instance: Instance, checksProgress: boolean) =>
  DEFAULTS.flatMap(({ kind, field, premise: premiseOf }) => {
    const premise = isDefaultStated(instance.scenario, kind)
      ? null
      : premiseOf(instance, checksProgress);
    if (premise === null) return [];
    const { assumption, ...concerned } = premise;
    return [{ assumption, field, relaxation: { kind, ...concerned } }];
  });

const BOUNDED = assume("few-broken-connections", String(MAX_BROKEN));

/**
 * Tests whether a pass depends on the default settings of the scenario's `connections`, which leave
 * out behaviours such as half-open connections. Repeats the search with each default turned off.
 * Returns a violation that such a search finds, unless the scenario accepts the default. Otherwise
 * returns the original result, `first`, with an assumption for each default that is not verified.
 */
export const verifyConnections = async (
  first: InstanceResult,
  { instance: original, options, observers }: CheckPlan,
  context: CheckContext,
): Promise<InstanceResult> => {
  if (!claimsAbsence(first)) return confirming(first, "connections");

  let result = first;
  let instance = original;
  for (const { kind, field, premise: premiseOf } of DEFAULTS) {
    const premise = isDefaultStated(original.scenario, kind)
      ? null
      : premiseOf(instance, hasHoldingProgressProperty(first));
    if (premise === null) continue;

    const { assumption, ...concerned } = premise;
    const wider = unlessThrows(UsageError, () => withRelaxation(instance, { kind, ...concerned }));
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
      if (!isAccepted(original, assumption)) return second.result;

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
