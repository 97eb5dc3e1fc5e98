/** Builds a random model from its plain-data description, using only the public API. */
import { RELAXABLE_DEFAULTS } from "../../checks/results/constants.ts";
import {
  add,
  always,
  alwaysStep,
  atQuiescence,
  become,
  countdown,
  int,
  list,
  noDeadlock,
  NodeId,
  Schema as S,
  sometimes,
  within,
  type Context,
  type Faults,
  type Model,
  type Outcome,
  type Property,
  type Recorder,
  type Scenario,
  type Sides,
  type Within,
} from "../../models/language/protocol.ts";
import { withChoices } from "./choices.ts";
import { confinementOf } from "./confinement.ts";
import { observationOf, verdictOf } from "./conditions.ts";
import { withDeadline } from "./deadlines.ts";
import { nodesOf, phaseName, phaseOf, SCENARIO } from "./names.ts";
import { react, sendsOf, Vote, type Local, type Surroundings } from "./reactions.ts";
import {
  isRecordedWhole,
  type Condition,
  type FieldKind,
  type JointRecipe,
  type Memory,
  type PropertyRecipe,
  type Recipe,
  type RoleRecipe,
} from "./recipe.ts";

const MEMORY = {
  count: int(0, "top"),
  saved: int(0, "top"),
  seen: S.ReadonlySet(NodeId),
  last: S.NullOr(NodeId),
  log: list(int(0, 1), 2),
  votes: S.ReadonlySet(Vote),
  left: countdown("span"),
  leases: S.ReadonlyMap({ key: NodeId, value: S.NullOr(S.Struct({ left: countdown("span") })) }),
} satisfies Record<Memory, S.Schema.AnyNoContext>;
const FIELDS = {
  none: {},
  int: { value: int(0, 1) },
  bounded: { value: int(0, "top") },
  node: { value: NodeId },
  flag: { value: S.Boolean },
  word: { value: S.Literal("one", "two") },
  maybe: { value: S.NullOr(int(1, 2)) },
} satisfies Record<FieldKind, S.Struct.Fields>;
const History = S.Struct({ fired: int(0, 3), who: S.ReadonlySet(NodeId) });

export const modelOf = (recipe: Recipe): Model => {
  const { roles, quorum, properties } = recipe;
  const lies = recipe.traitors > 0;
  const { traitors, fields } = confinementOf(recipe);
  const bounds: Record<string, S.Schema<number>> = {
    top: int(1, 3),
    ...(recipe.time && { unit: int(1, 999), span: int(1, 999) }),
  };
  const ofRoles = <T>(make: (role: RoleRecipe) => T): Record<string, T> =>
    Object.fromEntries(roles.map((role) => [role.name, make(role)]));
  const schemas = {
    parameters: lies ? S.Struct({ ...bounds, traitors: int(1, 2), ...fields }) : S.Struct(bounds),
    roles: ofRoles((role) => rolesSchemas(recipe, role)),
    ...(recipe.recorded.length > 0 && { history: History }),
  };
  const model: Model = {
    name: "random",
    source: "chance",
    vocabulary: schemas,
    ...(lies && { traitors }),
    population: () => ofRoles(({ population }) => population),
    initial: ofRoles((role) => (context: Context) => startsOf(recipe, role, context)),
    ...(recipe.initially !== null && { initially: boundOf(recipe.initially) }),
    rules: ofRoles((role) => rulesOf(recipe, role)),
    ...(recipe.joint.length > 0 && { joint: jointStepsOf(recipe) }),
    ...(quorum !== null && { quorum: (members: ReadonlySet<NodeId>) => members.size >= quorum }),
    ...(recipe.recorded.length > 0 && { history: historyOf(recipe) }),
    properties: Object.fromEntries(properties.map((it) => [it.name, propertyOf(it)])),
    scenarios: { [SCENARIO]: scenarioOf(recipe) },
    bugs: {},
  };
  const metered = recipe.meter === null ? model : withMeter(model, recipe.meter);
  return recipe.choices === undefined ? metered : withChoices(metered, recipe.choices);
};

const boundOf = (condition: Condition): Within =>
  within(observationOf(condition), verdictOf(condition));

/**
 * Builds a random property. An action property requires that its predicate, once true, stays so.
 */
const propertyOf = (recipe: PropertyRecipe): Property => {
  const [observation, holds] = [observationOf(recipe), verdictOf(recipe)];
  if (recipe.kind === "alwaysStep")
    return alwaysStep(observation, (before, after) => !holds(before) || holds(after));
  return { always, sometimes, atQuiescence, noDeadlock }[recipe.kind](observation, holds);
};

