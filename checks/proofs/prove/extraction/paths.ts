/**
 * Enumerates the execution paths of a model's rules. A rule is run once for each sequence of
 * results of its calls of `atLeast`, in one system of a fixed size. For example, a rule that tests
 * two thresholds runs up to four times. `SizeIndependence` then checks that each path is the same
 * at all other sizes.
 */
import { equal, type Observed } from "../../../../models/language/protocol.ts";
import { areEqual, range } from "../../../base/collections.ts";
import { type ObserveFunction, type Seen, textOf } from "../../../model/observed.ts";
import { unordered } from "../../../model/reversed-order.ts";
import type { FaultSize } from "../../../results/prove-report.ts";
import type { Atom, ConcreteMessage, LocalControl, ThresholdTest } from "../automaton.ts";
import type { Family, FamilyRole } from "../family.ts";
import { type ModelPart, OutsideFragment } from "../fragment.ts";
import { OrderDependence } from "../order-dependence.ts";
import { mapLeaves } from "../symbolic/opaque.ts";
import type { SamplingCause } from "../symbolic/sampling.ts";
import type { Sources } from "../../../model/functions/syntax/sources.ts";
import { SizeIndependence, placeholderOf } from "./size-independence.ts";
import { concreteMessagesOf } from "./messages.ts";
import {
  type LocalEvent,
  type OpaqueRunner,
  payloadOf,
  ruleFor,
  type StepEffect,
} from "./opaque-runner.ts";
import type { CountQuestion, OpaqueCall } from "./opaque-votes.ts";

export interface RulePath {
  /** The threshold tests along the path, except tests whose result follows from earlier tests. */
  readonly tests: readonly ThresholdTest[];
  readonly effect: StepEffect | null;
}

/** One execution path of an observation. */
interface ObservedPath extends Seen {
  readonly tests: readonly ThresholdTest[];
  /** Whether the value contains thresholds, each as its placeholder plus a constant. */
  readonly hasThresholds: boolean;
}

/**
 * A rule's call of `atLeast(votes, threshold)` and its result, recorded to verify that the rule
 * makes the same call for any number of nodes. `known` counts the votes that are certainly in the
 * set: the node's own, and the vote being delivered.
 */
interface AnsweredQuestion extends ThresholdTest {
  readonly known: number;
}

/** A constant that a rule adds to a threshold, or uses as a threshold, must be less than this. */
const MAX_SHIFT = 1000;
const MAX_PATHS = 500;

/**
 * Runs a model's functions for one node, with results that are valid at all sizes. Its methods
 * throw `OutsideFragment` for a function that proofs do not support.
 */
export class SymbolicModel {
  readonly family: Family;
  readonly messages: readonly ConcreteMessage[];
  readonly sources: Sources;
  /**
   * Maps each function that could not be executed symbolically, and is only sampled, to the reason.
   * The map grows as more functions are run.
   */
  readonly samplingCauses: ReadonlyMap<object, SamplingCause>;
  /** A few sample values of n, t and f for which the model is defined. */
  readonly sizes: readonly FaultSize[];
  readonly order = new OrderDependence();
  readonly #sizeIndependence: SizeIndependence;
  readonly #generic: OpaqueRunner;
  readonly #thresholds: readonly string[];

  /** @throws OutsideFragment if proofs do not support the model's schemas or node counts. */
  constructor(family: Family) {
    this.family = family;
    this.messages = concreteMessagesOf(family);
    this.#thresholds = [...family.thresholds.keys()];
    this.#sizeIndependence = new SizeIndependence(family, this.messages);
    this.#generic = this.#sizeIndependence.generic;
    this.sources = this.#sizeIndependence.sources;
    this.samplingCauses = this.#sizeIndependence.samplingCauses;
    this.sizes = this.#sizeIndependence.sizes;
  }

