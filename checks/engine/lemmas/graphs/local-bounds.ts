/**
 * Applies a scenario's `within` to local states. The constraint is about all nodes together, so a
 * local state is *admitted* once `within` accepts it beside some initial or admitted states of the
 * other nodes. For "every epoch is at most 2", no state with epoch 3 is ever admitted.
 *
 * Invariant: at the fixed point, each local state of a reachable state within the bounds is
 * admitted. This follows by induction on the run, since a step changes only one node's state.
 * Admitting too much is sound, and is done wherever `within` cannot be evaluated.
 */
import type { Observed, Scenario } from "../../../../models/language/protocol.ts";
import { combinations } from "../../../base/combinatorics.ts";
import { attempt, InvalidModel, unlessThrows } from "../../../base/errors.ts";
import { FieldReads } from "../../../model/functions/field-reads.ts";
import { mayBeDown, type Node } from "../../../model/instance.ts";
import { evaluatePredicate, type ObserveFunction } from "../../../model/observed.ts";
import { nodeProjection, type Projection, STANDINGS } from "../../evaluation/projections.ts";
import type { LocalRules } from "./local-rules.ts";
import type { ClassMember } from "./swaps.ts";

/** After this many combinations of observed values, all further states are admitted. */
const MAX_COMBINATIONS = 1_000_000;
/** The flags of a node that is up, with and without an empty inbox (see `standingOf`). */
const FLAGS_WHILE_UP = [2, 3];
/** The same, and the flags of a node that is down. Without time, the network never stabilises. */
const ALL_FLAGS = [0, 1, ...FLAGS_WHILE_UP];

interface ObservedNode extends ClassMember {
  readonly projection: Projection;
  readonly reads: FieldReads;
  /** The ids of the values that `within` observes in the node's initial and admitted states. */
  readonly values: Set<number>;
  readonly accepted: Set<number>;
  /** For each rejected value, how many values each node had when it was last tried. */
  readonly rejected: Map<number, readonly number[]>;
}

export class LocalBounds {
  readonly #calls: LocalRules;
  readonly #within: NonNullable<Scenario["within"]>;
  readonly #observed: readonly ObservedNode[];
  #combinations = 0;

  constructor(
    calls: LocalRules,
    members: readonly ClassMember[],
    within: NonNullable<Scenario["within"]>,
  ) {
    this.#calls = calls;
    this.#within = within;
    this.#observed = members.flatMap((member): ObservedNode[] => {
      const observe = within.observation[member.node.role] as ObserveFunction | undefined;
      if (observe === undefined) return [];
      const reads = new FieldReads();
      const projection = nodeProjection(calls.tables, member.node.index, observe, true, reads);
      return [
        {
          ...member,
          projection,
          reads,
          values: new Set(),
          accepted: new Set(),
          rejected: new Map(),
        },
      ];
    });

    for (const member of this.#observed)
      for (const { after } of calls.start(member.node))
        for (const value of this.#valuesIn(member, after)) member.values.add(value);
  }

  /**
   * Admits a state of a node's graph if any node with that graph may be within the bounds there.
   * Returns whether it did. A refused state must be tried again after others have been admitted.
   */
  tryToAdmit(node: Node, local: number): boolean {
    const sharers = this.#observed
      .filter(({ first }) => first === node)
      .map((member) => ({
        member,
        values: this.#valuesIn(member, member.swap?.localOf(node.index, local) ?? local),
      }));
    if (sharers.length === 0 || this.#observed.some(readsCountedVotes)) return true;

    const isAdmitted = sharers.some(({ member, values }) =>
      values.some((value) => this.#tryValue(member, value)),
    );
    if (isAdmitted)
      for (const { member, values } of sharers)
        for (const value of values) member.values.add(value);
    return isAdmitted;
  }

  /**
   * Lists the ids of the values that `within` can observe in a local state. An observation that
   * throws has no value: a run ends there, and the proof must exclude it.
   */
  #valuesIn({ node, projection }: ObservedNode, local: number): readonly number[] {
    this.#calls.charge(ALL_FLAGS.length);
    return (mayBeDown(node) ? ALL_FLAGS : FLAGS_WHILE_UP).flatMap(
      (flags) =>
        unlessThrows(InvalidModel, () => projection.idOf(STANDINGS * (local + 1) + flags)) ?? [],
    );
  }

  /** Returns whether `within` accepts a node's value beside some values of the other nodes. */
  #tryValue(member: ObservedNode, value: number): boolean {
    if (member.accepted.has(value)) return true;

    const choices = this.#observed.map((other) => (other === member ? [value] : [...other.values]));
    for (const values of newCombinations(choices, member.rejected.get(value) ?? [])) {
      this.#calls.charge(values.length);
      if (this.#combinations++ >= MAX_COMBINATIONS || this.#mayAccept(values)) {
        member.accepted.add(value);
        return true;
      }
    }
    member.rejected.set(
      value,
      choices.map(({ length }) => length),
    );
    return false;
  }

  /** Whether `within` accepts these values of the nodes, throws, or needs the history to decide. */
  #mayAccept(values: readonly number[]): boolean {
    let readsHistory = false;
    const seen: Record<string, readonly Observed[]> = {};
    for (const name of Object.keys(this.#within.observation))
      if (name === "history")
        Object.defineProperty(seen, name, {
          enumerable: true,
          get: () => void (readsHistory = true),
        });
      else
        seen[name] = Object.freeze(
          this.#observed
            .map(({ projection }, at) => projection.values[values[at]!]!)
            .filter((_, at) => this.#observed[at]!.node.role === name),
        );

    const holds = () => this.#within.holds(Object.freeze(seen));
    return attempt(() => evaluatePredicate(holds, [], "within")) !== false || readsHistory;
  }
}

/** Whether `within` observes votes that the node's graph leaves out. */
const readsCountedVotes = ({ node, reads }: ObservedNode): boolean =>
  node.receives.some(
    ({ votes }) => votes !== null && (reads.isWhole || reads.names.includes(votes.field)),
  );

/** Yields the combinations in which some choice is not among the first `tried` of its list. */
function* newCombinations(
  choices: readonly (readonly number[])[],
  tried: readonly number[],
): Generator<readonly number[]> {
  for (const firstNew of choices.keys()) {
    const lists = choices.map((list, at) => {
      if (at > firstNew) return list;
      return at === firstNew ? list.slice(tried[at] ?? 0) : list.slice(0, tried[at] ?? 0);
    });
    if (lists.every(({ length }) => length > 0)) yield* combinations(lists);
  }
}
