/** Follows random runs of the interpreter through local graphs, which must have a path for each. */
import { attempt, InvalidModel } from "../../../checks/base/errors.ts";
import { Random } from "../../../checks/base/random.ts";
import type { BuiltSystem } from "../../../checks/engine/lemmas/graphs/built-system.ts";
import { type AtomId, TRUE_ATOM } from "../../../checks/engine/lemmas/local-system.ts";
import { initialOutcomes } from "../../../checks/model/initial.ts";
import type { Interpreter } from "../../../checks/semantics/interpreter/interpreter.ts";
import { satisfiesWithin } from "../../../checks/semantics/traces/state-bounds.ts";
import { equal } from "../../../models/language/protocol.ts";

const STEPS = 40;
const RULE_ACTIONS = new Set(["deliver", "timer", "request", "suspect", "restart"]);

interface Step {
  readonly after: object;
  readonly sends: readonly number[];
  /** What `eventAt` must say; undefined for a counted vote, which stands for other voters too. */
  readonly label: object | null | undefined;
}

/** Returns the number of edges taken. @throws Error at the first step that has no edge. */
export const followRandomRun = (
  built: BuiltSystem,
  interpreter: Interpreter,
  seed: number,
): number => {
  const { instance, envelopes } = interpreter;
  const random = new Random(seed);
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)]!;
  const loyal = built.nodes.map(({ node }) => node.index);
  const take = walkerOf(built);

  const starts = initialOutcomes(instance).map(pick);
  const traitors = [...instance.nodes.keys()].filter((node) => !loyal.includes(node));
  let world = interpreter.start(starts, traitors);
  for (const [at, node] of loyal.entries()) {
    const sends = interpreter.rules.sends(node, starts[node]!, { rule: "initial" });
    take(at, { after: world.states[node]!, sends, label: null });
  }

  let edges = 0;
  for (let step = 0; step < STEPS; step++) {
    const before = world;
    if (attempt(() => satisfiesWithin(interpreter.snapshot(before))) === false) break;
    const actions = attempt(() => interpreter.enabled.all(before));
    if (actions instanceof InvalidModel && built.system.goals.length === 0) throw actions;
    if (actions instanceof InvalidModel || actions.length === 0) break;

    const action = pick(actions);
    const { kind, node, subject, choice } = action;
    const result = interpreter.take(before, action);
    world = result.world;
    const sends = [...result.sends, ...result.unsent];
    const isIdle = sends.length === 0 && equal(before.states, world.states);
    if (isIdle && (instance.history === null || !RULE_ACTIONS.has(kind))) continue;

    const input = kind === "deliver" ? null : instance.nodes[node]!.inputs[subject]!;
    const { tag } = input ?? envelopes.type(subject);
    const isCounted = input === null && envelopes.type(subject).votes !== null;
    const label = isCounted
      ? undefined
      : { tag, event: input?.payload ?? envelopes.event(subject), choice };
    take(loyal.indexOf(node), { after: world.states[node]!, sends, label });
    edges++;
  }
  return edges;
};

const walkerOf = ({ system, nodes, messagesOf }: BuiltSystem) => {
  const vertices = nodes.map(() => 0);
  const emitted = new Set([TRUE_ATOM]);
  const isTrue = (atom: AtomId): boolean => {
    const source = system.atoms[atom]!;
    return source.kind === "gate"
      ? source.among.filter(isTrue).length >= source.count
      : emitted.has(atom);
  };

  return (at: number, { after, sends, label }: Step): void => {
    const { graph, renaming } = system.nodes[at]!;
    const { node, stateAt, eventAt } = nodes[at]!;
    const rename = (atom: AtomId): AtomId => renaming?.[atom] ?? atom;
    const from = vertices[at]!;
    for (let edge = graph.firstEdge[from]!; edge < graph.firstEdge[from + 1]!; edge++) {
      const atoms = graph.emissions[graph.emits[edge]!]!.map(rename);
      const fits =
        isTrue(rename(graph.needs[edge]!)) &&
        (label === undefined || equal(label, eventAt(edge))) &&
        equal(after, stateAt(graph.target[edge]!)) &&
        equal(new Set(sends), new Set(messagesOf(atoms))) &&
        atoms.every((atom) => equal(system.atoms[atom], { kind: "emitted", node: at }));
      if (!fits) continue;
      vertices[at] = graph.target[edge]!;
      for (const atom of atoms) emitted.add(atom);
      return;
    }
    throw new Error(`${node.id} has no edge for ${JSON.stringify({ label, after })}`);
  };
};

/** Whether each symmetry maps the edges of each node onto those of the node's image. */
export const hasSymmetricEdges = ({ system, symmetries }: BuiltSystem): boolean => {
  const edgesOf = (node: number, vertexOf: (vertex: number) => number, images?: Int32Array) => {
    const { graph, renaming } = system.nodes[node]!;
    const atomOf = (atom: AtomId): AtomId =>
      images?.[renaming?.[atom] ?? atom] ?? renaming?.[atom] ?? atom;
    let from = 0;
    const edges = Array.from(graph.target, (to, edge) => {
      while (graph.firstEdge[from + 1]! <= edge) from++;
      const atoms = graph.emissions[graph.emits[edge]!]!.map(atomOf).toSorted((a, b) => a - b);
      return [vertexOf(from), vertexOf(to), atomOf(graph.needs[edge]!), ...atoms].join();
    });
    return [...new Set(edges)].toSorted().join(" ");
  };
  return symmetries.every(({ permutation, vertexImage }, at) =>
    permutation.every(
      (image, node) =>
        edgesOf(node, (vertex) => vertexImage(node, vertex), system.symmetries[at]) ===
        edgesOf(image, (vertex) => vertex),
    ),
  );
};
