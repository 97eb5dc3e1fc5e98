/**
 * An oracle for symbolic graphs: the reference interpreter replays random runs, and each step of a loyal
 * node must be an edge whose gate is already true. Gates are evaluated here, from the plain data that
 * the prover gets, and only the edges that a run has taken emit atoms.
 */
import { strict as assert } from "node:assert";
import { Dice } from "../../../../checks/analyses/simulate/bulk/dice.ts";
import { BulkSearch } from "../../../../checks/analyses/simulate/bulk/search.ts";
import { BulkStage } from "../../../../checks/analyses/simulate/bulk/stage.ts";
import { cached, getOrCreate, range } from "../../../../checks/base/collections.ts";
import { attempt, InvalidModel, unlessThrows } from "../../../../checks/base/errors.ts";
import { OutsideLocalGraphs } from "../../../../checks/engine/lemmas/graphs/support.ts";
import {
  type CoalitionSystem,
  systemOfCoalition,
} from "../../../../checks/engine/lemmas/symbolic/coalition-system.ts";
import { wiresOfRealStep } from "../../../../checks/engine/lemmas/symbolic/real-steps.ts";
import {
  interpretModel,
  type InterpretedModel,
} from "../../../../checks/engine/lemmas/symbolic/symbolic-model.ts";
import type { Instance } from "../../../../checks/model/instance.ts";
import { propertiesOf } from "../../../../checks/model/properties/checked-property.ts";
import { Interpreter } from "../../../../checks/semantics/interpreter/interpreter.ts";
import { pathTextOf, runOfPathText } from "../../../../checks/semantics/traces/path-text.ts";
import { SEED } from "../../../support/tiers.ts";

const resultOf = <T>(steps: Generator<void, T>): T => {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
};

/** The paths of the loyal nodes in their graphs, for one run. */
class Paths {
  readonly #model: InterpretedModel;
  readonly #built: CoalitionSystem;
  readonly #met: readonly Set<number>[];
  readonly #vertices: number[];
  readonly #emitted = new Set<number>();

  constructor(model: InterpretedModel, built: CoalitionSystem, met: readonly Set<number>[]) {
    this.#model = model;
    this.#built = built;
    this.#met = met;
    this.#vertices = built.nodes.map(() => 0);
  }

