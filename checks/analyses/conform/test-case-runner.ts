/**
 * Runs conformance test cases. Each starts a fresh implementation node and replays the events that
 * led the model's node to the state under test.
 */
import type { Outcome } from "../../../models/language/protocol.ts";
import { insideSchema } from "../../model/apply.ts";
import type { Node } from "../../model/instance.ts";
import type { Overlap } from "../../results/conform-report.ts";
import { NONE } from "../../semantics/network/events.ts";
import { InvalidResult } from "./call-results.ts";
import type { Comparer, Core, Stimulus, Mismatch } from "./comparer.ts";
import type { ModelMemos } from "./sources.ts";

/** The events delivered to a node, as a persistent linked list with the newest event first. */
export interface EventHistory extends Stimulus {
  /** The earlier events; null only in `noEvents`, the empty list. */
  readonly prev: EventHistory | null;
  /** The index of the step in the model's path that the event belongs to. */
  readonly at: number;
  /** Whether the event is disabled in the model, and therefore not a step of the path. */
  readonly isOffPath?: boolean;
}

export const noEvents: EventHistory = { prev: null, event: NONE, at: -1 };

export const eventsOf = (past: EventHistory): readonly EventHistory[] => {
  const events: EventHistory[] = [];
  for (let one = past; one.prev !== null; one = one.prev) events.push(one);
  return events.toReversed();
};

/** An event to test, and the model's transition for it (`NONE` if disabled). */
export interface ExpectedStep extends Stimulus {
  readonly step: number;
}

/** A node in some local state, and how it got there. */
export interface Situation {
  readonly node: Node;
  /** The node's initial local state, and the state under test (in which the node may be down). */
  readonly initial: number;
  readonly local: number;
  readonly past: EventHistory;
  /** The index of the step in the model's path that the tested events belong to. */
  readonly at: number;
}

export interface TestCase extends Situation {
  readonly expectations: readonly ExpectedStep[];
}

export interface Divergence {
  readonly node: Node;
  /**
   * The events before the one on which the implementation differs from the model. `event` is null
   * if they differ on startup.
   */
  readonly past: EventHistory;
  readonly event: number | null;
  readonly at: number;
  readonly local: number;
  readonly step: number;
  readonly mismatch: Mismatch;
  /** A second event that arrived while the node was handling `event`. */
  readonly overlap?: Pick<Overlap, "suspension" | "reversed"> & { readonly event: number };
}

export class TestCaseRunner {
  readonly #sources: ModelMemos;
  readonly #comparer: Comparer;

  constructor(sources: ModelMemos, comparer: Comparer) {
    this.#sources = sources;
    this.#comparer = comparer;
  }

  /** Compares a node's initial state and messages with the model's. Returns null if they agree. */
  checkStart(node: Node, outcome: Outcome<object>): Divergence | null {
    const { steps } = this.#sources;
    const place = { rule: `initial.${node.role}` };
    const local = insideSchema("state", place, () => steps.internState(node.index, outcome.state));
    const mismatch = this.#guarded(node, local, NONE, () => {
      const core = this.#comparer.start(node, local);
      return this.#comparer.compareStart(core, node, local, outcome);
    });
    if (mismatch === null) return null;
    return { node, past: noEvents, event: null, at: 0, local, step: NONE, mismatch };
  }

  /** Runs a test case. Returns the first divergence from the model, or null. */
  run(testCase: TestCase): Divergence | null {
    const declined = testCase.expectations.filter(({ step }) => step === NONE);
    const found = declined.length === 0 ? null : this.#checkDeclined(testCase, declined);
    if (found !== null) return found;
    for (const expectation of testCase.expectations) {
      if (expectation.step === NONE) continue;
      const found = this.#checkOne(testCase, expectation);
      if (found !== null) return found;
    }
    return null;
  }

  /**
   * Tests events that are disabled in the model. None may have an effect, so all are delivered to
   * one node. If that fails, they are tested individually to find the culprit.
   */
  #checkDeclined(testCase: TestCase, declined: readonly ExpectedStep[]): Divergence | null {
    const { node, local } = testCase;
    const core = (): Core => this.replayed(testCase);
    if (this.#comparer.ignores(core, node, local, declined)) return null;
    for (const expectation of declined) {
      const found = this.#checkOne(testCase, expectation);
      if (found !== null) return found;
    }
    const all = declined.reduce<EventHistory>(
      (prev, { event }) => ({ prev, event, at: testCase.at }),
      testCase.past,
    );
    return this.firstDivergence(testCase, all);
  }

  #checkOne(testCase: TestCase, { step, ...stimulus }: ExpectedStep): Divergence | null {
    const { node, local, past, at } = testCase;
    const mismatch = this.#guarded(node, local, step, () =>
      this.#comparer.compare(this.replayed(testCase), node, local, stimulus, step),
    );
    if (mismatch === null) return null;
    const first = this.firstDivergence(testCase, { prev: past, ...stimulus, at });
    // A nondeterministic bug may not recur on replay; then report the original mismatch.
    return first ?? { node, past, event: stimulus.event, at, local, step, mismatch };
  }

  /** Starts a node and replays the test case's event history. @throws InvalidResult */
  replayed({ node, initial, past }: Situation): Core {
    const core = this.#comparer.start(node, initial);
    for (const stimulus of eventsOf(past)) this.#comparer.deliver(core, node, stimulus);
    return core;
  }

  /**
   * Replays an event history on a fresh node. Returns the first divergence from the model, or null.
   */
  firstDivergence(
    { node, initial }: Pick<TestCase, "node" | "initial">,
    all: EventHistory,
  ): Divergence | null {
    const { steps } = this.#sources;
    let core: Core | null = null;
    let after = initial;
    for (const { prev, at, ...stimulus } of eventsOf(all)) {
      const { event } = stimulus;
      const local = this.#comparer.before(node, after, stimulus);
      const step = steps.stepUncached(node.index, local, event);
      const mismatch = this.#guarded(node, local, step, () => {
        core ??= this.#comparer.start(node, initial);
        return this.#comparer.compare(core, node, local, stimulus, step);
      });
      if (mismatch !== null) return { node, past: prev!, event, at, local, step, mismatch };
      after = step === NONE ? local : steps.after(step);
    }
    return null;
  }

  #guarded(
    node: Node,
    local: number,
    step: number,
    compare: () => Mismatch | null,
  ): Mismatch | null {
    try {
      return compare();
    } catch (error) {
      if (!(error instanceof InvalidResult)) throw error;
      return this.#comparer.failed(node, local, step, error);
    }
  }
}
