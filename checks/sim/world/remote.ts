/**
 * Implements `host.remote`, which puts any object behind the simulated network. A call takes effect
 * when its request arrives, and returns when the response arrives. Data is copied. Functions and
 * methods stay where they are and are called remotely, so connection pools and transaction
 * callbacks work too.
 *
 * The caller holds a *view* (a proxy) for each remote object, and a *stub* for each remote
 * function.
 */
import { inspect, types } from "node:util";
import { isCompound } from "../../base/values.ts";
import { within } from "../kernel/context.ts";
import { failDespiteCatch, isEvidentBug } from "../kernel/late-failures.ts";
import { Link } from "../kernel/link.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { nodeError } from "../net/errors.ts";
import { isObjectPrototype } from "../realms.ts";

type Method = (...args: unknown[]) => unknown;

/** A reference to an object or a function that lives in another process, its `owner`. */
interface Handle {
  readonly owner: Incarnation;
  readonly target: object;
  /**
   * The caller's snapshot of the primitive fields of a class instance, such as a database row, that
   * a remote call has returned. After a call that involves the instance, such as `row.save()`, the
   * snapshot is refreshed.
   */
  fields?: ReadonlyMap<string, unknown>;
}

/**
 * Creates a run's map from each proxy or stub to the remote value that it stands for. A single map
 * for all runs would keep finished runs in memory until a major garbage collection.
 */
const handlesOf = (): WeakMap<object, Handle> => new WeakMap();

/** Creates a run's set of the instances that stay remote although the user may mean them as values. */
const dataInstancesOf = (): WeakSet<object> => new WeakSet();

const fieldsOf = (target: object): ReadonlyMap<string, unknown> =>
  new Map(Object.entries(target).filter(([, value]) => isPrimitive(value)));

/**
 * Creates the proxy through which `caller` uses a remote object.
 * @param path names the object in traces and messages, as in `db.users`.
 */
export const remoteView = (caller: Incarnation, handle: Handle, path: string): object => {
  const { owner, target } = handle;
  const view = new Proxy(Object.create(Object.getPrototypeOf(target)), {
    has: (_, key) => key in target,
    ownKeys: () => Object.keys(target),
    getOwnPropertyDescriptor: (_, key) =>
      Object.hasOwn(target, key) ? { enumerable: true, configurable: true } : undefined,
    set: (_, key) => caller.refuse(`${path}.${String(key)} is remote, and cannot be assigned`),
    get: (_, key) => {
      if (typeof key === "symbol") return iteratorOf(caller, handle, path, key);
      if (key === "then") return undefined;
      if (handle.fields?.has(key) === true) return handle.fields.get(key);
      const member: unknown = Reflect.get(target, key);
      if (key === "constructor") return member;
      const name = `${path}.${key}`;
      if (typeof member === "function") return stub(caller, handle, member as Method, name);
      return isCompound(member) ? remoteView(caller, { owner, target: member }, name) : member;
    },
  });

  caller.run.extension(handlesOf).set(view, handle);
  return view;
};

/**
 * Reads a symbol-keyed member of a remote object. Only `Symbol.asyncIterator` is supported, so that
 * `for await` reads a cursor with one remote call for each element.
 */
const iteratorOf = (
  caller: Incarnation,
  { owner, target }: Handle,
  path: string,
  key: symbol,
): unknown => {
  if (!(key in target)) return undefined;
  if (key === Symbol.iterator)
    return () => caller.refuse(`${path} is remote, and cannot be iterated: return an array`);
  if (key !== Symbol.asyncIterator) return undefined;
  const open = (): object => (target as AsyncIterable<unknown>)[Symbol.asyncIterator]();
  return () => remoteView(caller, { owner, target: within(owner, open) }, path);
};

/**
 * Where a remote call runs: `owner` is the process, and `target` is the call's `this`. A function
 * that was passed as a callback has no `target`.
 */
type Receiver = Handle | { readonly owner: Incarnation; readonly target?: undefined };

/**
 * Creates a function that sends its arguments to the owner of `method`, calls it there, and
 * resolves when the response has travelled back.
 */
