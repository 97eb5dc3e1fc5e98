/**
 * Prepares a trace for the state drawing (`stage/stage.tsx`): a `Cast` with what stays fixed during
 * the trace, and a `Moment` with the nodes, messages and partitions after each step.
 */
import { sameJson } from "../../model/schema/to-json.ts";
import type { TraceView } from "../../reports/trace/page-data.ts";
import {
  LOG_FIELD_NAME,
  stateMarksOf,
  NOTHING,
  type Mark,
  wordsOf,
} from "../../reports/trace/stage/marks.ts";
import { faultStep, isFaultAction, isFaultOn } from "../../results/faults.ts";
import type { Json, Step } from "../../results/trace.ts";
import { isWorldTrace } from "../../results/narrowing.ts";
import type { Flight } from "../../semantics/explanation/in-flight.ts";
import type { Cast, Moment, Partition, StageMessage, StageNode } from "../stage/moment.ts";
import { stepLabelOf } from "./diagram/label.ts";
import type { Situation } from "./situations.ts";

interface Staging {
  readonly cast: Cast;
  readonly momentAt: (step: number) => Moment;
}

type Marks = ReadonlyMap<string, readonly Mark[]>;

export const stagingOf = (view: TraceView, situations: readonly Situation[]): Staging => {
  const { trace, isBad } = view;
  const marks = marksAfterEach(view, situations);

  const momentAt = (number: number): Moment => {
    const { down, paused, changed, observed } = situations[number]!;
    const step = trace.steps[number - 1];
    const culprits = isBad && number === trace.steps.length ? (trace.why?.nodes ?? []) : [];
    const nodeOf = (id: string, current: readonly Mark[]): StageNode => ({
      marks: current,
      changed: new Set(changesOf(marks[number - 1]?.get(id) ?? current, current)),
      standing: down.has(id) ? "down" : paused.has(id) ? "paused" : "up",
      isTraitor: trace.traitors.includes(id),
      isActive: changed.has(id) && step!.action !== "elapse" && !isFaultOn(step!.action, "message"),
      isCulprit: culprits.includes(id),
      event: step?.node === id ? eventOf(step) : null,
    });
    const arrays = (isWorldTrace(trace) && trace.observed?.arrays) || {};
    return {
      nodes: new Map([...marks[number]!].map(([id, current]) => [id, nodeOf(id, current)])),
      messages: [...partnerArrowsOf(step), ...messagesAt(view, number)],
      partitions: partitionsAt(view, number),
      observed: stateMarksOf(observed, { arrays }),
    };
  };

  return { cast: castOf(view, marks), momentAt };
};

/**
 * Computes the displayed fields of every node, initially and after each step. A node that takes no
 * part in a step keeps the same array object, so that `castOf` can skip repeats by identity.
 */
const marksAfterEach = (
  { trace, description, ownView }: TraceView,
  situations: readonly Situation[],
): readonly Marks[] => {
  const fields = new Map(Object.entries(description?.fields ?? {}));
  const arrays = new Map(Object.entries(trace.arrays ?? {}));
  let marks: Marks = new Map();

  return situations.map(({ states, changed }, number) => {
    const customMarks = new Map(Object.entries(ownView?.marks[number] ?? {}));
    const updated = Object.entries(states).flatMap(([id, state]) => {
      if (number > 0 && !changed.has(id)) return [];
      const kinds = fields.get(id) ?? { arrays: arrays.get(id) ?? {} };
      const current = trace.traitors.includes(id)
        ? []
        : (customMarks.get(id) ?? stateMarksOf(state, kinds));
      return [[id, current] as const];
    });
    marks = new Map([...marks, ...updated]);
    return marks;
  });
};

const changesOf = (before: readonly Mark[], current: readonly Mark[]): readonly string[] =>
  current
    .filter((mark) => !before.some((earlier) => sameJson(earlier, mark)))
    .map(({ label }) => label);

const isEmpty = (mark: Mark): boolean =>
  mark.kind === "word" ? mark.text === NOTHING : mark.kind !== "countdown" && !mark.items.length;

