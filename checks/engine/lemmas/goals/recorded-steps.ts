/**
 * Groups the steps of all nodes by what recorders read of them. Recorders are pure, so one step can
 * stand for its group, as long as no call reads anything new.
 */
import type { Observed, Recorder } from "../../../../models/language/protocol.ts";
import { getOrCreate } from "../../../base/collections.ts";
import { orNull } from "../../../base/values.ts";
import { asModelCode } from "../../../model/apply.ts";
import { textOf } from "../../../model/observed.ts";
import { bindRecorder, recorderOf } from "../../../model/recorders.ts";
import type { Field } from "../../../model/schema/shape.ts";
import type { DescribedEvent } from "./described-system.ts";
import type { GoalContext } from "./goal-context.ts";

const ALL = Symbol("all fields");

/** The fields that some code has read of the records that it was given. */
export class FieldReads {
  readonly #names = new Set<string | symbol>();
  readonly #traps: ProxyHandler<object> = {
    get: (target, name) => this.note(name) && Reflect.get(target, name),
    has: (target, name) => this.note(name) && name in target,
    getOwnPropertyDescriptor: (target, name) =>
      this.note(name) && Reflect.getOwnPropertyDescriptor(target, name),
    ownKeys: (target) => this.note(ALL) && Reflect.ownKeys(target),
  };

  get size(): number {
    return this.#names.size;
  }

  note(name: string | symbol): true {
    this.#names.add(name);
    return true;
  }

  has(name: string): boolean {
    return this.#names.has(name) || this.#names.has(ALL);
  }

  watch(record: object): object {
    if (Object.getPrototypeOf(record) === Object.prototype) return new Proxy(record, this.#traps);
    return this.note(ALL) && record;
  }

  /** A text that two records share only if they agree on all that was read. */
  keyOf(record: object): string {
    if (this.#names.has(ALL)) return textOf(record as Observed);
    let key = "";
    for (const name of this.#names)
      key += Object.hasOwn(record, name)
        ? `${textOf(Reflect.get(record, name) as Observed)};`
        : ";";
    return key;
  }
}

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
        const record = bindRecorder(recorder, step, () => this.#event.note(ALL));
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
const OPAQUE_KINDS = new Set(["set", "map", "list", "tuple", "struct"]);

/** Runs a recorder on a history with some fields hidden, and says what it did. */
export const recordBlindly = (
  { record }: StepGroup,
  history: object,
  hidden: readonly Field[],
): "looks" | "keeps" | "replaces" => {
  let looks = false;
  const look = (): undefined => void (looks = true);
  // Any operation on a proxy looks up a trap in its handler.
  const opaque = new Proxy([], new Proxy({}, { get: look }));
  const blind: Record<string, unknown> = { ...history };
  for (const { name, shape, optional } of hidden)
    if (optional) return "looks";
    else if (OPAQUE_KINDS.has(shape.kind)) blind[name] = opaque;
    else Object.defineProperty(blind, name, { get: look });

  const result = asModelCode("history", () => orNull(() => record(Object.freeze(blind))));
  if (looks) return "looks";
  return result === blind ? "keeps" : "replaces";
};
