/**
 * Decides what a host gets when it imports a built-in module of Node. There are three cases:
 *
 * - the real module, if it does no I/O (`PURE`);
 * - a *facade*: an object with simulated exports, built for each simulated process (`FACADES`);
 * - stand-ins, which can be imported but end the search when called (`REFUSED`, `UNLOADED`).
 *
 * The exports that a facade lacks become stand-ins too.
 */
import { EventEmitter } from "node:events";
import { createRequire } from "node:module";
import timers from "node:timers";
import promises from "node:timers/promises";
import v8 from "node:v8";
import { cached } from "../../base/collections.ts";
import { fsModule, fsPromises } from "../disk/fs-module.ts";
import { within } from "../kernel/context.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { dgramModule } from "../net/dgram-module.ts";
import { dnsModule, dnsPromisesModule } from "../net/dns-module.ts";
import { httpModule, httpsModule } from "../net/http-module.ts";
import { http2Module } from "../net/http2/module.ts";
import { netModule } from "../net/net-module.ts";
import { tlsModule } from "../net/tls-module.ts";
import { compileNamespaceFactory, type Namespace } from "./namespace.ts";
import { createLocks } from "./web-globals.ts";
import { createNodeModule, type Loader } from "./node-module.ts";
import { childProcessModule } from "./child-process.ts";
import { osModule } from "./os.ts";
import { processOf } from "./process.ts";
import { recordBuiltIn } from "./shared-objects.ts";
import { createStandInAdder, refusingModule, words } from "./stand-ins.ts";

type CreateFacade = (incarnation: Incarnation, loader: Loader) => object;

/**
 * The built-in modules that hosts share with the real process. They either do no I/O, or a search
 * patches their nondeterministic functions in place.
 */
const PURE = words(`
  assert assert/strict async_hooks buffer console constants crypto diagnostics_channel events path
  path/posix path/win32 perf_hooks punycode querystring readline readline/promises stream
  stream/consumers stream/promises stream/web string_decoder sys url util util/types zlib
`);

/** The built-in modules that a host may import, but whose functions end the search when called. */
const REFUSED = words(`
  _http_agent _http_client _http_common _http_incoming _http_outgoing _http_server _tls_common
  _tls_wrap
`);

/**
 * Unsupported built-in modules whose export names are listed here, because loading the real module
 * to read them has side effects, or fails in some builds of Node. Calling an export ends the search.
 */
const UNLOADED: Readonly<Record<string, string>> = {
  domain: "Domain create createDomain",
  inspector: "Session close open waitForDebugger",
  "inspector/promises": "Session close open waitForDebugger",
  "node:ffi": "DynamicLibrary dlclose dlopen dlsym getRawPointer toArrayBuffer toBuffer",
  "node:sea": "getAsset getAssetAsBlob getAssetKeys getRawAsset isSea",
  "node:sqlite": "Database DatabaseSync Session Statement StatementSync backup",
  "node:test": "after afterEach before beforeEach describe it mock run suite test",
  "node:test/reporters": "dot junit lcov spec tap",
  repl: "REPLServer start",
  trace_events: "createTracing getEnabledCategories",
  wasi: "WASI",
};

const requireReal = createRequire(import.meta.url);

const realModule = cached((name: string): object =>
  within(null, () => requireReal(`node:${name}`)),
);

/** Copies the exports named in `keys`, separated by spaces, from a real built-in module. */
const pickRealExports = (name: string, keys: string): object =>
  Object.fromEntries(words(keys).map((key) => [key, Reflect.get(realModule(name), key)]));

const timerPromises = (): object => ({ ...promises });