const rolesSchemas = (
  { fields }: Recipe,
  role: RoleRecipe,
): Model["vocabulary"]["roles"][string] => {
  const tags = (of: readonly string[]) =>
    Object.fromEntries(of.map((tag) => [tag, FIELDS[fields[tag]!]]));
  const phases = Array.from({ length: role.phases }, (_, phase) => phaseName(phase));
  const memory = Object.fromEntries(role.memory.map((name) => [name, MEMORY[name]]));
  return {
    state: S.Struct({ phase: S.Literal(...phases), ...memory }),
    receives: tags(role.receives),
    timers: tags(role.timers),
    requests: tags(role.requests),
    ...(role.durable !== null && { durable: role.durable }),
    ...(role.isUnsynced && { unsynced: { count: "saved" } }),
  };
};

const startsOf = (
  recipe: Recipe,
  { initial, memory }: RoleRecipe,
  context: Context,
): readonly Outcome<object>[] => {
  const blank = { seen: new Set(), last: null, log: [], votes: new Set(), leases: new Map() };
  const { span } = (context as Surroundings).parameters;
  return initial.map(({ phase, count, sends }) => {
    const all = {
      ...blank,
      count: Math.min(count, recipe.top),
      saved: 0,
      left: count > 0 ? span : 0,
    };
    const remembered = Object.fromEntries(memory.map((name) => [name, all[name]]));
    const state: object = { phase: phaseName(phase), ...remembered };
    return become(state, ...sendsOf(recipe, sends, {}, context as Surroundings));
  });
};

const rulesOf = (recipe: Recipe, { rules, deadlines }: RoleRecipe): Model["rules"][string] =>
  Object.fromEntries(
    Object.entries(rules).map(([tag, byPhase]) => {
      const rule = (state: object, event: object, context: Context) => {
        const reaction = byPhase[phaseOf(state as Local)] ?? null;
        return reaction && react(recipe, reaction, state as Local, event, context as Surroundings);
      };
      return [tag, deadlines?.[tag] ? withDeadline(rule, deadlines[tag]) : rule];
    }),
  );

/**
 * Updates the history variable: counts steps, and records the acting node, or one of its peers if
 * the step changed the node's `phase` field.
 */
const record: Recorder = (history, _, { self, peers, before, after }) => {
  const { fired, who } = history as typeof History.Type;
  const stays = phaseOf(before as Local) === phaseOf(after as Local);
  return { fired: Math.min(fired + 1, 3), who: add(who, stays ? self : (peers[0] ?? self)) };
};

const historyOf = ({ roles, recorded }: Recipe): NonNullable<Model["history"]> => {
  const tables = roles.map((role) => {
    const tags = Object.keys(role.rules).filter((tag) => recorded.includes(`${role.name}.${tag}`));
    const table = Object.fromEntries(tags.map((tag) => [tag, record]));
    return [role.name, isRecordedWhole(role, recorded) ? record : table] as const;
  });
  return { initial: { fired: 0, who: new Set() }, record: Object.fromEntries(tables) };
};

/** Keeps the network partitions that still separate some nodes after the model was shrunk. */
const partingSides = (
  { roles }: Recipe,
  sides: readonly (readonly string[])[],
): readonly (readonly string[])[] => {
  const nodes = nodesOf(roles);
  return sides
    .map((side) => side.filter((node) => nodes.includes(node)))
    .filter((side) => side.length > 0 && new Set(side).size < nodes.length);
};

const properSides = (recipe: Recipe, budget: Faults[keyof Faults]): Faults[keyof Faults] | null => {
  if (typeof budget !== "object" || !Array.isArray(budget.sides)) return budget ?? null;
  const sides = partingSides(recipe, (budget as Sides).sides);
  return sides.length === 0 ? null : { ...(budget as Sides), sides };
};

const scaled = (budget: unknown, unit: number): unknown =>
  typeof budget === "number"
    ? budget * unit
    : Object.fromEntries(Object.entries(budget as object).map(([role, n]) => [role, n * unit]));

const faultsOf = (recipe: Recipe): Faults =>
  Object.fromEntries(
    Object.entries(recipe.faults).flatMap(([kind, budget]) => {
      const proper = properSides(recipe, budget);
      if (proper === null) return [];
      return [[kind, kind === "drift" ? scaled(proper, recipe.time!.unit) : proper]];
    }),
  );

