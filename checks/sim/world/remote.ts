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
      const args = given.map((arg) => copy(arg, caller, owner, "callback", new Map()));
      const respond = (value: unknown, isError: boolean): void => {
        const result = copy(value, owner, caller, name, new Map());
        const deliver = (life: Life | null): void => {
          if (life === caller) (isError ? reject : resolve)(result);
        };
        const label = (): string => `${name} ${isError ? "throws" : "returns"} ${brief(result)}`;
        caller.run.mixData(typeof result === "object" ? "" : String(result));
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
      caller.run.mixData(name);
      for (const arg of args) if (typeof arg !== "object") caller.run.mixData(brief(arg));
      new Link(caller.machine, owner.machine).send({ label, deliver });
    });

const connectionReset = (): Error =>
  Object.assign(new Error("read ECONNRESET"), { code: "ECONNRESET" });

const brief = (value: unknown): string => {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") return "callback";
  if (typeof value !== "object" || types.isNativeError(value)) return String(value);
  return inspect(value, { depth: 2, breakLength: Infinity, compact: true, maxArrayLength: 8 });
};

/** Copies a value from one life to another. */
const copy = (
  value: unknown,
  from: Life,
  to: Life,
  name: string,
  seen: Map<object, unknown>,
): unknown => {
  if (typeof value === "function") return stub(to, from, value as Method, undefined, name);
  if (typeof value !== "object" || value === null) return value;
  if (seen.has(value)) return seen.get(value);
  if (Buffer.isBuffer(value)) return Buffer.from(value);
  if (isOpaque(value)) return structuredClone(value);
  const prototype: object | null = Object.getPrototypeOf(value);
  const inner = (part: unknown): unknown => copy(part, from, to, name, seen);
  const remember = <T>(result: T): T => (seen.set(value, result), result);
  if (Array.isArray(value)) return Object.assign(remember([]), value.map(inner));
  if (value instanceof Set) return remember(new Set([...value].map(inner)));
  if (value instanceof Map)
    return remember(new Map([...value].map(([key, part]) => [inner(key), inner(part)])));
  const isError = types.isNativeError(value);
  if (!isError && hasMethods(prototype)) return remember(remoteView(to, from, value, name));
  const result = remember(
    isError
      ? Object.setPrototypeOf(structuredClone(new Error()), prototype)
      : Object.create(prototype),
  );
  if (isError) Object.defineProperties(result, hidden(value, "message", "stack"));
  for (const [key, part] of Object.entries(value)) {
    const isMethod = typeof part === "function";
    const copied = isMethod ? stub(to, from, part, value, `${name}.${key}`) : inner(part);
    Object.defineProperty(result, key, { value: copied, ...ORDINARY });
  }
  return result;
};

const ORDINARY = { enumerable: true, writable: true, configurable: true };

const hidden = (error: Error, ...keys: ("message" | "stack")[]): PropertyDescriptorMap =>
  Object.fromEntries(
    keys.map((key) => [key, { ...ORDINARY, value: error[key], enumerable: false }]),
  );

const isOpaque = (value: object): boolean =>
  types.isDate(value) ||
  types.isRegExp(value) ||
  types.isAnyArrayBuffer(value) ||
  ArrayBuffer.isView(value);

/** Whether a class has methods. Its instances may have private state, so they cannot be copied. */
const hasMethods = (prototype: object | null): boolean =>
  prototype !== null &&
  prototype !== Object.prototype &&
  (Object.getOwnPropertyNames(prototype).length > 1 ||
    hasMethods(Object.getPrototypeOf(prototype)));
