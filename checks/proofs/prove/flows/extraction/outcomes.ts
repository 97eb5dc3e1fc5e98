/** Translates the outcome of a rule's symbolic call to a step of the automaton. */
import { empty, equal } from "../../../../../models/language/protocol.ts";
import type { Fields } from "../../../../base/values.ts";
import { checkedState } from "../../../../model/instance.ts";
import { isSignedShape, structFields } from "../../../../model/schema/shape.ts";
import { requireFields } from "../../symbolic/natives.ts";
import { giveUp } from "../../../../model/functions/syntax/unsupported.ts";
import { isObject, requirePlain } from "../../symbolic/opaque.ts";
import { valuesOfList } from "../../symbolic/rule-calls.ts";
import type {
  AddedVote,
  FlowEvent,
  FlowLocation,
  FlowMessage,
  FlowSend,
  FlowStep,
  KnownVote,
  FlowOutput,
  Party,
  VoteSet,
  VoteValue,
} from "../automaton.ts";
import { type Alphabet, contentKey, variantsOfShape } from "./alphabet.ts";
import type { Cast } from "./cast.ts";
import { StepEvidence } from "./evidence.ts";
import type { PathOracle } from "./path-oracle.ts";
import { requireKnownVote, type SymbolicVotes, symbolicVotesOf } from "./symbolic-votes.ts";

/** One execution path of a rule, or of `initial`, up to its return. */
export interface FinishedPath {
  readonly rule: string;
  readonly from: FlowLocation | null;
  readonly event: FlowEvent;
  readonly cast: Cast;
  readonly alphabet: Alphabet;
  readonly oracle: PathOracle;
}

/** A step whose next state has not yet been looked up among the locations. */
export interface DraftStep extends Omit<FlowStep, "to"> {
  readonly state: object;
  /**
   * The node's own votes in each set after the step: those that the rule has added, and those that
   * the previous location tracks. The set may hold further, untracked votes of the node.
   */
  readonly ownVotes: FlowLocation["ownVotes"];
  readonly evidence: StepEvidence;
}

/** @throws UnsupportedOperation, InvalidModel */
export const draftStep = (path: FinishedPath, outcome: unknown, choice?: string): DraftStep =>
  new OutcomeReader(path).read(requireFields(outcome) as Fields, choice);

class OutcomeReader {
  readonly #path: FinishedPath;
  readonly #party: Party;
  readonly #evidence: StepEvidence;
  readonly #outputs = new Set<FlowOutput>();

  constructor(path: FinishedPath) {
    this.#path = path;
    this.#party = path.cast.named.get("self")!;
    this.#evidence = new StepEvidence(path);
  }

