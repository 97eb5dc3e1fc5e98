/**
 * Loads the package undici, from which Node builds its `fetch`, as a built-in module of the hosts.
 *
 * To evaluate all its files in each simulated process would cost more than a small run. So, as with
 * `node:http`, all processes share the code, and their state lives in their own objects. Most files
 * are evaluated once, and get sockets and timers that belong to whichever process calls them. Only
 * the few files that keep state in their variables are evaluated for each process.
 *
 * The version of undici is exact, since another may take other steps, and so break replay tokens.
 */
import { readFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, join, posix } from "node:path";
import { compileFunction } from "node:vm";
import { cached } from "../../../base/collections.ts";
import { currentIncarnation } from "../../kernel/context.ts";
import type { Incarnation, Run } from "../../kernel/interfaces.ts";
import { createHostGlobals } from "../host-globals.ts";
import { outsideSimulation } from "../outside.ts";
import { SIMULATED_MODULES, simulatedProcess } from "./platform.ts";
import { fastTimers, setIdleTimeout } from "./timers.ts";

/** The files with state: the global dispatcher and origin, random masks, and warnings given. */
const PER_PROCESS = /(?:^|\/)global\.js$|^lib\/web\/(?:eventsource\/|websocket\/(?!events))/;
/** Finds where a shared file notes that it has given a warning. `emitWarning` notes that instead. */
const WARNING_FLAG = /\b\w+Warning = true\b/g;

const TIMERS = "lib/util/timers.js";
const WEBIDL = "lib/web/webidl/index.js";
const HTTP1_CLIENT = "lib/dispatcher/client-h1.js";

type Modules = Map<string, { exports: unknown }>;

const requireReal = createRequire(import.meta.url);
const sharedModules: Modules = new Map();
const createProcessModules = (): Modules => new Map();

/** The variables that a file gets besides those of CommonJS. */
const scopeOf = (file: string, owner: Incarnation | null): Record<string, unknown> => ({
  process: simulatedProcess,
  // Node's own build defines this variable, which selects the parser and the user agent.
  esbuildDetection: 1,
  ...(PER_PROCESS.test(file) && { globalThis: owner?.extension(createHostGlobals) }),
  ...(file === HTTP1_CLIENT && { setTimeout: setIdleTimeout }),
});

/** Stack traces name a file as Node names its own, so that a trace never points to it. */
const compile = cached((file: string): Function =>
  outsideSimulation(() => {
    const text = readFileSync(join(dirname(requireReal.resolve("undici")), file), "utf8");
    const parameters = ["exports", "require", "module", ...Object.keys(scopeOf(file, null))];
    const filename = `node:internal/deps/undici/${file}`;
    return compileFunction(text.replaceAll(WARNING_FLAG, ""), parameters, { filename });
  }),
);

const builtinNamed = cached((specifier: string): unknown => {
  const name = specifier.replace("node:", "");
  return SIMULATED_MODULES[name] ?? outsideSimulation(() => process.getBuiltinModule(specifier));
});

const resolverOf = cached((importer: string) =>
  cached((specifier: string): string => {
    const path = posix.join(posix.dirname(importer), specifier);
    const root = dirname(outsideSimulation(() => requireReal.resolve("undici")));
    const found = outsideSimulation(() => requireReal.resolve(join(root, path)));
    return found.slice(root.length + 1).replaceAll("\\", "/");
  }),
);

/** What a shared file gets for a file with state: functions that call those of the running process. */
const forwarderTo = (file: string): object =>
  new Proxy(
    {},
    {
      get:
        (_, name) =>
        (...args: unknown[]): unknown =>
          Reflect.get(Object(undiciFile(file, currentIncarnation())), name)(...args),
    },
  );

/**
 * The classes of a process register their brand checks in `webidl`. In the shared tables, those of one
 * process would replace those of another, so each gets tables that inherit from them.
 */
const createProcessWebidl = (): object => {
  const { webidl } = undiciFile(WEBIDL, null) as { webidl: { is: object; converters: object } };
  const { is, converters } = webidl;
  return { webidl: { ...webidl, is: Object.create(is), converters: Object.create(converters) } };
};

const evaluate = (file: string, modules: Modules, owner: Incarnation | null): unknown => {
  const require = (specifier: string): unknown =>
    isBuiltin(specifier) ? builtinNamed(specifier) : undiciFile(resolverOf(file)(specifier), owner);
  const module = { exports: {} };
  modules.set(file, module);
  compile(file)(module.exports, require, module, ...Object.values(scopeOf(file, owner)));
  return module.exports;
};

/**
 * The exports of a file of undici, given by its path in the package.
 * @param owner the process that needs them; null if shared code does.
 */
export const undiciFile = (file: string, owner: Incarnation | null): unknown => {
  if (file === TIMERS) return fastTimers;
  if (file === WEBIDL && owner !== null) return owner.extension(createProcessWebidl);
  if (!PER_PROCESS.test(file))
    return (
      sharedModules.get(file)?.exports ??
      outsideSimulation(() => evaluate(file, sharedModules, null))
    );
  if (owner === null) return forwarderTo(file);

  const modules = owner.extension(createProcessModules);
  return modules.get(file)?.exports ?? evaluate(file, modules, owner);
};

/**
 * Frees the memory that the HTTP parsers of a finished run hold in the shared WebAssembly instance.
 * If the watchdog has interrupted a step, perhaps within a parser, it drops all shared files instead.
 */
export const releaseParsers = (run: Run, sockets: Iterable<object>): void => {
  if (run.uncaught?.isEndlessStep || run.problem?.isEndlessStep) return sharedModules.clear();
  const { kParser } = undiciFile("lib/core/symbols.js", null) as { kParser: symbol };
  for (const socket of sockets) Reflect.get(socket, kParser)?.destroy();
};
