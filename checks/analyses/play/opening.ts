/**
 * The first move in the playground, by which the player chooses the traitors and each node's
 * initial state. It is skipped if the model leaves nothing to choose.
 */
import type { Outcome } from "../../../models/language/protocol.ts";
import { combinations } from "../../base/combinatorics.ts";
import { CannotHappen, UsageError } from "../../base/errors.ts";
import {
  allowedStarts,
  initialOutcomes,
  type StartFilter,
  startFilterOf,
} from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import { print } from "../../model/schema/print.ts";
import { sameJson, toJson } from "../../model/schema/to-json.ts";
import type { Counterexample } from "../../results/trace.ts";
import { coalitionsOf } from "../../semantics/adversary/coalitions.ts";
import { differingFields } from "../../semantics/traces/initial-choices.ts";
import type { PlainPath } from "../../semantics/traces/counterexample.ts";
import {
  byName,
  type MoveChoice,
  lookUpEnabled,
  joinNameParts,
  type PlayMove,
  escapedNamePart,
  nameParts,
  type PlayedRun,
} from "./moves.ts";

/** Starts a playground run with the chosen initial states and traitors. */
export type StartRun = (start: Pick<PlainPath, "outcomes" | "traitors">) => PlayedRun;

const START = "start";

/**
 * The maximum number of combinations of initial states that the playground lists for the player. A
 * shared URL, or a move that the playground suggests, can still select any other combination.
 */
const MAX_STARTS = 200;

/**
 * Returns the playground run before any move. It is an `Opening` if the player has to choose
 * traitors or initial states, and otherwise the run in the only initial state.
 */
export const firstRunOf = (instance: Instance, begin: StartRun): PlayedRun => {
  const opening = new Opening(instance, begin);
  return opening.moves[0]!.choices.length === 0 ? opening.after(START) : opening;
};

/** A playground run that has not started. Its only move chooses traitors and initial states. */
export class Opening implements PlayedRun {
  /** No state has been chosen yet, so the run cannot be outside the scenario's bounds. */
  readonly isOutside = false;
  readonly moves: readonly PlayMove[];
  readonly #instance: Instance;
  readonly #begin: StartRun;
  readonly #mayStart: StartFilter;
  readonly #coalitions: ReadonlyMap<string, readonly number[]>;
  /** For each node, its initial states by name, beginning with the default. */
  readonly #outcomes: readonly ReadonlyMap<string, Outcome<object>>[];

  /** @throws UsageError if the model has no initial state. */
  constructor(instance: Instance, begin: StartRun) {
    this.#instance = instance;
    this.#begin = begin;
    this.#mayStart = startFilterOf(instance);
    this.#coalitions = byName(
      coalitionsOf(instance).map((members) => [...members]),
      (members) =>
        escapedNamePart("betray with", members.map((at) => instance.nodes[at]!.id).join(", ")),
    );
    this.#outcomes = namedOutcomes(instance);

