/** Translates the outcome of a rule's call on symbolic rounds to a step over round classes. */
import { empty, equal } from "../../../../../models/language/protocol.ts";
import { cached } from "../../../../base/collections.ts";
import { type Fields, orNull } from "../../../../base/values.ts";
import { type Codec, codecOf } from "../../../../model/schema/codec.ts";
import {
  type Field,
  isSignedShape,
  type Shape,
  structFields,
} from "../../../../model/schema/shape.ts";
import {
  arrivingSignatureOf,
  type CertifiedStatement,
  type FlowEvent,
  type FlowMessage,
  type FlowOutput,
  type FlowSend,
  isOneVote,
  type KnownVote,
  type Party,
  type SignedStatement,
  type VoteSet,
  type VoteValue,
} from "../../flows/automaton.ts";
import { contentKey, variantsOfShape } from "../../flows/extraction/alphabet.ts";
import { requireKnownVote } from "../../flows/extraction/symbolic-votes.ts";
import type { ModelPart } from "../../fragment.ts";
import { termOf } from "../../symbolic/execution.ts";
import { requireFields, requireLazyFields } from "../../symbolic/natives.ts";
import { giveUp } from "../../../../model/functions/syntax/unsupported.ts";
import { isObject, isOpaqueRound, LazyField, type OpaqueNumber } from "../../symbolic/opaque.ts";
import { valuesOfList } from "../../symbolic/rule-calls.ts";
import type {
  FoldedAddition,
  FoldedModel,
  FoldedStep,
  MetCount,
  ShownCertificate,
  SourcedVote,
} from "../folded-automaton.ts";
import type { LabelWords } from "../labels.ts";
import {
  hasExactRound,
  isExactClass,
  isExactData,
  mapFields,
  type RoundClass,
  roundsWithin,
} from "../rounds/classes.ts";
import type { FoldedOracle, VoteTest } from "./folded-oracle.ts";
import { FoldedVotes, foldedVotesOf } from "./folded-votes.ts";

/** One execution path of a rule, or of `initial`, up to its return. */
export interface FoldedPath {
  readonly model: FoldedModel;
  readonly part: ModelPart;
  readonly oracle: FoldedOracle;
  readonly event: FlowEvent;
  /** The event's payload with opaque rounds. A signed field lacks its signer. */
  readonly payload: Fields;
  /** The state that the rule was given, with a `LazyField` for each field. */
  readonly given: Fields;
}

/** @throws UnsupportedOperation */
export const foldOutcome = (path: FoldedPath, outcome: unknown): FoldedStep =>
  new OutcomeFolder(path).fold(requireFields(outcome) as Fields);

const SOURCED_VOTES = new WeakMap<VoteValue, Map<FlowOutput, Map<string | null, SourcedVote>>>();
const FIELD_CODECS = new WeakMap<Field, Codec>();

class OutcomeFolder {
  readonly #path: FoldedPath;
  readonly #party: Party;
  /** Maps each output of the step to the contents of its first emission, with symbolic rounds. */
  readonly #outputs = new Map<FlowOutput, unknown>();
  readonly #repeated: FlowOutput[] = [];
  readonly #shown: ShownCertificate[] = [];
  /** The certificates in what the step stores and sends. */
  readonly #certificates: CertifiedStatement[] = [];

  constructor(path: FoldedPath) {
    this.#path = path;
    this.#party = path.oracle.cast.named.get("self")!;
  }

