/**
 * Finds the goals of a predicate that is not stated over facts, by calling it. A run can be
 * truncated at its violation, so a goal constrains the values observed in the final state.
 */
import type { Observed } from "../../../../models/language/protocol.ts";
import { range } from "../../../base/collections.ts";
import { combinations } from "../../../base/combinatorics.ts";
import { attempt, InvalidModel, notDeterministic } from "../../../base/errors.ts";
import {
  ignoresListOrder,
  withoutShortCircuits,
} from "../../../model/functions/syntax/list-order.ts";
import { evaluateOnce, type ObserveFunction } from "../../../model/observed.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import { type Assumption, assume } from "../../../results/assumptions.ts";
import { NoGoals } from "./described-system.ts";
import type { AtomCondition, GoalContext, ObservedInput, ValueCube } from "./goal-context.ts";
import type { HistoryValues } from "./history-values.ts";
import { MultisetTable } from "./multiset-table.ts";
import { changesOfNode, valuesOfNode } from "./node-values.ts";
import {
  cubesByQuantifiers,
  type InputReader,
  readerOfTuple,
  sampleTuples,
  SEARCH_METHODS,
} from "./quantifiers.ts";
import { cubesByTable, tupleCount } from "./truth-table.ts";

/** Up to this many tuples, a truth table is quicker than loading the parser for lazy evaluation. */
const SMALL_TABLE = 10_000;
/**
 * Up to this many combinations of observed values, a predicate is tried on them all, if evaluating
 * its quantifiers lazily would add an assumption to the verdict.
 */
const CHEAP_TABLE = 500_000;
const MAX_TABLE = 2_000_000;
const MAX_GOALS = 50_000;

/** Thrown when a predicate first reads the history, whose values are costly to list. */
class HistoryNeeded extends Error {}

type GivenProperty = Pick<CheckedProperty, "name" | "definition" | "decides">;

export class PredicateGoals {
  /** The unverified assumptions of the goals, as phrases that continue "assuming that". */
  readonly assumptions = new Set<Assumption>();
  readonly #context: GoalContext;
  readonly #property: GivenProperty;
  readonly #violating: boolean | null;

  /**
   * @param violating the predicate's result that the goals must cover: false for an invariant, true
   * for a witness. With null, they cover only the calls that throw.
   */
  constructor(context: GoalContext, property: GivenProperty, violating: boolean | null) {
    this.#violating = violating;
    this.#context = context;
    this.#property = property;
  }

