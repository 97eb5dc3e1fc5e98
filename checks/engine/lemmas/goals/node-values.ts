/** Lists the values that an observation takes on a node's graph. */
import type { Observed } from "../../../../models/language/protocol.ts";
import { lowerBound } from "../../../base/collections.ts";
import { attempt, InvalidModel, notDeterministic } from "../../../base/errors.ts";
import { FieldReads } from "../../../model/functions/field-reads.ts";
import { deepFreeze } from "../../../model/freeze.ts";
import { mayBeDown, type Node } from "../../../model/instance.ts";
import { guardedContext } from "../../../model/misspelt-reads.ts";
import { type ObserveFunction, runObservationWithKey } from "../../../model/observed.ts";
import { forEachLocalEdge, NoGoals } from "./described-system.ts";
import type { AtomCondition, GoalContext, ObservedInput } from "./goal-context.ts";

/** The distinct results of an observation, each with the vertices that give it. */
export class ValuesByVertex {
  readonly found: { readonly value: Observed; readonly vertices: number[] }[] = [];
  /** The vertices at which the observation throws. A proof must show that no run visits them. */
  readonly failing: number[] = [];
  readonly #ids = new Map<string, number>();
  readonly #place: { readonly rule: string };

  constructor(name: string) {
    this.#place = { rule: `observation of ${name}` };
  }

  /**
   * Returns the observed value, or undefined if the observation throws.
   * @throws InvalidModel if the observation is not deterministic.
   */
  add(vertex: number, observe: () => unknown): Observed | undefined {
    const seen = attempt(() => runObservationWithKey(observe, this.#place));
    if (seen instanceof InvalidModel) return void this.failing.push(vertex);

    if (runObservationWithKey(observe, this.#place).text !== seen.text)
      throw notDeterministic(this.#place, "calls");

    const addValue = () => this.found.push({ value: deepFreeze(seen.value), vertices: [] }) - 1;
    const id = this.#ids.getOrInsertComputed(seen.text, addValue);
    this.found[id]!.vertices.push(vertex);
    return this.found[id]!.value;
  }

  /** Whether a vertex has been added with what an observation returns. */
  has(vertex: number, observe: () => unknown): boolean {
    const seen = attempt(() => runObservationWithKey(observe, this.#place));
    const vertices =
      seen instanceof InvalidModel
        ? this.failing
        : (this.found[this.#ids.get(seen.text) ?? -1]?.vertices ?? []);
    return vertices[lowerBound(vertices, vertex)] === vertex;
  }

  /** @param endingAt returns a condition that holds in each run ending at any of the vertices. */
  asInput(name: string, endingAt: (vertices: number[]) => AtomCondition): ObservedInput {
    const known = new Map<string, AtomCondition>();
    return {
      name,
      values: this.found.map(({ value }) => [value, value]),
      conditionOf: (ids) =>
        known.getOrInsertComputed(ids.join(), () =>
          endingAt(ids.flatMap((id) => this.found[id]!.vertices)),
        ),
    };
  }
}

/** Observes each state of a node, both up and down if it can crash. @throws NoGoals */
export const valuesOfNode = (
  { nodes, statesOf, observed, poll }: GoalContext,
  at: number,
  observe: ObserveFunction,
): ValuesByVertex => {
  const [{ node, forgottenFields = [], summaryOf }, states] = [nodes[at]!, statesOf(at)];
  const summary = summaryOf?.(observe);
  const reads = new Set<string>();
  const [whileUp, whileDown] = [true, false].map((isUp) =>
    guardedContext({
      ...node.context,
      // Lemmas take neither time nor rounds, so no delay is ever bounded.
      timely: false,
      get up(): boolean {
        reads.add("up");
        return isUp;
      },
      get inboxEmpty(): boolean {
        reads.add("inboxEmpty");
        return true;
      },
    }),
  );

  const values = new ValuesByVertex(node.role);
  const counted = countedFieldsOf(node);
  const fields = new FieldReads();
  for (const [vertex, plain] of states.entries()) {
    if (vertex % 1024 === 0) poll();
    if (plain === null) continue;
    const state = counted.length + forgottenFields.length === 0 ? plain : fields.watch(plain);
    values.add(vertex, () => (summary ? summary(vertex) : observe(state, whileUp!)));
    if (reads.has("up") && mayBeDown(node)) values.add(vertex, () => observe(state, whileDown!));
    if (reads.has("inboxEmpty")) throw new NoGoals("reads inboxEmpty");
  }
  const hidden = counted.find((field) => fields.has(field));
  if (hidden !== undefined) throw new NoGoals(`reads ${hidden}, whose votes are only counted`);
  const forgotten = forgottenFields.find((field) => fields.has(field));
  if (forgotten !== undefined) throw new NoGoals(`reads ${forgotten}, whose votes lemmas forget`);

  observed.push({ at, sees: (vertex, real) => values.has(vertex, () => observe(real, whileUp!)) });
  return values;
};

/** The fields whose votes a node's graph leaves out, along with the steps that store them. */
export const countedFieldsOf = ({ receives }: Node): readonly string[] =>
  receives.flatMap(({ votes }) => (votes === null ? [] : [votes.field]));

/** The ways in which a step of a node, or its crash, changes the observed value. */
export const changesOfNode = (
  { system, nodes, statesOf, facts }: GoalContext,
  at: number,
  { found }: ValuesByVertex,
): ObservedInput => {
  const [{ node }, states] = [nodes[at]!, statesOf(at)];
  // With counted votes, one step of a run may be several edges of the graph.
  if (countedFieldsOf(node).length > 0)
    throw new NoGoals("is about single steps, although votes are only counted");

  const idsAt = states.map((): number[] => []);
  for (const [id, { vertices }] of found.entries())
    for (const one of vertices) idsAt[one]!.push(id);

  const stepsByChange = new Map<number, number[]>();
  const note = (from: number, to: number): void => {
    for (const before of idsAt[from]!)
      for (const after of idsAt[to]!)
        if (before !== after)
          stepsByChange
            .getOrInsertComputed(before * found.length + after, () => [])
            .push(from * states.length + to);
  };
  forEachLocalEdge(system.nodes[at]!.graph, note);
  for (const vertex of states.keys()) note(vertex, vertex);

  const steps = [...stepsByChange.values()];
  return {
    name: node.role,
    values: [...stepsByChange.keys()].map((change) => [
      found[Math.floor(change / found.length)]!.value,
      found[change % found.length]!.value,
    ]),
    conditionOf: (ids) => {
      const all = ids.flatMap((id) => steps[id]!);
      // A crash changes `up` but has no edge, so its goal is that the path ends at that vertex.
      const stays = all.map((step) => step / (states.length + 1)).filter(Number.isInteger);
      const moves = [facts.fact(at, "takes", all)];
      return stays.length === 0 ? [moves] : [moves, [facts.fact(at, "ends", stays)]];
    },
  };
};
