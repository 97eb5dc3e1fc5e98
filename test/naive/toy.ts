/** Builds the small models on which the checker is compared with the naive adversary. */
import {
  become,
  type Context,
  empty,
  int,
  type Model,
  NodeId,
  type Outcome,
  type Property,
  Schema as S,
  type Send,
  type Tags,
  vocabulary,
} from "../../models/language/protocol.ts";
import type { InboxOrder } from "./system.ts";

export type Value = "a" | "b";

/** All roles have this state, and each uses the fields that it needs. */
export interface Local {
  readonly count: number;
  readonly turns: number;
  readonly first: Value | null;
  readonly last: Value | null;
  readonly senders: ReadonlySet<NodeId>;
}

export const BLANK: Local = { count: 0, turns: 0, first: null, last: null, senders: empty };

/** An event has those of these fields that its tag declares. Only rounds give it a `round`. */
interface Event {
  readonly from: NodeId;
  readonly round: number;
  readonly value: Value;
  readonly [field: string]: unknown;
}

export type ToyRule = (local: Local, event: Event, context: Context) => Outcome<Local> | null;

export interface ToyRole {
  /** The number of nodes; 1 by default. */
  readonly size?: number;
  readonly receives?: Tags;
  readonly timers?: Tags;
  /** What a node sends when it starts. */
  readonly sends?: (context: Context) => readonly Send[];
  readonly rules?: Readonly<Record<string, ToyRule>>;
}

export interface Toy {
  readonly roles: Readonly<Record<string, ToyRole>>;
  /** The number of traitors: among all nodes, or for each role. */
  readonly traitors: number | Readonly<Record<string, number>>;
  /** In rounds, every message is declined after this round, so that all runs end; 0 by default. */
  readonly lastRound?: number;
  readonly properties: (observation: Everything) => Readonly<Record<string, Property>>;
  readonly scenario?: { readonly inboxOrder?: InboxOrder; readonly [field: string]: unknown };
  /** Further fields of the model. */
  readonly more?: object;
}

/** The observation of every role's whole state. */
export type Everything = Readonly<
  Record<string, (local: Local) => { [K in keyof Local]: Local[K] }>
>;

/** The result of a rule that changes these fields. */
export const change = (local: Local, fields: Partial<Local>, ...sends: Send[]): Outcome<Local> =>
  become<Local>({ ...local, ...fields }, ...sends);

export const send = (to: readonly NodeId[] | undefined, tag: string, payload = {}): Send => ({
  to: to!,
  tag,
  payload,
});

const mapValues = <T, U>(record: Readonly<Record<string, T>>, map: (item: T, key: string) => U) =>
  Object.fromEntries(Object.entries(record).map(([key, item]) => [key, map(item, key)]));

/** `vocabulary` infers its types from literal declarations, which a toy does not have. */
const untypedVocabulary = vocabulary as unknown as (declarations: object) => {
  observe: (observation: Everything) => Everything;
  model: (definition: object) => Model;
};

const Choice = S.NullOr(S.Literal("a", "b"));
const State = S.Struct({
  count: int(0, 40),
  turns: int(0, 9),
  first: Choice,
  last: Choice,
  senders: S.ReadonlySet(NodeId),
});

export const modelOfToy = (toy: Toy, inRounds: boolean): Model => {
  const { roles, traitors, lastRound = 0 } = toy;
  const parameters =
    typeof traitors === "number"
      ? { traitors }
      : Object.fromEntries(Object.entries(traitors).map(([role, count]) => [`${role}s`, count]));
  const { model, observe } = untypedVocabulary({
    parameters: S.Struct(mapValues(parameters, () => int(0, 3))),
    ...(inRounds && { synchronous: true }),
    roles: mapValues(roles, ({ receives = {}, timers }) => ({
      state: State,
      receives,
      ...(timers && { timers }),
    })),
  });

  const rulesOf = ({ rules: { Round, ...rules } = {} }: ToyRole) => {
    if (!inRounds) return rules;
    const bounded = mapValues(
      rules,
      (rule): ToyRule =>
        (local, event, context) =>
          event.round > lastRound ? null : rule(local, event, context),
    );
    return { ...bounded, Round: Round ?? (() => null) };
  };
  return model({
    name: "toy",
    source: "docs/reference/traitors.md",
    population: () => mapValues(roles, ({ size = 1 }) => size),
    traitors:
      typeof traitors === "number" ? "traitors" : mapValues(traitors, (_, role) => `${role}s`),
    initial: mapValues(roles, ({ sends }) => (context: Context) => [
      change(BLANK, {}, ...(sends?.(context) ?? [])),
    ]),
    rules: mapValues(roles, rulesOf),
    properties: toy.properties(observe(mapValues(roles, () => (local: Local) => ({ ...local })))),
    // The naive adversary has only the declared orders, so no other order may fail the check.
    scenarios: { only: { parameters, accepts: ["inbox-order", "turn-order"], ...toy.scenario } },
    ...toy.more,
  });
};
