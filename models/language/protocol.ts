/**
 * The model language: plain records and functions that describe a protocol.
 *
 * A model is read in this order: vocabulary, rules, properties, scenarios, bugs. `vocabulary` takes
 * the schemas and returns functions typed for that protocol, so that all other types are inferred.
 */
import {
  expectBound,
  expectCondition,
  expectFields,
  expectFunctions,
  expectNoMore,
  expectSchema,
  expectTable,
  isProperty,
  isRecord,
  refuse,
} from "./arguments.ts";
import { add, equal, put, remove } from "./collections.ts";
import { built, withListening } from "./built.ts";
import { rememberParts } from "./declared-parts.ts";
import type { Intended, VocabularyArgument } from "./protocol-mistakes.ts";
import type { SignatureFlaw } from "./protocol-scenarios.ts";
import type {
  Bound,
  Cited,
  KeysOf,
  Language,
  Model,
  NotInTheSchema,
  Observation,
  OfResponse,
  OfState,
  OfStep,
  Outcome,
  Property,
  Seen,
  Send,
  StateProperty,
  Within,
} from "./protocol-types.ts";
import { isPropertyOptions, messageIn } from "./property-options.ts";
import type { OfWitness, Timed } from "./protocol-rules.ts";
import { NodeId } from "./protocol-values.ts";
import type { WrittenVocabulary } from "./protocol-vocabulary.ts";
import { Schema as S } from "./schema.ts";
import { annotationOf, MixedCertificateId } from "./schema-tree.ts";
import { STORE, storesOf } from "./store-names.ts";
import { storeOperations } from "./store-operations.ts";
import { withStores } from "./store.ts";
import { declareModel, declareObservation, declareProperty } from "./unlisted.ts";
import { expectVocabulary } from "./vocabulary-checks.ts";
import { completeModel, completeVocabulary } from "./omitted-parts.ts";
import { oneOf } from "./one-of.ts";
import {
  atLeast,
  atLeastVoters,
  contentsOf,
  dropVotes,
  hasVoted,
  highest,
  leaderOf,
} from "./votes.ts";

export type {
  Context,
  Model,
  Observation,
  Observed,
  Outcome,
  Prediction,
  Quorums,
  Property,
  Recorder,
  Refinement,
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
  Temporal,
  Vocabulary,
  Within,
} from "./protocol-types.ts";
export type {
  Bug,
  Budget,
  Connections,
  Faults,
  NetworkKind,
  Scenario,
  Sides,
  SignatureFlaw,
} from "./protocol-scenarios.ts";
export type { Agreement } from "./agreement.ts";
export type { Election } from "./election.ts";
export type { Joint, JointOutcome, Together } from "./protocol-joint.ts";
export type { Recursion, Scenes } from "./protocol-recursion.ts";
export type { NamedStore } from "./store-named-types.ts";
export type { Store, StoreFaults } from "./store-types.ts";

export { ClientEventsId, type RecordedEvent } from "./client-events.ts";
export { add, each, empty, equal, put, remove } from "./collections.ts";
export { type OpaqueVotes, OpaqueVotesId } from "./collections.ts";
export type { WithDisk } from "./disk.ts";
export { consistent, facts, sometimesHeld } from "./facts.ts";
export type { Claim, FactRules, Facts } from "./protocol-rules.ts";
export { type FileCall, FileCallId } from "./file-calls.ts";
export * from "./file-system.ts";
export * from "./linearizable.ts";
export * from "./log-mapping.ts";
export * from "./logs.ts";
export * from "./objects.ts";
export { oneOf } from "./one-of.ts";
export * from "./refinement.ts";
export * from "./sessions.ts";
export { StoreVersion } from "./store-version.ts";
export { temporal } from "./temporal.ts";
export {
  atLeast,
  atLeastVoters,
  contentsOf,
  dropVotes,
  hasVoted,
  highest,
  leaderOf,
} from "./votes.ts";
export { NodeId };

export { S as Schema };

// ── Values ──────────────────────────────────────────────────────────────────────────────────────

