/** Explains an `alwaysPossible` violation: the rules that still fire, and paths to the goal. */
import { InvalidModel } from "../common/errors.ts";
import { eventOf, traceOf } from "../counterexamples/counterexample.ts";
import type { Interpreter } from "../counterexamples/interpreter.ts";
import { isFault, type Action } from "../exploration/actions.ts";
import { attempt } from "../exploration/offers.ts";
import { successors, type Path, type Successor } from "../exploration/path.ts";
import type { Tables } from "../exploration/tables.ts";
import { isSame } from "../exploration/rest.ts";
import { StatePredicate } from "../judging/state-predicate.ts";
import type { Claim } from "../properties/claims.ts";
import type { Trap } from "../results/trace.ts";
import type { Search } from "../search/search.ts";
import { componentsOf } from "./components.ts";

/** The most states that are looked at for each part of the story. */
const MAX_STATES = 5_000;

/** @param path from the start into the trap. */
export const trapOf = (
  { tables }: Search,
  claim: Claim,
  interpreter: Interpreter,
  path: Path,
): Trap => {
  const states = statesOn(tables, path);
  const after = path.actions.length - 1;
  const before = states?.at(-2);
  const goal = new StatePredicate(tables, `property ${claim.name}`, claim.property);
  const way =
    before === undefined
      ? null
      : wayTo(before, goal, (columns) => stepsWithoutFaults(tables, columns));
  const past = way && { ...path, actions: [...path.actions.slice(0, -1), ...way] };
  return {
    goesOn: states === null ? [] : rulesOfLoops(tables, states.at(-1)!),
    wayOut: past ? { after, steps: traceOf(interpreter, past).steps.slice(after) } : null,
    ...(states !== null && escapeFrom(tables, states.at(-1)!, goal)),
  };
};

/** Finds out whether faults or traitors could lead from a trap to the goal. */
const escapeFrom = (
  tables: Tables,
  trap: readonly number[],
  goal: StatePredicate,
): Pick<Trap, "escape"> => {
  // These states may be beyond the bounds of the scenario, where rules need not work.
  const way = attempt(() => wayTo(trap, goal, (columns) => successors(tables, columns)));
  if (way === null) return { escape: "none" };
  if (way === undefined || way instanceof InvalidModel) return {};
  if (way.some(isFault)) return { escape: "fault" };
  return way.some(({ said }) => said !== undefined) ? { escape: "lie" } : {};
};

/** The states on a path; null for one that goes on from a trace, whose actions have no numbers. */
const statesOn = (tables: Tables, path: Path): readonly (readonly number[])[] | null => {
  const states = [path.columns];
  for (const number of path.numbers ?? []) {
    const next = [...successors(tables, states.at(-1)!)][number]!;
    states.push(next.columns);
  }
  return path.numbers === null ? null : states;
};

/** The shortest path to the goal; null if there is none, undefined if none is near. */
const wayTo = (
  from: readonly number[],
  goal: StatePredicate,
  stepsFrom: (columns: readonly number[]) => Iterable<Successor>,
): readonly Action[] | null | undefined => {
  const ways = new Map([[from.join(), { columns: from, way: [] as readonly Action[] }]]);
  for (const { columns, way } of ways.values()) {
    if (goal.holds(columns)) return way;
    if (ways.size > MAX_STATES) return undefined;
    for (const { action, columns: next } of stepsFrom(columns)) {
      const key = next.join();
      if (!ways.has(key)) ways.set(key, { columns: next, way: [...way, action] });
    }
  }
  return null;
};

/** The rules that fire on loops which can be reached from a state without faults. */
const rulesOfLoops = (tables: Tables, from: readonly number[]): readonly string[] => {
  const places = new Map([[from.join(), 0]]);
  const states = [from];
  const edges: { readonly from: number; readonly to: number; readonly rule: string }[] = [];
  for (const [place, columns] of states.entries()) {
    if (states.length > MAX_STATES) break;
    for (const { action, columns: next } of stepsWithoutFaults(tables, columns)) {
      const key = next.join();
      if (!places.has(key)) places.set(key, states.push(next) - 1);
      const rule = eventOf(tables, action)?.name ?? action.kind;
      edges.push({ from: place, to: places.get(key)!, rule });
    }
  }
  const begins = new Int32Array(states.length + 1);
  for (const edge of edges) begins[edge.from + 1]!++;
  for (let place = 0; place < states.length; place++) begins[place + 1]! += begins[place]!;
  // Edges are in the order of the states that they leave.
  const components = componentsOf({ begins, to: Int32Array.from(edges, ({ to }) => to) });
  const onLoops = edges.filter((edge) => components[edge.from] === components[edge.to]);
  return [...new Set(onLoops.map(({ rule }) => rule))];
};

const stepsWithoutFaults = (tables: Tables, columns: readonly number[]): readonly Successor[] =>
  [...successors(tables, columns)].filter(
    ({ action, columns: next }) =>
      !isFault(action) && action.said === undefined && !isSame(columns, next),
  );
