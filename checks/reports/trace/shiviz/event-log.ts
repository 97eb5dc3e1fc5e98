/**
 * Converts the steps of a trace to events with one host each, as vector clocks require.
 * - A node's first event is its start, which sends the messages that are initially in flight.
 * - An atomic step of several nodes is an event of its initiator, then one of each partner; later
 *   events follow all of them.
 * - Network steps, such as drops and partitions, are sequential events of the host `network`.
 * - Time passes, and connections break, in events of the hosts `time` and `connections`. These
 *   follow no node's event, since they carry no information between nodes.
 * - A traitor takes no steps; its messages are events just before the step that receives them.
 * - A node that does nothing in a synchronous round has no event for it.
 */
import { actorsOf, causesOf, isSilent } from "../../../semantics/explanation/causality.ts";
import { circumstancesOf } from "../../../semantics/explanation/circumstances.ts";
import type { Instance } from "../../../model/instance.ts";
import type { Counterexample, Step } from "../../../results/trace.ts";
import { startText, eventDescriber, type EventTexts } from "./event-texts.ts";

/** The hosts of the events that belong to no node. */
export const OTHER_HOSTS = ["network", "time", "connections"] as const;

export interface Event {
  /** Index of the event's host, among the nodes followed by `OTHER_HOSTS`. */
  readonly host: number;
  /** The host's own vector clock entry: the number of its events up to and including this one. */
  readonly count: number;
  /** 1-based numbers of the event's direct predecessors in happens-before order. */
  readonly follows: readonly number[];
  readonly text: string;
}

export const eventsOf = (instance: Instance, trace: Counterexample): readonly Event[] => {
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
  if (isSilent(step))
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
  readonly events: Event[] = [];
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
