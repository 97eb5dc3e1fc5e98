/**
 * A brute-force oracle for counterexample minimisation: runs all action sequences of one length in
 * the interpreter, and computes the cost of each that violates the property.
 */
import { combinations } from "../../../checks/base/combinatorics.ts";
import { eventOf } from "../../../checks/semantics/traces/counterexample.ts";
import { Interpreter } from "../../../checks/semantics/interpreter/interpreter.ts";
import {
  Impossible,
  type ActionResult,
  type GlobalState,
} from "../../../checks/semantics/interpreter/world.ts";
import { isFault, type Action } from "../../../checks/semantics/actions.ts";
import type { Counterexample, Json } from "../../../checks/index.ts";
import { initialOutcomes, startFilterOf } from "../../../checks/model/initial.ts";
import { instanceOf, type Choice, type Instance } from "../../../checks/model/instance.ts";
import {
  propertiesOf,
  readsHistory,
  type CheckedProperty,
} from "../../../checks/model/properties/checked-property.ts";
import { settles } from "../../../checks/model/properties/evaluate.ts";
import { toJson } from "../../../checks/model/schema/to-json.ts";
import type { Model } from "../../../models/language/protocol.ts";

export type Cost = readonly number[];

/** A trace's cost: its numbers of faults, nodes, distinct values and context switches. */
export const costOf = ({ steps, faults, initial }: Counterexample): Cost =>
  costOfSteps(
    steps.map(({ node, message, partners }) => ({
      node,
      partners: partners.map((partner) => partner.node),
      payload: message?.payload ?? null,
    })),
    faults,
    Object.keys(initial),
  );

/** Computes the cost without building a trace, which takes much longer. */
const costOfActions = (interpreter: Interpreter, actions: readonly Action[]): Cost =>
  costOfSteps(
    actions.map((action) => ({
      node: interpreter.instance.nodes[action.node]?.id ?? null,
      partners: partnersOf(interpreter, action),
      payload: toJson(eventOf(interpreter, action)?.payload ?? null),
    })),
    actions.filter(isFault).length,
    interpreter.instance.nodes.map(({ id }) => id),
  );

const partnersOf = ({ instance }: Interpreter, { kind, subject }: Action): readonly string[] =>
  kind === "joint"
    ? instance.joint[subject]!.partners.map((partner) => instance.nodes[partner]!.id)
    : [];

interface StepSummary {
  readonly node: string | null;
  readonly partners: readonly string[];
  readonly payload: Json;
}

const costOfSteps = (
  summaries: readonly StepSummary[],
  faults: number,
  ids: readonly string[],
): Cost => {
  const names = new Set(ids.map((id) => JSON.stringify(id)));
  const values = summaries.flatMap(({ payload }) => scalarsOf(payload));
  return [
    faults,
    new Set(
      summaries.flatMap(({ node, partners }) => [...(node === null ? [] : [node]), ...partners]),
    ).size,
    new Set(values.filter((value) => !names.has(value))).size,
    summaries.filter(({ node }, at) => at > 0 && node !== summaries[at - 1]!.node).length,
  ];
};

const scalarsOf = (value: Json): readonly string[] => {
  if (value === null) return [];
  if (typeof value !== "object") return [JSON.stringify(value)];
  return Object.values(value).flatMap(scalarsOf);
};

const compare = (a: Cost, b: Cost): number =>
  a.map((cost, at) => cost - b[at]!).find((difference) => difference !== 0) ?? 0;

export interface Query extends Choice {
  readonly property: string;
  readonly length: number;
  /** All checked properties, which determine whether the history variable is part of the state. */
  readonly checked?: readonly string[];
  /** The maximum number of states to visit. */
  readonly maxStates?: number;
}

export interface Minimum {
  readonly best: Cost | null;
  /** The number of paths that violate the property or reach its `sometimes` goal. */
  readonly found: number;
}

/**
 * Returns the minimal cost of the paths that violate the property or reach its `sometimes` goal;
 * null if there are too many.
 */
export const bruteForce = (model: Model, query: Query): Minimum | null => {
  const { property, length, checked, maxStates = Infinity, ...choice } = query;
  const instance = instanceOf(model, choice);
  const claims = propertiesOf(instance, checked, false);
  const claim = claims.find(({ name }) => name === property)!;
  const trial: Trial = {
    claim,
    interpreter: new Interpreter(instance, readsHistory(instance, claims)),
    left: maxStates,
  };
  let best: Cost | null = null;
  let found = 0;
  for (const outcomes of startsOf(instance))
    for (const actions of settling(trial, trial.interpreter.start(outcomes), length)) {
      if (actions === null) return null;
      found++;
      const cost = costOfActions(trial.interpreter, actions);
      if (best === null || compare(cost, best) < 0) best = cost;
    }
  return { best, found };
};