/**
 * The key of the annotation by which the checker recognises the schema `Peer`.
 * @category Used by the checker
 */
export const PeerId: unique symbol = Symbol.for("strategos/peer");

/**
 * The schema of the id of another node of the same role. In a timer, a request or a multi-node step
 * it stands for the other nodes of the same role, and never for the node itself:
 * `timers: { Heartbeat: { peer: Peer } }`.
 * @category Schemas
 */
export const Peer: S.Schema<NodeId, string> = NodeId.annotations({ [PeerId]: true });

/**
 * The key of the annotation from which the checker reads the bounds of a schema such as `int` or
 * `list`.
 * @category Used by the checker
 */
export const BoundsId: unique symbol = Symbol.for("strategos/bounds");

/**
 * Creates the schema of a whole number from `min` to `max`, both included. A bound is a number or
 * names a parameter, as in `"ballots"` or `"entries + 1"`.
 *
 * @example
 * ```ts
 * import { int, Schema as S } from "strategos/model";
 *
 * const Server = S.Struct({ retries: int(0, 3), term: int(0, "terms") });
 * ```
 * @category Schemas
 */
export const int: (min: Bound, max: Bound) => S.Schema<number> = (
  min,
  max,
  ...extra: readonly unknown[]
) => {
  const call = 'int(0, 3), or int(0, "ballots") to use a parameter';
  expectBound(min, "the lower bound", call);
  expectBound(max, "the upper bound", call);
  expectNoMore(extra, call);
  const plain = typeof min === "number" && typeof max === "number";
  const schema = plain ? S.Int.pipe(S.between(min, max)) : S.Int;
  return schema.annotations({ [BoundsId]: { min, max } });
};

/**
 * The key of the annotation by which the checker recognises a schema made by `countdown`.
 * @category Used by the checker
 */
export const CountdownId: unique symbol = Symbol.for("strategos/countdown");

/**
 * Creates the schema of the time that remains of a lease or a timer, from 0 to `max`. Rules set and
 * read it like any number. In a node's state it runs down to 0 as time passes, even while the node
 * is down.
 *
 * @example
 * ```ts
 * import { countdown, Schema as S } from "strategos/model";
 *
 * // A rule starts the lease by setting it to the parameter `ttl`.
 * const Holder = S.Struct({ lease: countdown("ttl") });
 * ```
 * @category Schemas
 */
export const countdown: (max: Bound) => S.Schema<number> = (max, ...extra: readonly unknown[]) => {
  const call = "countdown(3), which runs from 3 down to 0";
  expectBound(max, "the longest time", call);
  expectNoMore(extra, call);
  return int(0, max).annotations({ [CountdownId]: true });
};

/**
 * Creates the schema of a list of at most `max` items. The bound lets the checker enumerate all
 * such lists, as it must to forge a message.
 *
 * @example
 * ```ts
 * import { int, list, Schema as S } from "strategos/model";
 *
 * const Replica = S.Struct({ log: list(S.Struct({ term: int(1, 3) }), 2) });
 * ```
 * @category Schemas
 */
export const list: <T, I>(
  item: S.Schema<T, I>,
  max: Bound,
) => S.Schema<readonly T[], readonly I[]> = (item, max, ...extra: readonly unknown[]) => {
  expectSchema(item, "list(S.Struct({ ... }), max) for a list of records");
  const call = "list(Item, 3) for at most 3 items, or S.Array(Item) for any number";
  expectBound(max, "the greatest length", call);
  expectNoMore(extra, call);
  const bounds = { [BoundsId]: { min: 0, max } };
  return S.Array(item).annotations(bounds);
};

/**
 * The key of the annotation by which the checker recognises signed values and certificates. Its
 * value is unique to each call of `signed`.
 * @category Used by the checker
 */
export const SignedId: unique symbol = Symbol.for("strategos/signed");

type Unsigned = S.Struct.Fields & { readonly by?: never };
type Signed<F extends Unsigned> = S.Struct<F & { by: typeof NodeId }>;
type Certificate<F extends Unsigned> = S.Struct<F & { by: S.SetOf<typeof NodeId> }>;

