/**
 * Represents the actions of a path as an interned multiset. Minimising a counterexample uses it to
 * recognise reorderings of the same actions, and to count the faults, nodes and values in a path.
 */
import { cached } from "../../base/collections.ts";
import { toJson } from "../../model/schema/to-json.ts";
import type { Json } from "../../results/trace.ts";
import { isFault, type Action } from "../../semantics/actions.ts";
import { eventOf } from "../../semantics/traces/counterexample.ts";
import type { Tables } from "../states/tables.ts";

/**
 * The actions of a path, without their order. It also counts the faults, nodes and values involved,
 * which decide which of two counterexamples is simpler.
 */
export interface ActionMultiset {
  /** The interned id: equal multisets have the same number. */
  readonly number: number;
  readonly members: readonly InternedAction[];
  /**
   * Memoises insertions: maps an action to the multiset that results from adding it to this
   * multiset.
   */
  grown: Map<InternedAction, ActionMultiset> | null;
  readonly faults: number;
  /** The number of distinct nodes that act, receive or fail. */
  readonly nodes: number;
  /**
   * The number of distinct values that the path's events carry, other than node ids: 2 for
   * `Write(1)`, `Write(2)`, `Write(1)`.
   */
  readonly values: number;
}

interface InternedAction {
  readonly number: number;
  readonly action: Action;
  /** The acting node, plus its partners in a multi-node step; empty for link faults. */
  readonly nodes: readonly number[];
  readonly values: readonly string[];
}

/** Returns the multiset with one action added. */
export type InsertAction = (multiset: ActionMultiset, action: Action) => ActionMultiset;

/**
 * Interns multisets of actions. The numbers of faults, nodes and values in a path do not depend on
 * the order of its actions, so they are computed once for each multiset.
 */
export const multisetInserter = (tables: Tables): InsertAction => {
  const nodeIds = new Set(tables.instance.nodes.map(({ id }) => JSON.stringify(id)));
  const members = new Map<string, InternedAction>();
  const multisets = new Map<string, ActionMultiset>();

  /**
   * Interns an action, with the nodes and values that it involves. Results are cached by object
   * identity, since all paths through a transition share one `Action` object.
   */
  const memberOf = cached((action: Action): InternedAction => {
    const { kind, node, subject, leaving, fileCrash, outcome, choice } = action;
    return members.getOrInsertComputed(
      [kind, node, subject, leaving, fileCrash, outcome, choice].join(),
      () => {
        const scalars = valuesIn(toJson(eventOf(tables, action)?.payload ?? null));
        const values = scalars.filter((value) => !nodeIds.has(value));
        const partners = kind === "joint" ? tables.instance.joint[subject]!.partners : [];
        const nodes = node < 0 ? [] : [node, ...partners];
        return { number: members.size, action, nodes, values };
      },
    );
  });

  return (multiset, action) => {
    const member = memberOf(action);
    multiset.grown ??= new Map<InternedAction, ActionMultiset>();
    return multiset.grown.getOrInsertComputed(member, () => {
      const sorted = [...multiset.members, member].toSorted((a, b) => a.number - b.number);
      const key = sorted.map(({ number }) => number).join();
      return multisets.getOrInsertComputed(key, () => createMultiset(multisets.size + 1, sorted));
    });
  };
};

export const emptyMultiset = (): ActionMultiset => createMultiset(0, []);

const createMultiset = (number: number, members: readonly InternedAction[]): ActionMultiset => ({
  number,
  members,
  grown: null,
  faults: members.filter(({ action }) => isFault(action)).length,
  nodes: new Set(members.flatMap(({ nodes }) => nodes)).size,
  values: new Set(members.flatMap(({ values }) => values)).size,
});

/** All strings, numbers and booleans in a JSON value, at any depth. */
const valuesIn = (value: Json): readonly string[] => {
  if (value === null) return [];
  if (typeof value === "object") return Object.values(value).flatMap(valuesIn);
  return [JSON.stringify(value)];
};
