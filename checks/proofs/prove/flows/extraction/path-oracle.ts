/**
 * Decides a rule's tests of votes and leaders on one execution path, and records the results. Where
 * the result depends on the run, each other result gets a path of its own.
 *
 * The oracle runs within a rule, where sets and maps compare records by value. So it keeps the
 * records that it compares by identity in weak collections and lists.
 */
import { UNCOUNTABLE } from "../../../../../models/language/merged-votes.ts";
import { add, equal, leaderOf, type NodeId } from "../../../../../models/language/protocol.ts";
import { refuseAmbiguousSelector, selectsVote } from "../../../../../models/language/votes.ts";
import { areEqual } from "../../../../base/collections.ts";
import type { Linear } from "../../../../base/linear.ts";
import type { Oracle } from "../../symbolic/execution.ts";
import type { Apply } from "../../symbolic/lists.ts";
import { requireFields, requireNoSpread } from "../../symbolic/natives.ts";
import { giveUp } from "../../../../model/functions/syntax/unsupported.ts";
import {
  isObject,
  mapLeaves,
  OpaqueNode,
  OpaqueNumber,
  requirePlain,
} from "../../symbolic/opaque.ts";
import { buildOutcomePart, refuseSizeTest } from "../../symbolic/rule-calls.ts";
import type { BuiltIn } from "../../../../model/functions/syntax/built-ins.ts";
import {
  type CountTest,
  type FlowEvent,
  isOneVote,
  type KnownVote,
  type LeaderLookup,
  ONE_VOTE,
  type Threshold,
  type VoterLookup,
  type VoteSet,
  type VoteValue,
} from "../automaton.ts";
import { needsSomeVote } from "../parties.ts";
import { type Alphabet, contentKey } from "./alphabet.ts";
import { type Cast, UnnamedLeader } from "./cast.ts";
import type { Chooser } from "./choices.ts";
import { requireKnownVote, SymbolicVotes, symbolicVotesOf } from "./symbolic-votes.ts";

/** The result of `oneOf` in a symbolic call. */
export class SymbolicChoice {
  readonly outcomes: readonly (readonly [label: string, outcome: unknown])[];

  constructor(table: object) {
    this.outcomes = Object.entries(table);
  }
}

/** One call of a function that a rule has passed to `atLeast`, `highest` or the like. */
interface Callback {
  /** The index of the function among the arguments in `PathCall.given`. */
  readonly position: number;
  readonly values: readonly unknown[];
  readonly result: unknown;
}

/** A call such as `atLeast(quorum, votes, selector)` on a path, for `native-replay.ts` to repeat. */
export interface PathCall {
  readonly name: BuiltIn;
  readonly votes: SymbolicVotes;
  /** The other arguments, in order. */
  readonly given: readonly unknown[];
  /** Paths that agree up to this call share most callbacks, which only the first of them lists. */
  readonly callbacks: readonly Callback[];
  readonly result: unknown;
}

type Selection = Pick<CountTest, "values" | "known" | "countsVoters">;

export class PathOracle implements Oracle {
  readonly lookups: VoterLookup[] = [];
  readonly leaders: LeaderLookup[] = [];
  /** The votes that the rule has added to sets of its state, each with the set as it was before. */
  readonly additions: { readonly vote: KnownVote; readonly before: SymbolicVotes }[] = [];
  /** The calls on sets with unknown members, in order. */
  readonly calls: PathCall[] = [];
  readonly #tests: CountTest[] = [];
  /** The values for which the tests so far show that the node had no vote before the step. */
  readonly #absent = new WeakSet<VoteValue>();
  readonly #views = new Map<SymbolicVotes, number>();
  /** The results of `highest`, which any of several votes may have reported. */
  readonly #chosen: unknown[] = [];
  readonly #event: FlowEvent;
  readonly #cast: Cast;
  readonly #alphabet: Alphabet;
  readonly #chooser: Chooser;
  readonly #ownVotes: readonly VoteSet[];
  #isInCallback = false;

  /** @param ownVotes has the sets of which all of the node's own votes are known. */
  constructor(
    event: FlowEvent,
    cast: Cast,
    alphabet: Alphabet,
    chooser: Chooser,
    ownVotes: readonly VoteSet[],
  ) {
    this.#event = event;
    this.#cast = cast;
    this.#alphabet = alphabet;
    this.#chooser = chooser;
    this.#ownVotes = ownVotes;
  }

