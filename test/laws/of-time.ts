/** Metamorphic laws of time and of connections that break. */
import { strict as assert } from "node:assert";
import { type CheckReport, replay, simulate } from "../../checks/index.ts";
import { become, type Model, type Recorder } from "../../models/language/protocol.ts";
import { compareLiveness } from "../fuzz/liveness/compare.ts";
import { nodesOf, SCENARIO } from "../fuzz/names.ts";
import { withObsolete } from "../fuzz/obsolete.ts";
import type { Recipe } from "../fuzz/recipe.ts";
import { explore } from "../fuzz/reference.ts";
import { systemOf } from "../fuzz/semantics.ts";
import { addsVacuity, assumptionsOf, ONLY_OBSOLETE_STEPS } from "./claims.ts";
import { type Law, law } from "./law.ts";
import { comparedWithReduce } from "./of-reductions.ts";
import {
  checked,
  expectSame,
  expectSameStatuses,
  expectStillViolated,
  MAX_STATES,
  reference as referenceWith,
  replayed,
  statusesOf,
} from "./outcome.ts";
import {
  randomStabilisingSpec,
  randomTimedSpec,
  timedModelOf,
  type TimedSpec,
} from "./timed-models.ts";

/** The baseline is small, since a related model often has several times as many states. */
const reference = (model: Model) => referenceWith(model, { maxStates: MAX_STATES / 3 });

const VERDICTS = ["violated", "holds-within-bounds"];
const isTimed = ({ time }: Recipe): boolean => time !== undefined;
/** Whether the search may skip instants: no traitor can act in them, nor a joint step. */
const mayJump = (recipe: Recipe): boolean =>
  isTimed(recipe) && recipe.traitors + recipe.joint.length === 0 && !recipe.lossy;

const unitSteps = law({
  name: "unit-steps",
  statement: "time that jumps gives the verdicts of time that passes one unit at a time",
  draw: (prng) => ({ ...randomTimedSpec(prng, mayJump), goals: [] }),
  test: async (spec) => {
    const model = timedModelOf(spec);
    const jumping = await reference(model);
    if (jumping === null) return null;
    const { properties, scenarios } = model;
    const scenario = scenarios[SCENARIO]!;
    const observed = [...Object.values(properties), ...(scenario.within ? [scenario.within] : [])];
    const system = systemOf(model, scenario, observed);
    const plain = explore(system, properties, scenario, { cap: 4 * MAX_STATES, goOn: true });
    if (plain === null) return null;
    assert.deepEqual(
      statusesOf(jumping),
      Object.entries(plain.properties).map(([name, status]) => `${name} ${status.split(" ")[0]}`),
    );
    const fired = jumping.rules.filter((rule) => rule.fired).map(({ rule }) => rule);
    assert.deepEqual(fired.toSorted(), plain.fired);
    assert.ok(jumping.states <= plain.states);
    return [plain.verdict, ...(jumping.states < plain.states ? ["skips"] : [])];
  },
  covers: [...VERDICTS, "skips"],
  quickModels: 12,
});

const fairTime = law({
  name: "fair-time",
  statement: "liveness with time that jumps is that of a brute-force check in single units",
  draw: (prng) => ({ ...randomTimedSpec(prng), properties: [], outOfReach: [] }),
  test: async (spec) => {
    const model = timedModelOf(spec);
    // Outside the comparison, which would report a skipped model as an error of the engine.
    const report = await checked(model);
    const compared = await compareLiveness(model, async () => report);
    assert.deepEqual(compared?.differences ?? [], []);
    return compared && compared.verdicts.map((verdict) => verdict.replace(/^\w+ /, ""));
  },
  covers: ["violated", "holds"],
  quickModels: 12,
});

const summaryOf = (report: CheckReport) => {
  const { verdict, states, generated, depth, counterexample } = report;
  return [verdict, states, generated, depth, counterexample?.length, statusesOf(report)];
};