/**
 * Creates the schema of a record that is signed by the node in its field `by`.
 *
 * Signatures are unforgeable. A node signs only as itself, and can forward values signed by others;
 * traitors can also sign for each other. A rule therefore never needs to verify a signature. Each
 * call creates a distinct schema, and a signature under one schema is never valid under another.
 *
 * @example
 * ```ts
 * import { int, NodeId, signed } from "strategos/model";
 *
 * const Vote = signed({ view: int(0, 2) });
 *
 * declare const self: NodeId;
 * const vote: typeof Vote.Type = { view: 1, by: self };
 * ```
 * @category Byzantine faults
 */
export const signed = <F extends Unsigned>(fields: F): Signed<F> => {
  expectFields(fields);
  return S.Struct({ ...fields, by: NodeId }).annotations({ [SignedId]: Symbol("signed") });
};

/**
 * Creates the schema of a quorum certificate: identical fields signed by all nodes in the set `by`.
 * A node that holds signed values, or certificates, can combine any of their signatures.
 *
 * @example
 * ```ts
 * import { certificate, int, signed } from "strategos/model";
 *
 * const Vote = signed({ view: int(0, 2) });
 * const Proof = certificate(Vote);
 * const isConvincing = (proof: typeof Proof.Type) => proof.by.size >= 3;
 * ```
 * @category Byzantine faults
 */
export function certificate<F extends Unsigned>(vote: Signed<F>): Certificate<F>;
/**
 * Creates the schema of a certificate which proves that `needed` nodes have signed the same fields,
 * like a threshold signature. It does not name the signers, so states do not differ in them.
 *
 * @example
 * ```ts
 * import { certificate, int, signed } from "strategos/model";
 *
 * const Vote = signed({ view: int(0, 2) });
 * const receives = { Commit: { proof: certificate(Vote, "quorum") } };
 * ```
 * @category Byzantine faults
 */
export function certificate<F extends Unsigned>(vote: Signed<F>, needed: Bound): S.Struct<F>;
export function certificate(
  vote: S.Struct<S.Struct.Fields>,
  needed?: Bound,
): S.Schema.AnyNoContext {
  expectSchema(vote, "certificate(Vote), where Vote is signed({ ... })");
  const { fields } = vote;
  const signed = { [SignedId]: annotationOf(vote, SignedId) ?? null };
  if (needed === undefined)
    return S.Struct({ ...fields, by: S.ReadonlySet(NodeId) }).annotations(signed);
  expectBound(
    needed,
    "the number of signers",
    'certificate(Vote, 3), or certificate(Vote, "quorum")',
  );
  const { by: _, ...contents } = fields;
  return S.Struct(contents).annotations({ ...signed, ...exactly(needed) });
}

/**
 * Creates the schema of a certificate in which `needed` nodes have each signed a value, not
 * necessarily the same. It is a set of votes without their signers. A model that counts in it, or
 * reads its size or members, must set `countsInCertificates`. A call of `highest`, or of `atLeast`
 * with a threshold of 1, needs no such field.
 *
 * @example
 * ```ts
 * import { int, mixedCertificate, signed } from "strategos/model";
 *
 * const ViewChange = signed({ lastPrepared: int(0, 2) });
 * const receives = { NewView: { reports: mixedCertificate(ViewChange, 3) } };
 * ```
 * @category Byzantine faults
 */
export function mixedCertificate<F extends Unsigned>(
  vote: Signed<F>,
  needed: Bound,
): S.SetOf<S.Struct<F>>;
export function mixedCertificate(
  vote: S.Struct<S.Struct.Fields>,
  needed: Bound,
): S.Schema.AnyNoContext {
  expectSchema(vote, "mixedCertificate(Vote, needed), where Vote is signed({ ... })");
  expectBound(needed, "the number of signers", "mixedCertificate(Vote, 3)");
  const { fields } = vote;
  const { by: _, ...contents } = fields;
  const signed = { [SignedId]: annotationOf(vote, SignedId) ?? null };
  const annotations = { ...signed, ...exactly(needed), [MixedCertificateId]: true };
  return S.ReadonlySet(S.Struct(contents)).annotations(annotations);
}

