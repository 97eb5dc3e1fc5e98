/**
 * Checks that the model's functions behave the same at every size.
 *
 * The automaton is read from one *generic* system of about 40 nodes. Each call made there is
 * repeated by symbolic execution, with ids, lists of nodes and thresholds hidden. If that gives the
 * same result, the result holds at all sizes. If symbolic execution meets an unsupported operation,
 * the function is only compared at many sample sizes, and the verdict says so.
 */
import { cached, increase } from "../../../base/collections.ts";
import { catchError } from "../../../base/errors.ts";
import { variablesOf } from "../../../base/linear.ts";
import type { Fields } from "../../../base/values.ts";
import type { FaultSize } from "../../../results/prove-report.ts";
import type { ConcreteMessage } from "../automaton.ts";
import type { Family, FamilyRole } from "../family.ts";
import { type ModelPart, OutsideFragment } from "../fragment.ts";
import { constantsIn } from "../symbolic/constants.ts";
import {
  boundariesOf,
  type SamplingCause,
  samplingCauseOf,
  samplingRefusal,
} from "../symbolic/sampling.ts";
import { UnsupportedOperation } from "../../../model/functions/syntax/unsupported.ts";
import { verifyPopulation } from "../symbolic/population.ts";
import { RuleCalls } from "../symbolic/rule-calls.ts";
import { Sources } from "../../../model/functions/syntax/sources.ts";
import { plainFields, type SizeShape } from "../symbolic/size-flow.ts";
import { TrialSizes } from "../symbolic/trial-sizes.ts";
import { opaqueParameters } from "./opaque-parameters.ts";
import { type Invoker, OpaqueRunner } from "./opaque-runner.ts";
import {
  FAR_SAMPLES,
  isInDomain,
  type Sample,
  samplesAround,
  DENSE_SAMPLES,
  largestSampleOf,
  lastNodesAt,
  MAX_BOUNDARY,
  sizeOf,
  USUAL_SAMPLES,
} from "./samples.ts";

/**
 * Returns the dummy number that rules get in place of a threshold parameter, such as
 * `echo = 2t + 1`. These numbers are huge and far apart. So if a rule computes `echo - 1`, the
 * prover can tell from the result which threshold and offset it used.
 */
export const placeholderOf = (thresholdIndex: number): number =>
  1e9 + 1_000_003 * thresholdIndex ** 2;

/**
 * The prover learns what rules do by running them in one sample system. There, a role of variable
 * size needs at least this many nodes: the acting node, the sender, and two that stand for all
 * others.
 */
const MIN_GENERIC_NODES = 4;
/**
 * If a function of the model cannot be executed symbolically, this many of its calls are repeated
 * at every system size up to 300 to compare the results, which is slow.
 */
const MAX_DENSELY_SAMPLED_CALLS = 8;

/**
 * A call of a model's function whose result is known at one size, and must be equal at all others.
 */
interface RecordedCall {
  readonly part: Required<ModelPart>;
  readonly role: FamilyRole;
  /**
   * The arguments of the call, other than the context: the node's state and then the event's
   * payload, as far as the function takes them.
   */
  readonly data: readonly object[];
  /**
   * Repeats the call with another `runner`, such as one for a different number of nodes, and
   * returns whether the result is the same as in the original call.
   */
  readonly agrees: (runner: OpaqueRunner) => boolean;
}

export class SizeIndependence {
  readonly sources = new Sources();
  /**
   * Runs the model's functions in one sample system, usually with n = 40 and t = 5. The threshold
   * automaton is built from these results; other sizes only confirm them.
   */
  readonly generic: OpaqueRunner;
  /**
   * Maps each function that could not be executed symbolically, and is only sampled, to the reason.
   */
  readonly samplingCauses = new Map<object, SamplingCause>();
  readonly #family: Family;
  readonly #messages: readonly ConcreteMessage[];
  readonly #usual: readonly OpaqueRunner[];
  /**
   * Runs the model's functions in the symbolic interpreter, so that a result holds at all sizes.
   */
  readonly #symbolic: OpaqueRunner;
  /**
   * Rules normally get ascending dummy numbers for their thresholds. These two runners pass
   * descending numbers and equal numbers instead. If a rule's result changes, the rule compares one
   * threshold with another, which the prover rejects.
   */
  readonly #reordered: readonly OpaqueRunner[];
  readonly #trialSizes: TrialSizes;
  readonly #sampledCallCounts = new Map<SamplingCause, number>();
  #dense: readonly OpaqueRunner[] | undefined;
  readonly #calls = new Map<string, RuleCalls>();
  /**
   * The unsupported operation that ended the last symbolic execution. It is saved here because
   * `OpaqueRunner` catches the exception, and throws a general error about the model instead.
   */
  #failure: UnsupportedOperation | null = null;

