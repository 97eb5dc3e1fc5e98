/**
 * Renders a trace as a log for ShiViz, which draws the happens-before relation from vector clocks:
 * https://bestchai.bitbucket.io/shiviz. An event is two lines, as ShiViz parses them by default.
 */
import type { Instance } from "../../../model/instance.ts";
import type { Counterexample, Step } from "../../../results/trace.ts";
import { clocksOf } from "../../../semantics/explanation/causal-past.ts";
import { actorsOf, causesOf, carriesNothing } from "../../../semantics/explanation/causality.ts";
import { circumstancesOf } from "../../../semantics/explanation/circumstances.ts";
import { sanitize } from "../../render/terminal.ts";
import { startText, eventDescriber, type EventTexts } from "./event-texts.ts";

/** The hosts of the events that belong to no node. */
const OTHER_HOSTS = ["network", "time", "connections"] as const;

interface ShivizEvent {
  /** Index of the event's host, among the nodes followed by `OTHER_HOSTS`. */
  readonly host: number;
  /** The host's own vector clock entry: the number of its events up to and including this one. */
  readonly count: number;
  /** 1-based numbers of the event's direct predecessors in happens-before order. */
  readonly follows: readonly number[];
  readonly text: string;
}

const shivizEvents = (instance: Instance, trace: Counterexample): readonly ShivizEvent[] => {
  const nodes = Object.keys(trace.initial);
  const steps = [...nodes.map((node) => startOf(trace, node)), ...trace.steps];
  const circumstances = circumstancesOf(instance, steps);
  const { predecessors } = causesOf({ ...trace, sent: [], steps }, circumstances);
  const describe = eventDescriber(trace);
  const log = new EventLog(nodes);
  for (const node of nodes) log.enter(node, [], startText(trace, node));
  const last = nodes.map((_, at) => [at + 1] as readonly number[]);
  for (const [index, step] of trace.steps.entries()) {
    const follows = predecessors[nodes.length + index]!.flatMap((earlier) => last[earlier - 1]!);
    const texts = describe(step, index);
    last.push(texts === null ? follows : enterStep(log, step, texts, follows));
  }
  return log.events;
};

/**
 * Adds the events of a step to the log.
 * @returns the events that every causally later step must follow.
 */
const enterStep = (
  log: EventLog,
  step: Step,
  { text, said, joined }: EventTexts,
  follows: readonly number[],
): readonly number[] => {
  const { partners } = step;
  if (carriesNothing(step))
    return [log.enter(null, [], text, step.action === "disconnect" ? "connections" : "time")];
  const [node = null] = actorsOf(step);
  const heard = said.map((one) => log.enter(one.traitor, [], one.text));
  const lasts = partners.map((partner) => log.lastOf(partner.node));
  const event = log.enter(node, [...follows, ...heard, ...lasts], text);
  const others = partners.map((partner, at) => log.enter(partner.node, [event], joined[at]!));
  return others.length === 0 ? [event] : others;
};

/**
 * Represents the start of a node as a step that sends its initially in-flight messages, so that
 * their deliveries happen after it.
 */
const startOf = ({ sent }: Counterexample, node: string): Step => ({
  action: "request",
  node,
  from: null,
  message: null,
  rule: null,
  section: null,
  source: null,
  lie: false,
  round: null,
  reads: [],
  state: null,
  sends: sent.filter(({ from }) => from === node),
  unsent: null,
  side: [],
  partners: [],
});

class EventLog {
  readonly events: ShivizEvent[] = [];
  readonly #nodes: readonly string[];
  /** Number of the last event of each host. */
  readonly #last = new Map<number, number>();

  constructor(nodes: readonly string[]) {
    this.#nodes = nodes;
  }

  /** Appends an event after the previous one of its host. Returns its 1-based number. */
  enter(
    node: string | null,
    follows: readonly number[],
    text: string,
    other: (typeof OTHER_HOSTS)[number] = "network",
  ): number {
    const host =
      node === null ? this.#nodes.length + OTHER_HOSTS.indexOf(other) : this.#nodes.indexOf(node);
    const before = this.#last.get(host);
    const count = before === undefined ? 1 : this.events[before - 1]!.count + 1;
    const all = new Set([...follows, ...(before === undefined ? [] : [before])]);
    this.events.push({ host, count, follows: [...all], text });
    this.#last.set(host, this.events.length);
    return this.events.length;
  }

  lastOf(node: string): number {
    return this.#last.get(this.#nodes.indexOf(node))!;
  }
}

/** Default regular expression of ShiViz for events. */
const PARSER = String.raw`(?<event>.*)\n(?<host>\S*) (?<clock>{.*})`;
/** ShiViz's separator between executions; empty, since the log has only one. */
const DELIMITER = "";

/** Renders a trace as a ShiViz log. `end` is its outcome, such as "violates agreement". */
export const shivizText = (instance: Instance, trace: Counterexample, end: string): string => {
  const hosts = hostsFor([...Object.keys(trace.initial), ...OTHER_HOSTS]);
  const events = shivizEvents(instance, trace);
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
