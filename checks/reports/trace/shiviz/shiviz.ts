/**
 * Renders a trace as a log for ShiViz, which draws the happens-before relation from vector clocks:
 * https://bestchai.bitbucket.io/shiviz. An event is two lines, as ShiViz parses them by default.
 */
import type { Instance } from "../../../model/instance.ts";
import type { Counterexample } from "../../../results/trace.ts";
import { clocksOf } from "../../../semantics/explanation/causal-past.ts";
import { sanitize } from "../../render/terminal.ts";
import { eventsOf, OTHER_HOSTS } from "./event-log.ts";

/** Default regular expression of ShiViz for events. */
const PARSER = String.raw`(?<event>.*)\n(?<host>\S*) (?<clock>{.*})`;
/** ShiViz's separator between executions; empty, since the log has only one. */
const DELIMITER = "";

/** Renders a trace as a ShiViz log. `end` is its outcome, such as "violates agreement". */
export const shivizText = (instance: Instance, trace: Counterexample, end: string): string => {
  const hosts = hostsFor([...Object.keys(trace.initial), ...OTHER_HOSTS]);
  const events = eventsOf(instance, trace);
  const clocks = clocksOf(
    hosts.length,
    events.map(({ host, count, follows }) => ({ places: [host], number: count, follows })),
  );
  const lines = events.flatMap(({ host, text }, at) => {
    const clock = hosts.flatMap((name, place) => {
      const count = clocks[at]![place]!;
      return count === 0 ? [] : [[name, count] as const];
    });
    const ends = at === events.length - 1 ? `; ${sanitize(end)}` : "";
    return [`${text}${ends}`, `${hosts[host]} ${JSON.stringify(Object.fromEntries(clock))}`];
  });
  return [PARSER, DELIMITER, ...lines, ""].join("\n");
};

/**
 * Makes host names that are unique, have no white space, and clash with no inherited property of
 * objects.
 */
const hostsFor = (names: readonly string[]): readonly string[] => {
  const hosts: string[] = [];
  for (const name of names) {
    let host = sanitize(name).replaceAll(/\s/g, "_");
    while (host === "" || host in {} || hosts.includes(host)) host += "_";
    hosts.push(host);
  }
  return hosts;
};