const exactly = (needed: Bound) => ({ [BoundsId]: { min: needed, max: needed } });

/**
 * Describes a flaw in the verification of signatures, for the `signatures` of a bug. A signature on
 * a `from` also passes for a `to` with the same signer and fields, except for the `uncovered` ones.
 *
 * - `passesFor(Vote, Vote, "view")`: the signature does not cover the view.
 * - `passesFor(Vote, Commit)`: the signature does not cover the kind (no domain separation).
 * - `passesFor(Vote, certificate(Vote))`: one signer can count for all those of a certificate.
 *
 * @example
 * ```ts
 * import { type Bug, int, passesFor, Schema as S, signed } from "strategos/model";
 *
 * const Vote = signed({ view: int(0, 2), value: S.Boolean });
 * const replayedVotes: Bug = {
 *   breaks: "agreement",
 *   in: "four-nodes",
 *   signatures: [passesFor(Vote, Vote, "view")],
 * };
 * ```
 * @category Byzantine faults
 */
export const passesFor = <To extends S.Schema.AnyNoContext>(
  from: S.Schema.AnyNoContext,
  to: To,
  ...uncovered: readonly Exclude<Extract<keyof S.Schema.Type<To>, string>, "by">[]
): SignatureFlaw => {
  for (const schema of [from, to])
    expectSchema(schema, 'passesFor(Vote, Commit), or passesFor(Vote, Vote, "view")');
  if (uncovered.some((name) => typeof name !== "string"))
    refuse("names of fields", 'passesFor(Vote, Vote, "view", "round")');
  return { from, to, uncovered };
};

/**
 * The key of the annotation by which the checker recognises a field marked with `position`.
 * @category Used by the checker
 */
export const PositionId: unique symbol = Symbol.for("strategos/position");

/**
 * Marks a field that identifies a message (a relay path, a round, a view) rather than being its
 * content. Messages that differ only in unmarked fields are alternatives, and count as one lie
 * (forged message).
 *
 * @example
 * ```ts
 * import { int, position, Schema as S } from "strategos/model";
 *
 * // Within one phase, "attack" and "retreat" are alternatives of the same message.
 * const receives = {
 *   Order: { phase: position(int(0, 2)), value: S.Literal("attack", "retreat") },
 * };
 * ```
 * @category Byzantine faults
 */
export const position = <T, I>(schema: S.Schema<T, I>): S.Schema<T, I> => {
  expectSchema(schema, "position(int(0, 3)), for each field by itself");
  return schema.annotations({ [PositionId]: true });
};

// ── Rules: the next state, and the messages sent ────────────────────────────────────────────────

// `Whole` is inferred from the rule and `State` from the value, so an error points at the field.
/**
 * Creates the result of a rule: the next state of its node, and the messages that it sends.
 * `initial` uses it too, since a node may send messages as it starts.
 *
 * @example
 * ```ts
 * import { become, Schema as S, vocabulary } from "strategos/model";
 *
 * const { rules, to } = vocabulary({
 *   roles: { peer: { state: S.Struct({ knows: S.Boolean }), receives: { Rumour: {} } } },
 * });
 * const peer = rules.peer({
 *   Rumour: (node, _, { peers }) =>
 *     node.knows ? become(node) : become({ knows: true }, to(peers, "Rumour")),
 * });
 * ```
 * @category Rules
 */
export const become = <const State extends Whole, Whole = State>(
  state: State & { readonly [K in Exclude<keyof State, KeysOf<Whole>>]: NotInTheSchema },
  ...sends: readonly Send[]
): Outcome<Whole> => {
  if (state === undefined) refuse("the next state", "become(node), if it stays the same");
  for (const send of sends)
    if (send?.to === undefined)
      refuse("messages after the state", 'become(node, to(peer, "Tag")), or become(node, ...list)');
  return built({ state, sends });
};