function* startsOf(instance: Instance) {
  const choices = initialOutcomes(instance);
  yield* combinations(choices).filter(startFilterOf(instance));
}

interface Trial {
  readonly claim: CheckedProperty;
  readonly interpreter: Interpreter;
  left: number;
}

/**
 * Yields the action sequences that violate the property or reach its `sometimes` goal; null at the
 * state limit.
 */
function* settling(
  trial: Trial,
  world: GlobalState,
  length: number,
  before?: GlobalState,
): Generator<readonly Action[] | null> {
  const { interpreter, claim } = trial;
  const isInside = isWithin(interpreter, world);
  if (length === 0) {
    const snapshot = interpreter.snapshot(world);
    const earlier = before && interpreter.snapshot(before);
    const isChecked = isInside || ["always", "alwaysStep"].includes(claim.definition.kind);
    if (isChecked && settles(snapshot, claim, earlier)) yield [];
    return;
  }
  if (!isInside) return;
  for (const { action, next } of movesIn(interpreter, world)) {
    if (--trial.left < 0) return yield null;
    for (const rest of settling(trial, next, length - 1, world))
      yield rest === null ? null : [action, ...rest];
  }
}

/** Whether a state satisfies the scenario's state constraint, so that it is expanded. */
const isWithin = (interpreter: Interpreter, world: GlobalState): boolean => {
  const { within, caps: { inFlight = Infinity, copies = Infinity } = {} } =
    interpreter.instance.scenario;
  const inboxes = world.inboxes.map((inbox) => [...inbox]);
  const counts = inboxes.flatMap((inbox) =>
    inbox.map((message) => inbox.filter((other) => other === message).length),
  );
  if (inboxes.flat().length > inFlight || counts.some((count) => count > copies)) return false;
  return (
    within === undefined || !settles(interpreter.snapshot(world), alwaysWithin(within), undefined)
  );
};

const alwaysWithin = (
  within: Pick<CheckedProperty["definition"], "observation" | "holds">,
): CheckedProperty => ({
  name: "within",
  definition: { kind: "always", observation: within.observation, holds: within.holds },
  outOfReach: false,
  decides: false,
});

function* movesIn(
  interpreter: Interpreter,
  world: GlobalState,
): Generator<{ readonly action: Action; readonly next: GlobalState }> {
  for (const action of candidates(interpreter, world)) {
    const taken = after(interpreter, world, action);
    if (taken === null) continue;
    yield { action, next: taken.world };
    if (!mayCrashIn(interpreter, action)) continue;
    for (let leaving = 0; leaving < 2 ** taken.sends.length; leaving++) {
      const crashing = { ...action, leaving };
      const stopped = after(interpreter, world, crashing);
      // Whether a mid-step crash is enabled does not depend on which messages it lets out.
      if (stopped === null) break;
      yield { action: crashing, next: stopped.world };
    }
  }
}

/** Actions during which a node can crash. */
const OF_RULES: ReadonlySet<string> = new Set(["deliver", "timer", "request", "restart"]);

const mayCrashIn = ({ instance }: Interpreter, { kind, node }: Action): boolean =>
  OF_RULES.has(kind) && instance.nodes[node]!.faults.crashMidStep >= 0;

/** Lists all candidate actions in a state, most of which are not enabled. */
const candidates = ({ instance }: Interpreter, world: GlobalState): readonly Action[] => [
  ...instance.nodes.flatMap(({ index, inputs }) => [
    ...[...new Set(world.inboxes[index])].flatMap((subject) =>
      (["deliver", "discard", "drop", "duplicate"] as const).map((kind) => ({
        kind,
        node: index,
        subject,
      })),
    ),
    ...inputs.flatMap(({ kind }, subject) => [
      { kind, node: index, subject },
      ...(kind === "timer" ? [{ kind: "suspect" as const, node: index, subject }] : []),
    ]),
    { kind: "crash" as const, node: index, subject: 0 },
    { kind: "power-loss" as const, node: index, subject: 0 },
  ]),
  ...instance.joint.map(({ node }, subject) => ({ kind: "joint" as const, node, subject })),
  ...instance.partitions.map(({ kind }, subject) => ({ kind, node: -1, subject })),
  { kind: "heal", node: -1, subject: 0 },
];

const after = (
  interpreter: Interpreter,
  world: GlobalState,
  action: Action,
): ActionResult | null => {
  try {
    return interpreter.take(world, action);
  } catch (error) {
    if (error instanceof Impossible) return null;
    throw error;
  }
};
