/**
 * Groups the deliveries of a broadcast or a quorum. They need not be adjacent in the trace: a
 * delivery moves up past the steps of other nodes, with which it commutes.
 */
import type { TraceView } from "../../../reports/trace/page-data.ts";
import type { Step } from "../../../results/trace.ts";
import { beginsSection } from "./blocks.ts";
import { isFault } from "./key-steps.ts";

/** The most rows past which a delivery moves. */
const MAX_MOVE = 4;

/** Partitions the step numbers. The faulty step is alone, and the last step is in the last group. */
export const groupsOf = (view: TraceView): readonly (readonly number[])[] => {
  const { steps } = view.trace;
  const arrivals = Map.groupBy(view.flights, ({ ended }) => ended);
  const voteTags = new Set(
    steps.flatMap(({ message }, index) => (view.steps[index]?.quorum ? [message?.tag] : [])),
  );
  const stepAt = (number: number): Step => steps[number - 1]!;
  const isCause = (earlier: number, number: number): boolean =>
    arrivals.get(number)?.some(({ sent }) => sent === earlier) ?? false;
  const isOrdinary = (number: number): boolean =>
    number !== view.faultyStep?.step && isPlainDelivery(stepAt(number));

  const deliveryOf = (number: number): Delivery => {
    const step = stepAt(number);
    const { sent = null } = arrivals.get(number)?.find(({ from }) => from === step.from) ?? {};
    const request = arrivals.get(sent)?.find(({ from }) => sent !== null && from === step.node);
    return { ...step, sent, poll: voteTags.has(step.message?.tag) ? "votes" : request?.sent };
  };
  const belongsTo = (group: readonly number[], number: number): boolean =>
    group.every((other) => isOrdinary(other) && !isCause(other, number)) &&
    areAlike([...group, number].map(deliveryOf));
  const passes = (group: readonly number[], number: number): boolean =>
    number < steps.length &&
    group.every(
      (other) =>
        !beginsSection(view, other) &&
        !isCause(other, number) &&
        commutes(stepAt(other), stepAt(number)),
    );

  const groups: number[][] = [];
  for (let number = 1; number <= steps.length; number++) {
    const mayJoin = isOrdinary(number) && !beginsSection(view, number);
    const nearest = (mayJoin ? groups.slice(-1 - MAX_MOVE) : []).findLast(
      (group) => belongsTo(group, number) || !passes(group, number),
    );
    if (nearest && belongsTo(nearest, number)) nearest.push(number);
    else groups.push([number]);
  }
  return groups;
};

/** Whether a step only receives a message, so that a group's sentence leaves out nothing of note. */
const isPlainDelivery = (step: Step): boolean =>
  step.action === "deliver" &&
  !isFault(step) &&
  [step.duration, step.outcome, step.lost, step.notice, step.fails, step.clients].every(
    (remark) => remark === undefined,
  );

interface Delivery extends Step {
  /** The step that sent the message; null for a lie. */
  readonly sent: number | null;
  /**
   * What the message is collected for: `votes` if quorums are made of its type, or else the step of
   * its receiver that it answers, if any.
   */
  readonly poll: "votes" | number | null | undefined;
}

/** Whether deliveries make up one node's quorum, or the broadcasts of one message. */
const areAlike = (deliveries: readonly Delivery[]): boolean => {
  const countOf = (keyOf: (delivery: Delivery) => unknown): number =>
    new Set(deliveries.map((delivery) => JSON.stringify(keyOf(delivery)))).size;
  const isPoll = countOf(({ poll }) => poll) === 1 && (deliveries[0]?.poll ?? null) !== null;
  const isQuorum = countOf(({ node }) => node) === 1 && isPoll;
  const isBroadcast =
    countOf(({ message }) => message?.payload) === 1 &&
    countOf(({ from, sent }) => [from, sent]) === countOf(({ from }) => from) &&
    (countOf(({ from }) => from) === 1 || isPoll);
  return (
    (isQuorum || isBroadcast) &&
    countOf(({ message, lie }) => [message?.tag, lie]) === 1 &&
    countOf(({ from, node }) => [from, node]) === deliveries.length
  );
};

const commutes = (earlier: Step, { node, from }: Step): boolean =>
  ![null, node, from].includes(earlier.node) &&
  earlier.partners.length === 0 &&
  earlier.duration === undefined &&
  !isFault(earlier);
