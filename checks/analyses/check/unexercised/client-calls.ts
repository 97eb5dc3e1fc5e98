/**
 * Tests whether the runs have recorded the events by which `linearizable` or `session` can fail. If
 * the recorder of a response is missing, the call stays pending, and any behaviour is linearizable.
 *
 * The history variable keeps only a summary of the events. So the updates that the search has
 * memoised are repeated with a list under `ClientEventsId`, as for a trace.
 */
import {
  ClientEventsId,
  type RecordedEvent,
  type TestedBy,
  TestedById,
} from "../../../../models/language/client-events.ts";
import type { Configuration } from "../../../../models/language/linearizable.ts";
import { range } from "../../../base/collections.ts";
import { isRecord } from "../../../base/values.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { declaredName } from "../../../model/instance/for-each.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import { bindRecorder, isJointStepRecorded, recorderOf } from "../../../model/recorders.ts";
import { callAllInTime } from "../../../model/timed-calls.ts";
import type { Unexercised } from "../../../results/report.ts";

/** The number of updates after which the test asks again whether it has seen enough. */
const BATCH = 256;

/** The fields that `linearizable` and `session` have in the history variable. */
interface History {
  readonly possible?: ReadonlySet<Configuration<unknown, unknown, unknown>>;
  readonly latest?: ReadonlyMap<string, number>;
  readonly [ClientEventsId]?: readonly RecordedEvent[];
}

/** Collects what the updates of the history variable record for one property. */
interface Tally {
  /** The field that changes only by an event. */
  readonly field: "possible" | "latest";
  readonly see: (before: History, events: readonly RecordedEvent[]) => void;
  /** An event that the property needs and has not had, as the object of "no run records". */
  readonly missing: () => string | undefined;
}

/**
 * Finds the properties of `linearizable` and `session` that cannot fail, because no run records a
 * call or a response that they need. Returns the note `always-true` for each.
 * @param tables those of a complete search.
 */
export const unrecordedEvents = (
  tables: Tables,
  properties: readonly CheckedProperty[],
  mayProbe: () => boolean,
): readonly Unexercised[] => {
  const { instance } = tables;
  if (instance.joint.some((step) => isJointStepRecorded(instance, step))) return [];

  const names = new Set(properties.map(({ name }) => declaredName(instance.model, name)));
  return [...names].flatMap((name): readonly Unexercised[] => {
    const needs = Reflect.get(instance.model.properties[name] ?? {}, TestedById) as
      | TestedBy
      | undefined;
    if (needs === undefined) return [];
    const tally = "of" in needs ? sessionTally(needs) : callTally(needs.returnsValues);
    const event = missingIn(tables, tally, mayProbe);
    return event === undefined
      ? []
      : [{ kind: "always-true", name, of: `no run records ${event}` }];
  });
};

/** Each batch is spread over all updates, so the first usually has every event. */
const missingIn = (tables: Tables, tally: Tally, mayProbe: () => boolean): string | undefined => {
  if (!mayProbe()) return undefined;
  const histories: number[] = [];
  const steps: number[] = [];
  for (const [history, step] of tables.history.inputs("steps")) {
    histories.push(history);
    steps.push(step);
  }

  const stride = Math.ceil(steps.length / BATCH);
  for (let offset = 0; offset < stride && tally.missing() !== undefined; offset++) {
    if (!mayProbe()) return undefined;
    const updates = range(Math.ceil((steps.length - offset) / stride))
      .map((at) => offset + at * stride)
      .map((at) => updateOf(tables, histories[at]!, steps[at]!));
    const results = callAllInTime("history", updates, ({ run }) => run());

    for (const [at, { before }] of updates.entries()) {
      const after = results?.[at];
      const events = after?.[ClientEventsId] ?? [];
      // A recorder that copies the fields one by one drops the list, so its events are unknown.
      if (!after || (events.length === 0 && after[tally.field] !== before[tally.field]))
        return undefined;
      tally.see(before, events);
    }
  }
  return tally.missing();
};

const updateOf = ({ instance, steps, history }: Tables, value: number, step: number) => {
  const node = instance.nodes[steps.node(step)]!;
  const { tag } = steps.handler(node, steps.event(step));
  const record = bindRecorder(recorderOf(instance.model, node.role, tag) ?? ((past) => past), {
    node,
    tag,
    event: steps.value(node, steps.event(step)),
    before: steps.state(node.index, steps.before(step)),
    after: steps.state(node.index, steps.after(step)),
    choice: steps.choice(step),
  });
  const before: History = history.value(value);
  return { before, run: (): History => record({ ...before, [ClientEventsId]: [] }) };
};

const sessionTally = ({ of, after }: Extract<TestedBy, { of: string }>): Tally => {
  let isTested = false;
  return {
    field: "latest",
    see: ({ latest }, events) => {
      const bound = new Set(latest?.keys());
      for (const { client, event } of events) {
        isTested ||= event === of && bound.has(client);
        if (event === after) bound.add(client);
      }
    },
    missing: () => (isTested ? undefined : `a ${of} after a ${after} of the same client`),
  };
};

/** Each kind of call must end in some run, and some response must return a value if any can. */
const callTally = (returnsValues: boolean): Tally => {
  const called = new Set<string>();
  const ended = new Set<string>();
  let hasResult = false;
  return {
    field: "possible",
    see: ({ possible = [] }, events) => {
      const pending = new Map<string, string>();
      for (const { open } of events.length > 0 ? possible : [])
        for (const [client, own] of open) if ("call" in own) pending.set(client, kindOf(own.call));

      for (const recorded of events) {
        const { client, event } = recorded;
        if (event === "call") {
          called.add(kindOf(recorded.call));
          pending.set(client, kindOf(recorded.call));
        } else if (event !== "read" && event !== "write" && pending.has(client))
          ended.add(pending.get(client)!);
        hasResult ||= event === "answer" && (!returnsValues || recorded.answer !== null);
      }
    },
    missing: () => {
      const [open] = [...called].filter((kind) => !ended.has(kind)).toSorted();
      if (open !== undefined) return `a response to ${open}`;
      return hasResult ? undefined : `a response${returnsValues ? " with a value" : ""}`;
    },
  };
};

const kindOf = (call: unknown): string => {
  const name = isRecord(call) ? call["do"] : call;
  return typeof name === "string" ? name : "a call";
};
