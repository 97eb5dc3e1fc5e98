/**
 * The sequential specification as a state machine with interned states: applies an operation of the
 * history, and checks that the result matches the recorded response.
 */
import { isCompound } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import { HAVOC, withHavoc } from "./havoc.ts";
import type { AnyObject, HistorySpec, Operation } from "./history.ts";
import { objectOf } from "./objects.ts";
import { sortedJson } from "./values.ts";

/** No successor state: the operation is not enabled, or its recorded response does not match. */
export const IMPOSSIBLE = -1;

/** Estimated fixed memory overhead per interned state, in bytes. */
const STATE_BYTES = 100;

export class SpecMachine {
  /** Estimated memory used by the interned states, in bytes. */
  bytes = 0;
  readonly #object: AnyObject;
  readonly #operations: readonly Operation[];
  readonly #states: unknown[] = [];
  readonly #ids = new Map<unknown, number>();

  constructor(operations: readonly Operation[], spec: HistorySpec) {
    const known = new Map<string, Json>();
    /** Interns arrays and records, so that `===` compares them by value. */
    const intern = (value: Json): Json =>
      isCompound(value) ? known.getOrInsertComputed(sortedJson(value), () => value) : value;
    this.#operations = operations.map((operation) => internOperation(operation, intern));

    const object = objectOf(this.#operations, { ...spec, initial: intern(spec.initial) });
    const hasGaps = operations.some(({ call }) => call === HAVOC);
    this.#object = hasGaps ? withHavoc(object, spec.object) : object;
    this.#idOf(this.#object.initial);
  }

  /**
   * Applies operation `index`: returns the next state's id, or `IMPOSSIBLE`. State 0 is initial.
   */
  next(state: number, index: number): number {
    const operation = this.#operations[index]!;
    const { answer } = operation;
    const before = this.#states[state];
    const effect = this.#object.apply(before, operation);
    if (effect === null || (answer !== undefined && effect.answer !== answer)) return IMPOSSIBLE;
    return effect.state === before ? state : this.#idOf(effect.state);
  }

  /**
   * A key for what operation `index` does to the state. Pending operations with equal keys are
   * interchangeable, so the search tries only one of them.
   */
  effectOf(index: number): string {
    const operation = this.#operations[index]!;
    return sortedJson(this.#object.effectOf?.(operation) ?? operation.call);
  }

  #idOf(state: unknown): number {
    const key = this.#object.isList ? JSON.stringify(state) : state;
    const known = this.#ids.get(key);
    if (known !== undefined) return known;

    this.#ids.set(key, this.#states.length);
    this.bytes += STATE_BYTES + bytesOf(key) + (key === state ? 0 : bytesOf(state));
    return this.#states.push(state) - 1;
  }
}

/** Estimates memory: 2 bytes per character; 8 per array item, plus 50% spare capacity. */
const bytesOf = (value: unknown): number => {
  if (typeof value === "string") return 2 * value.length;
  return Array.isArray(value) ? STATE_BYTES + 12 * value.length : 0;
};

/** Interns an operation's arguments and response. Copies it only if it has arrays or records. */
const internOperation = (operation: Operation, intern: (value: Json) => Json): Operation => {
  const { call, answer } = operation;
  const { value, from, to } = call;
  if (!(isCompound(answer) || isCompound(value) || isCompound(from) || isCompound(to)))
    return operation;
  const fields = Object.entries(call).map(([name, value]) => [name, intern(value)]);
  return {
    ...operation,
    call: Object.fromEntries(fields),
    answer: answer === undefined ? undefined : intern(answer),
  };
};
