/**
 * Guards the induction against bugs in the symbolic interpreter. JavaScript itself repeats each path
 * of a function at concrete rounds (`rounds/samples.ts`), with the path's answers about votes and
 * leaders. It must ask the same questions, select the same votes, and return the same result.
 *
 * For example, if the interpreter misjudged a helper that a rule calls only from round 4 on, no search
 * of three rounds would notice. The path through that helper is sampled at round 4, and differs there.
 */
import { selectsVote } from "../../../../../models/language/votes.ts";
import type { Confirmation } from "../../../../analyses/check/evidence/ledger.ts";
import { cached } from "../../../../base/collections.ts";
import { variablesOf } from "../../../../base/linear.ts";
import { type Fields, isCompound, orNull } from "../../../../base/values.ts";
import { asModelCode } from "../../../../model/apply.ts";
import type { AnswerCall } from "../../flows/extraction/path-values.ts";
import type { ModelPart } from "../../fragment.ts";
import { constantsIn } from "../../symbolic/constants.ts";
import { giveUp } from "../../../../model/functions/syntax/unsupported.ts";
import { isOpaqueRound, LazyField } from "../../symbolic/opaque.ts";
import { TrialSizes } from "../../symbolic/trial-sizes.ts";
import type { FoldedModel } from "../folded-automaton.ts";
import { isRoundClass, mapFields, type RoundClass } from "../rounds/classes.ts";
import { ROUND_BOUND } from "../rounds/round-path.ts";
import { type RoundSample, samplesOf, targetsFor } from "../rounds/samples.ts";
import { ConcretePath } from "./concrete-path.ts";
import type { FoldedOracle, VoteCall } from "./folded-oracle.ts";

/** One call of a model's function by the interpreter. */
export interface InterpretedCall {
  readonly rule: unknown;
  /** The arguments before the context. */
  readonly given: readonly unknown[];
  /** The plain fields that the call adds to the context; null if the function takes no context. */
  readonly context: Fields | null;
  readonly result: unknown;
}

export class NativeCalls {
  readonly trialSizes: TrialSizes;
  readonly #model: FoldedModel;
  #agreements = 0;

  constructor(model: FoldedModel) {
    this.#model = model;
    this.trialSizes = new TrialSizes(model.sources, model.family.constants);
  }

  /** Says that JavaScript has agreed with the interpreter. Empty before the first comparison. */
  get confirmations(): readonly Confirmation[] {
    return this.#agreements > 0 ? [{ technique: "opaqueRounds", answer: "no-run" }] : [];
  }

