/**
 * Follows the versions of one call through the model's code, as dynamic taint analysis does. Each
 * function that can reach a version runs as a hooked copy, whose operations a `VersionJudge` sees.
 *
 * Invariant: unless the judge refuses an operation or loses track, the call takes the same path for
 * all versions that have the same order and agree with the judge's guesses, and returns the same terms.
 */
import { globalScope } from "../../base/host/host.ts";
import { MUTATING_METHODS } from "../functions/native-methods.ts";
import {
  type AnyFunction,
  hookedCopyOf,
  isHooked,
  type OperationHooks,
} from "../functions/syntax/hooked-copy.ts";
import { Sources } from "../functions/syntax/sources.ts";
import type { Instance } from "../instance.ts";
import { BUILT_IN_USES } from "./built-ins.ts";
import { VersionJudge } from "./judge.ts";
import { VersionTerms } from "./terms.ts";

/** Returns what to call in place of a function of the model. */
export type Follow = <F extends object>(written: F) => F;

type CopyOf = (callee: object) => AnyFunction | null;

const copiers = new WeakMap<Instance, CopyOf>();

// `judge` and `copyOf` belong to the current call. A library may cache a closure of a hooked copy
// and call it later, so all copies share one set of hooks, which have no effect between calls.
const IDLE = new VersionJudge(new VersionTerms([], 0));
let judge = IDLE;
let copyOf: CopyOf = () => null;

/** Runs a call, which must pass each function of the model through `follow` before it calls it. */
export const followVersions = <T>(
  instance: Instance,
  judgeOfCall: VersionJudge,
  run: (follow: Follow) => T,
): T => {
  judge = judgeOfCall;
  copyOf = copiers.getOrInsertComputed(instance, createCopier);
  try {
    return run((written) => (copyOf(written) ?? judge.giveUp()) as typeof written);
  } finally {
    judge = IDLE;
  }
};

const createCopier = (): CopyOf => {
  const sources = new Sources();
  const copies = new WeakMap<object, AnyFunction | null>();
  return (callee) => {
    if (!copies.has(callee)) {
      const source = sources.of(callee);
      copies.set(callee, source && hookedCopyOf(source, HOOKS));
    }
    return copies.get(callee)!;
  };
};

const follow = (callee: unknown): AnyFunction =>
  function (...values) {
    return invoke(callee as AnyFunction, this, values);
  };

const mayReachMark = (values: readonly unknown[]): boolean =>
  judge !== IDLE && (judge.hasStoredMark || judge.holdsMark(values));

const FORWARDERS = new Set(
  ["call", "apply"].map((name): unknown => Reflect.get(Function.prototype, name)),
);

const invoke = (callee: AnyFunction, receiver: unknown, values: unknown[]): unknown => {
  if (FORWARDERS.has(callee)) return Reflect.apply(callee, follow(receiver), values);

  if (receiver === Reflect.get(globalScope, "console") && judge !== IDLE) return undefined;

  judge.read(receiver);
  const judgeUse = BUILT_IN_USES.get(callee);
  if (judgeUse !== undefined) {
    judge.read(...values);
    const result = judgeUse({ judge, receiver, values, follow });
    if (result !== undefined) return result;
    if (callee === Object.assign || MUTATING_METHODS.has(callee.name)) judge.store(values);
  } else if (!isHooked(callee) && mayReachMark([values, receiver])) {
    const copy = copyOf(callee);
    if (copy !== null) return Reflect.apply(copy, receiver, values);
    judge.escape(...values, receiver);
  }
  return Reflect.apply(callee, receiver, values);
};

/** Whether the instances of a class have code that runs without a call, such as a getter. */
const hasImplicitCalls = ({ prototype }: { readonly prototype: object }): boolean =>
  Symbol.iterator in prototype ||
  Symbol.dispose in prototype ||
  Object.values(Object.getOwnPropertyDescriptors(prototype)).some((field) => !("value" in field));

const construct = (callee: AnyFunction, ...values: unknown[]): unknown => {
  if (isHooked(callee)) return Reflect.construct(callee, values);

  if (Object.is(callee, Set) || Object.is(callee, Map)) {
    const collection = Reflect.construct(callee, []) as Record<"add" | "set", AnyFunction>;
    for (const item of (values[0] ?? []) as Iterable<unknown[]>)
      if (Object.is(callee, Set)) invoke(collection.add, collection, [item]);
      else invoke(collection.set, collection, [item[0], item[1]]);
    return collection;
  }

  const copy = copyOf(callee);
  if (copy === null) judge.escape(...values);
  else judge.hasLostTrack ||= hasImplicitCalls(callee);
  return Reflect.construct(copy ?? callee, values, callee);
};

/** Forwards to the field `holder` of the target, since a proxy cannot wrap a string. */
const FIELD_TRAPS: ProxyHandler<{ readonly holder: Record<PropertyKey, unknown> }> = {
  get({ holder }, key) {
    judge.select(holder, key);
    return holder[key];
  },
  set({ holder }, key, value) {
    judge.select(holder, key);
    judge.store(value);
    if (ArrayBuffer.isView(holder)) judge.escape(value);
    return Reflect.set(holder, key, value);
  },
  deleteProperty({ holder }, key) {
    judge.select(holder, key);
    return Reflect.deleteProperty(holder, key);
  },
};

const HOOKS: OperationHooks = {
  binary: (operator, left, right, compute) => judge.operate(operator, left, right, compute),
  truth(value) {
    judge.equate(value, 0);
    return value;
  },
  text(value) {
    judge.print(value);
    return value;
  },
  key(value) {
    if (typeof value === "object") judge.escape(value);
    return value;
  },
  fields: (holder?: Record<PropertyKey, unknown>) => holder && new Proxy({ holder }, FIELD_TRAPS),
  callee: (callee) => callee && follow(callee),
  method(receiver: Record<PropertyKey, unknown> | undefined, key: PropertyKey) {
    judge.select(receiver, key);
    const callee = receiver?.[key];
    return callee && follow(callee).bind(receiver);
  },
  construct,
};