const FACADES: Readonly<Record<string, CreateFacade>> = {
  child_process: childProcessModule,
  cluster: () => Object.assign(new EventEmitter(), CLUSTER),
  fs: fsModule,
  "fs/promises": fsPromises,
  module: createNodeModule,
  os: osModule,
  tty: () => ({ isatty: () => false }),
  v8: () => ({
    ...pickRealExports("v8", "DefaultDeserializer DefaultSerializer deserialize serialize"),
    getHeapSpaceStatistics: () => [],
    getHeapStatistics: () => ({ ...emptyHeapStatistics(), ...HEAP }),
    startupSnapshot: { isBuildingSnapshot: () => false },
  }),
  // Hosts do not get the functions of `vm` that create contexts, since code in a new context would
  // see the real clock and real randomness.
  vm: () => pickRealExports("vm", "compileFunction isContext runInThisContext"),
  worker_threads: () => ({
    ...MAIN_THREAD,
    ...pickRealExports(
      "worker_threads",
      "isMarkedAsUntransferable markAsUncloneable markAsUntransferable receiveMessageOnPort",
    ),
    locks: createLocks(),
    BroadcastChannel,
    MessageChannel,
    MessagePort: Reflect.get(globalThis, "MessagePort"),
  }),
  // The real timer modules are already patched. Hosts get copies, so that a function that one host
  // replaces does not affect other hosts or later runs.
  timers: (incarnation) => ({ ...timers, promises: incarnation.extension(timerPromises) }),
  "timers/promises": (incarnation) => incarnation.extension(timerPromises),
  net: netModule,
  tls: tlsModule,
  http: httpModule,
  https: httpsModule,
  http2: http2Module,
  dgram: dgramModule,
  dns: dnsModule,
  "dns/promises": dnsPromisesModule,
};

/** A host always appears to be the main thread, even if the search runs in a worker thread. */
const MAIN_THREAD = {
  isInternalThread: false,
  isMainThread: true,
  parentPort: null,
  resourceLimits: Object.freeze({}),
  threadId: 0,
  threadName: "",
  workerData: null,
};
/** The sizes of a host's heap, which metrics and health checks read, in bytes. */
const HEAP = { used_heap_size: 2 ** 24, total_heap_size: 2 ** 25, heap_size_limit: 2 ** 31 };
const emptyHeapStatistics = (): object =>
  Object.fromEntries(Object.keys(v8.getHeapStatistics()).map((name) => [name, 0]));
const CLUSTER = { isMaster: true, isPrimary: true, isWorker: false, worker: undefined };

const NAMES = new Map<string, string>();
for (const name of ["process", ...PURE, ...REFUSED, ...Object.keys({ ...UNLOADED, ...FACADES })])
  NAMES.set(name, name).set(`node:${name}`, name);

/**
 * The canonical name of a built-in module, such as `fs` for `node:fs`; null for other specifiers.
 */
export const builtinName = (specifier: string): string | null => NAMES.get(specifier) ?? null;

const standInAdders = new Map<string, (facade: object) => object>();

const namespaceFactories = new Map<string, ReturnType<typeof compileNamespaceFactory>>();

/** Builds the namespace object that `import * as` gives for a built-in module's `exports`. */
export const namespaceOf = (name: string, exports: unknown, { run }: Incarnation): Namespace =>
  namespaceFactories.get(name)!(exports, PURE.includes(name) ? null : run);

export const createBuiltin = (name: string, incarnation: Incarnation, loader: Loader): unknown => {
  const exports = exportsOf(name, incarnation, loader);
  if (!namespaceFactories.has(name)) namespaceFactories.set(name, compileNamespaceFactory(exports));
  return exports;
};

const exportsOf = (name: string, incarnation: Incarnation, loader: Loader): object => {
  if (name === "process") return processOf(incarnation);

  const exportNames = UNLOADED[name];
  if (exportNames !== undefined) {
    const standIns = refusingModule(`node:${name.replace("node:", "")}`, exportNames);
    // Packages call `inspector.url` to find out whether a debugger is attached.
    return name.startsWith("inspector") ? { ...standIns, url: () => undefined } : standIns;
  }

  const create = FACADES[name];
  if (create === undefined && PURE.includes(name)) {
    recordBuiltIn(`node:${name}`, realModule(name));
    return realModule(name);
  }

  const facade = create?.(incarnation, loader) ?? {};
  if (name === "fs" || name === "dns")
    Object.defineProperty(facade, "promises", {
      get: () => loader.builtin(`${name}/promises`),
      enumerable: true,
      configurable: true,
    });

  const createAdder = () =>
    within(null, () => createStandInAdder(`node:${name}`, realModule(name), facade));
  return standInAdders.getOrInsertComputed(name, createAdder)(facade);
};