const roleOf = (id: string): string => id.replace(/\d+$/, "");

const castOf = (view: TraceView, marks: readonly Marks[]): Cast => {
  const { trace, description } = view;
  const histories = [...marks[0]!.keys()].map((id) => {
    const lists = [...new Set(marks.map((marksByNode) => marksByNode.get(id)!))];
    const changing = lists.flatMap((current, index) =>
      changesOf(lists[index - 1] ?? current, current),
    );
    return { id, role: roleOf(id), marks: lists.flat(), changing };
  });

  const logs = logsIn(histories);

  const nodes = histories.map(({ id, role, marks: nodeMarks }) => {
    const peers = histories.filter((other) => other.role === role);
    const changing = new Set(peers.flatMap((peer) => peer.changing));
    // A node's first field is usually the most informative, and stays first. The fields that the
    // property reads follow, even if they stay empty, since that may be the bug. Then come fields
    // that change in the trace, and constant fields that are not empty.
    const [first, ...rest] = new Set(nodeMarks.map(({ label }) => label));
    const observed = observedLabelsOf(view, id);
    const others = rest.filter((label) => !observed.includes(label));
    const isUsed = (label: string) =>
      nodeMarks.some((mark) => mark.label === label && !isEmpty(mark));
    const labels = [
      ...(first === undefined ? [] : [first]),
      ...rest.filter((label) => observed.includes(label)),
      ...others.filter((label) => changing.has(label)),
      ...others.filter((label) => !changing.has(label) && isUsed(label)),
    ].filter((label) => label !== logs?.label || !logs.nodes.includes(id));
    return { id, labels: trace.traitors.includes(id) ? ["traitor"] : labels, peers: peers.length };
  });

  // A node that is alone in its role, such as a commander, goes to the top.
  const top = nodes.findIndex(({ peers }) => peers === 1);
  return {
    nodes: top <= 0 || nodes.length < 3 ? nodes : [...nodes.slice(top), ...nodes.slice(0, top)],
    logs,
    enumerations: description?.enumerations ?? [],
  };
};

/**
 * Picks the list-valued field of the nodes' states to draw as a table of replicated logs. Several
 * nodes must have the field, and it must not always be empty. A field whose name suggests a log is
 * preferred.
 */
const logsIn = (
  histories: readonly { readonly id: string; readonly marks: readonly Mark[] }[],
): Cast["logs"] => {
  const lists = new Map<string, { nodes: Set<string>; length: number }>();
  for (const { id, marks } of histories)
    for (const mark of marks) {
      if (mark.kind !== "log") continue;
      const { nodes, length } = lists.get(mark.label) ?? { nodes: new Set(), length: 0 };
      lists.set(mark.label, { nodes: nodes.add(id), length: Math.max(length, mark.items.length) });
    }
  const shared = [...lists]
    .map(([label, { nodes, length }]) => ({ label, nodes: [...nodes], length }))
    .filter(({ nodes, length }) => nodes.length > 1 && length > 0);
  return shared.find(({ label }) => LOG_FIELD_NAME.test(label)) ?? shared[0] ?? null;
};

const captionOf = (action: Step["action"]): string | undefined => {
  if (action === "resume") return "resumes";
  return isFaultAction(action) ? faultStep(action).caption : undefined;
};

/** Returns the labels of the fields that the property reads from a node's final state. */
const observedLabelsOf = ({ finalValues = [] }: TraceView, id: string): readonly string[] =>
  finalValues.find(({ node }) => node === id)?.fields.map(({ name }) => wordsOf(name)) ?? [];

const eventOf = (step: Step): StageNode["event"] => {
  const { action, unsent, notice } = step;
  const fault = unsent === null ? captionOf(action) : "crashes mid-step";
  if (fault !== undefined) return { kind: "fault", text: fault };
  const sign = stepLabelOf(step);
  if (isFaultOn(action, "clock") || isFaultOn(action, "timer") || notice)
    return { kind: "fault", text: sign ?? action };
  const isAlone = action === "joint" && step.partners.length === 0;
  if (action !== "timer" && action !== "request" && !isAlone) return null;
  return { kind: action === "timer" ? "timer" : "request", text: sign || action };
};

