/** Laws that compare the search with the naive adversary, and with itself in another layout. */
import { strict as assert } from "node:assert";
import { check } from "../../checks/analyses/check/check.ts";
import { type CheckOptions, type CheckReport, replay } from "../../checks/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import { exploreNaively } from "../naive/adversary.ts";
import { TooMuchWork } from "../naive/closure.ts";
import type { InboxOrder } from "../naive/system.ts";
import { law, Skipped } from "./law.ts";
import {
  KINDS,
  type Layout,
  randomLayout,
  randomTraitors,
  traitorModelOf,
  type TraitorSpec,
} from "./traitor-models.ts";

const WORK = 12_000;
const MAX_STATES = 20_000;

type Statuses = Readonly<Record<string, string>>;

const naively = (model: Model, options: { inboxOrder?: InboxOrder; copies?: number } = {}) => {
  try {
    return exploreNaively(model, { work: WORK, copies: 3, ...options });
  } catch (error) {
    throw error instanceof TooMuchWork ? new Skipped() : error;
  }
};

/** Checks a model, and asserts that it is valid and that a counterexample replays from its JSON. */
const checked = async (model: Model, options: CheckOptions): Promise<CheckReport> => {
  const report = await check(model, { maxStates: MAX_STATES, ...options });
  assert.equal(report.problem?.message, undefined);
  if (report.stopped !== null) throw new Skipped();
  if (report.counterexample !== null) {
    const trace = JSON.parse(JSON.stringify(report)) as Parameters<typeof replay>[1];
    assert.equal(replay(model, trace).outcome, "violates");
  }
  return report;
};

const statusesOf = ({ properties }: CheckReport): Statuses =>
  Object.fromEntries(properties.map(({ name, status }) => [name, status]));

const names = ({ assumed = [] }: CheckReport, ...kinds: readonly string[]): boolean =>
  assumed.some(({ kind }) => kinds.includes(kind));

/** Whether some run shows the status, so that it stays if there are more runs. */
const isShown = (status: string | undefined) => status === "violated" || status === "met";
const isPassing = (status: string | undefined) => status === "holds" || status === "met";

const only = (model: Model, wanted: readonly string[]): Model => ({
  ...model,
  properties: Object.fromEntries(wanted.map((name) => [name, model.properties[name]!])),
});

/** Asserts that a report has the statuses of the naive adversary. */
const expectNaiveStatuses = (
  model: Model,
  report: CheckReport,
  known: ReturnType<typeof naively>,
): void => {
  const found = statusesOf(report);
  const hasMore = Object.keys(found).some(
    (name) => isShown(found[name]) && !isShown(known.statuses[name]),
  );
  const { statuses } = hasMore && known.isCut ? naively(model, { copies: 8 }) : known;

  const isExcused = (name: string) =>
    names(report, "few-copies") &&
    ["holds", "not-met"].includes(found[name]!) &&
    isShown(statuses[name]);
  const differences = Object.keys(model.properties)
    .filter((name) => found[name] !== statuses[name] && !isExcused(name))
    .map(
      (name) =>
        `${name}: ${found[name]} for ${report.method}, but ${statuses[name]} for the naive adversary`,
    );
  assert.deepEqual(differences, []);
  assert.equal(report.verdict === "violated", Object.values(found).includes("violated"));
  if (Object.values(found).includes("not-met"))
    assert.notEqual(report.verdict, "holds-within-bounds");
};

const equalsNaive = async (spec: TraitorSpec): Promise<readonly string[]> => {
  const model = traitorModelOf(spec);
  const naive = naively(model);
  const inAnyOrder =
    spec.inRounds && spec.inboxOrder === null ? naively(model, { inboxOrder: "any" }) : naive;
  expectNaiveStatuses(model, await checked(model, { goOn: true }), naive);

  // A check that ends in a pass takes other paths than one that goes on after a violation.
  const all = Object.keys(model.properties);
  const passing = all.filter((name) => isPassing(naive.statuses[name]));
  const fragile = passing.filter((name) => !isPassing(inAnyOrder.statuses[name]));
  const passes = only(model, fragile.length > 0 ? fragile.slice(0, 1) : passing);
  if (passing.length > 0 && !naive.isCut) {
    const report = await checked(passes, {});
    expectNaiveStatuses(passes, report, naive);
    if (fragile.length > 0 && report.verdict === "holds-within-bounds")
      assert.ok(names(report, "inbox-order"), `${fragile[0]} passes only in the fixed order`);
  }

  const broken = all.findLast(
    (name) => model.properties[name]!.kind === "always" && naive.statuses[name] === "violated",
  );
  if (spec.inRounds && spec.inboxOrder !== "any" && broken !== undefined) {
    const fails = only(model, [broken]);
    expectNaiveStatuses(fails, await checked(fails, { method: "abstraction" }), naive);
  }

  return [
    ...all.map((name) => `${model.properties[name]!.kind} ${naive.statuses[name]}`),
    ...(spec.inboxOrder === null ? [] : [`${spec.inboxOrder} order`]),
    ...(fragile.length > 0 ? ["depends on the order"] : []),
    ...(naive.isCut ? ["multiplied messages"] : []),
  ];
};