const scenarioOf = (recipe: Recipe): Scenario => {
  const faults = faultsOf(recipe);
  const { top, network, limits, outOfReach, unused, silence, caps, time, unfair } = recipe;
  const perfect = recipe.perfect.filter((tag) => !silence.includes(tag));
  const nodes = nodesOf(recipe.roles);
  const down = recipe.down.filter((node) => nodes.includes(node));
  const [apart] = partingSides(recipe, [recipe.apart]);
  return {
    parameters: {
      top,
      ...(time && { unit: time.unit, span: time.span * time.unit }),
      ...(recipe.traitors > 0 && { traitors: recipe.traitors }),
      ...confinementOf(recipe).parameters,
    },
    ...(network !== null && { network }),
    // The reference explorer counts ticks. Dense time has its own oracle, in `test/reference`.
    ...(time && { discrete: true as const }),
    ...(time && time.unit > 1 && { resolution: time.unit }),
    ...(time?.delay && { delay: time.delay * time.unit }),
    ...(time?.delay && time.isEventual && { timely: "eventually" as const }),
    ...(unfair && { unfair }),
    ...(Object.keys(limits).length > 0 && { limits }),
    ...(Object.keys(faults).length > 0 && { faults }),
    ...(down.length > 0 && { down }),
    ...(apart !== undefined && { apart }),
    ...(recipe.lossy && { lossy: true as const }),
    ...(recipe.connections && { connections: recipe.connections }),
    // The reference has only the runs of the defaults, so no other run may fail the check.
    accepts: RELAXABLE_DEFAULTS,
    ...(recipe.resetsLinks && { resetsLinks: true as const }),
    ...(perfect.length > 0 && { perfect }),
    ...(silence.length > 0 && { silence }),
    ...(Object.keys(caps).length > 0 && { caps }),
    ...(recipe.within !== null && { within: boundOf(recipe.within) }),
    ...(outOfReach.length > 0 && { outOfReach }),
    ...(unused.length > 0 && { unused }),
  };
};

const jointStepsOf = (recipe: Recipe): NonNullable<Model["joint"]> =>
  Object.fromEntries(recipe.joint.map((joint) => [joint.name, jointStepOf(recipe, joint)]));

/**
 * Builds an atomic step of several nodes. Each partner reacts as if to a message from the
 * initiator; the step is disabled if any participant's guard fails.
 */
const jointStepOf = (recipe: Recipe, joint: JointRecipe): NonNullable<Model["joint"]>[string] => ({
  role: joint.role,
  with: joint.with,
  ...(joint.partners !== null && { partners: joint.partners }),
  ...(joint.barred !== null && { when: (state) => phaseOf(state as Local) !== joint.barred }),
  rule: (state, states, { partners }, context) => {
    const outcomeOf = (byPhase: JointRecipe["node"], of: object, self: NodeId, event: object) => {
      const reaction = byPhase[phaseOf(of as Local)] ?? null;
      return reaction && react(recipe, reaction, of as Local, event, partnerContext(context, self));
    };
    const node = outcomeOf(joint.node, state, context.self, {});
    const others = states.map((of, at) =>
      outcomeOf(joint.partner, of, partners[at]!, { from: context.self }),
    );
    const willing = others.filter((outcome) => outcome !== null);
    return node && willing.length === others.length ? { node, partners: willing } : null;
  },
});

/**
 * Builds the context (own id, peers) of a partner in a multi-node atomic step, whose rule receives
 * only the initiator's.
 */
const partnerContext = (context: Context, self: NodeId): Surroundings => {
  const sameRole = Object.values(context.nodes).find((ids) => ids.includes(self)) ?? [];
  return { ...context, self, peers: sameRole.filter((peer) => peer !== self) } as Surroundings;
};

const TAG = "Count";

/**
 * Adds a role whose step counter would overflow its schema one step beyond the scenario's limit.
 * @param limit the total number of steps allowed for the role's two nodes.
 */
const withMeter = (model: Model, limit: number): Model => {
  const { vocabulary, rules, initial, scenarios } = model;
  const scenario = scenarios[SCENARIO]!;
  const meter = { state: S.Struct({ steps: int(0, limit) }), timers: { [TAG]: {} } };
  return {
    ...model,
    vocabulary: { ...vocabulary, roles: { ...vocabulary.roles, meter } },
    population: (parameters) => ({ ...model.population(parameters), meter: 2 }),
    initial: { ...initial, meter: () => [become<object>({ steps: 0 })] },
    rules: {
      ...rules,
      meter: { [TAG]: (node) => become<object>({ steps: (node as { steps: number }).steps + 1 }) },
    },
    scenarios: {
      [SCENARIO]: { ...scenario, limits: { ...scenario.limits, [TAG]: limit } },
    },
  };
};
