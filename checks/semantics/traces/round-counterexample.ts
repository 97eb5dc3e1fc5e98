/** Builds the reported trace of a synchronous run by replaying the adversary's strategy. */
import { locateRules } from "../../base/host/host.ts";
import { arraysOf, type Instance, statesByNode } from "../../model/instance.ts";
import { toJson } from "../../model/schema/to-json.ts";
import type { Counterexample, Read, Step } from "../../results/report.ts";
import type { StrategyPrefix } from "../adversary/strategy.ts";
import { readsIn, type Received, RoundRun, type Turn } from "../rounds/run.ts";
import { initialChoicesIn } from "./initial-choices.ts";
import { messageOf, relaxationsIn, sentAs, sentContents } from "./counterexample.ts";
import type { Replayer } from "./replayer.ts";

/**
 * Returns a replayer for synchronous runs, each given by a strategy: what the traitors send in each
 * round. Its traces are not marked `minimal`, since another strategy may need fewer lies.
 */
export const strategyReplayer = (instance: Instance): Replayer<StrategyPrefix> => ({
  traceOf: ({ strategy, turns }) => roundTraceOf(new RoundRun(instance, strategy), turns),
  snapshots: ({ strategy, turns }) => {
    // Take a snapshot after each step of a loyal node. `run(n)` advances to the n-th such step, and
    // through any traitors' steps directly after it. So the last snapshot shows the end of the run
    // even if a traitor acts last.
    const run = new RoundRun(instance, strategy).run(0);
    const snapshots = [run.snapshot];
    while (!run.hasEnded && run.turns.length < turns)
      snapshots.push(run.run(run.turns.length + 1).snapshot);
    return snapshots;
  },
});

/**
 * Returns the trace of the first `turns` steps of correct nodes in a synchronous run, whether or
 * not it violates a property.
 */
export const roundTraceOf = (run: RoundRun, turns: number): Counterexample => {
  const trace = recordTrace(run);
  run.run(turns);
  return trace();
};

/**
 * Records the initial state of a run that has taken no turn yet. Returns the function that gives the
 * trace of all turns that the run has taken by then.
 */
export const recordTrace = (run: RoundRun): (() => Counterexample) => {
  const { instance, strategy } = run;
  const initial = statesByNode(instance, run.states);
  const sent = run.initialMessages.map((envelope) => messageOf(run, envelope));

  return () => ({
    length: readsIn(run.turns),
    lies: run.lies,
    faults: 0,
    traitors: strategy.traitors.map((index) => instance.nodes[index]!.id),
    minimal: false,
    initial,
    ...initialChoicesIn(instance, initial, strategy.traitors),
    ...relaxationsIn(instance),
    arrays: arraysOf(instance),
    sent,
    steps: stepsOf(run),
    pending: [],
    path: null,
    why: null,
  });
};

/** Returns the step of the turn in which a rule has just failed, up to the failing call. */
export const failingTurnOf = (
  run: RoundRun,
  { round, node }: Pick<Turn, "round" | "node">,
): Step => {
  const { heard, ended } = run.unfinishedTurn;
  const state = run.states[node]!;
  return { ...stepOf(run, { round, node, heard, ended, after: state, sends: [] }), fails: true };
};

const stepsOf = (run: RoundRun): readonly Step[] => run.turns.map((turn) => stepOf(run, turn));

const stepOf = (run: RoundRun, turn: Omit<Turn, "before" | "afterInbox">): Step => {
  const { id } = run.instance.nodes[turn.node]!;
  const reads = turn.heard.map((received) => readOf(run, received));
  return {
    action: "turn",
    node: id,
    from: null,
    message: null,
    ...citationOf(turn.ended),
    lie: reads.some(({ lie }) => lie),
    round: turn.round,
    reads,
    state: toJson(turn.after),
    sends: turn.sends.map((envelope) => sentAs(run, envelope)),
    unsent: null,
    side: [],
    partners: [],
  };
};

const citationOf = (named: Received["rule"]): Pick<Read, "rule" | "section" | "source"> => ({
  rule: named?.name ?? null,
  section: named?.rule.section ?? null,
  source: named && locateRules([named.rule])[0]!,
});

const readOf = (run: RoundRun, received: Received): Read => {
  const contentsOf = (envelope: number | null) =>
    envelope === null ? null : sentContents(run, envelope);
  return {
    from: run.instance.nodes[received.from]!.id,
    message: contentsOf(received.envelope),
    ...citationOf(received.rule),
    lie: received.lie,
    truth: contentsOf(received.truth),
  };
};
