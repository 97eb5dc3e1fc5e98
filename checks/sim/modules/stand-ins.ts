/**
 * Stand-ins for what is not simulated. A package may import, inspect, wrap or extend them; only a
 * call is refused.
 */
import { PassThrough } from "node:stream";
import { currentIncarnation, within } from "../kernel/context.ts";
import { Refusal } from "../kernel/run.ts";

/** A function or a class that refuses. */
const refusing = (name: string): (() => never) => {
  const standIn = function (): never {
    const message = `${name} is not simulated`;
    currentIncarnation()?.refuse(message);
    throw new Refusal(message);
  };
  return Object.defineProperty(standIn, "name", { value: name.slice(name.lastIndexOf(".") + 1) });
};

/** A module of which every export refuses, for built-ins that have effects as soon as they load. */
export const refusingModule = (name: string, exports: readonly string[]): object =>
  Object.fromEntries(exports.map((key) => [key, refusing(`${name}.${key}`)]));

/** Deep enough for `os.constants.signals.SIGINT`, and it ends cycles. */
const MAX_DEPTH = 3;

/** Copies constants, and replaces the functions among them. */
const standInFor = (name: string, real: unknown, depth: number): unknown => {
  if (typeof real === "function") return refusing(name);
  if (typeof real !== "object" || real === null) return real;
  if (Array.isArray(real)) return real;
  const keys = depth < MAX_DEPTH ? Object.keys(real) : [];
  return Object.fromEntries(
    keys.map((key) => [key, standInFor(`${name}.${key}`, Reflect.get(real, key), depth + 1)]),
  );
};

/** The stand-ins for the exports that a facade lacks. They are shared by all incarnations. */
export class StandIns {
  readonly #values: [string, unknown][] = [];
  readonly #getters: [string, PropertyDescriptor][] = [];

  constructor(name: string, real: object, facade: object) {
    for (const key of Object.keys(real)) {
      if (key in facade) continue;
      const create = (): unknown => standInFor(`${name}.${key}`, Reflect.get(real, key), 0);
      if ("get" in Object.getOwnPropertyDescriptor(real, key)!)
        this.#getters.push([key, lazily(key, create)]);
      else this.#values.push([key, create()]);
    }
  }

  complete(facade: object): object {
    for (const [key, value] of this.#values) Reflect.set(facade, key, value);
    for (const [key, getter] of this.#getters) Reflect.defineProperty(facade, key, getter);
    return facade;
  }
}

/** Real getters load more of Node, or warn that they are deprecated. */
const lazily = (key: string, create: () => unknown): PropertyDescriptor => {
  let value: unknown;
  return {
    get: () => (value ??= within(null, create)),
    set(this: object, other: unknown) {
      Object.defineProperty(this, key, { value: other, writable: true });
    },
    enumerable: true,
    configurable: true,
  };
};

// TLS is not simulated. These are the parts that HTTP clients create even if they never use it.

export interface HttpModule {
  readonly Agent: { readonly prototype: object };
}

const refuseRequest = refusing("node:https.Agent");
const refuseSocket = refusing("node:tls.TLSSocket");

/** An agent refuses its first request. Like Node's own, it may be called without `new`. */
export const httpsModule = (http: HttpModule): object => {
  function Agent(this: object | undefined, options?: object): object {
    if (!(this instanceof Agent)) return Reflect.construct(Agent, [options]);
    return Object.assign(this, { options: { ...options }, defaultPort: 443, protocol: "https:" });
  }
  Agent.prototype = Object.assign(Object.create(http.Agent.prototype), {
    addRequest: refuseRequest,
    createConnection: refuseRequest,
    destroy: () => {},
  });
  return { Agent, globalAgent: Reflect.construct(Agent, []) };
};

export const tlsModule = (): object => ({ TLSSocket });

/** While it loads, `got` wraps a dummy stream in order to find a class that Node does not export. */
function TLSSocket(stream: unknown): object {
  if (!(stream instanceof PassThrough)) refuseSocket();
  return { _handle: { _parentWrap: { constructor: refuseSocket } } };
}