  /** @throws OutsideFragment if a role's number of nodes is not linear in n and t. */
  constructor(family: Family, messages: readonly ConcreteMessage[]) {
    this.#family = family;
    this.#messages = messages;
    this.#trialSizes = new TrialSizes(this.sources, family.constants);
    const { minimum, thresholds } = family;
    const generic = { n: Math.max(minimum.n, 40), t: Math.max(minimum.t, 5), self: 7, from: 19 };
    this.#usual = this.#runnersAt([...USUAL_SAMPLES, generic]);

    const inOrder = (index: number): number => index;
    this.generic = this.#runnerWithPlaceholders(generic, inOrder);
    this.#symbolic = this.#runnerWithPlaceholders(generic, inOrder, this.#execute);
    const reorderings =
      thresholds.size < 2 ? [] : [(index: number) => thresholds.size - index, () => 0];
    this.#reordered = reorderings.map((positionOf) =>
      this.#runnerWithPlaceholders(generic, positionOf),
    );
    this.#confirmPopulation();
  }

  /** A few sample values of n, t and f for which the model is defined. */
  get sizes(): readonly FaultSize[] {
    return this.#usual.map(({ size }) => size);
  }

  /** Whether a call has its recorded result with real thresholds too, in one sample. */
  agreesWithRealThresholds(agrees: RecordedCall["agrees"]): boolean {
    return this.#usual.slice(-1).every(agrees);
  }

  /**
   * Repeats a call symbolically. Returns true if that succeeds with the expected result, which then
   * holds at all sizes.
   * @throws OutsideFragment if JavaScript has another result at a trial size.
   */
  verifySymbolically(call: RecordedCall): boolean {
    this.#failure = null;
    this.#trialSizes.beginPath();
    if (catchError(OutsideFragment, () => call.agrees(this.#symbolic)) !== true) return false;

    const sizes = this.#trialSizes.takeSizes(call.part.rule);
    refuseDifference(call, sizes.flatMap(this.#runnersOfSize));
    return true;
  }

  /**
   * Checks that a call behaves the same at all system sizes, more cheaply than `confirm`. If its
   * function cannot be executed symbolically, only the first such call is compared at sample sizes,
   * and later calls go unchecked.
   */
  confirmOnce(call: RecordedCall): void {
    if (!this.samplingCauses.has(call.part.rule) && !this.verifySymbolically(call))
      this.confirm(call);
  }

  /**
   * Checks that a call of a model's function has the same result for any number of nodes. It uses
   * symbolic execution if possible, and otherwise tries many sizes. A few sizes are always tried,
   * to catch bugs in the symbolic interpreter.
   * @throws OutsideFragment if the result differs at some size.
   */
  confirm(call: RecordedCall): void {
    const { part, data, agrees } = call;
    if (!this.samplingCauses.has(part.rule) && !this.verifySymbolically(call)) {
      const failure =
        this.#failure ?? new UnsupportedOperation("it acts otherwise on opaque values");
      this.samplingCauses.set(part.rule, samplingCauseOf(part, failure));
    }

    const samplingCause = this.samplingCauses.get(part.rule);
    if (!this.#reordered.every(agrees))
      throw new OutsideFragment(
        part,
        'it compares thresholds; declare one as "max(...)" or "min(...)"',
        samplingCause?.place,
      );

    refuseDifference(call, this.#usual, samplingCause);
    if (samplingCause === undefined) return;

    refuseDifference(call, this.#guidedRunners(samplingCause, part.rule, data), samplingCause);
    increase(this.#sampledCallCounts, samplingCause);
    if (this.#sampledCallCounts.get(samplingCause)! > MAX_DENSELY_SAMPLED_CALLS) return;
    this.#dense ??= this.#runnersAt([...DENSE_SAMPLES, largestSampleOf(this.#family)]);
    refuseDifference(call, this.#dense, samplingCause);
  }

  #confirmPopulation(): void {
    const { model, roles } = this.#family;
    const part = { name: "population", rule: model.population };
    const isScarce = (role: FamilyRole): boolean =>
      variablesOf(role.size).length > 0 && this.generic.count(role) < MIN_GENERIC_NODES;
    const failure = roles.some(isScarce)
      ? new UnsupportedOperation("it gives a role that grows almost no nodes at n = 40, t = 5")
      : catchError(UnsupportedOperation, () => verifyPopulation(this.sources, this.#family));
    if (failure === undefined) return;

    const samplingCause = samplingCauseOf(part, failure);
    this.samplingCauses.set(part.rule, samplingCause);
    // This call is made only for its side effect. It evaluates the model's `population` at sample
    // sizes, and throws if a role's node count differs from the formula in n and t that the proof
    // uses.
    this.#guidedRunners(samplingCause, part.rule, []);
  }

  /**
   * Picks extra system sizes at which to test a function that cannot be executed symbolically, and
   * returns a runner for each. They are two large sizes, and those near each constant that the
   * function can read, such as 100 in `index < 100`.
   */
  #guidedRunners(
    samplingCause: SamplingCause,
    callee: object,
    data: readonly object[],
  ): readonly OpaqueRunner[] {
    const constants = [...this.#constantsOf(callee), ...constantsIn(this.sources, data)];
    const findLimits = () => this.#findLimits(callee, data);
    const boundaries = boundariesOf(samplingCause, constants, MAX_BOUNDARY, findLimits);
    return [...boundaries, Infinity].flatMap(this.#runnersAround);
  }

  /**
   * Finds the constants at which a function may start to behave differently in a larger system,
   * such as 100 in `index < 100`. They are the numbers that may be combined with a node's index, an
   * id or a node count. It searches the function's code, and each parameter or field of the
   * arguments (`data`) whose name occurs in that code. Numbers that nodes vote on, such as amounts,
   * are assumed to be unrelated to the size.
   */
  #findLimits(callee: object, data: readonly object[]): readonly number[] {
    const { constants, model } = this.#family;
    const parameters = plainFields(constants);
    const inputs = data.map((fields, index) => (index === 0 ? "plain" : plainFields(fields)));
    const given: SizeShape[] =
      callee === model.population ? [parameters] : [...inputs, { parameters }];

    const votes = this.#messages.map(({ payload }) => (payload as Fields)["value"]);
    const amounts = constantsIn(this.sources, votes);
    return [constants, ...data]
      .flatMap((fields) => constantsIn(this.sources, [callee], fields as Fields, given))
      .filter((limit) => !amounts.includes(limit));
  }

  readonly #constantsOf = cached((callee: object) =>
    constantsIn(this.sources, [callee], this.#family.constants),
  );

  readonly #runnersAround = cached((boundary: number) =>
    this.#runnersAt(boundary === Infinity ? FAR_SAMPLES : samplesAround(this.#family, boundary)),
  );

  readonly #runnersOfSize = cached((n: number) => this.#runnersAt([lastNodesAt(this.#family, n)]));

  #runnersAt(samples: readonly Sample[]): readonly OpaqueRunner[] {
    const family = this.#family;
    const messages = this.#messages;
    return samples
      .filter((sample) => isInDomain(family, sample))
      .map((sample) => new OpaqueRunner({ family, messages }, sizeOf(family, sample), sample));
  }

  /**
   * Creates an object that calls the model's functions with a huge dummy number for each threshold,
   * so that the prover can recognise where each threshold is used. Other parameters that depend on
   * the number of nodes cannot be read.
   * @param positionOf maps the index of a threshold to the index of its dummy number.
   */
  #runnerWithPlaceholders(
    sample: Sample,
    positionOf: (index: number) => number,
    invoke?: Invoker,
  ): OpaqueRunner {
    const family = this.#family;
    const messages = this.#messages;
    const isHidden = (name: string) => family.sized.has(name) && !family.thresholds.has(name);
    const placeholders: Fields = Object.fromEntries(
      [...family.thresholds.keys()].map((name, index) => [name, placeholderOf(positionOf(index))]),
    );
    return new OpaqueRunner(
      { family, messages, ...(invoke && { invoke }) },
      sizeOf(family, sample),
      sample,
      (real, refuse) => opaqueParameters({ ...real, ...placeholders }, isHidden, refuse),
    );
  }

  readonly #execute: Invoker = ({ kind, role, named, callee, given }) => {
    const create = () => new RuleCalls(this.#family, this.#symbolic, role, named);
    const calls = this.#calls.getOrInsertComputed(named.join(), create);
    try {
      const result = calls.execute(this.sources, callee, given, this.#trialSizes.noteExpression);
      if (kind === "observation") return calls.revealObserved(result);
      return kind === "initial" ? calls.revealOutcomes(result) : calls.revealOutcome(result);
    } catch (error) {
      if (error instanceof UnsupportedOperation) this.#failure = error;
      throw error;
    }
  };
}

/** @throws OutsideFragment if a call has another result with one of the runners. */
const refuseDifference = (
  { part, role, agrees }: RecordedCall,
  runners: readonly OpaqueRunner[],
  samplingCause?: SamplingCause,
): void => {
  const differing = runners.find(
    (runner) =>
      runner.count(role) > 0 &&
      (samplingCause ? catchError(OutsideFragment, () => agrees(runner)) : agrees(runner)) !== true,
  );
  if (differing === undefined) return;
  const { n, t } = differing.size;
  const evidence = `it acts otherwise at n = ${n}, t = ${t} than at other sizes`;
  throw samplingCause
    ? samplingRefusal(samplingCause, `So ${evidence}`)
    : new OutsideFragment(part, evidence);
};