/**
 * Labels a rule with the section of the paper or design document that it implements.
 *
 * The rule's types are inferred from its context, or else from its parameter annotations.
 *
 * @example
 * ```ts
 * import { become, cite, Schema as S, vocabulary } from "strategos/model";
 *
 * const { rules } = vocabulary({
 *   roles: {
 *     server: { state: S.Struct({ isCandidate: S.Boolean }), timers: { Election: {} } },
 *   },
 * });
 * const server = rules.server({
 *   Election: cite("5.2", () => become({ isCandidate: true })),
 * });
 * ```
 * @category Rules
 */
export const cite = <Given extends readonly unknown[], Result = Outcome<Given[0]>>(
  section: string,
  rule: (...given: Given) => NoInfer<Result> | null,
): Cited<Given, Result> => {
  const call = 'cite("5.2", rule)';
  if (typeof section !== "string" && typeof section !== "number") refuse("a section first", call);
  expectFunctions([rule], call);
  return Object.assign(rule, { section });
};

/**
 * Makes the rule of a timer fire at the latest when a countdown reaches 0. It may fire whenever the
 * rule is enabled, and time does not pass while it is enabled and `left` is 0.
 *
 * @param left reads a `countdown` from the node's state; null or undefined if none is set.
 * @example
 * ```ts
 * import { become, countdown, deadline, Schema as S, vocabulary } from "strategos/model";
 *
 * const { rules } = vocabulary({
 *   roles: { leader: { state: S.Struct({ due: countdown(3) }), timers: { Renew: {} } } },
 * });
 * // At most 3 units of time pass between two renewals.
 * const leader = rules.leader({
 *   Renew: deadline(
 *     (node) => node.due,
 *     () => become({ due: 3 }),
 *   ),
 * });
 * ```
 * @category Rules
 */
export const deadline: Timed = (left, rule) => timed((...given) => rule(...given), left, rule);

/**
 * Makes the rule of a timer fire exactly when the countdown that `left` reads reaches 0, neither
 * earlier nor later.
 *
 * @example
 * ```ts
 * import { become, countdown, Schema as S, timeout, vocabulary } from "strategos/model";
 *
 * const { rules } = vocabulary({
 *   roles: {
 *     client: {
 *       state: S.Struct({ holds: S.Boolean, lease: countdown(3) }),
 *       timers: { Expire: {} },
 *     },
 *   },
 * });
 * const client = rules.client({
 *   Expire: timeout(
 *     (node) => node.lease,
 *     (node) => (node.holds ? become({ ...node, holds: false }) : null),
 *   ),
 * });
 * ```
 * @category Rules
 */
export const timeout: Timed = (left, rule) =>
  timed((...given) => ((left(...given) ?? 1) <= 0 ? rule(...given) : null), left, rule);

/** Marks a wrapper, not the written rule, which an untimed model may share. */
const timed = <Given extends readonly unknown[], Result>(
  wrapper: (...given: NoInfer<Given>) => Result | null,
  left: (...given: Given) => number | null | undefined,
  written: object,
): Cited<Given, Result> => {
  expectFunctions([left, written], "timeout((node) => node.left, rule), and likewise deadline");
  return Object.assign(wrapper, { written, ...written, left });
};

// ── Properties: what must always hold, and what must be possible ────────────────────────────────

const ofState =
  (kind: StateProperty["kind"]): OfState =>
  (...given) => {
    expectCondition(kind, ["predicate"], given);
    const [observation, holds, options] = given;
    return declareProperty({ kind, observation, holds, ...messageIn(options) });
  };

/**
 * Requires a condition to hold in every reachable state (an invariant).
 *
 * @example
 * ```ts
 * import { always, Schema as S, vocabulary } from "strategos/model";
 *
 * const { observe } = vocabulary({
 *   roles: { server: { state: S.Struct({ isLeader: S.Boolean }) } },
 * });
 * const leaders = observe({ server: ({ isLeader }) => isLeader });
 *
 * const oneLeader = always(leaders, ({ server }) => server.filter(Boolean).length <= 1);
 * ```
 * @category Properties
 */
