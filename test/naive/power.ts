/** The form of a known answer about traitors, and the parts from which its model is built. */
import { add, always, type Property, Schema as S } from "../../models/language/protocol.ts";
import {
  change,
  type Everything,
  type Local,
  send,
  type Toy,
  type ToyRole,
  type ToyRule,
  type Value,
} from "./toy.ts";

/** A model that one power of a traitor breaks, or that one limit on a traitor saves. */
export interface Power extends Toy {
  readonly claim: string;
  /** By default, the claim is tested both with and without rounds. */
  readonly only?: "in rounds" | "without rounds";
  /** The status of the model's only property, which is named `tested`. */
  readonly status: "holds" | "violated" | "met" | "not-met";
  /** The fewest lies of a counterexample; a pair has those in rounds, and those without. */
  readonly lies?: number | readonly [number, number];
  /** Whether a pass names these assumptions. `few-copies` must be absent unless it is listed. */
  readonly assumes?: Readonly<Record<string, boolean>>;
  /** The copies of a message that the naive adversary must allow, if its default is too few. */
  readonly copies?: number;
  /** Set if the model fails without traitors too, since the claim is about something else. */
  readonly failsAnyway?: true;
  /** Set if random runs cannot be expected to find the violation. */
  readonly isRare?: true;
}

export const VALUE = { value: S.Literal("a", "b") };

export type World = Readonly<Record<string, readonly Local[]>>;

type Kind = (observation: Everything, holds: (seen: World) => boolean) => Property;

export const tested =
  (kind: Kind, holds: (seen: World) => boolean): Toy["properties"] =>
  (observation) => ({ tested: kind(observation, holds) });

/** A predicate that is true if this one is true of every loyal node of the role `receiver`. */
export const receivers =
  (holds: (local: Local) => boolean) =>
  ({ receiver }: World): boolean =>
    receiver!.every(holds);

/** The invariant that no receiver gets into such a state. */
export const never = (isBad: (local: Local) => boolean): Toy["properties"] =>
  tested(
    always,
    receivers((local) => !isBad(local)),
  );

export const countsUpTo =
  (most: number): ToyRule =>
  (local) =>
    local.count < most ? change(local, { count: local.count + 1 }) : null;

export const notesSender: ToyRule = (local, { from }) =>
  change(local, { senders: add(local.senders, from) });

export const keepsFirst: ToyRule = (local, { value }) =>
  change(local, { first: local.first ?? value });

export const keepsBoth: ToyRule = (local, { value }) =>
  change(local, { first: local.first ?? value, last: value });

/** Counts how much of this sequence has arrived, in order, with anything in between. */
export const spells =
  (...words: readonly string[]): ToyRule =>
  (local, { from, value }) =>
    words[local.count] === `${from} ${value}`
      ? change(local, { count: local.count + 1 })
      : change(local, {});

/** Declines the messages of all other roles. */
export const onlyFrom =
  (role: string, rule: ToyRule): ToyRule =>
  (local, event, context) =>
    context.nodes[role]!.includes(event.from) ? rule(local, event, context) : null;

/** A rule `Round` that counts the node's turns in this many rounds. */
export const takesTurns =
  (rounds: number): ToyRule =>
  (local, { round }) =>
    round < rounds ? change(local, { turns: round + 1 }) : null;

/** A role that starts by sending these values to the receivers. */
export const says = (...values: readonly Value[]): ToyRole => ({
  sends: ({ nodes }) => values.map((value) => send(nodes["receiver"], "Say", { value })),
});

/** A role of two nodes that handle `Say`. A check needs two loyal nodes. */
export const hears = (Say: ToyRule, more: ToyRole["rules"] = {}): ToyRole => ({
  size: 2,
  receives: { Say: VALUE },
  rules: { Say, ...more },
});
