/**
 * The model language: plain records and functions that describe a protocol.
 *
 * A model is read in this order: vocabulary, rules, properties, scenarios, bugs. `vocabulary` takes
 * the schemas and returns functions typed for that protocol, so that all other types are inferred.
 */
import { Schema as S } from "@effect/schema";
import { expectFields, expectSchema } from "./arguments.ts";
import type {
  Bound,
  Cited,
  Consistent,
  KeysOf,
  Language,
  NotInTheSchema,
  Observation,
  OfResponse,
  OfState,
  OfStep,
  Outcome,
  Seen,
  Send,
  StateProperty,
  Vocabulary,
  Within,
} from "./protocol-types.ts";
import { NodeId } from "./protocol-values.ts";

export type {
  Context,
  Model,
  Observation,
  Observed,
  Outcome,
  Prediction,
  Property,
  Recorder,
  Response,
  Role,
  Rule,
  RuleTable,
  Send,
  Setting,
  Standing,
  StateProperty,
  StepProperty,
  Tags,
  Vocabulary,
  Within,
} from "./protocol-types.ts";
export type { Bug, Budget, Faults, NetworkKind, Scenario, Sides } from "./protocol-scenarios.ts";
export type { Agreement } from "./agreement.ts";
export type { Election } from "./election.ts";
export type { Joint, JointOutcome, Together } from "./protocol-joint.ts";
export type { Recursion, Scenes } from "./protocol-recursion.ts";

export { add, each, empty, equal, put } from "./collections.ts";
export * from "./linearizable.ts";
export * from "./logs.ts";
export * from "./objects.ts";
export * from "./sessions.ts";
export { NodeId };

/** The schema library, re-exported for projects that install no package but this one. */
export { S as Schema };

// ── Values ──────────────────────────────────────────────────────────────────────────────────────

/** The annotation that `Peer` has. */
export const PeerId: unique symbol = Symbol.for("strategos/peer");

/**
 * The schema of a node's peers. In a timer, a request or a joint step it stands for the other nodes
 * of the same role, and never for the node itself: `timers: { Heartbeat: { peer: Peer } }`.
 */
export const Peer: S.Schema<NodeId, string> = NodeId.annotations({ [PeerId]: true });

/**
 * The annotation that holds the bounds of `int` and `list`. The engine resolves names of
 * parameters.
 */
export const BoundsId: unique symbol = Symbol.for("strategos/bounds");

/**
 * A whole number from `min` to `max`, both included: `int(0, 3)`, or `int(0, "ballots")` to use a
 * parameter as bound, alone or as in `int(1, "entries + 1")`. The engine can enumerate the values,
 * and the command line can explain them.
 */
export const int = (min: Bound, max: Bound): S.Schema<number> => {
  const plain = typeof min === "number" && typeof max === "number";
  const schema = plain ? S.Int.pipe(S.between(min, max)) : S.Int;
  return schema.annotations({ [BoundsId]: { min, max } });
};

/** A list of at most `max` items. The bound is needed where traitors may forge the message. */
export const list = <T, I>(
  item: S.Schema<T, I>,
  max: Bound,
): S.Schema<readonly T[], readonly I[]> => {
  expectSchema(item, "list(S.Struct({ ... }), max) for a list of records");
  const bounds = { [BoundsId]: { min: 0, max } };
  return S.Array(item).annotations(bounds);
};

/** The annotation that signed fields have. Its value tells those of one schema from others. */
export const SignedId: unique symbol = Symbol.for("strategos/signed");

type Unsigned = S.Struct.Fields & { readonly by?: never };
type Signed<F extends Unsigned> = S.Struct<F & { by: typeof NodeId }>;
type Certificate<F extends Unsigned> = S.Struct<F & { by: S.ReadonlySet$<typeof NodeId> }>;

/**
 * Fields that one node signs, whose id is `by`: `signed({ vote: Value })`.
 *
 * Nobody can forge a signature. A node signs for itself, and passes on what others have signed;
 * traitors sign for each other, too. So what a rule reads is always genuine. Each call makes a
 * schema of its own, and what is signed under one never passes for something signed under another.
 */
export const signed = <F extends Unsigned>(fields: F): Signed<F> => {
  expectFields(fields);
  return S.Struct({ ...fields, by: NodeId }).annotations({ [SignedId]: Symbol("signed") });
};

/**
 * Fields that several nodes have signed alike, with all of them in `by`. Whoever has the signed
 * values, or certificates with them, can put any of the signatures together.
 *
 * With `needed` it has the fields alone: that many nodes have signed them, whoever they are. So
 * states do not differ in the names, as with a threshold signature.
 */
export function certificate<F extends Unsigned>(vote: Signed<F>): Certificate<F>;
export function certificate<F extends Unsigned>(vote: Signed<F>, needed: Bound): S.Struct<F>;
export function certificate(vote: S.Struct<S.Struct.Fields>, needed?: Bound): S.Schema.All {
  expectSchema(vote, "certificate(Vote), where Vote is signed({ ... })");
  const { ast, fields } = vote;
  const signed = { [SignedId]: ast.annotations[SignedId] ?? null };
  if (needed === undefined)
    return S.Struct({ ...fields, by: S.ReadonlySet(NodeId) }).annotations(signed);
  const { by: _, ...contents } = fields;
  return S.Struct(contents).annotations({ ...signed, ...exactly(needed) });
}

