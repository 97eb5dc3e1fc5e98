/**
 * Small formulas about thresholds, traitors and sizes, which both encodings of the threshold
 * automaton (`configurations.ts` and `cohorts.ts`) use.
 */
import { plus, type Term } from "../../../base/linear.ts";
import type { FaultSize } from "../../../results/prove-report.ts";
import {
  and,
  type Solution,
  eq,
  type Formula,
  ge,
  not,
  or,
  reaches,
} from "../../solver/formula.ts";
import {
  type Channel,
  type ConcreteMessage,
  type Location,
  type RuleReaction,
  type ThresholdTest,
  ignores,
} from "../automaton.ts";
import type { Family } from "../family.ts";

/**
 * Maps a vote, such as `Echo(a)`, to the solver's term for the number of other nodes from which one
 * receiver has stored that vote.
 */
export type VoteCounts = (vote: ConcreteMessage) => Term;

/**
 * Builds the formula that a node's vote counts reach a test's threshold or, if `isMet` is false,
 * stay below the threshold.
 */
export const passes = (
  family: Family,
  { atom, isMet }: ThresholdTest,
  counts: VoteCounts,
): Formula => {
  const total = plus(atom.offset, ...atom.votes.map(counts));
  const isReached =
    atom.threshold === null ? ge(total, 0) : reaches(total, family.thresholds.get(atom.threshold)!);
  return isMet ? isReached : not(isReached);
};

export const passesAll = (
  family: Family,
  tests: readonly ThresholdTest[],
  counts: VoteCounts,
): Formula => and(tests.map((test) => passes(family, test, counts)));

/** Builds the condition on a node's vote counts under which an event has no effect on the node. */
export const isIgnoredAt = (
  family: Family,
  location: Location,
  { branches }: RuleReaction,
  counts: VoteCounts,
): Formula =>
  or(
    branches
      .filter((branch) => ignores(location, branch))
      .map(({ tests }) => passesAll(family, tests, counts)),
  );

/** Returns the term for the number of traitors among the roles that may send on a channel. */
export const traitorsOn = ({ senders }: Channel): Term =>
  plus(...senders.map(({ traitors }) => traitors));

/**
 * Returns a key that groups mutually exclusive votes. If receivers keep only each sender's first
 * `Echo`, a traitor can add to a receiver's count of `Echo(a)` or of `Echo(b)`, but not both. Those
 * two channels then share a key. Any other channel is its own key.
 */
export const lieGroupOf = (channel: Channel): unknown =>
  channel.isExclusive && channel.message.field !== null ? channel.message.type : channel;

/**
 * Builds the formula that defines the solver's variable f, the number of faulty nodes. If nodes may
 * crash, it is `crashed <= f`. Otherwise f equals the number of traitors. `check` counts faults in
 * the same way. If there are both traitors and crashes, c limits the crashes.
 */
export const isFaultCount = (family: Family, crashed: Term): Formula =>
  family.mayCrash && family.crashParameter === undefined
    ? ge("f", crashed)
    : and(eq("f", plus(...family.roles.map(({ traitors }) => traitors))), ge("c", crashed));

export const isSize = ({ n, t, f, c }: FaultSize): Formula =>
  and(eq("n", n), eq("t", t), eq("f", f), c === undefined ? [] : eq("c", c));

export const sizeIn = (values: Solution, { crashParameter }: Family): FaultSize => ({
  n: values("n"),
  t: values("t"),
  f: values("f"),
  ...(crashParameter !== undefined && { c: values("c") }),
});