const scaling = law({
  name: "scaling",
  statement: "scaling all durations and the resolution changes nothing",
  draw: (prng) => ({ spec: randomTimedSpec(prng, isTimed), factor: prng.pick([2, 3, 7]) }),
  test: async ({ spec, factor }) => {
    // A goal may compare a countdown with a constant, which is not scaled.
    if (JSON.stringify(spec.goals).includes('"view":"left"')) return null;
    const plain = await reference(timedModelOf(spec));
    if (plain === null) return null;
    const time = { ...spec.time!, unit: spec.time!.unit * factor };
    assert.deepEqual(summaryOf(await checked(timedModelOf({ ...spec, time }))), summaryOf(plain));
    return [plain.verdict];
  },
  covers: VERDICTS,
  quickModels: 6,
});

/** Gives every role a request that is always enabled, and changes nothing. */
const withIdling = (model: Model): Model => {
  const each = <T>(table: Readonly<Record<string, T>>, map: (one: T) => T): Record<string, T> =>
    Object.fromEntries(Object.entries(table).map(([role, one]) => [role, map(one)]));
  const { vocabulary, rules, history } = model;
  const roles = each(vocabulary.roles, (it) => ({ ...it, requests: { ...it.requests, Idle: {} } }));
  const skipping =
    (record: Recorder): Recorder =>
    (before, event, step) =>
      step.tag === "Idle" ? before : record(before, event, step);
  const record = each(history?.record ?? {}, (it) =>
    typeof it === "function" ? skipping(it) : it,
  );
  return {
    ...model,
    vocabulary: { ...vocabulary, roles },
    rules: each(rules, (table) => ({ ...table, Idle: (node) => become(node) })),
    ...(history && { history: { ...history, record } }),
  };
};

const idling = law({
  name: "idling",
  statement: "a request that changes nothing, but keeps every instant, changes no verdict",
  draw: (prng) => {
    // Such a request is a step in which a node can crash, and it ends a deadlock.
    const spec = randomTimedSpec(prng, (it) => mayJump(it) && !("crashMidStep" in it.faults));
    return { ...spec, properties: spec.properties.filter(({ kind }) => kind !== "noDeadlock") };
  },
  test: async (spec) => {
    const model = timedModelOf(spec);
    const skipping = await reference(model);
    const idle = skipping && (await referenceWith(withIdling(model)));
    if (skipping === null || idle === null) return null;
    return [
      ...expectSameStatuses(idle, skipping),
      ...(idle.states > skipping.states ? ["skips"] : []),
    ];
  },
  covers: [...VERDICTS, "skips"],
  quickModels: 12,
});

/** Whether a property's counterexample is a cycle in which no time passes. */
const isZeno = async (spec: TimedSpec, property: string): Promise<boolean> => {
  const { counterexample } = await checked(timedModelOf(spec), { properties: [property] });
  const cycle = counterexample?.steps.slice(counterexample.loop ?? Infinity) ?? [];
  return cycle.length > 0 && cycle.every(({ action }) => action !== "elapse");
};

/**
 * Asserts that every violation and every witness is still found, and returns their kinds. If the
 * delay changes, a Zeno run is exempt: the message that made it fair may no longer stop time.
 */
const expectIncluded = async (fewer: TimedSpec, more: TimedSpec) => {
  const before = await reference(timedModelOf(fewer));
  if (!before?.properties.some(({ status }) => ["violated", "met"].includes(status))) return null;
  const after = await checked(timedModelOf(more));
  assert.equal(after.problem, null);
  for (const [at, { name, status }] of before.properties.entries())
    if (status === "met") assert.notEqual(after.properties[at]!.status, "not-met", name);
  if (fewer.time === more.time) return expectStillViolated(before, after);
  const compared = [];
  for (const [at, one] of before.properties.entries()) {
    const isLost = one.status === "violated" && after.properties[at]!.status === "holds";
    compared.push(isLost && (await isZeno(fewer, one.name)) ? after.properties[at]! : one);
  }
  return expectStillViolated({ ...before, properties: compared }, after);
};

