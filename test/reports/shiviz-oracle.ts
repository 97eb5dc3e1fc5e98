/** Checks the vector clocks of a ShiViz log against the causal order of its trace. */
import { expect } from "vitest";
import type { Instance } from "../../checks/model/instance.ts";
import type { Counterexample, Step } from "../../checks/results/trace.ts";
import { causalPastOf } from "../../checks/semantics/explanation/causal-past.ts";
import { predecessorsOf } from "../../checks/semantics/explanation/causality.ts";
import { circumstancesOf } from "../../checks/semantics/explanation/circumstances.ts";
import { isWithin, type LogEvent } from "./shiviz-log.ts";

const hostOf = ({ action, node, duration }: Step): string => {
  if (duration !== undefined) return "time";
  if (action === "disconnect") return "connections";
  return node === null || action === "drop" || action === "duplicate" ? "network" : node;
};

/**
 * The direct predecessors of each step. The steps of a host are sequential. Time and broken
 * connections order the steps of nodes, but carry no information, so they follow no other host.
 */
const followedIn = (instance: Instance, trace: Counterexample): readonly (readonly number[])[] => {
  const hosts = trace.steps.map(hostOf);
  return predecessorsOf(trace, circumstancesOf(instance, trace.steps)).map((causes, at) => [
    ...(hosts[at] === "time" || hosts[at] === "connections" ? [] : causes),
    ...hosts.slice(0, at).flatMap((host, earlier) => (host === hosts[at] ? [earlier + 1] : [])),
  ]);
};

/** Every step but an idle turn must have an event, whose clock covers exactly its causal past. */
export const expectCausalClocks = (
  instance: Instance,
  trace: Counterexample,
  log: readonly LogEvent[],
): void => {
  const events = trace.steps.map((step, at) =>
    log.find(({ event, host }) => event.startsWith(`step ${at + 1}: `) && host === hostOf(step)),
  );
  expect(trace.steps.filter(({ action }, at) => action !== "turn" && !events[at])).toEqual([]);
  const followed = followedIn(instance, trace);
  const shown = events.flatMap((event, at) => (event === undefined ? [] : [at + 1]));
  for (const step of shown) {
    const { clock } = events[step - 1]!;
    const covered = shown.filter((other) => isWithin(events[other - 1]!.clock, clock));
    const past = causalPastOf([step], followed).filter((other) => shown.includes(other));
    expect(covered, `the past of step ${step}`).toEqual(past);
  }
};