const stub =
  (caller: Incarnation, receiver: Receiver, method: Method, name: string): Method =>
  (...given) => {
    const isOfData = caller.run.extension(dataInstancesOf).has(receiver.target ?? method);
    let expectAwait = (): void => {};
    const call = new Promise((resolve, reject) => {
      if (!caller.isAlive) return;
      const { run } = caller;
      const { owner, target } = receiver;
      const involved = receiver.target === undefined ? [] : [receiver];
      const args = given.map((arg) => new Transfer(caller, owner, "callback", involved).copy(arg));

      const respond = (value: unknown, isError: boolean): void => {
        const result = new Transfer(owner, caller, name, null).copy(value);
        const updates = involved.map((handle) => handle.fields && fieldsOf(handle.target));
        const deliver = (incarnation: Incarnation | null): void => {
          if (incarnation !== caller) return;
          for (const [at, fields] of updates.entries()) if (fields) involved[at]!.fields = fields;
          (isError ? reject : resolve)(result);
        };
        const label = (): string =>
          `${name} ${isError ? "throws" : "returns"} ${describeBriefly(result)}`;
        if (isPrimitive(result)) run.mixData(String(result));
        owner.onDeath.delete(reset);
        new Link(owner.machine, caller.machine).send({ label, deliver });
      };

      // A call into a host that crashes rejects, as on a broken connection. The rejection is marked
      // as handled, since a caller such as an event emitter never awaits its callbacks.
      const reset = (): void => {
        within(caller, () => void call.catch(() => {}));
        respond(nodeError("ECONNRESET", "read ECONNRESET"), true);
      };

      const invoke = async (): Promise<void> => {
        owner.onDeath.add(reset);
        try {
          const returned: unknown = Reflect.apply(method, target, args);
          if (isOfData && isPrimitive(returned) && returned !== undefined) expectAwait();
          const value: unknown = await returned;
          if (owner.isAlive) respond(value, false);
        } catch (error) {
          if (isEvidentBug(error)) failDespiteCatch(owner, error);
          if (owner.isAlive) respond(error, true);
        }
      };

      const deliver = (incarnation: Incarnation | null): void =>
        incarnation === owner ? void invoke() : reset();
      const label = (): string => `${name}(${args.map(describeBriefly).join(", ")})`;
      for (const part of [name, ...args]) if (isPrimitive(part)) run.mixData(String(part));
      new Link(caller.machine, owner.machine).send({ label, deliver });
    });
    if (isOfData) expectAwait = watchAwait(caller, call, name);
    return call;
  };

/**
 * Watches whether a promise gets awaited: `await` and `then` both read its `constructor`. Returns a
 * function after whose call the run warns if that has not happened by its end.
 */
const watchAwait = ({ run }: Incarnation, call: Promise<unknown>, method: string): (() => void) => {
  let isAwaited = false;
  const get = (): PromiseConstructor => {
    isAwaited = true;
    return Promise;
  };
  void Object.defineProperty(call, "constructor", { get, configurable: true });
  return () => run.onEnd.push(() => isAwaited || run.warn({ kind: "unawaited-result", method }));
};

const isPrimitive = (value: unknown): value is string | number | boolean | null | undefined =>
  value === null || (typeof value !== "object" && typeof value !== "function");

const describeBriefly = (value: unknown): string => {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") return "callback";
  if (Error.isError(value)) return String(value);
  if (types.isProxy(value)) return "a remote object";
  return inspect(value, { depth: 2, breakLength: Infinity, compact: true, maxArrayLength: 8 });
};

/**
 * Creates a simulated process's cache of the objects and functions that it has passed by reference.
 * For each receiving process, it maps each such value to the proxy that the receiver got.
 */
const createStandInCache = (): Map<Incarnation, WeakMap<object, object>> => new Map();

/** Copies one argument or result of a remote call from one simulated process to another. */
class Transfer {
  readonly #from: Incarnation;
  readonly #to: Incarnation;
  readonly #name: string;
  /**
   * Collects the callee's own objects that the caller passes back as arguments, such as `row` in
   * `db.save(row)`. The call may change them, so the response refreshes the caller's snapshot of
   * their fields. Null if this transfer copies a result instead of an argument.
   */
  readonly #returned: Handle[] | null;
  #copies: Map<object, unknown> | undefined;

  constructor(from: Incarnation, to: Incarnation, name: string, returned: Handle[] | null) {
    this.#from = from;
    this.#to = to;
    this.#name = name;
    this.#returned = returned;
  }

