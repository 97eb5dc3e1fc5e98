/**
 * Decides a rule's tests of rounds, votes and leaders on one execution path, and records the
 * results. A vote with a round class stands for the votes of many rounds, so a selector such as
 * `{ round }` may select some of them (*possibly*) or all of them (*surely*).
 *
 * Within a rule, sets and maps compare records by value. So the oracle keeps its records in lists.
 */
import { add } from "../../../../../models/language/protocol.ts";
import { selectsVote } from "../../../../../models/language/votes.ts";
import { type Linear, type Term, variablesOf } from "../../../../base/linear.ts";
import type { BuiltIn } from "../../../../model/functions/syntax/built-ins.ts";
import {
  type FlowEvent,
  isOneVote,
  type KnownVote,
  type NamedNode,
  ONE_VOTE,
  type Party,
  type Threshold,
  thresholdText,
  type VoteSet,
  type VoteValue,
} from "../../flows/automaton.ts";
import { contentKey } from "../../flows/extraction/alphabet.ts";
import { type Cast, UnnamedLeader } from "../../flows/extraction/cast.ts";
import { SymbolicChoice } from "../../flows/extraction/path-oracle.ts";
import { knownVoteOf, requireKnownVote } from "../../flows/extraction/symbolic-votes.ts";
import { needsSomeVote } from "../../flows/parties.ts";
import { areEqualData } from "../../symbolic/equality.ts";
import { Execution, type Oracle, termOf } from "../../symbolic/execution.ts";
import type { Apply } from "../../symbolic/lists.ts";
import { requireFields, requireNoSpread } from "../../symbolic/natives.ts";
import { giveUp } from "../../../../model/functions/syntax/unsupported.ts";
import {
  isOpaqueRound,
  isRoundVariable,
  OpaqueNumber,
  requirePlain,
} from "../../symbolic/opaque.ts";
import { applyBinary } from "../../symbolic/operators.ts";
import { buildOutcomePart, refuseSizeTest } from "../../symbolic/rule-calls.ts";
import type { FoldedModel } from "../folded-automaton.ts";
import type { LabelWords } from "../labels.ts";
import { isExactData, mapFields, roundsWithin } from "../rounds/classes.ts";
import { discardPath, type RoundPath } from "../rounds/round-path.ts";
import { EarlierVotes, FoldedVotes, foldedVotesOf } from "./folded-votes.ts";

interface Selection {
  readonly possibly: readonly VoteValue[];
  readonly surely: readonly VoteValue[];
  readonly known: readonly KnownVote[];
}

/** A comparison of the selected members of a set with a threshold. */
export interface VoteTest extends Omit<Selection, "surely"> {
  readonly votes: FoldedVotes;
  readonly threshold: Threshold;
  readonly countsVoters?: boolean;
}

/** A call such as `atLeast(quorum, votes, selector)` on a path, for `native-calls.ts` to repeat. */
export interface VoteCall {
  readonly name: BuiltIn;
  readonly votes: FoldedVotes;
  /** The other arguments, in order. */
  readonly given: readonly unknown[];
  readonly result: unknown;
  readonly selection?: Selection;
  /** For `highest`: the items that each value may report, and whether it was ruled out as higher. */
  readonly reports?: readonly {
    readonly value: VoteValue;
    readonly items: readonly unknown[];
    readonly isHigher: boolean;
  }[];
  /** The values that the set could have before the call. */
  readonly values: readonly VoteValue[];
  /** All paths that agree up to this call share this object. */
  readonly shared: { isCompared: boolean };
}

type CallResult = Pick<VoteCall, "result" | "selection" | "reports">;

export class FoldedOracle implements Oracle {
  readonly rounds: RoundPath;
  readonly cast: Cast;
  /** The thresholds that are reached. */
  readonly tests: VoteTest[] = [];
  /** The thresholds above 1 that the selected members of a set have not reached. */
  readonly misses: (VoteTest & Selection)[] = [];
  readonly additions: { readonly vote: KnownVote; readonly before: FoldedVotes }[] = [];
  readonly leaders: {
    readonly party: Party;
    readonly round: unknown;
    readonly leader: NamedNode | null;
  }[] = [];
  /** The labels of the path so far. The subjects have opaque rounds. */
  readonly labels: Omit<LabelWords, "role">[] = [];
  readonly lacksOwn: VoteValue[] = [];
  readonly calls: VoteCall[] = [];
  readonly #model: FoldedModel;
  readonly #event: FlowEvent;
  readonly #onComparison: (term: Linear) => void;
  readonly #execution = new Execution(this);
  #isInCallback = false;
  #items = 0;