  /** Follows a step after which a node has a state, and has sent some messages. */
  follow(
    { envelopes }: Interpreter,
    index: number,
    real: object,
    sends: readonly number[],
    step: string,
  ): void {
    const { nodes, states, wires, system } = this.#built;
    const at = nodes.findIndex(({ node }) => node.index === index);
    const { graph } = this.#model.nodes[index]!;
    const abstracted = graph.abstract(real);
    const shown = new Set(
      wiresOfRealStep(this.#model, graph.node, { real, ...abstracted }, envelopes, sends),
    );
    const { target, emits, emissions } = system.nodes[at]!.graph;

    // The best edge emits all that the step shows, and otherwise as little as possible.
    const newAtomsOf = (edge: number) =>
      emissions[emits[edge]!]!.filter((atom) => !this.#emitted.has(atom));
    const scoreOf = (edge: number): number =>
      newAtomsOf(edge).reduce((sum, atom) => sum + (shown.has(wires.get(atom)!) ? 1_000 : -1), 0);
    const [best] = this.#enabledEdges(at)
      .filter((edge) => states[at]![target[edge]!] === abstracted.state)
      .toSorted((a, b) => scoreOf(b) - scoreOf(a));
    const stays = states[at]![this.#vertices[at]!] === abstracted.state;
    if (stays && (best === undefined || scoreOf(best) <= 0)) return;

    assert.ok(best !== undefined, `${graph.node.id} has no enabled edge for ${step}`);
    for (const atom of newAtomsOf(best)) this.#emitted.add(atom);
    this.#vertices[at] = target[best]!;
    this.#met[at]!.add(best);
  }

  /** Whether an enabled edge of a node leads to a goal of invalid models. */
  mayFail(index: number): boolean {
    const { nodes, system } = this.#built;
    const at = nodes.findIndex(({ node }) => node.index === index);
    const { emits, emissions } = system.nodes[at]!.graph;
    return this.#enabledEdges(at).some((edge) =>
      system.goals.some(({ atoms }) => emissions[emits[edge]!]!.includes(atoms[0]!)),
    );
  }

  #enabledEdges(at: number): readonly number[] {
    const { atoms, nodes } = this.#built.system;
    const { firstEdge, needs } = nodes[at]!.graph;
    const isTrue: (atom: number) => boolean = cached((atom: number) => {
      const source = atoms[atom]!;
      return source.kind === "gate"
        ? source.among.filter((input) => isTrue(input)).length >= source.count
        : this.#emitted.has(atom);
    });
    const first = firstEdge[this.#vertices[at]!]!;
    return range(firstEdge[this.#vertices[at]! + 1]! - first)
      .map((edge) => first + edge)
      .filter((edge) => isTrue(needs[edge]!));
  }
}

interface Sample {
  readonly runs: number;
  readonly steps: number;
  readonly keepsOwnVotes?: boolean;
}

/**
 * Follows random runs in the graphs, and throws at a step without an edge. Returns the number of edges
 * and of those that were met; null if the interpreter does not follow the model.
 */
export const followRuns = (given: Instance, { runs, steps, keepsOwnVotes = false }: Sample) => {
  const properties = propertiesOf(given, undefined, false);
  const stage = new BulkStage(given, properties);
  const { instance } = stage;
  const observations = properties.map(({ definition }) => definition.observation);
  const model = unlessThrows(OutsideLocalGraphs, () =>
    resultOf(interpretModel(instance, { observations, keepsOwnVotes, poll: () => {} })),
  );
  if (!model) return null;

  const coalitions = new Map<string, { built: CoalitionSystem; met: Set<number>[] }>();
  const search = new BulkSearch(stage, new Dice(SEED), steps);
  const interpreter = new Interpreter(instance, false);
  for (let run = 0; run < runs; run++) {
    attempt(() => search.play());
    const { interned, path } = search.latestRun!;
    const text = pathTextOf(interned, path);
    const { outcomes, traitors, actions } = runOfPathText(interpreter, text);
    const { built, met } = getOrCreate(coalitions, traitors.join(), () => {
      const system = resultOf(systemOfCoalition(model, new Set(traitors)));
      return { built: system, met: system.nodes.map(() => new Set<number>()) };
    });

    const paths = new Paths(model, built, met);
    let world = interpreter.start(outcomes, traitors);
    for (const {
      node: { index, role },
    } of built.nodes) {
      const sends = interpreter.rules.sends(index, outcomes[index]!, { rule: `initial.${role}` });
      paths.follow(interpreter, index, world.states[index]!, sends, `its start in ${text}`);
    }
    for (const [at, action] of actions.entries()) {
      const step = `step ${at + 1} of ${text}`;
      const result = attempt(() => interpreter.take(world, action));
      if (result instanceof InvalidModel) {
        assert.ok(paths.mayFail(action.node), `no edge fails like ${step}: ${result.message}`);
        break;
      }
      ({ world } = result);
      if (
        ["deliver", "timer", "request", "suspect", "restart"].includes(action.kind) &&
        world.up[action.node]!
      )
        paths.follow(interpreter, action.node, world.states[action.node]!, result.sends, step);
      // The state after a step in which a node crashes is not known, so its path cannot be followed.
      else if (action.leaving !== undefined) break;
    }
  }

  const all = [...coalitions.values()];
  return {
    edges: all
      .flatMap(({ built }) => built.system.nodes)
      .reduce((sum, { graph }) => sum + graph.target.length, 0),
    met: all.flatMap(({ met }) => met).reduce((sum, { size }) => sum + size, 0),
  };
};
