/**
 * Extracts what the report of `scenes` shows from a replayed synchronous run: its messages, its
 * lies, and the observed final state of a node.
 */
import type { Observation, Observed } from "../../../models/language/protocol.ts";
import type { Node } from "../../model/instance.ts";
import type { ObserveFunction } from "../../model/observed.ts";
import { guardedContext } from "../../model/misspelt-reads.ts";
import type { Read } from "../../results/report.ts";
import type { ReportedLie, SceneMessage } from "../../results/scenes-report.ts";
import { RoundRun } from "../../semantics/rounds/run.ts";
import { messageOf } from "../../semantics/traces/counterexample.ts";

/**
 * Returns the value that a property reads (its `observation`) from a node at the end of a run.
 * @param observation must have a function for the node's role.
 */
export const observedAfter = (
  run: RoundRun,
  observation: Observation,
  { index, role, context }: Node,
): Observed => {
  const status = { up: true, inboxEmpty: run.snapshot.isInboxEmpty(index), timely: true };
  return (observation[role] as ObserveFunction)(
    run.states[index]!,
    guardedContext({ ...context, ...status }),
  );
};

export const liesToldIn = (run: RoundRun): readonly ReportedLie[] =>
  deliveriesIn(run).flatMap(({ lie, ...delivery }) => (lie ? [delivery] : []));

/**
 * Lists the messages of a run, sorted by round. Messages between traitors are missing, because the
 * adversary's strategy does not model them.
 */
export const messagesSentIn = (run: RoundRun): readonly SceneMessage[] => {
  const { instance, strategy, envelopes, turns } = run;
  const sent = [
    { round: -1, sends: new RoundRun(instance, strategy, envelopes).initialMessages },
    ...turns,
  ];
  // A run has no steps of traitors, and so no record of what they receive. The messages to them are
  // collected from what the loyal nodes have sent.
  const toTraitors = sent.flatMap(({ round, sends }) =>
    sends
      .filter((envelope) => strategy.traitors.includes(envelopes.receiver(envelope)))
      .map((envelope) => {
        const { from, to, tag, payload } = messageOf(run, envelope);
        return { round: round + 1, from, to, message: { tag, payload }, lie: false };
      }),
  );
  const toLoyal = deliveriesIn(run).map(({ round, from, to, message, lie }) => ({
    round,
    from,
    to,
    message,
    lie,
  }));
  return [...toLoyal, ...toTraitors].toSorted((a, b) => a.round - b.round);
};

const deliveriesIn = (run: RoundRun) =>
  run.turns.flatMap(({ round, node, heard }) =>
    heard.map(({ from, envelope, truth, lie }) => ({
      round,
      from: run.instance.nodes[from]!.id,
      to: run.instance.nodes[node]!.id,
      message: saidIn(run, envelope),
      truth: saidIn(run, truth),
      lie,
    })),
  );

export const saidIn = (run: RoundRun, envelope: number | null): Read["message"] => {
  if (envelope === null) return null;
  const { tag, payload } = messageOf(run, envelope);
  return { tag, payload };
};
