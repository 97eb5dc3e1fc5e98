/** Evaluates claims on plain values, without tables or memos, for traces that are replayed. */
import type { Observation, Observed } from "../../../models/language/protocol.ts";
import { guardedContext } from "../guarded.ts";
import { firstDifference } from "../difference.ts";
import type { Instance, Node } from "../instance.ts";
import { KINDS, type Asked } from "../kinds.ts";
import { askPredicate, type Look } from "../ask.ts";
import type { Claim } from "./claims.ts";
import { observedBy } from "../observed.ts";

/** A global state as properties see it, and what decides whether they are judged there. */
export interface Snapshot {
  readonly instance: Instance;
  readonly states: readonly object[];
  readonly history: object | undefined;
  readonly isUp: (node: number) => boolean;
  /** Whether properties see the node: they never see traitors. */
  readonly isLoyal: (node: number) => boolean;
  readonly isInboxEmpty: (node: number) => boolean;
  readonly isQuiescent: () => boolean;
  /** Whether no action is enabled, except faults. */
  readonly isStuck: () => boolean;
}

/**
 * Whether a snapshot violates a claim; for a witness in reach, whether it meets it. A claim about
 * whole runs is said to be violated wherever its goal is not there.
 * @param before the snapshot before the last action, if there was one.
 */
export const settles = (snapshot: Snapshot, claim: Claim, before?: Snapshot): boolean => {
  const { property } = claim;
  const { asked, isWitness } = KINDS[property.kind];
  const of = `property ${claim.name}`;
  const seen = observe(snapshot, claim);
  if (asked === "step") {
    if (before === undefined) return false;
    const earlier = observe(before, claim);
    return (
      firstDifference(earlier, seen) !== null &&
      !askPredicate((...both) => property.holds(...both), [earlier, seen], of)
    );
  }
  if (!isAsked(snapshot, asked)) return false;
  const holds = askPredicate((...it) => property.holds(...it), [seen], of);
  return holds === isWitness;
};

/** Whether a promise falls due in a snapshot. @param isFirst whether it is the start of a run. */
export const isDue = (snapshot: Snapshot, claim: Claim, isFirst: boolean): boolean => {
  const { property, name } = claim;
  if (property.kind !== "leadsTo") return property.kind !== "eventually" || isFirst;
  const seen = observe(snapshot, claim);
  return askPredicate((...it) => property.due(...it), [seen], `property ${name}`);
};

/** Whether to call the predicate: one for final states may throw in others. */
const isAsked = (snapshot: Snapshot, asked: Asked): boolean => {
  switch (asked) {
    case "state":
    case "step":
    case "run":
      return true;
    case "deadlock":
      return snapshot.isStuck();
    case "final":
      return snapshot.isQuiescent();
  }
};

const observe = (snapshot: Snapshot, { property }: Claim): object =>
  predicateInput(property.observation, observedValues(snapshot, property.observation));

/** The value of an observation for one node, or for the history. */
export interface ObservedValue {
  /** The role, or `history`. */
  readonly name: string;
  /** The observed node; null for the history. */
  readonly node: Node | null;
  readonly value: Observed;
  /** Whether the observation read `inboxEmpty`. */
  readonly looksAtInbox: boolean;
}

/** Evaluates an observation: the loyal nodes in their order, then the history. */
export const observedValues = (
  snapshot: Snapshot,
  observation: Observation,
): readonly ObservedValue[] => {
  const { instance, states, history } = snapshot;
  const seen = instance.nodes.filter(
    ({ role, index }) => observation[role] !== undefined && snapshot.isLoyal(index),
  );
  const ofNodes = seen.map((node): ObservedValue => {
    const { index, role, context } = node;
    let looksAtInbox = false;
    const standing = guardedContext({
      ...context,
      up: snapshot.isUp(index),
      get inboxEmpty(): boolean {
        looksAtInbox = true;
        return snapshot.isInboxEmpty(index);
      },
    });
    const look = observation[role] as Look;
    const place = { rule: `observation of ${role}` };
    const value = observedBy(() => look(states[index]!, standing), place);
    return { name: role, node, value, looksAtInbox };
  });
  const look = observation["history"] as Look | undefined;
  if (look === undefined) return ofNodes;
  const value = observedBy(() => look(history ?? {}, instance.setting), {
    rule: "observation of history",
  });
  return [...ofNodes, { name: "history", node: null, value, looksAtInbox: false }];
};

/** Builds the argument of a predicate: a list of values for each role, and the history. */
export const predicateInput = (
  observation: Observation,
  observed: readonly ObservedValue[],
): object =>
  Object.fromEntries(
    Object.keys(observation).map((name) => {
      const values = observed.filter((one) => one.name === name).map(({ value }) => value);
      return [name, name === "history" ? values[0] : values];
    }),
  );