/** Depicts a step of several nodes, or a breaking connection, as an arrow to each other node. */
const partnerArrowsOf = (step: Step | undefined): readonly StageMessage[] => {
  if (step?.action !== "joint" && step?.action !== "disconnect") return [];
  const isJoint = step.action === "joint";
  return step.partners.map(({ node }) => ({
    key: JSON.stringify([step.message?.tag, step.node, node]),
    from: step.node!,
    to: node,
    ...(isJoint ? step.message! : { tag: "connection breaks", payload: {} }),
    status: isJoint ? "joint" : "broken",
  }));
};

const messagesAt = ({ flights, trace }: TraceView, number: number): readonly StageMessage[] => {
  // With synchronous rounds, delivered messages stay visible, so that the final drawing shows what
  // each node told the others.
  const keepsRead = (trace.steps[0]?.round ?? null) !== null;

  /**
   * Says how to draw a message after step `number`; null hides it. A message is `sent` in step
   * `since`, then `waiting`, and shows its `fate`, such as `lost`, in step `ended`. Initial
   * messages begin as `waiting`. A traitor's message (`since` is null) and a redelivery (`again`)
   * are hidden until they arrive. A detected silence is drawn like a delivered message.
   */
  const statusOf = ({ since, ended, fate, again }: Flight): StageMessage["status"] | null => {
    if (ended === number) return fate === "silence" || fate === "pending" ? "delivered" : fate;
    if (ended !== null && ended < number) return keepsRead ? "read" : null;
    if (since === null || since > number || again) return null;
    return since === number && number > 0 ? "sent" : "waiting";
  };

  const messages = flights.flatMap((flight, index): readonly StageMessage[] => {
    const status = statusOf(flight);
    if (status === null) return [];
    const { from, to, fate, ended } = flight;
    const { tag, payload } = fate === "silence" ? SILENCE : flight;
    const lie = flight.lie && { lie: truthOf(flight, trace.steps[ended! - 1]!) };
    return [{ key: String(index), from, to, tag, payload, status, ...lie }];
  });

  // Recent messages are sorted first, so that their labels get a place if not all labels fit.
  const sentAt = ({ key }: StageMessage): number => flights[Number(key)]!.since ?? number;
  const links = new Set<string>();

  // A message that was delivered in an earlier step stays visible only if it is a lie, or the
  // latest from its sender to its receiver.
  return messages
    .toSorted((a, b) => sentAt(b) - sentAt(a))
    .filter(({ from, to, status, lie }) => {
      const link = JSON.stringify([from, to]);
      const isLast = !links.has(link);
      links.add(link);
      return isLast || status !== "read" || lie !== undefined;
    });
};

const SILENCE: { readonly tag: string; readonly payload: Json } = { tag: "silence", payload: {} };

/**
 * Finds what a loyal node would have sent in place of a lie. Only steps of synchronous rounds
 * record that, so the result is empty for other steps.
 */
const truthOf = (flight: Flight, { reads }: Step): NonNullable<StageMessage["lie"]> => {
  const read = reads.find(({ from, lie, message, truth }) => {
    const claimed = flight.fate === "silence" ? message === null && truth : message;
    return (
      lie &&
      from === flight.from &&
      claimed &&
      claimed.tag === flight.tag &&
      sameJson(claimed.payload, flight.payload)
    );
  });
  return read === undefined ? {} : { truth: read.truth };
};

const partitionsAt = ({ trace: { apart = [], steps } }: TraceView, number: number) => {
  let partitions: readonly Partition[] =
    apart.length === 0 ? [] : [{ side: apart, isOneWay: false }];
  for (const { action, side } of steps.slice(0, number)) {
    if (action === "heal") partitions = [];
    if (isFaultOn(action, "sides"))
      partitions = [...partitions, { side, isOneWay: action === "one-way" }];
  }
  return partitions;
};
