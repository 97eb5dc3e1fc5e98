/**
 * Cross-checks the symbolic interpreter: JavaScript itself repeats each path of a rule on a trial
 * input, with real ids and the path's answers about votes and leaders. It must ask the same
 * questions, its callbacks must say the same about each vote that a set may hold, and it must return
 * the same state, sets of votes, messages and recipients.
 *
 * For example, if the interpreter misread the callback in `atLeast(20, votes, isValid)`, no search
 * of a small system would notice. Here JavaScript applies `isValid` to each possible vote.
 */
import type { Context, NodeId } from "../../../../../models/language/protocol.ts";
import { range } from "../../../../base/collections.ts";
import { type Term, valueOfTerm } from "../../../../base/linear.ts";
import type { Fields } from "../../../../base/values.ts";
import type { LeaderLookup, Party } from "../automaton.ts";
import type { Cast, UnnamedLeader } from "./cast.ts";
import { nativeContextOf, nativeIdOf, UNREACHED } from "./native-context.ts";
import type { FinishedPath } from "./outcomes.ts";
import type { PathCall } from "./path-oracle.ts";
import { type AnswerCall, PathValues } from "./path-values.ts";

/** One native call of a path. */
export class NativeReplay extends PathValues {
  readonly context: Context;
  /** The calls on sets with unknown members that JavaScript has yet to make. */
  readonly #expected: PathCall[];
  #isFaithful = true;

  /** @param size the minimal number of nodes in a party that grows. */
  constructor(path: FinishedPath, size: number) {
    super(path.cast, (name, votes, given) => this.#answer(name, votes, given));
    this.context = contextOf(path, size);
    this.#expected = [...path.oracle.calls];
  }

  /** Whether JavaScript has made exactly the path's calls on votes so far. */
  get hasFollowedPath(): boolean {
    return this.#isFaithful && this.#expected.length === 0;
  }

  numberOf(term: Term): number {
    return valueOfTerm(term, (name) => Number((this.context.parameters as Fields)[name] ?? 0));
  }

  protected leaderOf({ role, round }: UnnamedLeader): unknown {
    return this.nodesOf(role)[round];
  }

  readonly #answer: AnswerCall = (name, votes, given) => {
    const call = this.#expected.shift();
    if (call?.name !== name || call.votes !== votes) {
      this.#isFaithful = false;
      return name === "highest" ? null : this.concrete(votes);
    }

    this.#isFaithful &&=
      this.matchesArguments(call.given, given) &&
      call.callbacks.every(({ position, values, result }) =>
        this.matches(result, Reflect.apply(given[position] as Function, undefined, values)),
      );
    return name === "highest" ? call.result : this.concrete(call.result);
  };
}

const CONTEXTS = new WeakMap<Cast, Map<string, Context>>();

const contextOf = ({ cast, oracle }: FinishedPath, size: number): Context => {
  // In a native call, a set built from `empty` is a real set. So each threshold needs a value with
  // which the tests of that set have the path's results.
  const thresholds: Record<string, number> = {};
  for (const { set, known, threshold, isMet } of oracle.tests) {
    const { name, shift } = threshold;
    if (set === null && isMet && name !== null)
      thresholds[name] = Math.min(thresholds[name] ?? Infinity, known.length - shift);
  }

  const { leaders } = oracle;
  const schedule = leaders.map(({ party, round, leader }) => [party.name, round, leader]);
  const known = CONTEXTS.getOrInsertComputed(cast, () => new Map<string, Context>());
  return known.getOrInsertComputed(JSON.stringify([schedule, thresholds, size]), () => {
    const { constants, sized } = cast.family;
    const unreached = Array.from(sized, (name, at) => [name, (at + 1) * UNREACHED] as const);
    const parameters = { ...constants, ...Object.fromEntries(unreached), ...thresholds };
    return nativeContextOf(cast, (party) => idsOf(cast, party, leaders, size), parameters);
  });
};

/** The leader of round r must be at index r, so a node that leads several rounds is listed as often. */
const idsOf = (
  cast: Cast,
  party: Party,
  lookups: readonly LeaderLookup[],
  size: number,
): readonly NodeId[] => {
  const leaders = lookups.filter((lookup) => lookup.party === party);
  const followers = [...cast.named.keys()]
    .filter((name) => cast.named.get(name) === party)
    .filter((name) => !leaders.some(({ leader }) => leader === name))
    .map((name) => nativeIdOf(cast, name));

  const count = Math.max(2, size - followers.length, ...leaders.map(({ round }) => round + 2));
  const ids = range(count).map(
    (at) => (leaders.find(({ round }) => round === at)?.leader ?? `${party.name}${at}`) as NodeId,
  );
  return [...ids, ...followers];
};