export const always: OfState = ofState("always");
/**
 * Requires a condition to hold between the states before and after every step that changes the
 * observed values.
 *
 * @example
 * ```ts
 * import { alwaysStep, int, Schema as S, vocabulary } from "strategos/model";
 *
 * const { observe } = vocabulary({
 *   roles: { server: { state: S.Struct({ term: int(0, 3) }) } },
 * });
 * const terms = observe({ server: ({ term }) => term });
 *
 * const termsOnlyGrow = alwaysStep(terms, (before, after) =>
 *   after.server.every((term, index) => term >= before.server[index]!),
 * );
 * ```
 * @category Properties
 */
export const alwaysStep: OfStep = (...given) => {
  expectCondition("alwaysStep", ["(before, after) => ..."], given);
  const [observation, holds, options] = given;
  return declareProperty({ kind: "alwaysStep", observation, holds, ...messageIn(options) });
};
/**
 * Requires a condition to hold in at least one reachable state (a witness). It exposes a model that
 * satisfies its invariants only because nothing happens.
 *
 * @example
 * ```ts
 * import { Schema as S, sometimes, vocabulary } from "strategos/model";
 *
 * const { observe } = vocabulary({
 *   roles: { server: { state: S.Struct({ isLeader: S.Boolean }) } },
 * });
 * const leaders = observe({ server: ({ isLeader }) => isLeader });
 *
 * const electsALeader = sometimes(leaders, ({ server }) => server.includes(true));
 * ```
 * @category Properties
 */
export const sometimes: OfWitness = ofState("sometimes");
/**
 * Requires a condition to hold whenever all activity has ended: in every state in which nothing but
 * a fault can happen.
 *
 * @example
 * ```ts
 * import { atQuiescence, int, Schema as S, vocabulary } from "strategos/model";
 *
 * const { observe } = vocabulary({
 *   roles: { replica: { state: S.Struct({ value: int(0, 3) }) } },
 * });
 * const values = observe({ replica: ({ value }) => value });
 *
 * const converges = atQuiescence(values, ({ replica }) => new Set(replica).size === 1);
 * ```
 * @category Properties
 */
export const atQuiescence: OfState = ofState("atQuiescence");
/**
 * Requires that the system stops only in the valid end states, which the predicate defines. Any
 * other reachable state in which nothing but a fault can happen is a deadlock.
 *
 * @example
 * ```ts
 * import { noDeadlock, Schema as S, vocabulary } from "strategos/model";
 *
 * const { observe } = vocabulary({
 *   roles: { client: { state: S.Struct({ phase: S.Literal("idle", "waiting", "served") }) } },
 * });
 * const phases = observe({ client: ({ phase }) => phase });
 *
 * const nobodyHangs = noDeadlock(phases, ({ client }) => !client.includes("waiting"));
 * ```
 * @category Properties
 */
export const noDeadlock: OfState = ofState("noDeadlock");
/**
 * Requires that a goal stays reachable: from every reachable state, some path without faults leads
 * to a state that satisfies the predicate (AG EF in CTL). It assumes no fairness. With two
 * predicates, this is required only of the states that satisfy the first.
 *
 * @example
 * ```ts
 * import { alwaysPossible, Schema as S, vocabulary } from "strategos/model";
 *
 * const { observe } = vocabulary({
 *   roles: { server: { state: S.Struct({ isLeader: S.Boolean }) } },
 * });
 * const leaders = observe({ server: ({ isLeader }) => isLeader });
 *
 * const canRecover = alwaysPossible(leaders, ({ server }) => server.includes(true));
 * ```
 * @category Properties
 */