  read(outcome: Fields, choice: string | undefined): DraftStep {
    const { alphabet, oracle, from, event, rule } = this.#path;
    const party = this.#party;
    const fields = requireFields(outcome["state"]) as Fields;
    const stored = new Map(
      alphabet.voteSetsOf(party).map((set) => [set, this.#votesIn(fields, set)]),
    );
    const emptied = Object.fromEntries([...stored.keys()].map(({ field }) => [field, empty]));
    const control = stored.size === 0 ? outcome["state"] : { ...fields, ...emptied };
    const isSame = from !== null && hasSameFields(control as Fields, from.state as Fields, emptied);
    const state = isSame
      ? from.state
      : checkedState(party.node, requirePlain(control as object, "stores"), { rule });
    if (!isSame)
      this.#evidence.requireCertificates(
        alphabet.certificatesIn(alphabet.stateShapeOf(party.role), state),
      );

    const added = [...stored].flatMap(([set, votes]) => this.#additionsTo(set, votes));
    const sends = this.#sendsOf(outcome["sends"]);
    for (const subject of [...sends.map(({ message }) => message), ...this.#evidence.signed])
      this.#outputs.add(alphabet.outputOf(party, subject));

    const ownIn = (set: VoteSet, { known }: SymbolicVotes) =>
      known.filter(({ by }) => by === "self").map((vote) => this.#valueOf(set, vote));
    return {
      from,
      event,
      choice,
      state,
      ownVotes: new Map([...stored].map(([set, votes]) => [set, ownIn(set, votes)])),
      tests: oracle.tests,
      lookups: oracle.lookups,
      leaders: oracle.leaders,
      added,
      dropped: [...stored].flatMap(([{ values }, { kept }]) =>
        kept === values ? [] : values.filter((value) => !kept.includes(value)),
      ),
      sends,
      outputs: [...this.#outputs],
      certifying: this.#evidence.certifying,
      evidence: this.#evidence,
    };
  }

  #votesIn(state: Fields, set: VoteSet): SymbolicVotes {
    const votes = symbolicVotesOf(this.#path.cast, state[set.field]);
    if (votes.isAnonymous || (votes.set ?? set) !== set)
      giveUp(`it fills ${set.field} with the votes of another set`);
    return votes;
  }

  #valueOf(set: VoteSet, { contents }: KnownVote): VoteValue {
    return (
      this.#path.alphabet.valuesByKey(set).get(contentKey(contents)) ??
      giveUp(`it adds to ${set.field} a vote that is outside its schema, or forged`)
    );
  }

  /** Lists the votes that the path has added to a set, whether or not they are in the `stored` set. */
  #additionsTo(set: VoteSet, stored: SymbolicVotes): readonly AddedVote[] {
    const { additions, lookups } = this.#path.oracle;
    const rebuilt =
      stored.set === null ? stored.known.map((vote) => ({ vote, before: stored })) : [];
    return [...additions.filter(({ before }) => before.set === set), ...rebuilt].map(
      ({ vote, before }) => {
        const { by } = vote;
        const value = this.#valueOf(set, vote);
        const ruledOut = new Set(
          lookups.flatMap((lookup) => (lookup.by === by && !lookup.isMet ? lookup.values : [])),
        );
        const beside = [
          ...before.kept.filter((other) => !ruledOut.has(other)),
          ...before.known
            .filter((other) => other.by === by)
            .map((other) => this.#valueOf(set, other)),
        ].filter((other) => other !== value);
        const isStored = stored.known.includes(vote);
        return { set, value, by, source: this.#sourceOf(value, vote), beside, isStored };
      },
    );
  }

  #sourceOf(value: VoteValue, vote: KnownVote): FlowOutput {
    const { by } = vote;
    const { alphabet, cast, event, oracle } = this.#path;
    const voter = cast.named.get(by)!;
    this.#evidence.requireCertificates(value.certificates);
    if (value.statement !== null) {
      this.#evidence.requireSignature(value.statement, by);
      return alphabet.outputOf(voter, value.statement);
    }
    // A rule for the node's own message stores that vote first, and may then cast another. Either
    // source is sound for both votes, but the wrong one allows too much.
    const hasArrived =
      event.kind === "message" && (by !== "self" || vote === oracle.additions[0]?.vote);
    if (hasArrived && event.by?.node === by)
      return alphabet.outputOf(voter, event.message.signed!.statement);
    if (hasArrived && event.from.node === by) return alphabet.outputOf(voter, event.message);

    const ownVote = alphabet.outputOf(voter, value);
    this.#outputs.add(ownVote);
    return ownVote;
  }

  #sendsOf(sends: unknown): readonly FlowSend[] {
    const recipients = new Map<FlowMessage, Set<FlowSend["to"][number]>>();
    for (const send of valuesOfList(sends)) {
      const { to: nodes, tag, payload } = send as Fields;
      const messages = new Map<Party, FlowMessage>();
      for (const node of valuesOfList(nodes)) {
        const { party, to } = this.#path.cast.recipientOf(node);
        const message = messages.getOrInsertComputed(party, () =>
          this.#messageOf(party, tag, payload),
        );
        recipients.getOrInsertComputed(message, () => new Set()).add(to);
      }
    }
    return Array.from(recipients, ([message, to]) => ({ message, to: [...to] }));
  }

  #messageOf(receiver: Party, tag: unknown, given: unknown): FlowMessage {
    const { alphabet, cast } = this.#path;
    const type =
      receiver.node.receives.find((known) => known.tag === tag) ??
      giveUp(`it sends ${String(tag)} to a node that does not receive it`);
    const fields = requireFields(given) as Fields;
    const payload: Record<string, unknown> = { ...fields };
    for (const { name, shape: declared } of structFields(type.shape)) {
      const shape = variantsOfShape(declared).find(isSignedShape);
      if (shape === undefined || !isObject(fields[name])) continue;
      if (shape.kind === "set") payload[name] = empty;
      else if (shape.needed === undefined)
        payload[name] = requireKnownVote(cast, fields[name]).contents;
    }

    const message =
      alphabet.messagesTo(receiver).get(type.tag + contentKey(requirePlain(payload, "sends"))) ??
      giveUp(`it sends a ${type.tag} that is outside its schema, or forged`);
    const { signed, mixed, certificates } = message;
    this.#evidence.requireCertificates(certificates);
    if (signed)
      this.#evidence.requireSignature(
        signed.statement,
        requireKnownVote(cast, fields[signed.field]).by,
      );
    if (mixed) this.#evidence.requireMixedCertificate(mixed, fields[mixed.field]);
    return message;
  }
}

/** Whether two states have the very same values, apart from the fields of `ignored`. */
const hasSameFields = (one: Fields, other: Fields, ignored: Fields): boolean => {
  const names = Object.keys(other);
  return (
    names.length > 0 &&
    equal(Object.keys(one), names) &&
    names.every((name) => name in ignored || one[name] === other[name])
  );
};
