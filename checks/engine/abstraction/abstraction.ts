/**
 * Proves the safety properties of a synchronous model on an over-approximation of its runs
 * (`abstract-rounds.ts`), which has far fewer states than the model.
 *
 * This is sound because the abstraction contains every real run, so a pass needs no assumption. It
 * contains other runs too. A violation or an error in it therefore proves nothing, and the caller
 * falls back to a search. For the same reason, a witness counts only if a real run meets it.
 */
import { Interrupted, InvalidModel, OutOfMemory } from "../../base/errors.ts";
import type { Platform } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import type { Instance } from "../../model/instance.ts";
import { KINDS } from "../../model/kinds.ts";
import {
  type CheckedProperty,
  isViolation,
  isWitness,
  propertyScope,
} from "../../model/properties/checked-property.ts";
import { settles } from "../../model/properties/evaluate.ts";
import type { CheckReport } from "../../results/report.ts";
import { MAX_ROUNDS, RoundRun } from "../../semantics/rounds/run.ts";
import { StatePredicate } from "../evaluation/state-predicate.ts";
import { runMetered } from "../memos/work-meter.ts";
import type { SearchLimits } from "../search/limits.ts";
import type { SearchRunOptions } from "../search/settings.ts";
import { startsOf } from "../states/starts.ts";
import type { Tables } from "../states/tables.ts";
import { type AbstractLevel, AbstractRounds, type AbstractVisit } from "./abstract-rounds.ts";

/**
 * The statistics of a proof by abstraction. The properties hold if `stopped` is null; otherwise a
 * limit has ended the proof early. `depth` counts rounds, and `generated` counts turns of nodes.
 */
export type Abstraction = Pick<
  CheckReport,
  "states" | "initial" | "generated" | "depth" | "seconds" | "stopped"
>;

type Counts = { -readonly [Name in "states" | "initial" | "generated" | "depth"]: number };

/** Returns why an instance has no abstraction, or null if it has one. */
export const whyNotAbstractable = ({ model, scenario, scenarioName, inRounds }: Instance) => {
  if (!inRounds) return `${model.name} does not run in synchronous rounds`;
  if (scenario.inboxOrder === "any")
    return `the scenario ${scenarioName} has inboxOrder: "any", which an abstraction cannot apply`;
  return scenario.within === undefined
    ? null
    : `the scenario ${scenarioName} has a state constraint, which an abstraction cannot apply`;
};

/**
 * Tries to prove the properties on an over-approximation of the model's runs. Returns statistics if
 * that succeeds or stops at a limit. Returns null if the proof fails, so that a search must decide.
 */
export const proveByAbstraction = async (
  tables: Tables,
  properties: readonly CheckedProperty[],
  { maxStates, maxMemory, timeout }: Omit<SearchLimits, "maxDepth">,
  host: Platform,
  { signal, onProgress }: SearchRunOptions = {},
): Promise<Abstraction | null> => {
  const counts = { states: 0, initial: 0, generated: 0, depth: 0 };
  const onPause = (seconds: number): void =>
    onProgress?.({ ...counts, frontier: 0, seconds, memory: host.memory() });
  const pacer = new Pacer(host, { timeout, maxMemory, signal, onPause });
  let stopped: CheckReport["stopped"] = null;
  const pollLimits = (mustSample = false): boolean => {
    stopped ??= counts.states > maxStates ? "states" : pacer.exhausted(mustSample);
    return stopped !== null;
  };
  const meter = { isOver: pollLimits, work: 0 };

  const conditions = checkConditions(tables, properties, counts);
  /**
   * Runs the proof for one time slice. Returns whether it has succeeded, or null if it is
   * unfinished.
   */
  const runSlice = (): boolean | null => {
    do {
      const { done, value } = conditions.next();
      if (done === true) return true;
      if (!value) return false;
    } while (counts.states <= maxStates && !pacer.pollSliceEnd());
    return null;
  };

  try {
    while (!pollLimits(true)) {
      const isProved = runMetered(meter, runSlice);
      if (isProved === false) return null;
      if (isProved === true) break;
      if (await pacer.yieldAndCheckStop()) stopped = pacer.stopped;
    }
  } catch (error) {
    // A rule may have failed in a state that only the abstraction reaches, so a search must decide.
    if (error instanceof InvalidModel) return null;
    if (error instanceof OutOfMemory) stopped = "memory";
    else if (!(error instanceof Interrupted)) throw error;
  }
  return { ...counts, seconds: pacer.seconds, stopped };
};

/**
 * Checks the conditions of the proof one at a time, and yields whether each is true. The proof
 * succeeds if all are. It yields about once for each state, so that the caller can pause or stop.
 */
function* checkConditions(tables: Tables, properties: readonly CheckedProperty[], counts: Counts) {
  yield properties.every((property) => ["state", "final"].includes(propertyScope(property)));

  const violations = properties
    .filter(isViolation)
    .map((property) => violationTest(tables, property));
  for (const visit of exploreAbstraction(tables, counts))
    yield counts.depth <= MAX_ROUNDS && !violations.some((isViolated) => isViolated(visit));

  // The abstraction keeps messages outside the nodes' inboxes, so `inboxEmpty` is always true in
  // its states. The proof is therefore void if a property has read it.
  yield !tables.observed.dependsOnInbox;
  yield* findWitnesses(tables, properties.filter(isWitness));
  tables.steps.rerunSample();
}

const violationTest = (tables: Tables, { name, definition }: CheckedProperty) => {
  const { scope, isWitness: isGoal } = KINDS[definition.kind];
  const predicate = new StatePredicate(tables, `property ${name}`, definition);
  return ({ columns, isFinal }: AbstractVisit): boolean =>
    (scope === "state" || isFinal) && predicate.holds(columns) === isGoal;
};

function* exploreAbstraction(tables: Tables, counts: Counts): Generator<AbstractVisit> {
  const rounds = new AbstractRounds(tables);
  let level: AbstractLevel = new Map();
  for (const start of startsOf(tables)) {
    yield { columns: rounds.addStart(level, start), isFinal: false };
    counts.initial = level.size;
    counts.states = level.size;
  }

  while (level.size > 0) {
    const round = counts.depth++;
    const before = counts.states;
    const next: AbstractLevel = new Map();
    for (const state of level.values())
      for (const visit of rounds.play(state, round, next)) {
        counts.states = before + next.size;
        counts.generated++;
        yield visit;
      }
    level = next;
  }
}

/**
 * Looks for a real run that reaches the goal of each `sometimes` property, since a run of the
 * over-approximation may not exist in the model. It tries only runs in which traitors send nothing.
 * Yields true after each step, so that the caller can pause, and finally false if some goal was not
 * reached.
 */
function* findWitnesses(tables: Tables, witnesses: readonly CheckedProperty[]): Generator<boolean> {
  let unmet = witnesses;
  for (const { traitors, outcomes } of startsOf(tables)) {
    const run = new RoundRun(tables.instance, { traitors, outcomes, said: [] });
    for (let turns = 0; unmet.length > 0 && !run.hasEnded; turns++) {
      const { snapshot } = run.run(turns);
      unmet = unmet.filter((witness) => !settles(snapshot, witness));
      yield true;
    }
    if (unmet.length === 0) return;
  }
  yield false;
}
