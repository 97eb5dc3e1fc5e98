/**
 * Puts any object behind the network. A call takes effect when its request arrives, and returns when
 * the response does. Data is copied; functions and methods stay where they are and are called
 * remotely, so connection pools and transaction callbacks work too.
 */
import { inspect, types } from "node:util";
import { Link } from "../kernel/link.ts";
import type { Life } from "../kernel/run.ts";

type Method = (...args: unknown[]) => unknown;

/** A view from `caller` of an object that lives in `owner`. */
export const remoteView = (caller: Life, owner: Life, target: object, path: string): object =>
  new Proxy(Object.create(Object.getPrototypeOf(target)), {
    has: (_, key) => key in target,
    ownKeys: () => Object.keys(target),
    getOwnPropertyDescriptor: (_, key) =>
      Object.hasOwn(target, key) ? { enumerable: true, configurable: true } : undefined,
    set: (_, key) => caller.refuse(`${path}.${String(key)} is remote, and cannot be assigned`),
    get: (_, key) => {
      if (typeof key === "symbol" || key === "then") return undefined;
      const member: unknown = Reflect.get(target, key);
      if (key === "constructor") return member;
      const name = `${path}.${key}`;
      if (typeof member === "function") return stub(caller, owner, member as Method, target, name);
      const isObject = typeof member === "object" && member !== null;
      return isObject ? remoteView(caller, owner, member, name) : member;
    },
  });

const stub =
  (caller: Life, owner: Life, method: Method, self: unknown, name: string): Method =>
  (...given) =>
    new Promise((resolve, reject) => {
      if (!caller.isAlive) return;
      const { run } = caller;
      const args = given.map((arg) => new Transfer(caller, owner, "callback", false).copy(arg));
      const respond = (value: unknown, isError: boolean): void => {
        const result = new Transfer(owner, caller, name, true).copy(value);
        const deliver = (life: Life | null): void => {
          if (life === caller) (isError ? reject : resolve)(result);
        };
        const label = (): string => `${name} ${isError ? "throws" : "returns"} ${brief(result)}`;
        if (isPrimitive(result)) run.mixData(String(result));
        new Link(owner.machine, caller.machine).send({ label, deliver });
      };
      const invoke = async (): Promise<void> => {
        try {
          respond(await Reflect.apply(method, self, args), false);
        } catch (error) {
          respond(error, true);
        }
      };
      // A callback into a host that has crashed fails, as it would on a broken connection.
      const deliver = (life: Life | null): void =>
        life === owner ? void invoke() : respond(connectionReset(), true);
      const label = (): string => `${name}(${args.map(brief).join(", ")})`;
      for (const part of [name, ...args]) if (isPrimitive(part)) run.mixData(String(part));
      new Link(caller.machine, owner.machine).send({ label, deliver });
    });

const connectionReset = (): Error =>
  Object.assign(new Error("read ECONNRESET"), { code: "ECONNRESET" });

const isPrimitive = (value: unknown): value is string | number | boolean | null | undefined =>
  value === null || (typeof value !== "object" && typeof value !== "function");

const brief = (value: unknown): string => {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") return "callback";
  if (types.isNativeError(value)) return String(value);
  if (types.isProxy(value)) return "a remote object";
  return inspect(value, { depth: 2, breakLength: Infinity, compact: true, maxArrayLength: 8 });
};

/** Copies one argument or result from one life to another. */
class Transfer {
  readonly #from: Life;
  readonly #to: Life;
  readonly #name: string;
  readonly #isResult: boolean;
  #copies: Map<object, unknown> | undefined;

  constructor(from: Life, to: Life, name: string, isResult: boolean) {
    this.#from = from;
    this.#to = to;
    this.#name = name;
    this.#isResult = isResult;
  }

  copy(value: unknown, self?: object, name = this.#name): unknown {
    if (typeof value === "function") return stub(this.#to, this.#from, value as Method, self, name);
    if (typeof value !== "object" || value === null) return value;
    if (Buffer.isBuffer(value)) return Buffer.from(value);
    if (isBuiltInData(value)) return structuredClone(value);
    this.#copies ??= new Map();
    if (!this.#copies.has(value)) this.#fill(value, this.#copies);
    return this.#copies.get(value);
  }

  /** Registers the copy before its parts, so that cycles close. */
  #fill(value: object, copies: Map<object, unknown>): void {
    const begin = <T>(empty: T): T => {
      copies.set(value, empty);
      return empty;
    };
    if (value instanceof Set) {
      const set = begin(new Set());
      for (const member of value) set.add(this.copy(member));
    } else if (value instanceof Map) {
      const map = begin(new Map());
      for (const [key, member] of value) map.set(this.copy(key), this.copy(member));
    } else if (this.#staysRemote(value)) {
      begin(remoteView(this.#to, this.#from, value, this.#name));
    } else {
      const result = begin(blankOf(value));
      for (const [key, part] of Object.entries(value)) {
        const copied = this.copy(part, value, `${this.#name}.${key}`);
        Object.defineProperty(result, key, { value: copied, ...FIELD });
      }
    }
  }

  /**
   * An instance with asynchronous methods is a handle. One with only synchronous methods is data as
   * an argument, but as a result it may be a connection, whose copy would silently lose all writes.
   */
  #staysRemote(value: object): boolean {
    if (Array.isArray(value) || types.isNativeError(value)) return false;
    const methods = methodsOf(Object.getPrototypeOf(value));
    if (methods.some(types.isAsyncFunction)) return true;
    if (methods.length === 0 || !this.#isResult) return false;
    const instance = `${this.#name} returns an instance of ${value.constructor.name}`;
    this.#from.run.warnings.set(`${instance}, whose methods are called remotely too`, null);
    return true;
  }
}

const FIELD = { enumerable: true, writable: true, configurable: true };

/** An object of the same class, without its enumerable fields. */
const blankOf = (value: object): object => {
  if (Array.isArray(value)) return Array.from({ length: value.length });
  const prototype: object | null = Object.getPrototypeOf(value);
  if (!types.isNativeError(value)) return Object.create(prototype);
  const error = Object.assign(new Error(value.message), { stack: value.stack });
  return Object.setPrototypeOf(error, prototype);
};

const isBuiltInData = (value: object): boolean =>
  types.isDate(value) ||
  types.isRegExp(value) ||
  types.isAnyArrayBuffer(value) ||
  ArrayBuffer.isView(value);

const methodsOf = (prototype: object | null): readonly unknown[] => {
  if (prototype === null || prototype === Object.prototype) return [];
  const own = Object.entries(Object.getOwnPropertyDescriptors(prototype))
    .filter(([key, { value }]) => key !== "constructor" && typeof value === "function")
    .map(([, { value }]): unknown => value);
  return [...own, ...methodsOf(Object.getPrototypeOf(prototype))];
};