  fold(outcome: Fields): FoldedStep {
    const {
      model: { alphabet },
      oracle,
      part,
      event,
      given,
    } = this.#path;
    const next = requireLazyFields(outcome["state"]) as Fields;
    const isWritten = (name: string) =>
      !(next[name] instanceof LazyField && next[name] === given[name]);
    const sets = alphabet.voteSetsOf(this.#party);
    const stored = sets
      .filter(({ field }) => isWritten(field))
      .map((set) => ({ set, votes: this.#votesIn(next, set) }));
    const written = structFields(alphabet.stateShapeOf(this.#party.role))
      .filter(({ name }) => isWritten(name) && !sets.some(({ field }) => field === name))
      .map((field) => [field.name, this.#foldField(field, next[field.name])] as const);

    const counts = oracle.tests.flatMap((test) => [
      this.#countOf(test),
      ...this.#beyondMisses(test),
    ]);
    // So far, only the votes that these counts include have been emitted.
    const casts = [...this.#outputs.keys()];
    const added = this.#additionsOf(stored);
    const sends = this.#sendsOf(outcome["sends"]);
    for (const certificate of this.#certificates) this.#show(certificate, counts);
    return {
      part,
      event,
      writes: {
        state: Object.fromEntries(written),
        texts: Object.fromEntries(
          written.map(([name, value]) => [name, value === undefined ? "" : contentKey(value)]),
        ),
      },
      counts,
      added,
      surelyDropped: stored.flatMap(({ set, votes }) =>
        set.values.filter((value) => !votes.earlier.values.includes(value)),
      ),
      maybeDropped: stored.flatMap(({ set, votes: { earlier } }) =>
        earlier.set ? earlier.maybeDropped : set.values,
      ),
      lacksOwn: oracle.lacksOwn,
      leads: oracle.leaders
        .filter(({ party }) => party === this.#party)
        .map(
          ({ round, leader }) =>
            [oracle.rounds.classOf(termOf(round)!), leader === "self"] as const,
        )
        .filter(([round]) => isExactClass(round)),
      sends,
      outputs: [...this.#outputs.keys()],
      repeated: this.#repeated,
      casts,
      shown: this.#shown,
      labels: this.#labelsOf(sends),
    };
  }

  #foldField(field: Field, value: unknown): unknown {
    const {
      model: { alphabet, variables },
      oracle,
    } = this.#path;
    const shape: Shape = { kind: "struct", fields: [field] };
    const codec = FIELD_CODECS.getOrInsertComputed(field, () => codecOf(shape, []));
    const folded = oracle.rounds.fold({ [field.name]: value }, "stores");
    const canonical =
      orNull(() => codec.decode(codec.encode(folded)) as Fields) ??
      giveUp(
        `it may store in ${field.name} a value outside its schema, such as a null from highest, or a round that ${variables.fields.parameter} does not bound`,
      );
    this.#certificates.push(...alphabet.certificatesIn(shape, canonical));
    return canonical[field.name];
  }

  #votesIn(state: Fields, set: VoteSet): FoldedVotes {
    const votes = foldedVotesOf(this.#path.oracle.cast, state[set.field]);
    if (votes.isAnonymous || (votes.earlier.set ?? set) !== set)
      giveUp(`it fills ${set.field} with the votes of another set`);
    return votes;
  }

  readonly #countOf = cached(
    ({ votes, possibly, known, threshold, countsVoters = false }: VoteTest): MetCount => {
      const { set, values } = votes.earlier;
      return {
        set,
        values: possibly.filter((value) => values.includes(value)),
        added: set ? known.map(this.#sourcedIn(set)) : [],
        known: known.length,
        countsVoters,
        threshold,
      };
    },
  );

  /**
   * Combines a reached threshold with each threshold that the same set has missed. For example, n - t
   * reports of which at most 2t are for a include n - 3t others.
   */
  #beyondMisses(test: VoteTest): readonly MetCount[] {
    if (isOneVote(test.threshold) || test.votes.earlier.set === null) return [];
    return this.#path.oracle.misses
      .filter(({ votes }) => votes === test.votes)
      .map((miss) => {
        const possibly = test.possibly.filter((value) => !miss.surely.includes(value));
        const known = test.known.filter((vote) => !miss.known.includes(vote));
        return { ...this.#countOf({ ...test, possibly, known }), missed: miss.threshold };
      });
  }

  #additionsOf(stored: readonly { set: VoteSet; votes: FoldedVotes }[]): readonly FoldedAddition[] {
    const rebuilt = stored.flatMap(({ set, votes }) =>
      votes.earlier.set ? [] : votes.known.map((vote) => ({ set, vote, before: votes })),
    );
    const extended = this.#path.oracle.additions.flatMap(({ vote, before }) =>
      before.earlier.set ? { set: before.earlier.set, vote, before } : [],
    );
    return [...extended, ...rebuilt].map(({ set, vote, before: { earlier, known } }) => ({
      vote: this.#sourcedIn(set)(vote),
      isOwn: vote.by === "self",
      isStored: stored.some(({ votes }) => votes.known.includes(vote)),
      beside: [
        ...earlier.values.filter((value) => earlier.lacks[vote.by]?.includes(value) !== true),
        ...known
          .filter((other) => other !== vote && other.by === vote.by)
          .map((other) => this.#sourcedIn(set)(other).value),
      ],
    }));
  }

  readonly #foldVote = cached(({ contents }: KnownVote) =>
    this.#path.oracle.rounds.fold(contents, "votes for"),
  );

  /**
   * Memoises `#analyseVote`. Classifying rounds adds constraints to the path, so a second analysis
   * of a vote could give another result.
   */
  readonly #sourcedIn = cached((set: VoteSet) =>
    cached((vote: KnownVote) => this.#analyseVote(set, vote)),
  );

  #analyseVote(set: VoteSet, vote: KnownVote): SourcedVote {
    const {
      model: { alphabet },
      oracle,
    } = this.#path;
    const value =
      alphabet.valuesByKey(set).get(contentKey(this.#foldVote(vote))) ??
      giveUp(`it may add to ${set.field} a vote that is outside its schema, or forged`);
    this.#certificates.push(...value.certificates);

    const { subject, folded, opaque } = this.#sourceOf(value, vote);
    const source = alphabet.outputOf(oracle.cast.named.get(vote.by)!, subject);
    const copying =
      isExactData(value.contents) || opaque === vote.contents
        ? ""
        : this.#copyingOf(vote.contents, opaque);
    const known = SOURCED_VOTES.getOrInsertComputed(value, () => new Map()).getOrInsertComputed(
      source,
      () => new Map(),
    );
    return known.getOrInsertComputed(copying, () => ({
      value,
      source,
      isCounted: hasExactRound(folded),
      isCopy: copying !== null,
    }));
  }

  /** Returns what a loyal voter has emitted for a vote: a signature, the message, or the vote itself. */
  #sourceOf(value: VoteValue, vote: KnownVote) {
    const { event, payload, oracle } = this.#path;
    const itself = { folded: value.contents, opaque: vote.contents };
    if (value.statement !== null) return { ...itself, subject: this.#sign(value.statement, vote) };

    // A rule for the node's own message stores that vote first, and may then cast another.
    if (event.kind === "message" && (vote.by !== "self" || vote === oracle.additions[0]?.vote)) {
      const { message, by, from } = event;
      const { field = "", statement } = message.signed ?? {};
      if (by?.node === vote.by)
        return { subject: statement!, folded: statement!.contents, opaque: payload[field] };
      if (from.node === vote.by)
        return { subject: message, folded: message.payload, opaque: payload };
    }
    this.#emit(value, vote.contents);
    return { ...itself, subject: value };
  }

  /**
   * Returns a key that says which round of its source each round of a vote is copied from. Returns
   * null if some round is neither copied nor known exactly.
   */
  #copyingOf(contents: object, source: unknown): string | null {
    const { oracle } = this.#path;
    const originals = roundsWithin<OpaqueNumber>(source);
    const places = new Map<unknown, number | string>();
    for (const { round } of roundsWithin<OpaqueNumber>(contents)) {
      const at = originals.findIndex((original) => oracle.areSurelyEqual(original.round, round));
      const isExact = oracle.rounds.isSure(() => isExactClass(oracle.rounds.classOf(round.term)));
      if (at < 0 && !isExact) return null;
      places.set(round, isExact ? "exact" : `copy of ${at}`);
    }
    return contentKey(mapFields(contents, (leaf) => places.get(leaf) ?? leaf));
  }

  /** Signs a statement, unless the signature has just arrived. */
  #sign(statement: SignedStatement, { by, contents }: KnownVote): SignedStatement {
    const { event, payload, oracle, model } = this.#path;
    const arrived = arrivingSignatureOf(event, by);
    if (
      arrived &&
      arrived.statement === statement &&
      oracle.areSurelyEqual(payload[arrived.field], contents)
    )
      return statement;
    if (by !== "self") giveUp("it may forge a signature");
    if (!model.alphabet.signedKinds.has(statement.kind))
      giveUp("it may give a new kind of signature in a later round");
    this.#emit(statement, contents);
    return statement;
  }

  #emit(subject: { readonly name: string }, opaque: unknown): void {
    const { model, oracle } = this.#path;
    const output = model.alphabet.outputOf(this.#party, subject);
    const first = this.#outputs.getOrInsertComputed(output, () => opaque);
    if (orNull(() => oracle.areSurelyEqual(first, opaque)) !== true) this.#repeated.push(output);
  }

  #sendsOf(sends: unknown): readonly FlowSend[] {
    return valuesOfList(sends).flatMap((send) => {
      const { to: nodes, tag, payload } = send as Fields;
      const messageTo = cached((party: Party) =>
        this.#send(party, tag, requireFields(payload) as Fields),
      );
      return valuesOfList(nodes).map((node) => {
        const { party, to } = this.#path.oracle.cast.recipientOf(node);
        return { message: messageTo(party), to: [to] };
      });
    });
  }

  #send(receiver: Party, tag: unknown, fields: Fields): FlowMessage {
    const {
      model: { alphabet },
      oracle: { cast, rounds },
    } = this.#path;
    const type =
      receiver.node.receives.find((known) => known.tag === tag) ??
      giveUp(`it may send ${String(tag)} to a node that does not receive it`);
    const payload: Record<string, unknown> = { ...fields };
    for (const { name, shape: declared } of structFields(type.shape)) {
      const shape = variantsOfShape(declared).find(isSignedShape);
      if (shape === undefined || !isObject(fields[name])) continue;
      if (shape.kind === "set") payload[name] = empty;
      else if (shape.needed === undefined)
        payload[name] = requireKnownVote(cast, fields[name]).contents;
    }

    const message =
      alphabet.messagesTo(receiver).get(type.tag + contentKey(rounds.fold(payload, "sends"))) ??
      giveUp(`it may send a ${type.tag} that is outside its schema, or forged`);
    const { signed, mixed, certificates } = message;
    this.#emit(message, payload);
    this.#certificates.push(...certificates);
    if (signed) this.#sign(signed.statement, requireKnownVote(cast, fields[signed.field]));
    if (mixed) this.#showMixed(message, mixed, fields[mixed.field]);
    return message;
  }

  /**
   * Records a certificate of an exact round, which `forgeries.ts` must then justify. A certificate
   * that has arrived in a message or a vote needs no justification.
   */
  #show({ statement, needed }: CertifiedStatement, counts: readonly MetCount[]): void {
    const {
      event,
      oracle,
      model: { variables },
    } = this.#path;
    const [main, another] = roundsWithin(statement.contents);
    if (main && variables.fields.minimumOf(main.field) < variables.first)
      giveUp("it certifies a round before the first");
    if (another) return;

    const has = ({ certificates }: Pick<VoteValue, "certificates">): boolean =>
      certificates.some((held) => held.statement === statement && equal(held.needed, needed));
    if (event.kind === "message" && has(event.message)) return;
    if (counts.some(({ threshold, values }) => isOneVote(threshold) && values.every(has))) return;

    const tests = oracle.tests.filter(({ known }) =>
      known.every((vote) => equal(this.#foldVote(vote), statement.contents)),
    );
    const signed = this.#signedCounts(tests, statement.kind);
    if (isExactData(statement.contents)) this.#shown.push({ statement, needed, counts: signed });
  }

  #showMixed({ payload }: FlowMessage, { kind, needed, field }: VoteSet, votes: unknown): void {
    if (!(votes instanceof FoldedVotes) || !votes.isAnonymous)
      return giveUp(`it builds the certificate ${field} without contentsOf`);
    const { earlier, known } = votes;
    const tests = this.#path.oracle.tests
      .filter((test) => test.votes.earlier === earlier && test.votes.known === known)
      .map((test) => ({ ...test, possibly: earlier.values, known }));
    const counts = this.#signedCounts(tests, kind!);
    if (hasExactRound(payload)) this.#shown.push({ statement: null, needed: needed!, counts });
  }

  /** Returns the counts of those tests that are about signatures of a kind. */
  #signedCounts(tests: readonly VoteTest[], kind: symbol): readonly MetCount[] {
    const { alphabet } = this.#path.model;
    return tests.flatMap((test) => {
      const { set } = test.votes.earlier;
      if (set !== null) return set.kind === kind ? this.#countOf(test) : [];

      // No schema says that the members of a set that was built from `empty` are signed.
      for (const vote of test.known)
        this.#sign(alphabet.statementOf(kind, this.#foldVote(vote)), vote);
      return new Set(test.known.map(({ by }) => by)).size === test.known.length
        ? this.#countOf(test)
        : [];
    });
  }

  #labelsOf(sends: readonly FlowSend[]): FoldedStep["labels"] {
    const { event, oracle, model } = this.#path;
    const labels: Omit<LabelWords, "role">[] = [...oracle.labels];
    if (event.kind === "message") {
      const {
        type: { tag },
        payload,
        certificates,
      } = event.message;
      // No lemma can forbid a message that a traitor may send.
      if (model.family.faults !== "byzantine")
        labels.push({ sort: "message", verb: "accepts", noun: tag, subject: payload });
      for (const { statement } of certificates)
        labels.push({
          sort: "evidence",
          verb: "accepts",
          noun: `${tag} with a certificate`,
          subject: statement.contents,
        });
    }
    for (const { type, payload } of new Set(sends.map(({ message }) => message)))
      labels.push({ sort: "message", verb: "sends", noun: type.tag, subject: payload });

    return labels.map((words) => {
      const { round = null } = roundsWithin<RoundClass | OpaqueNumber>(words.subject)[0] ?? {};
      return {
        kind: model.labels.of({ ...words, role: this.#party.role.name }),
        round: isOpaqueRound(round) ? oracle.rounds.classOf(round.term) : round,
      };
    });
  }
}
