/** Finds the roles that never suffer a fault, although the scenario's budgets suggest they do. */
import { distinctBy } from "../../../base/collections.ts";
import { locateRules } from "../../../base/host/host.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { fieldNamesOf } from "../../../model/faults/restarts.ts";
import { isStore } from "../../../model/faults/store.ts";
import { type Instance, mayBeDown, type Node } from "../../../model/instance.ts";
import { FAULTS } from "../../../results/faults.ts";
import type { Coverage, Unexercised } from "../../../results/report.ts";
import { type ModelWarning, modelWarning } from "../../../results/warnings.ts";

/** The faults for which coverage statistics record the affected node. */
const COUNTED = [
  "drop",
  "duplicate",
  "crash",
  "crash-mid-step",
  "power-loss",
  "restart",
  "suspect",
] as const;

type Fault = (typeof FAULTS)[(typeof COUNTED)[number]]["key"];

/** Returns one node of each role. The shared store is left out, as it has other kinds of fault. */
const representativesOf = ({ model, nodes }: Instance): readonly Node[] =>
  distinctBy(nodes, ({ role }) => role).filter(({ role }) => !isStore(model, role));

const mayGoDown = ({ nodes }: Instance, role: string): boolean =>
  nodes.some((node) => node.role === role && mayBeDown(node));

const isExcused = ({ scenario }: Instance, fault: Fault): boolean =>
  scenario.unused?.includes(fault) === true;

/**
 * Whether a fault's budget is one number for all roles, as in `crash: 1`. A budget such as
 * `crash: { server: 1 }` exempts the other roles on purpose.
 */
const hasSharedBudget = ({ scenario }: Instance, fault: Fault): boolean => {
  const budget = scenario.faults?.[fault];
  return typeof budget === "number" && budget > 0;
};

/** Whether a reader of the scenario's budgets would expect a fault to happen to a node's role. */
const isExpected = (instance: Instance, fault: Fault, node: Node): boolean => {
  const isShared = hasSharedBudget(instance, fault);
  switch (fault) {
    case "drop":
    case "duplicate":
      return node.receives.some((message) => message[fault] >= 0);
    case "suspect":
      return node.inputs.some(({ detects }) => detects !== null && detects.suspect >= 0);
    case "restart":
      return mayGoDown(instance, node.role) && (isShared || node.faults.restart >= 0);
    case "powerLoss":
      // A role that has no unsynced fields gets no power losses, since a crash has the same effect.
      // With a budget for all roles, such as `powerLoss: 1`, that is a surprise only if the role
      // cannot crash either.
      return node.faults.powerLoss >= 0 || (isShared && node.faults.crash < 0);
    case "crash":
    case "crashMidStep":
      return node.faults[fault] >= 0;
  }
};

/**
 * Lists the faults that have a budget, but never happen to some role or message.
 * @param actions the counts of the actions taken. Pass null after a reduced search, which may skip
 *   faults. Only the faults that cannot happen at all are then listed.
 */
export const sparedByFaults = (
  instance: Instance,
  actions: Coverage["actions"] | null,
): readonly Unexercised[] => {
  const nodes = representativesOf(instance);
  const ofRoles = COUNTED.flatMap((action) => {
    const fault = FAULTS[action].key;
    const isImpossible = ({ faults }: Node): boolean =>
      (fault === "restart" || fault === "powerLoss") && faults[fault] < 0;
    const isMissing = ({ role }: Node): boolean =>
      actions?.every((taken) => taken.role !== role || taken.action !== action) === true;
    return nodes
      .filter((node) => !isExcused(instance, fault) && isExpected(instance, fault, node))
      .filter((node) => isImpossible(node) || isMissing(node))
      .map(({ role }): Unexercised => ({ kind: "fault", name: fault, of: role }));
  });

  return [...ofRoles, ...neverDuplicated(instance), ...nodes.flatMap(harmlessCrashes(instance))];
};

/**
 * Lists the messages that are never duplicated despite a budget for `duplicate`, because their
 * network is of the kind `latest`, which holds only one copy.
 */
const neverDuplicated = (instance: Instance): readonly Unexercised[] => {
  if (!hasSharedBudget(instance, "duplicate") || isExcused(instance, "duplicate")) return [];

  const messages = instance.nodes.flatMap(({ receives }) => receives);
  const single = messages.filter(({ network }) => network === "latest").map(({ tag }) => tag);
  return [...new Set(single)].map((tag) => ({ kind: "fault", name: "duplicate", of: tag }));
};

/**
 * Returns a note for the report if a role's crashes never test recovery from lost state, because
 * its nodes never restart, or because all their fields are durable.
 */
const harmlessCrashes =
  (instance: Instance) =>
  ({ role, shape, durable, faults }: Node): readonly Unexercised[] => {
    const { model, scenario } = instance;
    if (!mayGoDown(instance, role) || isExcused(instance, "restart")) return [];

    if (scenario.faults?.restart === undefined) {
      const mayRecover = model.vocabulary.roles[role]!.durable ?? model.rules[role]?.["Restart"];
      return mayRecover === undefined ? [] : [{ kind: "stays-down", name: role }];
    }

    const fields = fieldNamesOf(shape) ?? [];
    const keepsAll = fields.length > 0 && fields.every((field) => durable.includes(field));
    const isHarmless = faults.restart >= 0 && faults.powerLoss < 0 && keepsAll;
    return isHarmless ? [{ kind: "all-durable", name: role }] : [];
  };

/**
 * Warns of the roles that stay down although the scenario has a budget for restarts. Such a model
 * cannot show the bugs of state that is kept only in memory.
 */
export const restartWarningsOf = ({ instance, steps }: Tables): readonly ModelWarning[] =>
  representativesOf(instance).flatMap((node) => {
    const { role, faults, inputs } = node;
    if (isExcused(instance, "restart") || !isExpected(instance, "restart", node)) return [];

    if (faults.restart < 0) return [modelWarning("nothing-durable", role)];

    const counts = steps.coverage.rules.find(({ rule }) => rule === `${role}.Restart`);
    if ((counts?.declined ?? 0) === 0) return [];

    const written = inputs.find(({ kind }) => kind === "restart")?.written ?? {};
    return [
      { ...modelWarning("restart-declined", role), place: locateRules([written])[0] ?? null },
    ];
  });
