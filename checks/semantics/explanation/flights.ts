/** Tracks each message of a trace from sending to delivery or loss. */
import type { Counterexample, Step } from "../../results/trace.ts";
import { Causes, type Circumstances, type TraceEvents } from "./causality.ts";
import { uncountedPending } from "./counted-votes.ts";
import { type Ended, NO_ORIGIN, ORDINARY_FLIGHT, type Flight } from "./in-flight.ts";

/**
 * Returns all messages of a trace: first those delivered or lost, in that order of events, then
 * those to traitors, then those still in flight.
 */
export const flightsOf = (
  trace: TraceEvents & Pick<Counterexample, "pending" | "traitors">,
  circumstances: Circumstances,
): readonly Flight[] => {
  const causes = new Causes(trace, circumstances);
  const { steps, traitors } = trace;
  const toTraitors = traitors.flatMap((traitor) => causes.inFlight.loseAll(traitor));
  const read = steps.some(({ round }) => round !== null)
    ? readInNextRound(toTraitors, steps)
    : reusedByTraitors(toTraitors, causes.flights, traitors, circumstances);

  // Remove each pending message once it is matched, so that equal copies match different sends.
  const pending = uncountedPending(trace).map(({ from, ...message }): Flight => {
    const inFlight = causes.holding(from, message);
    const origin = inFlight.earliest(from, message) ?? NO_ORIGIN;
    if (circumstances.network(message.to, message.tag) !== "set") inFlight.lose(from, message);
    return { from, ...message, ...origin, ...ORDINARY_FLIGHT, ended: null, fate: "pending" };
  });
  return [...causes.flights, ...read, ...pending];
};

/**
 * A trace has no steps of traitors. With synchronous rounds, a message to a traitor counts as
 * delivered when the next round begins.
 */
const readInNextRound = (toTraitors: readonly Ended[], steps: readonly Step[]): readonly Flight[] =>
  toTraitors.flatMap((message): readonly Flight[] => {
    const { round } = steps[message.sent - 1] ?? { round: null };
    const ended = steps.findIndex((step) => step.round === (round ?? -1) + 1) + 1;
    return ended === 0 ? [] : [{ ...message, ...ORDINARY_FLIGHT, ended, fate: "delivered" }];
  });

/**
 * Returns the messages to traitors whose signatures a traitor later presents to a loyal node. The
 * others explain nothing, since a traitor can make up any unsigned content. Without rounds, traitors
 * know a message as soon as it is sent, so each flight ends in the step that starts it.
 */
const reusedByTraitors = (
  toTraitors: readonly Ended[],
  flights: readonly Flight[],
  traitors: readonly string[],
  { traceSignatures }: Circumstances,
): readonly Flight[] => {
  const inOrder = toTraitors.toSorted((a, b) => a.sent - b.sent);
  const uses = new Map<Ended, Set<number>>();
  for (const flight of flights) {
    if (flight.fate !== "delivered" || !traitors.includes(flight.from)) continue;
    const received = inOrder.filter(({ sent }) => sent < flight.ended!);
    for (const source of traceSignatures?.(flight, received, traitors) ?? [])
      uses.getOrInsertComputed(source, () => new Set()).add(flight.ended!);
  }

  return Array.from(uses, ([message, steps]) => ({
    ...message,
    ...ORDINARY_FLIGHT,
    ended: message.sent,
    fate: "delivered",
    usedIn: [...steps],
  }));
};