export const alwaysPossible: OfState & OfResponse = <O extends Observation>(
  observation: O,
  first: (seen: Seen<O>) => boolean,
  ...rest: readonly (((seen: Seen<O>) => boolean) | object | undefined)[]
): Property => {
  const [second, third] = rest;
  const hasPremise = rest.length > 0 && !isPropertyOptions(second);
  const predicates = hasPremise ? ["premise", "goal"] : ["goal"];
  expectCondition("alwaysPossible", predicates, [observation, first, ...rest]);
  return declareProperty({
    kind: "alwaysPossible",
    observation,
    ...(hasPremise ? { due: first, holds: second as typeof first } : { holds: first }),
    ...messageIn(hasPremise ? third : second),
  });
};
/**
 * Requires a condition to become true at some point of every fair run (a liveness property). By
 * default, a run is fair if no message, timer, request or restart stays enabled forever without
 * occurring.
 *
 * @example
 * ```ts
 * import { eventually, Schema as S, vocabulary } from "strategos/model";
 *
 * const { observe } = vocabulary({
 *   roles: { client: { state: S.Struct({ phase: S.Literal("idle", "waiting", "served") }) } },
 * });
 * const phases = observe({ client: ({ phase }) => phase });
 *
 * const allServed = eventually(phases, ({ client }) =>
 *   client.every((phase) => phase === "served"),
 * );
 * ```
 * @category Properties
 */
export const eventually: OfState = ofState("eventually");
/**
 * Requires a condition to become true again and again, or to stay true forever, in every fair run
 * (`[]<>` in TLA+). See `eventually` for fairness.
 *
 * @example
 * ```ts
 * import { infinitelyOften, Schema as S, vocabulary } from "strategos/model";
 *
 * const { observe } = vocabulary({
 *   roles: { server: { state: S.Struct({ isLeader: S.Boolean }) } },
 * });
 * const leaders = observe({ server: ({ isLeader }) => isLeader });
 *
 * const alwaysReelects = infinitelyOften(leaders, ({ server }) => server.includes(true));
 * ```
 * @category Properties
 */
export const infinitelyOften: OfState = ofState("infinitelyOften");
/**
 * Requires a condition to become true and then stay true, in every fair run (`<>[]` in TLA+). See
 * `eventually` for fairness.
 *
 * @example
 * ```ts
 * import { eventuallyAlways, Schema as S, vocabulary } from "strategos/model";
 *
 * const { observe } = vocabulary({
 *   roles: { server: { state: S.Struct({ isLeader: S.Boolean }) } },
 * });
 * const leaders = observe({ server: ({ isLeader }) => isLeader });
 *
 * const stabilises = eventuallyAlways(
 *   leaders,
 *   ({ server }) => server.filter(Boolean).length === 1,
 * );
 * ```
 * @category Properties
 */
export const eventuallyAlways: OfState = ofState("eventuallyAlways");
/**
 * Requires that whenever the first condition is true, the second is true then or later, in every
 * fair run (`~>` in TLA+). See `eventually` for fairness.
 *
 * @example
 * ```ts
 * import { leadsTo, Schema as S, vocabulary } from "strategos/model";
 *
 * const { observe } = vocabulary({
 *   roles: { client: { state: S.Struct({ phase: S.Literal("idle", "waiting", "served") }) } },
 * });
 * const phases = observe({ client: ({ phase }) => phase });
 *
 * const responds = leadsTo(
 *   phases,
 *   ({ client }) => client.includes("waiting"),
 *   ({ client }) => client.includes("served"),
 * );
 * ```
 * @category Properties
 */
export const leadsTo: OfResponse = (...given) => {
  expectCondition("leadsTo", ["due", "goal"], given);
  const [observation, due, holds, options] = given;
  return declareProperty({ kind: "leadsTo", observation, due, holds, ...messageIn(options) });
};

/**
 * Limits a search to the states that satisfy a condition, as the `within` of a scenario. The search
 * does not continue from any other state.
 *
 * @example
 * ```ts
 * import { Schema as S, type Scenario, vocabulary, within } from "strategos/model";
 *
 * const { observe } = vocabulary({
 *   roles: { server: { state: S.Struct({ term: S.Int }) } },
 * });
 * const terms = observe({ server: ({ term }) => term });
 *
 * // Terms grow forever, so the search needs a bound in order to end.
 * const scenario: Scenario = {
 *   parameters: {},
 *   within: within(terms, ({ server }) => server.every((term) => term <= 3)),
 * };
 * ```
 * @category Scenarios and faults
 */
export const within = <O extends Observation>(
  ...given: [observation: O, holds: (seen: Seen<O>) => boolean]
): Within => {
  expectCondition("within", ["predicate"], given);
  return { observation: given[0], holds: given[1] };
};