const hasDelay = ({ time }: Recipe): boolean => Boolean(time?.delay);
const hasCountdown = ({ roles }: Recipe): boolean =>
  roles.some(({ memory }) => memory.includes("left"));

const withMore =
  (fault: "drift" | "pause") =>
  (spec: TimedSpec): TimedSpec => {
    const budget = spec.faults[fault] ?? 0;
    const total = typeof budget === "object" ? Object.keys(budget).length : Number(budget);
    return { ...spec, faults: { ...spec.faults, [fault]: total + 1 } };
  };

/** Keeps the roles, since a further one would have connections that its crashes break. */
const withMoreBreaks = (spec: TimedSpec): TimedSpec => {
  const { disconnect: budget = 0 } = spec.faults;
  const disconnect =
    typeof budget === "number"
      ? budget + 1
      : Object.fromEntries(Object.entries(budget).map(([role, times = 0]) => [role, times + 1]));
  return { ...spec, faults: { ...spec.faults, disconnect } };
};

/** Changes that only add runs, each with the models to which it applies. */
const LOOSER: Readonly<
  Record<string, readonly [(recipe: Recipe) => boolean, (spec: TimedSpec) => TimedSpec]>
> = {
  delay: [hasDelay, (it) => ({ ...it, time: { ...it.time!, delay: it.time!.delay! + 1 } })],
  eventually: [hasDelay, (it) => ({ ...it, time: { ...it.time!, isEventual: true } })],
  drift: [isTimed, withMore("drift")],
  pause: [isTimed, withMore("pause")],
  disconnect: [({ faults }) => "disconnect" in faults, withMoreBreaks],
};

const looserTime = law({
  name: "looser-time",
  statement: "a longer or later delay, and more drift, pauses or breaks only add runs",
  draw: (prng) => {
    const change = prng.pick(Object.keys(LOOSER));
    return { change, spec: randomTimedSpec(prng, LOOSER[change]![0]) };
  },
  test: async ({ change, spec }) => {
    const kinds = await expectIncluded(spec, LOOSER[change]![1](spec));
    return kinds && [change, ...kinds];
  },
  covers: ["delay", "drift", "pause"],
  quickModels: 10,
});

const untimed = law({
  name: "untimed",
  statement: "a network without a delay has every run of one with a delay",
  draw: (prng) => randomTimedSpec(prng, (it) => hasDelay(it) && hasCountdown(it)),
  test: (spec) => expectIncluded(spec, { ...spec, time: { ...spec.time!, delay: null } }),
  covers: ["always", "infinitelyOften"],
  quickModels: 6,
});

/** Asserts that what holds without an assumption is not violated in another check. */
const expectNoWrongPass = (passing: CheckReport, other: CheckReport): readonly string[] => {
  if (passing.problem !== null || other.problem !== null) return [];
  const isPlain = assumptionsOf(passing).length === 0;
  return passing.properties.flatMap(({ name, status }, at) => {
    if (status !== "holds" || !isPlain) return status === "violated" ? [status] : [];
    assert.notEqual(other.properties[at]!.status, "violated", name);
    return [status];
  });
};

const finerTime = law({
  name: "finer-time",
  statement: "what holds without an assumption holds at a finer resolution, and at a coarser one",
  draw: (prng) => {
    const spec = randomTimedSpec(prng, (it) => isTimed(it) && hasCountdown(it));
    return { ...spec, time: { ...spec.time!, unit: 2 }, goals: prng.some(spec.goals, 0.3) };
  },
  test: async (spec) => {
    const at = (resolution: number, discrete?: true) =>
      checked(timedModelOf(spec, { resolution, discrete }), { maxStates: 4 * MAX_STATES });
    const coarse = await reference(timedModelOf(spec));
    if (coarse === null) return null;
    const [dense, fine] = [await at(2), await at(1, true)];
    // In discrete time a coarser unit may skip a goal, so liveness is compared only in dense time.
    const safety = coarse.properties.filter(({ name }) => !name.startsWith("liveness-"));
    expectStillViolated({ ...coarse, properties: safety }, fine);
    expectNoWrongPass(await at(1), dense);
    return [...expectNoWrongPass(dense, fine), ...(dense.assumptions ? ["assumes"] : [])];
  },
  covers: ["holds", "violated"],
  quickModels: 10,
});

