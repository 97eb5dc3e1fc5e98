/**
 * Compares a node's local states, to verify `countsVotes`, the reduction that delivers a quorum of
 * votes in one step. Under that reduction, a node's state keeps no votes received from other nodes.
 * So states are compared apart from their votes, and by what the properties observe of them.
 */
import {
  type Context,
  equal,
  type Observation,
  type Standing,
} from "../../../../models/language/protocol.ts";
import { cached } from "../../../base/collections.ts";
import { FieldMemo } from "../../../model/functions/field-memo.ts";
import { memoisedTest } from "../../../base/memory/pair-map.ts";
import type { Fields } from "../../../base/values.ts";
import { mayBeDown, type Node } from "../../../model/instance.ts";
import { withoutVotes } from "../../../model/instance/votes.ts";
import { type ObserveFunction, runObservationWithKey } from "../../../model/observed.ts";
import { propertyScope, type CheckedProperty } from "../../../model/properties/checked-property.ts";
import { guardedContext } from "../../../model/misspelt-reads.ts";
import { standingsOf } from "../../../model/standings.ts";
import type { Tables } from "../../states/tables.ts";
import { hasStored } from "./vote-guards.ts";

/** A reader of the nodes' states: a checked property, or the state constraint `within`. */
interface Observer {
  readonly name: string;
  readonly observation: Observation;
  /**
   * Whether this reader may notice if one step is replaced by several steps with the same total
   * effect. True for action and liveness properties, which read sequences of states, and for the
   * state constraint `within`.
   */
  readonly seesSteps: boolean;
}

export class VoteViews {
  /**
   * The reduction `countsVotes` is verified by matching each step of the full model with steps of
   * the reduced model. This says whether a match may take several steps. It may not if a property
   * could see the history variable's values in between.
   */
  readonly allowsSeveralSteps: boolean;
  readonly #tables: Tables;
  readonly #node: Node;
  readonly #observers: readonly Observer[];
  /** The names of the state fields that hold sets of votes. */
  readonly #voteFields: ReadonlySet<string>;
  /**
   * Every context that may be passed, along with this node's state, to a property's observation
   * function. The contexts differ in whether the node is up, and whether its inbox is empty.
   */
  readonly #contexts: readonly (Context & Standing)[];
  readonly #seen: FieldMemo<readonly string[]>;

  constructor(tables: Tables, node: Node, properties: readonly CheckedProperty[]) {
    const { within } = tables.instance.scenario;
    const observers = [
      ...properties.map((property) => ({
        name: `property ${property.name}`,
        observation: property.definition.observation,
        seesSteps: propertyScope(property) === "step" || propertyScope(property) === "run",
      })),
      ...(within === undefined ? [] : [{ name: "within", ...within, seesSteps: true }]),
    ];

    this.#tables = tables;
    this.#node = node;
    this.#voteFields = new Set(node.receives.flatMap(({ votes }) => votes?.field ?? []));
    this.#observers = observers.filter(({ observation }) => observation[node.role] !== undefined);
    this.#contexts = standingsOf(tables.instance)
      .filter(({ up }) => up || mayBeDown(node))
      .map((status) => guardedContext({ ...node.context, ...status }));

    const states = tables.steps.records[node.index]!;
    this.#seen = new FieldMemo(states, states, (state) => this.#textsOf(state));
    this.allowsSeveralSteps = observers.every(
      ({ observation, seesSteps }) => !seesSteps || observation["history"] === undefined,
    );
  }

  /** Whether two states are equal in all fields but their sets of votes. */
  readonly areEqualWithoutVotes = memoisedTest((local, otherLocal) => {
    if (local === otherLocal) return true;

    const state = this.#stateOf(local);
    const otherState = this.#stateOf(otherLocal);
    const isEqual = (name: string): boolean =>
      this.#voteFields.has(name) || equal(state[name], otherState[name]);
    return (
      Object.keys(state).every(isEqual) &&
      Object.keys(otherState).every((name) => name in state || isEqual(name))
    );
  });

  /**
   * Whether a node's state with the reduction `countsVotes` (`counted`) matches its state without
   * the reduction (`single`). With the reduction, a node stores only its own votes. So the states
   * match if they are equal, or become equal once other nodes' votes are removed from `single`.
   */
  readonly agreeOnOwnVotes = memoisedTest((counted, single) => {
    if (counted === single) return true;
    if (!this.areEqualWithoutVotes(counted, single)) return false;
    const withOwnVotes = withoutVotes(this.#node, this.#stateOf(single)) as Fields;
    return [...this.#voteFields].every((name) =>
      equal(this.#stateOf(counted)[name], withOwnVotes[name]),
    );
  });

  /** Whether a local state has recorded a vote in its vote set. */
  readonly hasStored = memoisedTest((local, vote) =>
    hasStored(this.#tables, this.#stateOf(local), vote),
  );

  #stateOf(local: number): Fields {
    return this.#tables.steps.state(this.#node.index, local) as Fields;
  }

  /** Returns the name of a property or state constraint that distinguishes two states, or null. */
  distinguishingObserver(local: number, otherLocal: number): string | null {
    const seen = this.#seenOf(local);
    const otherSeen = this.#seenOf(otherLocal);
    return this.#observers.find((_, at) => seen[at] !== otherSeen[at])?.name ?? null;
  }

  /**
   * Whether a sequence of a node's states looks like at most one step to action and liveness
   * properties, because the values that they read change at most once. If they read only the term,
   * the terms 1, 1, 2 qualify, but 1, 2, 3 do not.
   */
  isOneStep(locals: readonly number[]): boolean {
    const seen = locals.map((local) =>
      this.#seenOf(local)
        .filter((_, at) => this.#observers[at]!.seesSteps)
        .join(),
    );
    return seen.filter((text, at) => at > 0 && text !== seen[at - 1]).length <= 1;
  }

  /**
   * Returns what each property or state constraint reads from a local state, as one string each.
   * The string joins the values read with the node up or down, and with its inbox empty or not. So
   * if two states have equal strings, the property cannot distinguish them in any global state.
   */
  #seenOf(local: number): readonly string[] {
    return this.#seen.result(local, local);
  }

  #textsOf(state: object): readonly string[] {
    const { role } = this.#node;
    const place = { rule: `observation of ${role}` };
    const textOf = cached((observe: ObserveFunction) =>
      this.#contexts
        .map((context) => runObservationWithKey(() => observe(state, context), place).text)
        .join(),
    );
    return this.#observers.map(({ observation }) => textOf(observation[role] as ObserveFunction));
  }
}
