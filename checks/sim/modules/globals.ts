/**
 * Gives each simulated process its own global variables. Its modules get a proxy as `globalThis`,
 * which stores their writes separately. After `globalThis.cache = 1`, the bare identifier `cache`
 * is still looked up on the real global object. So each written name becomes an accessor there,
 * which returns the value of the process that is running. A `with` block would avoid that, but slow
 * down all code.
 */
import { currentIncarnation } from "../kernel/context.ts";
import type { Patches } from "../kernel/patch.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { createHostGlobals, type Globals } from "./host-globals.ts";
import { cwdOf, processOf } from "./process.ts";
import { LANGUAGE_GLOBALS } from "./shared-objects.ts";
import { words } from "./stand-ins.ts";
import { UNDICI_CLASSES } from "./undici/globals.ts";
import { WEB_GLOBALS, webGlobalOf } from "./web-globals.ts";

/** The globals that Node 26 adds to the language. Hosts do not see those of later versions. */
export const NODE_GLOBALS: readonly string[] = words(`
  AbortController AbortSignal Blob BroadcastChannel Buffer ByteLengthQueuingStrategy CloseEvent
  CompressionStream CountQueuingStrategy Crypto CryptoKey CustomEvent DOMException
  DecompressionStream ErrorEvent Event EventSource EventTarget File FormData Headers MessageChannel
  MessageEvent MessagePort Performance PerformanceEntry PerformanceMark PerformanceMeasure
  PerformanceObserver PerformanceObserverEntryList PerformanceResourceTiming QuotaExceededError
  ReadableByteStreamController ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest
  ReadableStreamDefaultController ReadableStreamDefaultReader Request Response SubtleCrypto
  TextDecoder TextDecoderStream TextEncoder TextEncoderStream TransformStream
  TransformStreamDefaultController URL URLPattern URLSearchParams WebSocket WritableStream
  WritableStreamDefaultController WritableStreamDefaultWriter atob btoa clearImmediate
  clearInterval clearTimeout crypto fetch global navigator performance process queueMicrotask
  setImmediate setInterval setTimeout structuredClone
`);

/** The globals of Node 26 that hosts do not see, since they keep real state or open real sockets. */
export const HIDDEN_GLOBALS: readonly string[] = words(
  "Navigator Storage localStorage sessionStorage",
);

/**
 * The properties of the real global object that hosts can see. Symbol keys are hidden, since they
 * give access to the real dispatcher of Node's `fetch`.
 */
const VISIBLE: ReadonlySet<PropertyKey> = new Set([...NODE_GLOBALS, ...LANGUAGE_GLOBALS]);

/**
 * Gives each simulated process its own copy of the global variable `name`. After one process sets
 * `globalThis.cache = 1`, plain `cache` is 1 in that process alone. This function is null while no
 * search runs.
 */
let interceptGlobal: ((name: string) => void) | null = null;

let globalsBeforeSearch = new Set<string>();

/** The variables that were added to the real global object during the search. */
export const newGlobals = (): readonly string[] =>
  Object.keys(globalThis).filter((name) => !globalsBeforeSearch.has(name));

const hostIncarnation = (): Incarnation | null => {
  const incarnation = currentIncarnation();
  return incarnation?.machine.main === null ? null : incarnation;
};

/**
 * Sets a global variable for the running host alone. Returns false unless that host has loaded
 * modules: an application's wrapper of a clock is part of its behaviour, but a test's stub is not.
 */
export const assignHostGlobal = (name: string, value: unknown): boolean => {
  const hostGlobals = hostIncarnation()?.extension(createHostGlobals);
  if (hostGlobals?.["globalThis"] === undefined) return false;

  interceptGlobal?.(name);
  return Reflect.set(hostGlobals, name, value);
};

/**
 * Makes `process` and other bare global identifiers refer to the running host's own values. This
 * also covers host code in the world's file, which the simulator's module loader does not load.
 * @param readProcess returns the `process` of a host.
 */