// ── Models ──────────────────────────────────────────────────────────────────────────────────────

const to = (
  receivers: NodeId | readonly NodeId[],
  tag: string,
  payload: object = {},
  extra?: unknown,
): Send => {
  if (extra !== undefined) refuse("one message", 'become(node, to(peer, "A"), to(peer, "B"))');
  const isOne = typeof receivers === "string";
  if (!isOne && !Array.isArray(receivers))
    refuse("a node or a list of nodes", 'to(peer, "Tag"), or to([...peers], "Tag")');
  if (typeof tag !== "string") refuse("the name of a message", 'to(peer, "Tag", { value })');
  if (typeof payload !== "object") refuse("the fields of a message", 'to(peer, "Tag", { value })');
  return built({ to: isOne ? [receivers] : receivers, tag, payload });
};

const BUILT_INS = {
  put,
  remove,
  add,
  become,
  equal,
  oneOf,
  to,
  atLeast,
  atLeastVoters,
  contentsOf,
  dropVotes,
  hasVoted,
  highest,
  leaderOf,
};
// `prove` knows these functions by this mark, since a model may have loaded another copy of them.
for (const [name, builtIn] of Object.entries(BUILT_INS))
  Object.defineProperty(builtIn, Symbol.for("strategos/built-in"), { value: name });

/**
 * Starts a model: declares its kinds of node (roles) with their state and messages, and returns the
 * functions with which to write the rest, typed by those declarations.
 *
 * @example
 * ```ts
 * import { int, Schema as S, vocabulary } from "strategos/model";
 *
 * const { model, observe, rules, to } = vocabulary({
 *   parameters: S.Struct({ clients: int(1, 3) }),
 *   roles: {
 *     client: {
 *       state: S.Struct({ holds: S.Boolean }),
 *       requests: { Lock: {} },
 *       receives: { Granted: {} },
 *     },
 *     server: { state: S.Struct({ isFree: S.Boolean }), receives: { Acquire: {} } },
 *   },
 * });
 * ```
 * @category Defining a model
 */
export const vocabulary = <const V extends WrittenVocabulary, const Written = V>(
  written: VocabularyArgument<V, Written>,
): Language<Intended<V, Written>> => {
  // Only a vocabulary compiles as the argument, and that of a JavaScript model is verified next.
  const schemas = completeVocabulary(written as WrittenVocabulary);
  expectVocabulary(schemas);
  const tableFor =
    (call: string) =>
    (table: object, ...extra: readonly unknown[]): object => {
      expectTable(table, call);
      expectNoMore(extra, call);
      return table;
    };
  const stores = Object.fromEntries(
    storesOf(schemas).map((store) => [store.name, storeOperations(store)]),
  );
  const declarations = { properties: [] };
  const language = {
    to,
    ...(schemas.store && { store: stores[STORE] }),
    ...(schemas.stores && { stores }),
    rules: Object.fromEntries(
      Object.keys({ ...schemas.roles, ...stores }).map((role) => [
        role,
        tableFor(`rules.${role}({ Tag: (node) => ... })`),
      ]),
    ),
    observe: (table: Observation, ...extra: readonly unknown[]): Observation => {
      tableFor("observe({ role: (node) => ... })")(table, ...extra);
      declareObservation(table, declarations);
      return table;
    },
    forEach: (role: string, property: Property): Property => {
      const call = 'forEach("role", always(...))';
      if (typeof role !== "string") refuse("the name of a role", call);
      if (!isProperty(property)) refuse("a property", call);
      return { ...property, forEach: [role, ...(property.forEach ?? [])] };
    },
    model: (definition: object) => {
      if (!isRecord(definition))
        refuse("a record", "model({ name, population, initial, rules, properties, scenarios })");
      const model = completeModel({ bugs: {}, ...definition, vocabulary: schemas } as Model);
      return rememberParts(declareModel(withListening(withStores(model)), declarations));
    },
  };
  // The compiler has checked all arguments of these functions against the schemas.
  return language as unknown as Language<Intended<V, Written>>;
};