  /** @param onComparison is called for each comparison `term >= 0` of rounds. */
  constructor(
    model: FoldedModel,
    event: FlowEvent,
    cast: Cast,
    rounds: RoundPath,
    onComparison: (term: Linear) => void,
  ) {
    this.#model = model;
    this.#event = event;
    this.cast = cast;
    this.rounds = rounds;
    this.#onComparison = onComparison;
  }

  ask(term: Linear): boolean {
    if (!variablesOf(term).every(isRoundVariable)) refuseSizeTest(this.#model.family, term);
    this.#onComparison(term);
    return this.rounds.isAtLeast(term);
  }

  /** Replacing round classes by variables copies all data, so only functions keep their identity. */
  lacksIdentity(value: object): boolean {
    return typeof value !== "function";
  }

  areSurelyEqual(left: unknown, right: unknown): boolean {
    return left === right || this.rounds.isSure(() => this.#areEqual(left, right));
  }

  /** Returns the stand-in for an arriving `mixedCertificate`, which has enough signers. */
  receiveCertificate(set: VoteSet): FoldedVotes {
    const votes = new FoldedVotes(new EarlierVotes(set), [], true);
    this.tests.push({ votes, possibly: set.values, known: [], threshold: set.needed! });
    return votes;
  }

  callBuiltIn(name: BuiltIn, given: readonly unknown[], apply: Apply): unknown {
    if (name === "become" || name === "to") return buildOutcomePart(name, given);
    if (this.#isInCallback) giveUp(`it calls ${name} for each vote of a set`);

    const [first, second, third] = requireNoSpread(given);
    if (name === "oneOf") return new SymbolicChoice(requireFields(first));
    if (name === "leaderOf") return this.#leaderOf(first, second);
    if (name === "add") return this.#add(first, second);

    const call: Apply = (callee, values) => {
      this.#isInCallback = true;
      try {
        return requirePlain(apply(callee, values), "selects votes by", isOpaqueRound);
      } finally {
        this.#isInCallback = false;
      }
    };
    const isCount = name === "atLeast" || name === "atLeastVoters";
    if (!isCount && !["contentsOf", "dropVotes", "hasVoted", "highest"].includes(name))
      giveUp(`it calls ${name}`);

    const votes = foldedVotesOf(this.cast, isCount ? second : first);
    return this.#record(name, votes, [isCount ? first : second, third], () => {
      if (name === "contentsOf")
        return { result: new FoldedVotes(votes.earlier, votes.known, true) };
      if (name === "highest")
        return this.#highest(
          votes,
          (vote) => call(second, [vote]) ?? null,
          (item) => call(third, [item]),
        );

      const isDrop = name === "dropVotes";
      const selection = this.#select(votes, isDrop ? second : third, call, !isDrop);
      if (isDrop) return { selection, result: dropSelected(votes, selection) };
      const result = isCount
        ? this.#atLeast(first, votes, third, selection, name !== "atLeast")
        : this.#hasVoted(votes, second, selection);
      return { selection, result };
    });
  }