export const patchGlobalScope = (
  patches: Patches,
  readProcess: (incarnation: Incarnation) => object,
): void => {
  const intercepted = new Set<string>(["globalThis", "global", "process"]);
  interceptGlobal = (name) => {
    if (intercepted.has(name)) return;
    intercepted.add(name);
    replaceByAccessor(patches, name, (incarnation, readReal) => {
      const written = incarnation.extension(createHostGlobals);
      if (Object.hasOwn(written, name)) return written[name];
      if (WEB_GLOBALS.has(name)) return webGlobalOf(incarnation, name, readReal);
      return VISIBLE.has(name) ? readReal() : undefined;
    });
  };
  patches.add(() => void (interceptGlobal = null));

  // Babel's runtime creates the global `regeneratorRuntime`. It has no state, so hosts may share
  // it.
  globalsBeforeSearch = new Set([...Object.keys(globalThis), "regeneratorRuntime"]);
  for (const name of [...Object.getOwnPropertyNames(globalThis), ...WEB_GLOBALS])
    if (WEB_GLOBALS.has(name) || isHiddenGlobalOfNode(name)) interceptGlobal(name);

  // Node's `path.resolve` calls the real `process.cwd`, and not that of the simulated process. So
  // patch the real function too, to return the simulated folder inside a host.
  const cwd = process.cwd.bind(process);
  patches.set(process, "cwd", () =>
    hostIncarnation() === null ? cwd() : cwdOf(hostIncarnation()!),
  );
  replaceByAccessor(patches, "process", readProcess);
};

/**
 * Whether a global belongs to Node but not to `VISIBLE`, as `localStorage` and the additions of
 * later versions do. Node's globals are accessors or not enumerable, which tells them from a test
 * runner's globals, such as `expect`.
 */
const isHiddenGlobalOfNode = (name: string): boolean => {
  const real = Object.getOwnPropertyDescriptor(globalThis, name)!;
  return !VISIBLE.has(name) && /^[a-z]/i.test(name) && ("get" in real || !real.enumerable);
};

/** Replaces a global by an accessor that calls `read` in hosts, and behaves as before elsewhere. */
const replaceByAccessor = (
  patches: Patches,
  name: string,
  read: (incarnation: Incarnation, readReal: () => unknown) => unknown,
): void => {
  const real = Object.getOwnPropertyDescriptor(globalThis, name);
  if (real?.configurable === false) return;

  let readReal = (): unknown => {
    if (real?.get === undefined) return real?.value;
    const value: unknown = real.get.call(globalThis);
    // Reading a lazy global of Node overwrites the property, so the accessor is installed again.
    Object.defineProperty(globalThis, name, accessor);
    readReal = () => value;
    return value;
  };

  const accessor = {
    get: (): unknown => {
      // The world's function and its properties must see the classes of the hosts' responses.
      const incarnation = UNDICI_CLASSES.has(name) ? currentIncarnation() : hostIncarnation();
      return incarnation === null ? readReal() : read(incarnation, readReal);
    },
    set: (value: unknown): void => {
      const incarnation = hostIncarnation();
      if (incarnation === null) readReal = () => value;
      else incarnation.extension(createHostGlobals)[name] = value;
    },
    enumerable: real?.enumerable ?? false,
    configurable: true,
  };
  patches.accessor(globalThis, name, accessor);
};

const HANDLER: ProxyHandler<Globals> = {
  get: (hostGlobals, key, receiver) =>
    VISIBLE.has(key) && !Object.hasOwn(hostGlobals, key)
      ? Reflect.get(globalThis, key)
      : Reflect.get(hostGlobals, key, receiver),
  has: (hostGlobals, key) => key in hostGlobals || VISIBLE.has(key),
  ownKeys: (hostGlobals) =>
    [...new Set([...VISIBLE, ...Reflect.ownKeys(hostGlobals)])] as (string | symbol)[],
  getOwnPropertyDescriptor: (hostGlobals, key) => {
    if (Object.hasOwn(hostGlobals, key) || !VISIBLE.has(key))
      return Reflect.getOwnPropertyDescriptor(hostGlobals, key);
    return { value: Reflect.get(globalThis, key), writable: true, configurable: true };
  },
  set: (hostGlobals, key, value) => {
    if (typeof key === "string") interceptGlobal?.(key);
    return Reflect.set(hostGlobals, key, value);
  },
  defineProperty: (hostGlobals, key, descriptor) => {
    if (typeof key === "string") interceptGlobal?.(key);
    const shadowsRealGlobal = VISIBLE.has(key) && !Object.hasOwn(hostGlobals, key);
    if (shadowsRealGlobal) hostGlobals[key] = Reflect.get(globalThis, key);
    return Reflect.defineProperty(hostGlobals, key, descriptor);
  },
  deleteProperty: (hostGlobals, key) =>
    VISIBLE.has(key)
      ? HANDLER.set!(hostGlobals, key, undefined, hostGlobals)
      : Reflect.deleteProperty(hostGlobals, key),
};

export const createGlobal = (incarnation: Incarnation): object => {
  const hostGlobals = incarnation.extension(createHostGlobals);
  const global = new Proxy(hostGlobals, HANDLER);
  const process = processOf(incarnation);
  Object.assign(hostGlobals, {
    global,
    globalThis: global,
    process,
    [Symbol.toStringTag]: "global",
  });
  return global;
};
