/**
 * Turns off defaults of a scenario that leave out runs of some real systems, such as the runs with a
 * half-open connection. A check does so to verify a pass, and a trace that it finds records these
 * *relaxations* for its replay. A field that the scenario states is never relaxed.
 */
import type { Connections, Model, Scenario } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { inheritFile } from "../../base/host/host.ts";
import { isRecord } from "../../base/values.ts";
import { RELAXABLE_DEFAULTS } from "../../results/constants.ts";
import type { Relaxation } from "../../results/trace.ts";
import { refuseUnknown } from "../validation/assertions.ts";

type Kind = Relaxation["kind"];

interface ScenarioDefault {
  readonly isStated: (scenario: Scenario) => boolean;
  /** Returns the scenario with the runs that the default leaves out. */
  readonly relax: (scenario: Scenario, roles: readonly string[]) => Scenario;
}

const ofConnections = <Field extends keyof Connections>(
  field: Field,
  relaxed: (roles: readonly string[]) => Connections[Field],
): ScenarioDefault => ({
  isStated: ({ connections }) => connections?.[field] !== undefined,
  relax: (scenario, roles) => ({
    ...scenario,
    connections: { ...scenario.connections, [field]: relaxed(roles) },
  }),
});

const DEFAULTS: Readonly<Record<Kind, ScenarioDefault>> = {
  "unnoticed-crash": ofConnections("of", (roles) => roles),
  "closes-first": ofConnections("closesFirst", () => []),
  "no-half-open": ofConnections("halfOpen", (roles) => roles),
  "no-read-after-close": ofConnections("readsAfterClose", (roles) => roles),
  "no-rerouted-reply": ofConnections("reroutesReplies", () => true),
  // Once a scenario allows the fault `disconnect`, a crash also breaks connections and loses the
  // messages to the crashed node. Without connections, those messages may arrive after the restart.
  "crash-resets-links": {
    isStated: ({ connections, resetsLinks }) =>
      connections?.of !== undefined || resetsLinks === true,
    relax: (scenario) => ({
      ...scenario,
      faults: { ...scenario.faults, disconnect: 0 },
      connections: { ...scenario.connections, of: [] },
    }),
  },
  "inbox-order": {
    isStated: ({ inboxOrder }) => inboxOrder !== undefined,
    relax: (scenario) => ({ ...scenario, inboxOrder: "any" }),
  },
  // The order of turns belongs to the model: see `relaxedModel`.
  "turn-order": { isStated: () => false, relax: (scenario) => scenario },
};

export const isDefaultStated = (scenario: Scenario, kind: Kind): boolean =>
  DEFAULTS[kind].isStated(scenario);

export const relaxedScenario = (
  { vocabulary }: Model,
  written: Scenario,
  relaxed: readonly Relaxation[],
): Scenario =>
  relaxed
    .filter(({ kind }) => !isDefaultStated(written, kind))
    .reduce(
      (scenario, { kind }) => DEFAULTS[kind].relax(scenario, Object.keys(vocabulary.roles)),
      written,
    );

/** Declares the roles of a relaxed `turn-order` in its order, in the places that they had. */
export const relaxedModel = (model: Model, relaxed: readonly Relaxation[]): Model => {
  const order = relaxed.find(({ kind }) => kind === "turn-order")?.roles;
  if (order === undefined) return model;

  const declared = model.vocabulary.roles;
  const left = [...new Set(order)];
  const names = Object.keys(declared).map((name) => (order.includes(name) ? left.shift()! : name));
  const roles = Object.fromEntries(names.map((name) => [name, declared[name]!]));
  return inheritFile({ ...model, vocabulary: { ...model.vocabulary, roles } }, model);
};

/** @throws UsageError unless the relaxations, which a user may have edited, fit the model. */
export const validateRelaxations = ({ vocabulary }: Model, relaxed: unknown): void => {
  if (!Array.isArray(relaxed) || !relaxed.every(isRecord))
    throw new UsageError('relaxed: expected a list such as [{ kind: "no-half-open" }]');

  for (const { kind, roles = [] } of relaxed) {
    refuseUnknown("relaxed", [String(kind)], RELAXABLE_DEFAULTS);
    if (!Array.isArray(roles)) throw new UsageError("relaxed: roles: expected a list of roles");
    refuseUnknown("relaxed: roles", roles.map(String), Object.keys(vocabulary.roles));
    if (String(kind).endsWith("-order") && vocabulary.synchronous !== true)
      throw new UsageError(`relaxed: ${String(kind)} needs a model in synchronous rounds`);
  }
};