  /** The roles from which a node of a role can get messages. */
  sendersTo(role: FamilyRole): readonly FamilyRole[] {
    return this.family.roles.filter((sender) => this.#generic.count(sender, role) > 0);
  }

  starts(role: FamilyRole): readonly StepEffect[] {
    const starts = this.#generic.starts(role);
    const part = { name: `initial.${role.name}`, rule: this.family.model.initial[role.name]! };
    const agrees = (runner: OpaqueRunner): boolean => {
      const actual = runner.starts(role);
      const isSame = (effect: StepEffect, index: number) =>
        isSameEffect(effect, starts[index]!, role, runner);
      return actual.length === starts.length && actual.every(isSame);
    };
    this.#sizeIndependence.confirm({ part, role, data: [], agrees });
    return starts;
  }

  /** Runs an observation once for each combination of results of its `atLeast` tests. */
  observe(control: LocalControl, up: boolean, observer: ObserveFunction): readonly ObservedPath[] {
    const part = { name: `observation of ${control.role.name}`, rule: observer };
    const runIn = (runner: OpaqueRunner) => (ask: OpaqueCall["ask"]) =>
      runner.observe(control, up, observer, ask);

    return Array.from(this.#explore(part, runIn(this.#generic)), ({ tests, asked, result }) => {
      const shows = (runner: OpaqueRunner, text: string) =>
        repeatPath(runner, asked, runIn(runner))?.text === text;
      // A constant, such as a price, may happen to equal a placeholder.
      const hasThresholds =
        this.#textWith(result, () => 0) !== result.text &&
        !this.#sizeIndependence.agreesWithRealThresholds((runner) => shows(runner, result.text));
      const agrees = (runner: OpaqueRunner) =>
        shows(
          runner,
          hasThresholds
            ? this.#textWith(result, (name) => Number(runner.parameters[name]))
            : result.text,
        );
      this.#sizeIndependence.confirm({ part, role: control.role, data: [control.state], agrees });
      this.order.compare(part.name, control.state, (arrange) =>
        repeatPath(this.#generic, asked, (ask) => {
          const arranged = { ...control, state: arrange(control.state) };
          return unordered(this.#generic.observe(arranged, up, observer, ask).value);
        }),
      );
      return { ...result, tests, hasThresholds };
    });
  }

  /** Replaces each placeholder in an observed value, given its threshold and the constant added. */
  replaceThresholds(value: Observed, replace: (name: string, shift: number) => unknown): unknown {
    return mapLeaves(value, (leaf) => {
      const atom = Number.isInteger(leaf)
        ? this.#atomOf({ votes: [], known: 0, threshold: leaf as number })
        : null;
      return atom?.threshold ? replace(atom.threshold, -atom.offset) : leaf;
    });
  }

  #textWith({ value }: Seen, valueOf: (threshold: string) => number): string {
    return textOf(
      this.replaceThresholds(value, (name, shift) => valueOf(name) + shift) as Observed,
    );
  }

  /**
   * A quick test that a node in this state ignores an event: the rule returns null for any number
   * of nodes, without counting votes. False is inconclusive; the slower `paths` gives the full
   * answer.
   */
  declines(control: LocalControl, event: LocalEvent): boolean {
    const part = ruleFor(control.role, event);
    if (this.samplingCauses.has(part.rule)) return false;
    const agrees = (runner: OpaqueRunner) => this.#takesSamePath(runner, control, event, [], null);
    const call = { part, role: control.role, data: [control.state, payloadOf(event)], agrees };
    return this.#sizeIndependence.verifySymbolically(call) && agrees(this.#generic);
  }

  /**
   * Runs the rule for an event once for each combination of results of its `atLeast` tests, and
   * returns these execution paths. The order is depth first, with "too few votes" first.
   * @param isAlwaysSampled matters only if the rule cannot be executed symbolically, so that its
   * paths must be compared at sample sizes instead. If true, every path is compared. If false, only
   * the first path on which symbolic execution of this rule fails is compared, which is faster.
   */
  paths(control: LocalControl, event: LocalEvent, isAlwaysSampled = true): readonly RulePath[] {
    const part = ruleFor(control.role, event);
    const explored = this.#explore(part, (ask) => this.#generic.step(control, event, ask));
    return Array.from(explored, ({ tests, asked, result: effect }) => {
      const agrees = (runner: OpaqueRunner) =>
        this.#takesSamePath(runner, control, event, asked, effect);
      const call = { part, role: control.role, data: [control.state, payloadOf(event)], agrees };
      if (isAlwaysSampled) this.#sizeIndependence.confirm(call);
      else this.#sizeIndependence.confirmOnce(call);

      this.order.compare(part.name, control.state, (arrange) =>
        repeatPath(this.#generic, asked, (ask) => {
          const stepped = this.#generic.step(
            { ...control, state: arrange(control.state) },
            event,
            ask,
          );
          return stepped && [this.keyOf({ ...control, ...stepped }), stepped.stores];
        }),
      );
      return { tests, effect };
    });
  }

  *#explore<Result>(part: ModelPart, run: (ask: OpaqueCall["ask"]) => Result) {
    // The stack of unexplored paths through the rule. Each entry lists the results that the rule's
    // first threshold tests must get to lead into that path.
    const prefixes: boolean[][] = [[]];

    for (let found = 0; prefixes.length > 0; found++) {
      const prefix = prefixes.pop()!;
      const tests: ThresholdTest[] = [];
      const asked: AnsweredQuestion[] = [];
      let problem: string | undefined;

      const branchOn = (atom: Atom): boolean => {
        if (tests.length >= prefix.length)
          prefixes.push([...tests.map((test) => test.isMet), true]);
        const isMet = prefix[tests.length] ?? false;
        tests.push({ atom, isMet });
        return isMet;
      };
      const result = run((question) => {
        const atom = this.#atomOf(question);
        if (atom === null) problem ??= "it computes a threshold; declare that in `thresholds`";
        else if (prefixes.length + found > MAX_PATHS) problem ??= "it tests too many thresholds";
        if (atom === null || problem !== undefined) return false;

        const isMet = impliedBy(tests, atom) ?? branchOn(atom);
        asked.push({ atom, isMet, known: question.known });
        return isMet;
      });
      if (problem !== undefined) throw new OutsideFragment(part, problem);
      yield { tests, asked, result };
    }
  }

  /**
   * Whether an execution path of a rule stays the same with another number of nodes. `runner`
   * reruns the rule at a sample size, or symbolically for all sizes. The rule must make the
   * recorded `atLeast` calls (`asked`), and have the recorded `effect`.
   */
  #takesSamePath(
    runner: OpaqueRunner,
    control: LocalControl,
    event: LocalEvent,
    asked: readonly AnsweredQuestion[],
    effect: StepEffect | null,
  ): boolean {
    if (event.kind === "message" && runner.count(event.sender, control.role) === 0) return true;

    const actual = repeatPath(runner, asked, (ask) => runner.step(control, event, ask));
    return actual !== undefined && isSameEffect(actual, effect, control.role, runner);
  }

  keyOf(control: Omit<LocalControl, "round" | "turn">): string {
    const { role, state, ownVotes, cleared, sent, unread } = control;
    const lists = [ownVotes, sent, unread].map((list) =>
      list.map((message) => this.messages.indexOf(message)),
    );
    return [role.name, role.node.state.encode(state).join(), cleared, ...lists].join(" ");
  }

  /**
   * Converts a call such as `atLeast(votes, quorum + 1)` to a symbolic comparison. Rules run with a
   * large placeholder number for each declared threshold, so the argument reveals the threshold and
   * the offset. Returns null if it is neither near a placeholder nor a small constant.
   */
  #atomOf({ votes, known, threshold: value }: CountQuestion): Atom | null {
    const index = range(this.#thresholds.length).find(
      (candidate) => Math.abs(value - placeholderOf(candidate)) < MAX_SHIFT,
    );
    if (index === undefined && Number.isFinite(value) && Math.abs(value) >= MAX_SHIFT) return null;
    const offset = known - Math.ceil(value - (index === undefined ? 0 : placeholderOf(index)));
    return { votes, offset, threshold: this.#thresholds[index ?? -1] ?? null };
  }
}