  /** The path's tests. A test that is met counts no value that another test has ruled out. */
  get tests(): readonly CountTest[] {
    return this.#tests.map((test) =>
      test.isMet ? { ...test, values: this.possibleIn(test.values) } : test,
    );
  }

  possibleIn(values: readonly VoteValue[]): readonly VoteValue[] {
    return values.filter((value) => !this.#absent.has(value));
  }

  /** Returns the stand-in for an arriving `mixedCertificate`, which has enough signers. */
  receiveCertificate(set: VoteSet): SymbolicVotes {
    const votes = new SymbolicVotes(set, set.values, [], true);
    this.#record(votes, { values: set.values, known: [] }, set.needed!, true);
    return votes;
  }

  ask(term: Linear): never {
    return refuseSizeTest(this.#cast.family, term);
  }

  lacksIdentity(value: object): boolean {
    return isPartOf(value, this.#chosen);
  }

  callBuiltIn(name: BuiltIn, given: readonly unknown[], apply: Apply): unknown {
    if (name === "become" || name === "to") return buildOutcomePart(name, given);
    if (name === "quorum") giveUp("it calls context.quorum; declare a threshold, and use atLeast");
    if (this.#isInCallback) giveUp(`it calls ${name} for each vote of a set`);

    const [first, second, third] = requireNoSpread(given);
    if (name === "oneOf") return new SymbolicChoice(requireFields(first));
    if (name === "leaderOf") return this.#leaderOf(first, second);
    if (name === "add" && !(first instanceof SymbolicVotes)) return addToPlainSet(first, second);

    const isCount = name === "atLeast" || name === "atLeastVoters";
    const votes = symbolicVotesOf(this.#cast, isCount ? second : first);
    // The rule may change a selector after the call, so the record has a copy.
    const others = [isCount ? first : second, third].map(copyData);
    const callbacks: Callback[] = [];
    const call: Apply = (callee, values) => {
      this.#isInCallback = true;
      const result = requirePlain(apply(callee, values), "selects votes by");
      this.#isInCallback = false;
      callbacks.push({ position: others.indexOf(callee), values, result });
      return result;
    };

    const result = this.#callOnVotes(name, votes, given, call);
    if (votes.set !== null) this.calls.push({ name, votes, given: others, callbacks, result });
    return result;
  }

  #callOnVotes(
    name: BuiltIn,
    votes: SymbolicVotes,
    given: readonly unknown[],
    call: Apply,
  ): unknown {
    const [first, second, third] = given;
    if (name === "add") return this.#add(votes, second);
    if (name === "contentsOf") return new SymbolicVotes(votes.set, votes.kept, votes.known, true);
    if (name === "highest") return this.#highest(votes, given.slice(1), call);
    if (name === "dropVotes")
      return this.#drop(first, votes, this.#select(votes, second, call, false));

    const selection = this.#select(votes, third, call);
    if (name === "atLeast") return this.#atLeast(votes, selection, this.#thresholdOf(first));
    if (name === "atLeastVoters")
      return this.#atLeastVoters(votes, selection, this.#thresholdOf(first));
    return this.#hasVoted(votes, selection, second);
  }

  #leaderOf(round: unknown, nodes: unknown): unknown {
    if (!Number.isInteger(round) || (round as number) < 0)
      return giveUp("it asks for the leader of a round that is no natural number");
    if (Array.isArray(nodes)) {
      this.#cast.rotatesLeaders ||= nodes.length > 1;
      return leaderOf(round as number, nodes as readonly NodeId[]);
    }

    const cast = this.#cast;
    const party =
      cast.partyOfList(nodes) ?? giveUp("it passes leaderOf a list other than nodes.ROLE");
    let lookup = this.leaders.find((known) => known.party === party && known.round === round);
    if (lookup === undefined) {
      const named = [...cast.named.keys()].filter((name) => cast.named.get(name) === party);
      lookup = { party, round: round as number, leader: this.#chooser.choose([null, ...named]) };
      this.leaders.push(lookup);
    }
    return lookup.leader ? cast.nodeOf(lookup.leader) : new UnnamedLeader(party, lookup.round);
  }

  #add(target: SymbolicVotes, member: unknown): SymbolicVotes {
    if (target.isAnonymous) giveUp("it adds to a certificate");
    const vote = requireKnownVote(this.#cast, member);
    if (target.known.some((known) => equal(known, vote))) return target;
    this.additions.push({ vote, before: target });
    return new SymbolicVotes(target.set, target.kept, [...target.known, vote]);
  }

  #select(
    { kept, known }: SymbolicVotes,
    selector: unknown,
    call: Apply,
    takesValues = true,
  ): Selection {
    if (typeof selector !== "function") requirePlain(selector, "selects votes by");
    const selects = ({ contents }: Pick<VoteValue, "contents">): boolean =>
      typeof selector === "function"
        ? Boolean(call(selector, [contents]))
        : selectsVote(selector, contents, takesValues);
    const values = this.#chooser.share(() => {
      if (takesValues)
        refuseAmbiguousSelector(
          selector,
          [...kept, ...known].map(({ contents }) => contents),
        );
      return this.possibleIn(kept).filter(selects);
    });
    return { values, known: known.filter(selects) };
  }

  #drop(target: unknown, votes: SymbolicVotes, { values, known }: Selection): unknown {
    if (target instanceof Set)
      return new Set([...target].filter((_, at) => !known.includes(votes.known[at]!)));
    return new SymbolicVotes(
      votes.set,
      votes.kept.filter((value) => !values.includes(value)),
      votes.known.filter((vote) => !known.includes(vote)),
      votes.isAnonymous,
    );
  }

  #thresholdOf(value: unknown): Threshold {
    if (value instanceof OpaqueNumber) return this.#cast.thresholdOf(value);
    if (Number.isSafeInteger(value)) return { name: null, shift: value as number };
    return giveUp("the first argument of atLeast is not one of the model's `thresholds`");
  }

  #atLeast(votes: SymbolicVotes, selection: Selection, threshold: Threshold): boolean {
    const { values, known } = selection;
    const { keepsCounts } = this.#cast.family.instance.signatures;
    if (votes.isAnonymous && !keepsCounts && !isOneVote(threshold)) giveUp(UNCOUNTABLE);
    if (this.#cast.family.countsStake && threshold.shift !== 0 && !isOneVote(threshold))
      giveUp(
        "its constant in atLeast may mean nodes or stake; pass a declared threshold unchanged",
      );
    if (threshold.name === null && (known.length >= threshold.shift || values.length === 0))
      return known.length >= threshold.shift;

    const { kind = null } = votes.set ?? {};
    const isOutOfReach =
      kind !== null &&
      this.#alphabet.isUnobtainable(kind, threshold) &&
      values.length === 1 &&
      known.every(
        ({ by, contents }) =>
          this.#alphabet.bringsSignature(this.#event, by, kind) &&
          equal(contents, values[0]!.contents),
      );
    const isEmpty = values.length + known.length === 0;
    if (isOutOfReach || (isEmpty && needsSomeVote(this.#cast.family, threshold))) return false;

    const implied = this.#impliedAnswer(votes, selection, threshold);
    const isMet = implied ?? this.#chooser.choose([false, true]);
    this.#record(votes, selection, threshold, isMet);
    return isMet;
  }

  #atLeastVoters(votes: SymbolicVotes, selection: Selection, threshold: Threshold): boolean {
    if (votes.isAnonymous) giveUp("it looks for the voters of a certificate; use atLeast");
    if (isOneVote(threshold)) return this.#atLeast(votes, selection, threshold);
    const known = [...Map.groupBy(selection.known, ({ by }) => by).values()].map((all) => all[0]!);
    return this.#atLeast(votes, { ...selection, known, countsVoters: true }, threshold);
  }

  /** Returns the result of a test if an earlier test of the path decides it. */
  #impliedAnswer({ set }: SymbolicVotes, selection: Selection, threshold: Threshold) {
    const surplus = selection.known.length - threshold.shift;
    return this.#tests.find((test) => {
      if (test.set !== set || test.threshold.name !== threshold.name) return false;
      const earlier = test.known.length - test.threshold.shift;
      if (set === null && !this.#cast.family.countsStake)
        return test.isMet ? surplus >= earlier : surplus <= earlier;
      return (
        test.threshold.shift === threshold.shift &&
        test.countsVoters === selection.countsVoters &&
        areEqual(test.values, selection.values) &&
        areEqual(test.known, selection.known)
      );
    })?.isMet;
  }

  #record(votes: SymbolicVotes, selection: Selection, threshold: Threshold, isMet: boolean): void {
    const view = this.#views.getOrInsertComputed(votes, () => this.#views.size);
    this.#tests.push({ set: votes.set, view, ...selection, threshold, isMet });
    if (!isMet && isOneVote(threshold))
      for (const value of selection.values) this.#absent.add(value);
  }

  #hasVoted({ set, isAnonymous }: SymbolicVotes, { values, known }: Selection, node: unknown) {
    if (isAnonymous) giveUp("it looks for a voter in a certificate");
    const by =
      this.#cast.nameOf(node) ??
      giveUp("it looks for the vote of a node other than itself or the sender");
    if (known.some((vote) => vote.by === by)) return true;
    if (set === null || values.length === 0 || (by === "self" && this.#ownVotes.includes(set)))
      return false;

    const isMet = this.#chooser.choose([false, true]);
    this.lookups.push({ set, by, values, isMet });
    return isMet;
  }

  /** Chooses an item as the highest, which means that a vote reports it and none reports a higher. */
  #highest(
    votes: SymbolicVotes,
    [report, rank, ofEqual]: readonly unknown[],
    call: Apply,
  ): unknown {
    const heights = new Map<string, unknown>();
    const rate = <Vote extends Pick<VoteValue, "contents">>(vote: Vote) => {
      const item = call(report, [vote.contents]) ?? null;
      if (item === null) return [];
      const key = contentKey(item);
      const height = heights.getOrInsertComputed(key, () => call(rank, [item]));
      if (!Number.isFinite(height)) giveUp("it ranks votes by a value that is no finite number");
      return [{ vote, item, key, height: height as number }];
    };
    const known = (ofEqual === "last" ? votes.known.toReversed() : votes.known).flatMap(rate);
    const floor = Math.max(...known.map(({ height }) => height));
    if (votes.set === null) return known.find(({ height }) => height === floor)?.item ?? null;

    const unknown = this.#chooser.share(() => this.possibleIn(votes.kept).flatMap(rate));
    const candidates = [...known, ...unknown].filter(({ height }) => height >= floor);
    const items = [...Map.groupBy(candidates, ({ key }) => key).values()].map(([first]) => first!);
    const hasReport = this.tests.some(
      (test) =>
        test.isMet &&
        test.set === votes.set &&
        test.known.length === 0 &&
        needsSomeVote(this.#cast.family, test.threshold) &&
        test.values.length > 0 &&
        test.values.every((value) => unknown.some(({ vote }) => vote === value)),
    );
    const best = this.#chooser.choose(known.length > 0 || hasReport ? items : [null, ...items]);

    const note = (rated: typeof unknown, isMet: boolean): void => {
      const values = rated.map(({ vote }) => vote);
      if (values.length > 0) this.#record(votes, { values, known: [] }, ONE_VOTE, isMet);
    };
    note(
      unknown.filter(({ height }) => height > (best?.height ?? -Infinity)),
      false,
    );
    if (!known.some(({ key }) => key === best?.key))
      note(
        unknown.filter(({ key }) => key === best?.key),
        true,
      );
    this.#chosen.push(best?.item);
    return best?.item ?? null;
  }
}

const addToPlainSet = (target: unknown, member: unknown): unknown => {
  const isNamed = (part: object): boolean => part instanceof OpaqueNode && part.isNamed;
  requirePlain([target, member], "makes a set of", isNamed);
  return add(target as ReadonlySet<unknown>, member);
};

const copyData = (value: unknown): unknown => mapLeaves(value, (leaf) => leaf);

const isPartOf = (part: object, whole: unknown): boolean => {
  if (!isObject(whole)) return false;
  const parts = whole instanceof Set || whole instanceof Map ? [...whole] : Object.values(whole);
  return part === whole || parts.some((inner) => isPartOf(part, inner));
};