/**
 * A certificate of nodes that need not have signed alike: the set of the different contents, when
 * `needed` nodes have signed one of them each.
 */
export function mixedCertificate<F extends Unsigned>(
  vote: Signed<F>,
  needed: Bound,
): S.ReadonlySetFromSelf<S.Struct<F>>;
export function mixedCertificate(vote: S.Struct<S.Struct.Fields>, needed: Bound): S.Schema.All {
  expectSchema(vote, "mixedCertificate(Vote, needed), where Vote is signed({ ... })");
  const { ast, fields } = vote;
  const { by: _, ...contents } = fields;
  const signed = { [SignedId]: ast.annotations[SignedId] ?? null };
  return S.ReadonlySetFromSelf(S.Struct(contents)).annotations({ ...signed, ...exactly(needed) });
}

const exactly = (needed: Bound) => ({ [BoundsId]: { min: needed, max: needed } });

/** The annotation that `position` sets. */
export const PositionId: unique symbol = Symbol.for("strategos/position");

/**
 * Marks a field that identifies a message (the path of a relay, a round, a view) and is not part of
 * what it claims. Messages that differ only in other fields replace each other, and count as one
 * lie.
 */
export const position = <T, I>(schema: S.Schema<T, I>): S.Schema<T, I> => {
  expectSchema(schema, "position(int(0, 3)), for each field by itself");
  return schema.annotations({ [PositionId]: true });
};

// ── Rules: what a node becomes, and what it sends ───────────────────────────────────────────────

/**
 * Returns the outcome of a rule: the next state of its node, and the messages that it sends.
 * `initial` uses it too, since a node may send messages as it starts.
 *
 * `Whole` is inferred from the rule and `State` from the value, so an error points at the field.
 */
export const become = <const State extends Whole, Whole = State>(
  state: State & { readonly [K in Exclude<keyof State, KeysOf<Whole>>]: NotInTheSchema },
  ...sends: readonly Send[]
): Outcome<Whole> => ({ state, sends });

/**
 * Attaches to a rule the section of the source that it states.
 *
 * Its types follow from the place where the rule stands, or else from those of its arguments.
 */
export const cite = <Given extends readonly unknown[], Result = Outcome<Given[0]>>(
  section: string,
  rule: (...given: Given) => NoInfer<Result> | null,
): Cited<Given, Result> => Object.assign(rule, { section });

// ── Properties: what must always hold, and what must be possible ────────────────────────────────

const ofState =
  (kind: StateProperty["kind"]): OfState =>
  (observation, holds) => ({ kind, observation, holds });

/** An invariant: holds in every reachable state. */
export const always: OfState = ofState("always");
/**
 * An invariant of transitions: holds between the states before and after every step that changes
 * the observed values.
 */
export const alwaysStep: OfStep = (observation, holds) => ({
  kind: "alwaysStep",
  observation,
  holds,
});
/**
 * A witness: holds in at least one reachable state. It guards against invariants that hold only
 * because nothing happens.
 */
export const sometimes: OfState = ofState("sometimes");
/** An invariant of quiescent states, in which nothing but a fault can happen any more. */
export const atQuiescence: OfState = ofState("atQuiescence");
/**
 * A deadlock check: the predicate says in which states a run may end. Any other reachable state in
 * which nothing but a fault can happen violates it.
 */
export const noDeadlock: OfState = ofState("noDeadlock");
/**
 * A goal that never gets out of reach: from every reachable state, steps that are no faults can
 * lead to a state in which it holds. Nothing has to be fair.
 */
export const alwaysPossible: OfState = ofState("alwaysPossible");
/**
 * A promise: every fair run reaches a state in which it holds. A run is fair if it puts off for
 * ever no message, timer, request or restart that could happen all the time.
 */
export const eventually: OfState = ofState("eventually");
/** A promise: every fair run reaches such states again and again, or stays in one. */
export const infinitelyOften: OfState = ofState("infinitelyOften");
/**
 * A promise that falls due whenever `due` holds: each fair run then reaches a state in which
 * `holds` does, or is in one already.
 */
export const leadsTo: OfResponse = (observation, due, holds) => ({
  kind: "leadsTo",
  observation,
  due,
  holds,
});

/** Bounds the exploration of a scenario: only states for which this holds are explored further. */
export const within = <O extends Observation>(
  observation: O,
  holds: (seen: Seen<O>) => boolean,
): Within => ({ observation, holds });

// ── The whole ───────────────────────────────────────────────────────────────────────────────────

/** Returns the functions with which a protocol is written, typed by its schemas. */
export const vocabulary = <const V extends Vocabulary>(schemas: V & Consistent<V>): Language<V> => {
  const identity = <T>(value: T): T => value;
  const language = {
    to: (receivers: NodeId | readonly NodeId[], tag: string, payload: object = {}): Send => ({
      to: typeof receivers === "string" ? [receivers] : receivers,
      tag,
      payload,
    }),
    rules: Object.fromEntries(Object.keys(schemas.roles).map((role) => [role, identity])),
    observe: identity,
    model: (definition: object) => ({ bugs: {}, ...definition, vocabulary: schemas }),
  };
  // The only cast: the compiler has checked all arguments of these functions against the schemas.
  return language as unknown as Language<V>;
};