/** Runs a function with recorded results of `atLeast`. Returns undefined if it makes other calls. */
const repeatPath = <Result>(
  runner: OpaqueRunner,
  asked: readonly AnsweredQuestion[],
  run: (ask: OpaqueCall["ask"]) => Result,
): Result | undefined => {
  let next = 0;
  let isSame = true;
  const actual = run(({ votes, known, threshold }) => {
    const expected = asked[next++];
    if (expected === undefined) {
      isSame = false;
      return false;
    }

    const { atom, isMet } = expected;
    const base = atom.threshold === null ? 0 : Number(runner.parameters[atom.threshold]);
    isSame &&= known === expected.known && known - Math.ceil(threshold) === atom.offset - base;
    isSame &&= areEqual(votes, atom.votes);
    return isMet;
  });
  return isSame && next === asked.length ? actual : undefined;
};

/**
 * Whether a rule, rerun with another number of nodes, has the `expected` effect from its first run.
 * An expected broadcast may be missing if, at the size of `runner`, no other node exists to receive
 * it.
 */
const isSameEffect = (
  actual: StepEffect | null,
  expected: StepEffect | null,
  role: FamilyRole,
  runner: OpaqueRunner,
): boolean => {
  if (actual === null || expected === null) return actual === expected;
  const sent = expected.sent.filter(({ receiver }) => runner.count(receiver, role) > 0);
  return (
    actual.stores === expected.stores &&
    areEqual(actual.sent, sent) &&
    (["ownVotes", "cleared", "unread"] as const).every((part) =>
      areEqual<unknown>(actual[part], expected[part]),
    ) &&
    equal(actual.state, expected.state)
  );
};

/** Whether one threshold comparison implies another, for all vote counts and threshold values. */
export const implies = (premise: Atom, conclusion: Atom): boolean =>
  premise.threshold === conclusion.threshold &&
  premise.offset <= conclusion.offset &&
  premise.votes.every((vote) => conclusion.votes.includes(vote));

/**
 * Returns the result of a threshold comparison if it is constant or follows from earlier tests, and
 * undefined if both results are possible.
 */
const impliedBy = (tests: readonly ThresholdTest[], atom: Atom): boolean | undefined => {
  if (atom.offset === -Infinity) return false;
  if (atom.threshold === null && (atom.offset >= 0 || atom.votes.length === 0))
    return atom.offset >= 0;
  return tests.find((test) => (test.isMet ? implies(test.atom, atom) : implies(atom, test.atom)))
    ?.isMet;
};