  copy(value: unknown, self?: object, name = this.#name): unknown {
    if (isPrimitive(value)) return value;

    const owner = this.#from;
    const handle = owner.run.extension(handlesOf).get(value);
    if (handle?.owner === this.#to) {
      this.#returned?.push(handle);
      return handle.target;
    }

    if (typeof value === "function") {
      if (self !== undefined) return stub(this.#to, { owner, target: self }, value as Method, name);
      return this.#standInFor(value, () => stub(this.#to, { owner }, value as Method, name));
    }
    if (Buffer.isBuffer(value)) return Buffer.from(value);
    if (isBuiltInData(value)) return structuredClone(value);

    this.#copies ??= new Map();
    if (!this.#copies.has(value)) this.#copyObject(value, this.#copies);
    return this.#copies.get(value);
  }

  /**
   * Returns the proxy that the receiver gets for an object or function passed by reference. The
   * same value always gives the same proxy, so that a remote `off(listener)` undoes `on(listener)`.
   */
  #standInFor(target: object, create: () => object): object {
    const known = this.#from
      .extension(createStandInCache)
      .getOrInsertComputed(this.#to, () => new WeakMap());
    const standIn = known.getOrInsertComputed(target, create);
    this.#from.run.extension(handlesOf).set(standIn, { owner: this.#from, target });
    return standIn;
  }

  /**
   * Adds a copy of an object to `copies`, before copying its members, so that cycles are preserved.
   */
  #copyObject(value: object, copies: Map<object, unknown>): void {
    const register = <T>(empty: T): T => {
      copies.set(value, empty);
      return empty;
    };

    if (value instanceof Set) {
      const set = register(new Set());
      for (const member of value) set.add(this.copy(member));
    } else if (value instanceof Map) {
      const map = register(new Map());
      for (const [key, member] of value) map.set(this.copy(key), this.copy(member));
    } else if (types.isPromise(value)) {
      this.#from.refuse("a promise cannot be sent in a remote call: await it first");
    } else if (this.#staysRemote(value)) {
      this.#warnOfRemoteData(value);
      register(this.#viewOf(value));
    } else {
      this.#assertCopyable(value);
      const result = register(blankOf(value));
      for (const key of keysOf(value)) {
        const part = this.copy(Reflect.get(value, key), value, `${this.#name}.${String(key)}`);
        const enumerable = isEnumerable(value, key);
        Object.defineProperty(result, key, { value: part, enumerable, ...FIELD });
      }
    }
  }

  #viewOf(target: object): object {
    const handle = { owner: this.#from, target };
    const to = this.#to;
    const name = this.#name;
    if (this.#returned !== null)
      return this.#standInFor(target, () => remoteView(to, handle, name));
    // Give the caller a snapshot of the returned object's fields. If a fetched database row showed
    // other hosts' later writes at once, bugs due to stale reads would stay hidden.
    return remoteView(to, { ...handle, fields: fieldsOf(target) }, name);
  }

  #assertCopyable(value: object): void {
    if (Error.isError(value) || !hasHiddenState(value)) return;
    const instance = `an instance of ${value.constructor.name} has private state`;
    this.#from.refuse(`${instance}, which a remote call cannot copy: send plain data instead`);
  }

  /**
   * Whether an object is passed by reference, rather than copied. An instance with asynchronous
   * methods always is. An instance with only synchronous methods is copied if it is an argument of
   * the remote call. If it is the result, it is passed by reference: it may be a connection, and
   * writes to a copy would be lost silently.
   */
  #staysRemote(value: object): boolean {
    if (Array.isArray(value) || Error.isError(value)) return false;

    const isResult = this.#returned === null;
    return (
      hasAsyncMethods(value) || (isResult && methodsOf(Object.getPrototypeOf(value)).length > 0)
    );
  }

  /**
   * Warns if a remote call returns a class instance by reference although none of its methods is
   * `async`. The user may mean it as a plain value, such as an amount of money, and not expect each
   * of its methods to become a remote call that returns a promise.
   */
  #warnOfRemoteData(value: object): void {
    if (hasAsyncMethods(value)) return;

    this.#from.run.extension(dataInstancesOf).add(value);
    const type = value.constructor.name;
    this.#from.run.warn({ kind: "remote-instance", remote: this.#name, type });
  }
}

const hasAsyncMethods = (value: object): boolean =>
  Symbol.asyncIterator in value ||
  methodsOf(Object.getPrototypeOf(value)).some(types.isAsyncFunction);

const FIELD = { writable: true, configurable: true };

const isEnumerable = (value: object, key: PropertyKey): boolean =>
  Object.prototype.propertyIsEnumerable.call(value, key);

/**
 * The keys that a remote call copies: all enumerable keys, including the symbols that query
 * builders use for operators, and the `cause` and `errors` of an error.
 */
const keysOf = (value: object): readonly PropertyKey[] => {
  const hidden: readonly PropertyKey[] = Error.isError(value) ? ["cause", "errors"] : [];
  return Reflect.ownKeys(value).filter((key) => isEnumerable(value, key) || hidden.includes(key));
};

/** A use of a `#private` member, as written or as esbuild, TypeScript and Babel compile it. */
const PRIVATE = /\bthis\.#|\b__privateGet\b|_classPrivateField/;

const hasHiddenState = (value: object): boolean => {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === null || isObjectPrototype(prototype) || Array.isArray(value)) return false;
  if (value instanceof EventTarget || PRIVATE.test(String(prototype.constructor))) return true;
  return hasHiddenState(prototype);
};

/** Creates an empty object of the same class as `value`. An error keeps its message and stack. */
const blankOf = (value: object): object => {
  if (Array.isArray(value)) return Array.from({ length: value.length });
  const prototype: object | null = Object.getPrototypeOf(value);
  if (!Error.isError(value)) return Object.create(prototype);
  const error = Object.assign(new Error(value.message), { stack: value.stack });
  return Object.setPrototypeOf(error, prototype);
};

const isBuiltInData = (value: object): boolean =>
  types.isDate(value) ||
  types.isRegExp(value) ||
  types.isAnyArrayBuffer(value) ||
  ArrayBuffer.isView(value);

const methodsOf = (prototype: object | null): readonly unknown[] => {
  if (prototype === null || isObjectPrototype(prototype)) return [];
  const methods = Object.entries(Object.getOwnPropertyDescriptors(prototype))
    .filter(([key, { value }]) => key !== "constructor" && typeof value === "function")
    .map(([, { value }]): unknown => value);
  return [...methods, ...methodsOf(Object.getPrototypeOf(prototype))];
};
