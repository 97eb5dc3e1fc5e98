/** The objects whose histories are judged: those of the model language, a store, and a lock. */
import { counter, queue, register, type SharedObject } from "../../../models/language/objects.ts";
import { isLostDequeue } from "./calls.ts";
import type { Call, Operation, Question } from "./history.ts";
import { partlyOrderedQueue } from "./partly-ordered-queue.ts";
import { byKey } from "./values.ts";

export interface AnyObject extends SharedObject<unknown, Operation, unknown> {
  /** Whether states are lists, which are compared by their items. */
  readonly isList: boolean;
}

/** @param operations in which equal values are identical. */
export const objectOf = (operations: readonly Operation[], question: Question): AnyObject => {
  const parts = byKey(operations);
  return parts.length === 1 ? objectOfKey(operations, question) : storeOf(parts, question);
};

const objectOfKey = (part: readonly Operation[], question: Question): AnyObject => {
  const { object, initial } = question;
  if (object === "queue") return queueOf(part, question);
  if (object === "lock") return lock;
  return object === "counter" ? anyOf(counter) : cellOf(initial, visibleIn(part));
};

const queueOf = (part: readonly Operation[], { guarantee }: Question): AnyObject => {
  if (guarantee !== "linearizable" || part.some(isLostDequeue)) return anyOf(queue(), true);
  const { initial, apply } = partlyOrderedQueue(part);
  return { initial, apply: (state, operation) => apply(state as string, operation), isList: false };
};

/** Calls are checked before they are judged (`calls.ts`), so the object knows all that it gets. */
const anyOf = <State, Call, Answer>(
  { initial, apply }: SharedObject<State, Call, Answer>,
  isList = false,
): AnyObject => ({
  initial,
  apply: (state, { call }) => apply(state as State, call as Call),
  isList,
});

/**
 * Its state is the client that holds it, or null. The model language has a lock without clients,
 * which cannot refuse the release of one that does not hold it.
 */
const lock: AnyObject = {
  initial: null,
  apply: (holder, { call, client }) => {
    const [before, after] = call.do === "acquire" ? [null, client] : [client, null];
    return holder === before ? { state: after, answer: null } : null;
  },
  isList: false,
};

/** Any text that no client could tell from others: the search need not tell them apart either. */
const UNSEEN_TEXT = { seen: "by nobody" };
/** Any other value that no client could tell: nothing can be appended to it. */
const UNSEEN_OTHER = { seen: "by nobody", isText: false };

/** Whether a value is a text, or null, which stands for an empty one. */
export const isAppendable = (value: unknown): value is string | null =>
  value === null || typeof value === "string";

/** A register, or one key of a store, which can also be appended to. */
const cellOf = (initial: unknown, isVisible: (value: unknown) => boolean): AnyObject => {
  const { apply } = register(initial);
  const effectOf = (value: unknown, call: Call): ReturnType<typeof apply> => {
    if (call.do === "get") return apply(value, { do: "read" });
    if (call.do === "put") return apply(value, { do: "write", value: call["value"] });
    if (call.do !== "append") return apply(value, call as Parameters<typeof apply>[1]);
    if (value === UNSEEN_TEXT) return { state: value, answer: null };
    if (!isAppendable(value)) return null;
    return { state: (value ?? "") + (call["value"] as string), answer: null };
  };
  return {
    initial,
    apply: (value, { call }) => {
      const effect = effectOf(value, call);
      if (effect === null || effect.state === value || isVisible(effect.state)) return effect;
      return { ...effect, state: isAppendable(effect.state) ? UNSEEN_TEXT : UNSEEN_OTHER };
    },
    isList: false,
  };
};

/**
 * Returns whether some client could tell a value from others: it was read or expected, or can be
 * appended to until it is.
 */
const visibleIn = (operations: readonly Operation[]): ((value: unknown) => boolean) => {
  const values = new Set<unknown>();
  for (const { call, answer = null } of operations)
    values.add(call.do === "compare-and-set" ? call["from"] : answer);
  const texts = [...values].filter((value) => typeof value === "string").toSorted();
  return (value) => values.has(value) || (typeof value === "string" && isBegun(texts, value));
};

/** Whether one of some sorted texts begins so. */
const isBegun = (texts: readonly string[], start: string): boolean => {
  let [low, high] = [0, texts.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (texts[middle]! < start) low = middle + 1;
    else high = middle;
  }
  return texts[low]?.startsWith(start) === true;
};

/** An object for each key, of any kind. */
const storeOf = (parts: readonly (readonly Operation[])[], question: Question): AnyObject => {
  const objects = parts.map((part) => objectOfKey(part, question));
  const places = new Map(parts.map((part, place) => [part[0]!.key, place]));
  return {
    initial: objects.map(({ initial }) => initial),
    apply: (state, operation) => {
      const [values, place] = [state as readonly unknown[], places.get(operation.key)!];
      const effect = objects[place]!.apply(values[place], operation);
      if (effect === null || effect.state === values[place]) return effect && { ...effect, state };
      return { ...effect, state: values.with(place, effect.state) };
    },
    isList: true,
  };
};