  /** @throws NoGoals, InvalidModel */
  find(history: HistoryValues): AtomCondition {
    const { nodes, facts } = this.#context;
    const { kind, observation } = this.#property.definition;
    const observed = nodes.flatMap(({ node: { role } }, at) => {
      const observe = observation[role] as ObserveFunction | undefined;
      return observe === undefined
        ? []
        : [{ at, role, values: valuesOfNode(this.#context, at, observe) }];
    });
    const failures = observed.flatMap(({ at, values: { failing } }) =>
      failing.length === 0 ? [] : [[facts.fact(at, "visits", failing)]],
    );
    const inputs = observed.map(({ at, role, values }) =>
      values.asInput(role, (vertices) => [[facts.fact(at, "ends", vertices)]]),
    );

    try {
      if (kind !== "alwaysStep") return [...failures, ...this.#goalsOver(inputs)];
      const ofNodes = observed.flatMap(({ at, values }, mover) =>
        this.#goalsOver(inputs.with(mover, changesOfNode(this.#context, at, values)), mover),
      );
      // A step that changes only the history is tested too.
      return [
        ...failures,
        ...ofNodes,
        ...("history" in observation ? this.#goalsOver(inputs) : []),
      ];
    } catch (error) {
      if (!(error instanceof HistoryNeeded)) throw error;
    }

    if (kind === "alwaysStep") throw new NoGoals("compares the history before and after a step");
    const { input, failing } = history.observedBy(
      observation["history"] as ObserveFunction,
      (value) => this.#isViolatedBy(value),
      kind === "always" && this.#property.decides,
    );
    return [...failures, ...failing, ...this.#goalsOver([...inputs, input])];
  }

  /** Whether the predicate rejects an observed history without reading any node. */
  #isViolatedBy(history: Observed): boolean {
    const { name, definition } = this.#property;
    const seen = { history };
    let readsNodes = false;
    for (const role of Object.keys(definition.observation))
      if (role !== "history")
        Object.defineProperty(seen, role, {
          enumerable: true,
          get: () => void (readsNodes = true),
        });
    const holds = () => definition.holds(Object.freeze(seen));
    const result = attempt(() => evaluateOnce(holds, [], `property ${name}`));
    return !readsNodes && result === this.#violating;
  }

  /** @param mover for `alwaysStep`, the input of the node that steps. Every goal includes it. */
  #goalsOver(inputs: readonly ObservedInput[], mover = -1): AtomCondition {
    const goals = [];
    for (const conditions of this.#violationsOver(inputs, mover)) {
      this.#context.poll();
      for (const parts of combinations(conditions))
        if (goals.push(parts.flat()) > MAX_GOALS)
          throw new NoGoals("can be violated in too many ways");
    }
    return goals;
  }

  /** Lists the ways to violate the property, each as conditions that then hold together. */
  *#violationsOver(
    inputs: readonly ObservedInput[],
    mover: number,
  ): Generator<readonly AtomCondition[]> {
    const anyValueOf = ({ values, conditionOf }: ObservedInput) =>
      conditionOf(range(values.length));
    const cubes = this.#cubesOver(inputs);
    if (cubes === null)
      for (const conditions of this.#multisetsOver(inputs).violations())
        yield mover < 0 ? conditions : [...conditions, anyValueOf(inputs[mover]!)];
    else
      for (const cube of cubes)
        yield inputs.flatMap((input, at) => {
          if (cube[at] !== null) return [input.conditionOf(cube[at]!)];
          return at === mover ? [anyValueOf(input)] : [];
        });
  }

  /** @throws NoGoals if the order of the nodes may matter, or there are too many multisets. */
  #multisetsOver(inputs: readonly ObservedInput[]): MultisetTable {
    const { definition } = this.#property;
    const violates = this.#testOver(inputs, withoutShortCircuits);
    const table = new MultisetTable(this.#context, inputs, (tuple) =>
      violates(readerOfTuple(tuple)),
    );

    const itemsOf = (role: string) => {
      const members = inputs.filter(({ name }) => name === role);
      return members.length < 2 ? null : members.flatMap(({ values }) => values.flat());
    };
    const lists = new Map(Object.keys(definition.observation).map((key) => [key, itemsOf(key)]));
    // The source text is not trusted alone: Node calls the predicate on tuples in random orders.
    const reallyViolates = this.#testOver(inputs);
    const agreesWithNode = (): boolean =>
      sampleTuples(inputs.map(({ values }) => values.length)).every(
        (tuple) => table.isViolatedBy(tuple) || !reallyViolates(readerOfTuple(tuple)),
      );
    if (
      !table.isTooLarge &&
      ignoresListOrder(this.#context.sources, this.#predicate, lists) &&
      agreesWithNode()
    )
      return table;
    const order = table.isTooLarge ? "" : ", and its code may depend on the order of the nodes";
    throw new NoGoals(
      `observes too many combinations of values${order}; observe less, or write it with every or consistent`,
    );
  }

  get #predicate(): object {
    return Reflect.get(this.#property.definition, "holds");
  }

  /** Returns null if there are too many tuples. */
  #cubesOver(inputs: readonly ObservedInput[]): readonly ValueCube[] | null {
    const sizes = inputs.map(({ values }) => values.length);
    const violates = this.#testOver(inputs);
    const { name } = this.#property;
    const { sources, mayAssume } = this.#context;
    const tuples = tupleCount(sizes);
    // Treating methods such as `find` as quantifiers can add spurious violations. So a predicate that
    // uses them gets an exact truth table, as long as that is cheap.
    const excluded = new Set(tuples > CHEAP_TABLE ? [] : SEARCH_METHODS);
    const lazy =
      tuples > SMALL_TABLE
        ? cubesByQuantifiers(sizes, violates, this.#predicate, sources, excluded)
        : null;
    if (lazy?.isAssumed === false) return lazy.cubes;
    if (lazy !== null && mayAssume && tuples > CHEAP_TABLE) {
      this.assumptions.add(assume("pure-quantifiers", name));
      return lazy.cubes;
    }
    if (tuples > MAX_TABLE) {
      if (lazy === null) return null;
      throw new NoGoals(
        "calls a function that may have side effects; only --method lemmas without --fastest assumes that it has none",
      );
    }

    const test = (tuple: readonly number[]): boolean => violates(readerOfTuple(tuple));
    return cubesByTable(sizes, test, this.#context.poll);
  }

  /**
   * Returns a test of whether input values violate the property. A predicate that throws counts as
   * violated, so the prover must show that those values are unreachable.
   */
  #testOver(
    inputs: readonly ObservedInput[],
    run = (call: () => boolean) => call(),
  ): (reader: InputReader) => boolean {
    const { name, definition } = this.#property;
    const groups = Object.keys(definition.observation).map((key) => ({
      key,
      members: range(inputs.length).filter((at) => inputs[at]!.name === key),
    }));
    let needsHistory = false;
    const absent = { enumerable: true, get: () => void (needsHistory = true) };
    const argumentOf = (reader: InputReader, side: 0 | 1): object => {
      const read = (at: number) => inputs[at]!.values[reader.choiceOf(at)]![side];
      const seen: Record<string, unknown> = {};
      for (const { key, members } of groups)
        if (key !== "history") seen[key] = reader.listOf(members, read);
        else if (members.length > 0) seen[key] = read(members[0]!);
        else Object.defineProperty(seen, key, absent);
      return Object.freeze(seen);
    };

    const sides = definition.kind === "alwaysStep" ? ([0, 1] as const) : ([1] as const);
    const label = `property ${name}`;
    let calls = 0;
    const violates = (reader: InputReader): boolean => {
      if (calls++ % 1024 === 0) this.#context.poll();
      const seen = sides.map((side) => argumentOf(reader, side));
      const holds = () => run(() => definition.holds(...seen));
      const result = attempt(() => evaluateOnce(holds, [], label));
      if (needsHistory) throw new HistoryNeeded();
      return result instanceof InvalidModel || result === this.#violating;
    };
    return (reader) => {
      const result = violates(reader);
      reader.rewind?.();
      if (result !== violates(reader)) throw notDeterministic({ rule: label }, "calls");
      return result;
    };
  }
}
