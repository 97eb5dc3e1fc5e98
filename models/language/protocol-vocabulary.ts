/** The types of a vocabulary: the state, messages, timers and requests of each role. */
import type { Schema as S } from "./schema.ts";
import type { NamedStore } from "./store-named-types.ts";
import type { Store } from "./store-types.ts";

/**
 * One kind of node, such as a client or a server: its state and the events that it handles. It
 * needs a rule for each message, timer and request declared here.
 * @category Defining a model
 */
export interface Role {
  /** The schema of what one node remembers, usually an `S.Struct`. */
  readonly state: S.Schema.AnyNoContext;
  /**
   * The fields that survive a restart; the others are reset. A role without `durable` never
   * restarts, so write `durable: []` for one that keeps everything in memory.
   */
  readonly durable?: readonly string[];
  /**
   * Durable fields that are written asynchronously. Each maps to the durable field that holds its
   * last synced value, to which it reverts after a power loss.
   */
  readonly unsynced?: Readonly<Record<string, string>>;
  /** The messages that this role handles. A traitor (Byzantine node) can forge any of them. */
  readonly receives?: Tags;
  /**
   * The timers of this role. If a timer acts as a failure detector, its field of type `NodeId`
   * names the peer that it watches.
   */
  readonly timers?: Tags;
  /** Inputs from a client or the application. Every value of their fields is tried. */
  readonly requests?: Tags;
  /**
   * Says why this role's nodes are not interchangeable, such as "they stand in a ring", which
   * excludes them from symmetry reduction. Without it the nodes are interchangeable: permuting them
   * in a run gives another run.
   */
  readonly ordered?: string;
}

/**
 * The argument of `vocabulary`: the schemas of a model's parameters, kinds of node and shared
 * stores.
 * @category Defining a model
 */
export interface Vocabulary {
  /**
   * The schema of the constants that each scenario chooses, such as the number of nodes. A call of
   * `vocabulary` may leave it out if there are none.
   */
  readonly parameters: S.Schema.AnyNoContext;
  /** The kinds of node by name, such as `client` and `server`. */
  readonly roles: Readonly<Record<string, Role>>;
  /** A shared store, which any role can use without declaring messages. It is the node `store`. */
  readonly store?: Store;
  /** Shared stores by name, each a node of that name. They also list, watch and run transactions. */
  readonly stores?: Readonly<Record<string, NamedStore>>;
  /**
   * The schema of the history variable: a record of the run so far, which properties can read but
   * rules cannot.
   */
  readonly history?: S.Schema.AnyNoContext;
  /**
   * Runs the protocol in synchronous rounds, from 0 on. Each round delivers the messages sent in
   * the one before, then every node takes its `Round` event. A round in which no rule fires is the
   * last, unless one can still fire by round 60. Messages carry their round, since a late message is
   * a detectable lie in a synchronous system.
   */
  readonly synchronous?: true;
}

/** A vocabulary as its author writes it, before `vocabulary` fills in the default `parameters`. */
export interface WrittenVocabulary
  extends Omit<Vocabulary, "parameters">, Partial<Pick<Vocabulary, "parameters">> {}

/**
 * The messages, timers or requests of a role by name, each with the schemas of its fields:
 * `{ Vote: { term: int(0, 3) } }`. The names `Round` and `Restart` and the field `from` are
 * reserved for the engine, and in synchronous rounds the field `round`.
 * @category Defining a model
 */
export type Tags = Readonly<Record<string, Fields>>;
export type Fields = S.Struct.Fields;

export type Empty = Record<never, never>;
export type Kind = "receives" | "timers" | "requests";
/** The messages, timers or requests that a role declares, as selected by `K`. */
export type Declared<R, K extends Kind> = R extends { readonly [P in K]: infer T extends Tags }
  ? T
  : Empty;

/**
 * Extra compile-time checks on a protocol's declarations: durable fields exist, no role declares an
 * event name twice, and no name is reserved.
 */
export type Consistent<V extends WrittenVocabulary> = {
  readonly roles: {
    readonly [R in keyof V["roles"]]: {
      readonly durable?: readonly (keyof S.Schema.Type<V["roles"][R]["state"]>)[];
      readonly unsynced?: {
        readonly [F in keyof S.Schema.Type<V["roles"][R]["state"]>]?: keyof S.Schema.Type<
          V["roles"][R]["state"]
        >;
      };
      readonly timers?: Without<Declared<V["roles"][R], "receives">>;
      readonly requests?: Without<
        Declared<V["roles"][R], "receives"> & Declared<V["roles"][R], "timers">
      >;
    } & { readonly [K in Kind]?: Unreserved<V, Declared<V["roles"][R], K>> };
  };
};
type Without<T> = { readonly [K in keyof T]?: never };

type Unreserved<V, T> = {
  readonly [K in keyof T]: K extends "Round" | "Restart"
    ? ReservedForARuleOfTheEngine
    : { readonly [F in keyof T[K]]: F extends "from" ? ReservedForTheSender : RoundIn<V, F> };
};
type RoundIn<V, F> = [V, F] extends [{ readonly synchronous: true }, "round"]
  ? ReservedInSynchronousRounds
  : unknown;

// Uninhabited types whose names explain compile errors.
type ReservedForARuleOfTheEngine = { readonly "has no values": never };
type ReservedForTheSender = { readonly "has no values": never };
type ReservedInSynchronousRounds = { readonly "has no values": never };