const limitedTimers = ({ roles, limits }: Recipe): readonly string[] =>
  roles.flatMap(({ deadlines = {} }) => Object.keys(deadlines)).filter((tag) => tag in limits);

/** Whether a counterexample exceeds a limit with a timer that no deadline forces to fire. */
const exceedsFreely = ({ roles, limits }: Recipe, { counterexample }: CheckReport): boolean =>
  (counterexample?.timing?.unlimited ?? []).some((tag) => {
    const fired = counterexample!.steps.filter(({ rule }) => rule?.endsWith(`.${tag}`));
    const free = roles.filter(({ deadlines }) => deadlines?.[tag]?.kind !== "timeout");
    const isFree = free.some(({ name }) => fired.some(({ rule }) => rule === `${name}.${tag}`));
    return isFree && fired.length > limits[tag]!;
  });

const largerLimit = law({
  name: "larger-limit",
  statement: "a larger limit of a timer with a deadline never turns a violation into a plain pass",
  draw: (prng) => {
    const spec = randomTimedSpec(prng, (it) => limitedTimers(it).length > 0);
    const properties = spec.properties.filter(({ kind }) => kind === "always");
    return { ...spec, properties, outOfReach: [], goals: [] };
  },
  test: async (spec) => {
    const more = limitedTimers(spec).map((tag) => [tag, spec.limits[tag]! + 1]);
    const limits = { ...spec.limits, ...Object.fromEntries(more) };
    const fewer = await replayed(timedModelOf(spec));
    // The search without a limit may find a run that the larger limit rightly excludes.
    if (fewer.verdict !== "violated" || exceedsFreely({ ...spec, limits }, fewer)) return null;
    const larger = await replayed(timedModelOf({ ...spec, limits }));
    assert.ok(larger.verdict !== "holds-within-bounds" || larger.assumptions !== undefined);
    return [larger.verdict];
  },
  covers: ["violated"],
  quickModels: 10,
});

const isAlike = ({ roles, down, apart, faults }: Recipe): boolean =>
  nodesOf(roles).length > roles.length &&
  down.length + apart.length === 0 &&
  !JSON.stringify(faults).includes("sides");

const timedSymmetry = law({
  name: "timed-symmetry",
  statement: "symmetry is exact with time and broken connections",
  draw: (prng) => {
    const spec = randomTimedSpec(prng, isAlike);
    return prng.chance(0.7) ? { ...spec, goals: [] } : spec;
  },
  test: async (spec) => {
    const plain = await reference(timedModelOf(spec));
    if (plain === null) return null;
    const reduced = await checked(timedModelOf(spec, { symmetric: true }));
    assert.deepEqual(reduced.vacuity, plain.vacuity);
    if (spec.goals.length === 0)
      assert.equal(reduced.counterexample?.length, plain.counterexample?.length);
    return [...expectSame(reduced, plain), ...(reduced.states < plain.states ? ["smaller"] : [])];
  },
  covers: [...VERDICTS, "smaller"],
  quickModels: 8,
});

