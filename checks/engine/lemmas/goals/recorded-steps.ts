/**
 * Groups the steps of all nodes by what recorders read of them. Recorders are pure, so one step can
 * stand for its group, as long as no call reads anything new.
 */
import type { Recorder } from "../../../../models/language/protocol.ts";
import { getOrCreate } from "../../../base/collections.ts";
import { orNull } from "../../../base/values.ts";
import { asModelCode } from "../../../model/apply.ts";
import { deepFreeze } from "../../../model/freeze.ts";
import { bindRecorder, recorderOf } from "../../../model/recorders.ts";
import type { Field } from "../../../model/schema/shape.ts";
import type { DescribedEvent } from "./described-system.ts";
import { FieldReads } from "./field-reads.ts";
import type { GoalContext } from "./goal-context.ts";

export interface StepGroup {
  readonly node: number;
  /** Each step as `from * vertices + to`. */
  readonly steps: number[];
  /** Runs the recorder. */
  readonly record: (history: object) => object;
}

export class RecordedSteps {
  readonly #context: GoalContext;
  readonly #before = new FieldReads();
  readonly #after = new FieldReads();
  readonly #event = new FieldReads();

  constructor(context: GoalContext) {
    this.#context = context;
  }

  /** Grows whenever a recorder reads something new, which outdates all groups. */
  get version(): number {
    return this.#before.size + this.#after.size + this.#event.size;
  }

  groupsOf(at: number): readonly StepGroup[] {
    const { instance, nodes, poll } = this.#context;
    const { node, states, forEachStep } = nodes[at]!;
    const [sources, targets] = [classesOf(states, this.#before), classesOf(states, this.#after)];
    const tables = new Map<Recorder | DescribedEvent, Map<number, StepGroup>>();
    const readsEvent = this.#event.size > 0;
    poll();
    forEachStep((from, to, described) => {
      const recorder = recorderOf(instance.model, node.role, described.tag);
      if (recorder === undefined || states[from] === null || states[to] === null) return;
      const table = getOrCreate(tables, readsEvent ? described : recorder, () => new Map());
      const key = sources[from]! * states.length + targets[to]!;
      let group = table.get(key);
      if (group === undefined) {
        const [before, after] = [this.#before.watch(states[from]!), this.#after.watch(states[to]!)];
        const step = {
          ...described,
          node,
          before,
          after,
          event: this.#event.watch(described.event),
        };
        const record = bindRecorder(recorder, step, () => this.#event.note("tag"));
        table.set(key, (group = { node: at, steps: [], record }));
      }
      group.steps.push(from * states.length + to);
    });
    return [...tables.values()].flatMap((table) => [...table.values()]);
  }
}

const classesOf = (states: readonly (object | null)[], reads: FieldReads): readonly number[] => {
  const ids = new Map<string, number>();
  return states.map((state) =>
    state === null ? -1 : getOrCreate(ids, reads.keyOf(state), () => ids.size),
  );
};

/** The kinds of value that are always objects, so that code learns nothing by passing one on. */
const STAND_INS: Readonly<Record<string, object>> = deepFreeze({ set: {}, map: {}, struct: {}, list: [], tuple: [] });

/** Runs a recorder on a history with some fields hidden, and says what it did. */
export const recordBlindly = (
  { record }: StepGroup,
  history: object,
  hidden: readonly Field[],
): "looks" | "keeps" | "replaces" => {
  let looks = false;
  const look = (): undefined => void (looks = true);
  // Any operation on a proxy looks up a trap in its handler.
  const traps = new Proxy({}, { get: look });
  const blind: Record<string, unknown> = { ...history };
  for (const { name, shape, optional } of hidden)
    if (optional) return "looks";
    else if (shape.kind in STAND_INS) blind[name] = new Proxy(STAND_INS[shape.kind]!, traps);
    else Object.defineProperty(blind, name, { get: look });

  const result = asModelCode("history", () => orNull(() => record(Object.freeze(blind))));
  if (looks) return "looks";
  return result === blind ? "keeps" : "replaces";
};