const outcomesOf = (kinds: readonly string[]) =>
  kinds.flatMap((kind) =>
    (kind === "sometimes" ? ["met", "not-met"] : ["holds", "violated"]).map(
      (status) => `${kind} ${status}`,
    ),
  );

const inRounds = law({
  name: "naive-in-rounds",
  statement: "in rounds, the search equals a traitor that sends any sequence of messages",
  draw: (prng) => randomTraitors(prng, true),
  test: equalsNaive,
  covers: [
    ...outcomesOf(KINDS),
    "fixed order",
    "any order",
    "depends on the order",
    "multiplied messages",
  ],
  quickModels: 24,
});

const withoutRounds = law({
  name: "naive-without-rounds",
  statement: "without rounds, the search equals a traitor that sends any sequence of messages",
  draw: (prng) => randomTraitors(prng, false),
  test: equalsNaive,
  covers: outcomesOf(["always", "alwaysStep", "sometimes", "atQuiescence", "noDeadlock"]),
  quickModels: 15,
});

/**
 * Whether a property only asks that a goal can be reached, and passes in both layouts if inboxes
 * are read in every order. Its pass then needs no assumption, although one fixed order misses the goal.
 */
const isReachedInAnyOrder = async (spec: TraitorSpec, layout: Layout, name: string) => {
  const inAnyOrder = { ...spec, inboxOrder: "any" } as const;
  for (const model of [traitorModelOf(inAnyOrder), traitorModelOf(inAnyOrder, layout)]) {
    if (model.properties[name]!.kind !== "alwaysPossible") return false;
    if (!isPassing(statusesOf(await checked(only(model, [name]), {}))[name])) return false;
  }
  return true;
};

const declarations = law({
  name: "order-of-declarations",
  statement: "reordering declarations changes no verdict, unless the pass names an order",
  draw: (prng) => {
    const drawn = randomTraitors(prng, prng.chance(0.85));
    // A scenario that states the fixed order has accepted that it matters.
    const spec = drawn.inboxOrder === "fixed" ? { ...drawn, inboxOrder: null } : drawn;
    return { spec, layout: randomLayout(prng, spec) };
  },
  test: async ({ spec, layout }) => {
    const models = [traitorModelOf(spec), traitorModelOf(spec, layout)] as const;
    const options = { goOn: true, maxStates: 2_000 };
    const one = statusesOf(await checked(models[0], options));
    const other = statusesOf(await checked(models[1], options));
    const changed = Object.keys(one).filter((name) => one[name] !== other[name]);
    if (!spec.inRounds) assert.deepEqual(changed, []);

    const excuses = spec.inboxOrder === "any" ? ["turn-order"] : ["inbox-order", "turn-order"];
    const labels = [changed.length === 0 ? "same statuses" : "other statuses"];
    for (const name of changed) {
      assert.ok(
        isPassing(one[name]) !== isPassing(other[name]),
        `${name} is ${one[name]} or ${other[name]}`,
      );
      const report = await checked(only(models[isPassing(one[name]) ? 0 : 1], [name]), {});
      // A witness that one order meets is met, and the other order hides no failure.
      if (report.verdict === "vacuous" || statusesOf(report)[name] === "met") continue;
      assert.equal(report.verdict, "holds-within-bounds");
      assert.ok(
        names(report, ...excuses) || (await isReachedInAnyOrder(spec, layout, name)),
        `${name} is ${one[name]} or ${other[name]}, and its pass names no order`,
      );
      labels.push(...excuses.filter((kind) => names(report, kind)));
    }
    return labels;
  },
  covers: ["same statuses", "inbox-order", "turn-order"],
  quickModels: 26,
});

export const OF_ADVERSARY = [inRounds, withoutRounds, declarations];
