/** Computes the global state after every step: node states, crashed nodes, messages in flight. */
import type { TraceView } from "../../reports/trace/page-data.ts";
import { isExcerptStep, isWorldStep, isWorldTrace } from "../../results/narrowing.ts";
import type { Json } from "../../results/trace.ts";
import type { Flight } from "../../semantics/explanation/in-flight.ts";
import { downBy, pausedBy } from "../../results/stopped-nodes.ts";
import { changedBy } from "../../semantics/explanation/step-effects.ts";

/** The global state after one step of a trace. */
export interface Situation {
  readonly states: Readonly<Record<string, Json>>;
  readonly down: ReadonlySet<string>;
  readonly paused: ReadonlySet<string>;
  /** The nodes that took part in the last step. */
  readonly changed: ReadonlySet<string>;
  readonly inFlight: readonly Flight[];
  /**
   * In a trace of the simulator, the variables that the violated property reads; otherwise null.
   */
  readonly observed: Json;
}

/**
 * Returns the node states before a step, so that the page can show what the step changes. These are
 * normally the states in `previous`. But a trace from `validate` may skip steps, so each of its
 * steps carries the prior state of its own node.
 */
export const statesBefore = (
  { trace }: TraceView,
  number: number,
  previous: Situation | undefined,
): Situation["states"] => {
  const step = trace.steps[number - 1];
  return step && isExcerptStep(step) ? { [step.node!]: step.before } : (previous?.states ?? {});
};

export const situationsOf = ({ trace, flights }: TraceView): readonly Situation[] => {
  let states = trace.initial;
  let down: ReadonlySet<string> = new Set(trace.down);
  let paused: ReadonlySet<string> = new Set();
  let observed = isWorldTrace(trace) ? (trace.observed?.initial ?? null) : null;

  const applyStep = (number: number): Situation => {
    const step = trace.steps[number - 1];
    const changes = step === undefined ? [] : changedBy(step);
    states = { ...states, ...Object.fromEntries(changes.map(({ node, state }) => [node, state])) };
    down = step === undefined ? down : downBy(step, down);
    paused = step === undefined ? paused : pausedBy(step, paused);
    if (step !== undefined && isWorldStep(step)) observed = step.observed ?? observed;
    return {
      observed,
      states,
      down,
      paused,
      changed: new Set(changes.map(({ node }) => node)),
      inFlight: flights.filter(
        ({ since, ended, again }) =>
          since !== null && since <= number && (ended === null || ended > number) && !again,
      ),
    };
  };

  return [0, ...trace.steps.map((_, index) => index + 1)].map(applyStep);
};