  /**
   * Repeats the calls of a finished path. Returns false if no concrete rounds take that path.
   * @throws UnsupportedOperation if JavaScript disagrees.
   */
  compare(part: ModelPart, oracle: FoldedOracle, calls: readonly InterpretedCall[]): boolean {
    const inputs = [calls.map(({ given }) => given), oracle.calls.map(({ result }) => result)];
    const names = [...variablesIn(inputs), ...variablesOf(ROUND_BOUND.term)];
    const samples = samplesOf(oracle.rounds, names, this.#targetsOf(part.rule));

    const agreesAt = (sample: RoundSample, turn: number, size = 0): boolean =>
      asModelCode(part.name, () => {
        const replay = new Replay(oracle, sample, turn, size);
        if (replay.path.context === null) return false;
        if (orNull(() => calls.every(replay.agrees)) === true) return true;

        const [round] = sample.values.values();
        const nodes = size > 0 ? `, with ${size} nodes` : "";
        return giveUp(`it acts otherwise on opaque rounds than near round ${round}${nodes}`);
      });
    const agreeing = samples.filter((sample, turn) => agreesAt(sample, turn));
    this.#agreements += agreeing.length;

    const isCompared = agreeing.length > 0;
    for (const size of isCompared ? this.trialSizes.takeSizes(part.rule) : [])
      agreesAt(agreeing.at(-1)!, 0, size);
    for (const { shared } of oracle.calls)
      shared.isCompared ||= isCompared && samples[0]!.isInClasses;
    return isCompared;
  }

  readonly #targetsOf = cached((rule: unknown) =>
    targetsFor(constantsIn(this.#model.sources, [rule], this.#model.family.constants)),
  );
}

const variablesIn = (value: unknown): readonly string[] => {
  const names: string[] = [];
  mapFields(value, (leaf) => {
    if (leaf instanceof LazyField) names.push(...variablesIn(leaf.peek()));
    else if (isOpaqueRound(leaf)) names.push(...variablesOf(leaf.term));
  });
  return names;
};

type Report = (vote: unknown) => unknown;
type Rank = (item: unknown) => number;

/** The native calls of one path, at one sample. */
class Replay {
  readonly path: ConcretePath;
  readonly #oracle: FoldedOracle;
  readonly #sample: RoundSample;
  /** The calls on sets with unknown members that JavaScript has yet to make. */
  readonly #expected: VoteCall[];
  /** Rotates through the rounds of a class, so that votes get different ones. */
  #turn: number;
  #isFaithful = true;

  constructor(oracle: FoldedOracle, sample: RoundSample, turn: number, size: number) {
    this.#oracle = oracle;
    this.#sample = sample;
    this.#turn = turn;
    this.#expected = oracle.calls.filter(({ votes }) => votes.earlier.set !== null);
    this.path = new ConcretePath(oracle, sample, size, this.#answer);
  }

  readonly agrees = ({ rule, given, context, result }: InterpretedCall): boolean => {
    const values = this.path.concrete(given) as unknown[];
    if (context !== null) values.push({ ...this.path.context, ...context });
    const native: unknown = Reflect.apply(rule as Function, undefined, values);
    return this.#isFaithful && this.path.matches(result, native);
  };

  readonly #answer: AnswerCall = (name, votes, given) => {
    const call = this.#expected.shift();
    this.#isFaithful &&=
      call?.name === name &&
      call.votes === votes &&
      this.path.matchesArguments(call.given, given) &&
      this.#hasSameCallbacks(call, given);
    return this.path.concrete(call?.result);
  };

  /** Tries the functions among the arguments on a vote for each value that the set may have. */
  #hasSameCallbacks(call: VoteCall, given: readonly unknown[]): boolean {
    const [callback, rank] = given.filter((value) => typeof value === "function");
    if (callback === undefined || call.shared.isCompared || !this.#sample.isInClasses) return true;
    return call.reports
      ? this.#reportsSame(call, callback as Report, rank as Rank)
      : this.#selectsSame(call, callback);
  }

  #selectsSame({ votes, values, selection }: VoteCall, selector: unknown): boolean {
    const { possibly, surely, known } = selection!;
    const selects = (contents: unknown): boolean => selectsVote(selector, contents);
    return (
      votes.known.every(
        (vote) => selects(this.path.concrete(vote.contents)) === known.includes(vote),
      ) &&
      values.every((value) => {
        const contents = this.#instanceOf(value.contents);
        if (contents === null) return true;
        return selects(contents) ? possibly.includes(value) : !surely.includes(value);
      })
    );
  }

  #reportsSame({ votes, result, reports }: VoteCall, report: Report, rank: Rank): boolean {
    const best = this.path.concrete(result);
    const outranks = (item: unknown): boolean =>
      item !== null && (best === null || rank(item) > rank(best));
    return (
      !votes.known.some(({ contents }) => outranks(report(this.path.concrete(contents)) ?? null)) &&
      reports!.every(({ value, items, isHigher }) => {
        const contents = this.#instanceOf(value.contents);
        if (contents === null) return true;
        const item = report(contents) ?? null;
        return items.some((folded) => this.#foldsTo(item, folded)) && (!isHigher || outranks(item));
      })
    );
  }

  /** Puts a round in place of each class. Returns null if some class has no round at this sample. */
  #instanceOf(folded: object): object | null {
    const { fields } = this.#oracle.rounds.variables;
    let isPossible = true;
    const contents = mapFields(folded, (leaf, field) => {
      if (!isRoundClass(leaf)) return leaf;
      const rounds = this.#roundsIn(leaf);
      const round = rounds[this.#turn++ % rounds.length];
      isPossible &&= round !== undefined && round >= fields.minimumOf(field);
      return round;
    });
    return isPossible ? contents : null;
  }

  /** Lists the rounds of a class that are first, or are at or beside a round of the sample. */
  readonly #roundsIn = cached((wanted: RoundClass): readonly number[] => {
    const near = [0, ...this.#sample.values.values()].flatMap((at) => [at - 1, at, at + 1]);
    return [...new Set(near)].filter((round) => this.#classOf(round) === wanted);
  });

  #classOf(round: number): RoundClass {
    const { classes, pivots } = this.#oracle.rounds.variables;
    const rounds = pivots.map(({ term }) => this.path.numberOf(term));
    return classes[
      2 * rounds.filter((pivot) => pivot < round).length + Number(rounds.includes(round))
    ]!;
  }

  #foldsTo(value: unknown, folded: unknown): boolean {
    if (isRoundClass(folded)) return typeof value === "number" && this.#classOf(value) === folded;
    if (!isCompound(folded) || !isCompound(value)) return value === folded;
    return Object.entries(folded).every(([name, part]) =>
      this.#foldsTo(Reflect.get(value, name), part),
    );
  }
}