const timedReductions = law({
  name: "timed-reductions",
  statement: "reduce and obsolete change no verdict with time and broken connections",
  draw: (prng) => {
    const hasMessages = ({ roles }: Recipe) => roles.some(({ receives }) => receives.length > 0);
    return { ...randomTimedSpec(prng, (it) => it.traitors === 0 && hasMessages(it)), goals: [] };
  },
  test: async (spec) => {
    const model = timedModelOf(spec);
    const plain = await reference(model);
    if (plain === null) return null;
    const labels = expectSame(await checked(model, { reduce: true }), plain);
    // Caps would count a message that is obsolete.
    const lean = Object.keys(spec.caps).length === 0 && withObsolete(model, MAX_STATES / 2);
    const pruned = lean && (await checked(lean));
    if (!pruned || pruned.problem?.rule.startsWith("obsolete.")) return labels;
    if (assumptionsOf(pruned).some((assumption) => assumption.includes("obsolete"))) return labels;
    if (addsVacuity(pruned, plain, ONLY_OBSOLETE_STEPS)) return labels;
    return [...expectSame(pruned, plain), ...(pruned.states < plain.states ? ["smaller"] : [])];
  },
  covers: [...VERDICTS, "smaller"],
  quickModels: 16,
});

const timedPartialOrder = law({
  name: "timed-reduce",
  statement: "with time, a search with reduce has the statuses of the full one, and real traces",
  draw: (prng) => {
    const hasMessages = ({ roles }: Recipe) => roles.some(({ receives }) => receives.length > 0);
    const isWanted = (it: Recipe) => isTimed(it) && hasMessages(it) && !("disconnect" in it.faults);
    const spec = { ...randomTimedSpec(prng, isWanted), goals: [], caps: {} };
    return { spec, more: { ...(prng.chance(0.3) && { discrete: undefined }) } };
  },
  test: ({ spec, more }) => comparedWithReduce(timedModelOf(spec, more)),
  covers: [...VERDICTS, "smaller with deadMessages"],
  quickModels: 16,
});

const timedSimulation = law({
  name: "timed-simulation",
  statement: "with time and broken connections, simulate violates only what check violates",
  draw: (prng) => ({ spec: randomTimedSpec(prng), guided: prng.chance(0.5) }),
  test: async ({ spec, guided }) => {
    const model = timedModelOf(spec);
    const whole = await reference(model);
    if (whole === null) return null;
    const drawn = await simulate(model, {
      guided,
      ...(guided ? { runs: 30 } : { runs: 5, steps: 30 }),
    });
    const { counterexample, property, verdict } = drawn;
    if (counterexample === null) return [verdict];
    assert.equal(whole.properties.find(({ name }) => name === property)!.status, "violated");
    assert.equal(replay(model, { ...drawn, counterexample }).outcome, "violates");
    return [verdict];
  },
  covers: ["violated", "nothing-found"],
  quickModels: 6,
});

/** The same law, for models whose properties observe `timely`. */
const stabilising = <Spec>(base: Law<Spec>, draw: Law<Spec>["draw"]): Law<Spec> => ({
  ...base,
  name: `${base.name}-timely`,
  statement: `${base.statement}, if properties see the network stabilise`,
  draw,
  covers: ["violated"],
  quickModels: 14,
});

export const OF_TIME = [
  unitSteps,
  fairTime,
  scaling,
  idling,
  looserTime,
  untimed,
  finerTime,
  largerLimit,
  timedSymmetry,
  timedReductions,
  timedPartialOrder,
  timedSimulation,
  stabilising(fairTime, (prng) => ({
    ...randomStabilisingSpec(prng),
    properties: [],
    outOfReach: [],
  })),
  stabilising(timedSymmetry, (prng) => randomStabilisingSpec(prng, isAlike)),
  stabilising(timedPartialOrder, (prng) => {
    const spec = randomStabilisingSpec(prng, (it) => hasDelay(it) && !("disconnect" in it.faults));
    return { spec: { ...spec, goals: [], caps: {} }, more: {} };
  }),
  stabilising(timedSimulation, (prng) => ({
    spec: randomStabilisingSpec(prng),
    guided: prng.chance(0.5),
  })),
];