    const label = instance.traitors === 1 ? "the traitor is" : "the traitors are";
    const choices = [
      choiceOf(label, "betray with ", this.#coalitions),
      ...(instance.model.initially === undefined
        ? instance.nodes.map(({ id, index }) =>
            choiceOf(
              `${id} starts with`,
              `${escapedNamePart("give", id)} `,
              this.#outcomes[index]!,
            ),
          )
        : [this.#allowedStarts()]),
    ].filter(({ options }) => options.length > 1);
    this.moves = [{ head: START, kind: "start", node: null, choices }];
  }

  /**
   * Returns a single choice among the combinations of initial states that the model's `initially`
   * predicate allows. Separate choices per node would mostly give excluded combinations.
   */
  #allowedStarts(): MoveChoice {
    const options: MoveChoice["options"][number][] = [];
    for (const parts of this.#startsAmong(() => true)) {
      const label = parts.map((name) => name.slice("give ".length)).join(", ");
      options.push({ label, parts });
      if (options.length === MAX_STARTS) break;
    }
    return { label: "the nodes start with", options };
  }

  /**
   * Yields each combination of the nodes' initial states that the model allows, if `passes` accepts
   * every state in it. A combination is a list of the states' names, as they appear in the player's
   * first move. Nodes with only one initial state are left out.
   */
  *#startsAmong(passes: (state: object, node: string) => boolean): Generator<readonly string[]> {
    const candidates = this.#instance.nodes.map(({ id, index }) =>
      [...this.#outcomes[index]!].filter(([, { state }]) => passes(state, id)),
    );
    for (const picked of combinations(candidates)) {
      const outcomes = picked.map(([, outcome]) => outcome);
      if (this.#mayStart(outcomes))
        yield picked.flatMap(([name], node) => (this.#outcomes[node]!.size > 1 ? [name] : []));
    }
  }

  /** An empty trace in the default initial state, in which no node is marked as a traitor yet. */
  get trace(): Counterexample {
    return { ...this.after(START).trace, traitors: [] };
  }

  /**
   * Starts the run with the traitors and initial states that the move names, or else the defaults.
   */
  after(name: string): PlayedRun {
    const [head, ...parts] = nameParts(name);
    // The two lookups only validate: they throw `CannotHappen` unless the move begins with `start`,
    // and each further part names a set of traitors or a node's initial state.
    lookUpEnabled(new Map([[START, START]]), head);
    const choices = [this.#coalitions, ...this.#outcomes];
    for (const namePart of parts)
      lookUpEnabled(choices.find((options) => options.has(namePart)) ?? new Map(), namePart);

    // The option that a part of the move names, or else the first, which is the default. No option
    // is named "".
    const chosen = <T>(options: ReadonlyMap<string, T>): T =>
      options.get(parts.find((namePart) => options.has(namePart)) ?? "") ??
      [...options.values()][0]!;
    const outcomes = this.#outcomes.map(chosen);
    if (!this.#mayStart(outcomes))
      throw new CannotHappen("the model's `initially` excludes this combination of initial states");
    return this.#begin({ outcomes, traitors: chosen(this.#coalitions) });
  }

  /** Finds no violation or witness, since there is no state to check before the run starts. */
  checkProperty(): null {
    return null;
  }

  nextMoveIn({ traitors, initial, sent }: Counterexample): string {
    const coalition =
      this.#coalitions.size > 1 ? [escapedNamePart("betray with", traitors.join(", "))] : [];
    // Find the opening move with which the trace begins. Two moves can give the same initial states
    // but send different initial messages, so compare the messages too.
    for (const parts of this.#startsAmong((state, id) => sameJson(toJson(state), initial[id]!))) {
      const name = joinNameParts([START, ...coalition, ...parts]);
      if (JSON.stringify(this.after(name).trace.sent) === JSON.stringify(sent)) return name;
    }
    throw new CannotHappen("the trace begins in none of the initial states");
  }
}

const choiceOf = (label: string, prefix: string, named: ReadonlyMap<string, unknown>) => ({
  label,
  options: [...named.keys()].map((name) => ({ label: name.slice(prefix.length), parts: [name] })),
});

/**
 * Returns each node's possible initial states by name. A name shows only the fields that differ
 * between these states, such as the node's input. The first entry for each node is its default. The
 * defaults are chosen so that together they satisfy the model's `initially` predicate.
 */
const namedOutcomes = (instance: Instance): readonly ReadonlyMap<string, Outcome<object>>[] => {
  const outcomesByNode = initialOutcomes(instance);
  const [first] = allowedStarts(instance, outcomesByNode);
  if (first === undefined)
    throw new UsageError("the model's `initially` excludes every combination of initial states");

  return instance.nodes.map(({ id, index }) => {
    const states = outcomesByNode[index]!.map(({ state }) => toJson(state));
    const named = byName(outcomesByNode[index]!, ({ state }) =>
      escapedNamePart("give", id, print(differingFields(toJson(state), states))),
    );
    const rank = (outcome: Outcome<object>): number => Number(outcome !== first[index]);
    return new Map([...named].toSorted(([, a], [, b]) => rank(a) - rank(b)));
  });
};