  #record(
    name: BuiltIn,
    votes: FoldedVotes,
    others: readonly unknown[],
    evaluate: () => CallResult,
  ): unknown {
    const { values } = votes.earlier;
    const shared = this.rounds.chooser.share(() => ({ isCompared: false }));
    const found = evaluate();
    // The rule may change a selector after the call, so the record has a copy.
    const given = mapFields(others, (leaf) => leaf);
    this.calls.push({ name, votes, given, values, shared, ...found });
    return found.result;
  }

  readonly #areEqual = (left: unknown, right: unknown): boolean =>
    areEqualData(this.#execution, left, right);

  #label(label: Omit<LabelWords, "role">): void {
    if (!this.rounds.isInLoop) this.labels.push(label);
  }

  #leaderOf(round: unknown, nodes: unknown): unknown {
    const { cast, rounds } = this;
    const term: Term | null = termOf(requirePlain(round, "asks for the leader of", isOpaqueRound));
    if (term === null || !rounds.isAtLeast(term))
      return giveUp("it may ask for the leader of a negative round");
    if (Array.isArray(nodes) && nodes.length > 0)
      return nodes[rounds.chooseRemainder(term, nodes.length)];

    const party =
      cast.partyOfList(nodes) ?? giveUp("it passes leaderOf a list other than nodes.ROLE");
    let lookup = this.leaders.find(
      (known) => known.party === party && this.areSurelyEqual(known.round, round),
    );
    if (lookup === undefined) {
      const named = [...cast.named.keys()].filter((name) => cast.named.get(name) === party);
      lookup = { party, round, leader: rounds.chooser.choose([null, ...named]) };
      this.leaders.push(lookup);
    }
    return lookup.leader
      ? cast.nodeOf(lookup.leader)
      : new UnnamedLeader(party, this.leaders.indexOf(lookup));
  }

  #add(target: unknown, member: unknown): unknown {
    if (!(target instanceof FoldedVotes) && knownVoteOf(this.cast, member) === null)
      return Reflect.apply(add, undefined, requirePlain([target, member], "makes a set of"));

    const before = foldedVotesOf(this.cast, target);
    if (before.isAnonymous) giveUp("it adds to a certificate");
    const vote = requireKnownVote(this.cast, member);
    this.additions.push({ vote, before });
    return this.#record("add", before, [member], () => ({
      result: new FoldedVotes(before.earlier, [...before.known, vote]),
    }));
  }

  /**
   * For each vote, lists the results that `compute` can have as its rounds range over their
   * classes.
   */
  #mapValues<T>({ values }: EarlierVotes, compute: (contents: object) => T) {
    const { rounds } = this;
    return rounds.chooser.share(() =>
      values.map((value) => {
        const contents = rounds.variables.unfold(value.contents, "vote");
        return { value, results: rounds.possibleResults(() => compute(contents)) };
      }),
    );
  }

  #select(
    { earlier, known }: FoldedVotes,
    selector: unknown,
    call: Apply,
    takesValues = true,
  ): Selection {
    if (selector === undefined) return { possibly: earlier.values, surely: earlier.values, known };
    if (typeof selector !== "function") requirePlain(selector, "selects votes by", isOpaqueRound);
    const selects = (contents: object): boolean =>
      typeof selector === "function"
        ? this.#execution.isTruthy(call(selector, [contents]))
        : selectsVote(selector, contents, takesValues, this.#areEqual);

    const tested = this.#mapValues(earlier, selects);
    return {
      possibly: tested.filter(({ results }) => results.includes(true)).map(({ value }) => value),
      surely: tested.filter(({ results }) => !results.includes(false)).map(({ value }) => value),
      known: known.filter(({ contents }) => selects(contents)),
    };
  }

  #atLeast(
    needed: unknown,
    votes: FoldedVotes,
    selector: unknown,
    { possibly, surely, known }: Selection,
    countsVoters: boolean,
  ): boolean {
    if (!(needed instanceof OpaqueNumber) && !Number.isSafeInteger(needed))
      giveUp("the first argument of atLeast is not one of the model's `thresholds`");
    const threshold =
      needed instanceof OpaqueNumber
        ? this.cast.thresholdOf(needed)
        : { name: null, shift: Number(needed) };
    const { keepsCounts } = this.#model.family.instance.signatures;
    if (votes.isAnonymous && countsVoters) giveUp("it looks for the voters of a certificate");
    if (votes.isAnonymous && !keepsCounts && !isOneVote(threshold))
      giveUp("it counts the votes in a certificate");

    const { set } = votes.earlier;
    if (threshold.name === null && threshold.shift <= Math.min(1, known.length)) return true;
    const [only, another] = possibly;
    const { alphabet } = this.#model;
    const kind = set?.kind;
    // If only traitors give this kind of signature, they cannot reach a threshold above their number.
    const isOutOfReach =
      kind &&
      alphabet.isUnobtainable(kind, threshold) &&
      only &&
      !another &&
      isExactData(only.contents) &&
      known.every(
        ({ by, contents }) =>
          alphabet.bringsSignature(this.#event, by, kind) &&
          this.areSurelyEqual(contents, only.contents),
      );
    if (isOutOfReach || !this.rounds.chooser.choose([false, true])) {
      if (isOneVote(threshold)) votes.earlier.ruleOut(surely);
      else if (!countsVoters) this.misses.push({ votes, possibly, surely, known, threshold });
      return false;
    }

    this.tests.push({ votes, possibly, known, threshold, countsVoters });
    const { thresholdTexts } = this.#model.family;
    const name = thresholdText(threshold);
    const size =
      (thresholdTexts[name] ?? name) === thresholdTexts["quorum"]
        ? "a quorum of"
        : `at least \`${name}\``;
    const subject = typeof selector === "function" ? known.at(-1)?.contents : selector;
    if (set !== null)
      this.#label({ sort: "quorum", verb: `sees ${size}`, noun: set.field, subject });
    return true;
  }

  #hasVoted(
    { earlier, isAnonymous }: FoldedVotes,
    node: unknown,
    { possibly, surely, known }: Selection,
  ): boolean {
    if (isAnonymous) giveUp("it looks for a voter in a certificate");
    const by =
      this.cast.nameOf(node) ??
      giveUp("it looks for the vote of a node other than itself or the sender");
    if (known.some((vote) => vote.by === by)) return true;
    if (possibly.length > 0 && this.rounds.chooser.choose([false, true])) return true;

    earlier.lacks = { ...earlier.lacks, [by]: [...(earlier.lacks[by] ?? []), ...surely] };
    if (by === "self")
      this.lacksOwn.push(...surely.filter((value) => !earlier.maybeDropped.includes(value)));
    return false;
  }

  /** Whether the path has reached a positive threshold, yet ruled out every vote that could count. */
  readonly #hasNoVote = ({ votes, possibly, known, threshold }: VoteTest): boolean =>
    known.length === 0 &&
    !possibly.some((value) => votes.earlier.values.includes(value)) &&
    needsSomeVote(this.#model.family, threshold);

  /** Chooses an item that some vote reports, and rules out the votes that surely report a higher item. */
  #highest(
    votes: FoldedVotes,
    report: (vote: object) => unknown,
    rank: (item: unknown) => unknown,
  ): CallResult {
    const { rounds } = this;
    const { earlier } = votes;
    const reported = this.#mapValues(earlier, (contents) => {
      const item = rounds.fold(report(contents), "ranks");
      return { item, key: contentKey(item) };
    });
    const groups = rounds.chooser.share(() => {
      const pairs = reported.flatMap(({ value, results }) =>
        results.map((result) => ({ ...result, value })),
      );
      return [
        ...Map.groupBy(
          pairs.filter(({ item }) => item !== null),
          ({ key }) => key,
        ).values(),
      ];
    });
    const known = votes.known
      .map(({ contents }) => report(contents))
      .filter((item) => item !== null);

    const group = rounds.chooser.choose([null, ...groups]);
    const best = group
      ? rounds.variables.unfold(group[0]!.item, `item ${this.#items++}`)
      : rounds.chooser.choose(known.length > 0 ? known : [null]);
    const heightOf = (item: unknown): unknown => {
      const height = rank(item);
      return isOpaqueRound(height) || Number.isFinite(height)
        ? height
        : giveUp("it ranks votes by a value that is no finite number");
    };
    const height = best === null ? -Infinity : heightOf(best);
    const isHigher = (item: unknown) =>
      applyBinary(this.#execution, ">", heightOf(item), height) === true;
    if (known.some(isHigher)) discardPath();

    const higher = rounds.chooser.share(() =>
      groups.flatMap(([first]) =>
        rounds.isSure(() => isHigher(rounds.variables.unfold(first!.item, "vote")))
          ? first!.key
          : [],
      ),
    );
    const reports = reported.map(({ value, results }) => ({
      value,
      items: results.map(({ item }) => item),
      isHigher: results.every(({ key }) => higher.includes(key)),
    }));
    earlier.ruleOut(reports.flatMap((entry) => (entry.isHigher ? entry.value : [])));
    if (this.tests.some(this.#hasNoVote)) discardPath();
    if (group)
      this.tests.push({
        votes,
        possibly: group.map(({ value }) => value),
        known: [],
        threshold: ONE_VOTE,
      });
    if (roundsWithin(best).length > 0)
      this.#label({ sort: "evidence", verb: "adopts", noun: "a report", subject: best });
    return { result: best, reports };
  }
}

const dropSelected = (
  { earlier, known, isAnonymous }: FoldedVotes,
  selection: Selection,
): FoldedVotes => {
  const kept = Object.assign(new EarlierVotes(earlier.set), earlier);
  kept.ruleOut(selection.surely);
  kept.maybeDropped = [...earlier.maybeDropped, ...selection.possibly];
  return new FoldedVotes(
    kept,
    known.filter((vote) => !selection.known.includes(vote)),
    isAnonymous,
  );
};
