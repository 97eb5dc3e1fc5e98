/**
 * Finds code that hosts run although the simulator has not loaded it. All hosts and incarnations
 * share such a module, so a lock or a cache in it would hide a race, or survive a crash.
 */
import { types } from "node:util";
import { closedOver } from "../../base/host/closures.ts";
import { locateRules } from "../../base/host/host.ts";
import { fileShownAs, shownPath } from "../../base/host/paths.ts";
import { isOurs } from "../../base/host/stack.ts";
import { orNull } from "../../base/values.ts";
import { contractOf } from "../consensus/consensus.ts";
import type { WorldAssumption } from "../kernel/caveats.ts";
import { wasPatched } from "../kernel/patch.ts";
import type { Machine, Run } from "../kernel/interfaces.ts";
import { hasLoaded } from "../modules/registry.ts";
import { filesIn } from "../kernel/places.ts";
import type { World } from "../world/world.ts";
import { statefulModulesOf } from "./module-state.ts";
import type { RunResult } from "./play.ts";

interface SharedInstance {
  readonly file: string;
  readonly hosts: Set<string>;
}

/** How a function is named where it is used, and the object with state on which it is called. */
interface Use {
  readonly name: string;
  readonly instance?: object;
}

export interface SharedCode {
  readonly worldFile: string;
  /** The hosts that use each file without having loaded it with `host.import`. */
  readonly users: ReadonlyMap<string, ReadonlySet<string>>;
  /** For each object with state whose methods hosts call: the file of its code, and those hosts. */
  readonly instances: readonly SharedInstance[];
  /** The built-in functions that were taken before the simulator patched them, and so are real. */
  readonly unpatched: ReadonlySet<string>;
}

/** Finds the code that the hosts of a traced run use outside the simulator's control. */
export const sharedCodeIn = (world: World, { run, stage }: RunResult): SharedCode => {
  const users = new Map<string, Set<string>>();
  const instances = new Map<object, SharedInstance>();
  const unpatched = new Set<string>();
  const use = (file: string, host: string) =>
    users.getOrInsertComputed(file, () => new Set()).add(host);

  const servers = new Set(stage.servers.map(({ machine }) => machine));
  for (const [file, host] of filesOnStacks(run, servers)) use(file, host);

  const start = contractOf(world)?.start;
  const nodes = start
    ? (stage.consensus?.nodes ?? []).map(({ name }) => [name, start] as const)
    : [];
  for (const [host, main] of [...stage.mains, ...nodes]) {
    // `callees` is a worklist. If a function is defined in the world's own file, the functions that
    // it names are appended, and this loop visits them too.
    const callees = new Map<Function, Use>([[main, { name: host }]]);
    for (const [callee, { name, instance }] of callees) {
      const shown = locateRules([callee])[0]?.replace(/:\d+$/, "");
      const file = shown === undefined ? null : fileShownAs(shown);
      if (wasPatched(callee)) unpatched.add(name);
      else if (file !== null && isTest(file, world.file))
        for (const entry of calleesOf(callee)) callees.set(...entry);
      else if (file !== null) {
        use(file, host);
        if (instance)
          instances
            .getOrInsertComputed(instance, () => ({ file, hosts: new Set<string>() }))
            .hosts.add(host);
      }
    }
  }
  return { worldFile: world.file, users, instances: [...instances.values()], unpatched };
};

/**
 * The caveats about shared code. A module matters only if it may keep state, and if two processes
 * use it. State that leaks from one run into the next is found by the check of determinism.
 * @param restarted the hosts that had more than one process in some run.
 */
export const sharedCodeAssumptions = (
  { worldFile, users, instances, unpatched }: SharedCode,
  restarted: ReadonlySet<string>,
): readonly WorldAssumption[] => {
  const isExempt = (file: string): boolean =>
    isTest(file, worldFile) || isOurs(file) || ASSERTION_LIBRARY.test(file);
  const isShared = (hosts: readonly string[]): boolean =>
    new Set(hosts).size > 1 || hosts.some((host) => restarted.has(host));

  // Hosts that use different files may still meet in a module that both files import.
  const used = [...users].filter(([file]) => !isExempt(file));
  const uses = isShared(used.flatMap(([, hosts]) => [...hosts]))
    ? used.flatMap(([entry, hosts]) =>
        statefulModulesOf(entry, isExempt).map((file) => ({ file, hosts: [...hosts] })),
      )
    : [];
  const stateful = [...Map.groupBy(uses, ({ file }) => file)]
    .filter(([, group]) => isShared(group.flatMap(({ hosts }) => hosts)))
    .map(([file]) => file);
  for (const { file, hosts } of instances)
    if (!isExempt(file) && isShared([...hosts])) stateful.push(file);

  const modules = new Set(stateful.map((file) => PACKAGE.exec(file)?.[1] ?? shownPath(file)));
  return [
    ...(modules.size > 0 ? [{ kind: "shared-module", names: [...modules] } as const] : []),
    ...[...unpatched].map((name) => ({ kind: "unpatched-function", name }) as const),
  ];
};

/** Whether a file defines a world or a test, whose variables are meant to be shared. */
const isTest = (file: string, worldFile: string): boolean =>
  file === worldFile || /\.(?:test|spec|world)\.\w+$/.test(file);

const ASSERTION_LIBRARY = /\/node_modules\/(?:@?vitest|@?jest|chai|expect)\b/;
const PACKAGE = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/;

/**
 * Only this many log entries are searched for shared modules. Formatting a stack trace takes about
 * as long as a step, and the first steps show most modules.
 */
const MAX_ENTRIES = 300;

/**
 * The files that appear in the stack traces of a host's events, although the host has not loaded
 * them with `host.import`, each with that host.
 * @param servers the machines of real servers, which are skipped: their drivers are shared by
 * design.
 */
const filesOnStacks = (
  { log, machines }: Run,
  servers: ReadonlySet<Machine>,
): [string, string][] => {
  const entries = log?.entries.slice(0, MAX_ENTRIES) ?? [];
  const files: [string, string][] = [];
  for (const { origin } of entries) {
    const host = entries[origin?.cause ?? -1]?.host;
    const machine = machines.get(host?.toLowerCase() ?? "");
    if (origin === null || !machine?.main || machine.incarnation === null || servers.has(machine))
      continue;

    for (const file of filesIn(origin.stack))
      if (file.startsWith("/") && !isOurs(file) && !hasLoaded(machine.incarnation, file))
        files.push([file, machine.name]);
  }
  return files;
};

/** Matches a variable in source text, with its first member: `f`, or `module.f`. */
const REFERENCE = /(?<![\w$.])([\w$]+)(?:\.([\w$]+))?/g;
const ASSIGNMENT = /(?<![\w$.])([\w$]+)\s*=(?![=>])/g;

/**
 * Finds the functions and classes that a function names, by looking the names up in its closure.
 * This reveals synchronous functions, which schedule no event and so appear in no stack trace of
 * the log.
 */
const calleesOf = (caller: Function): Map<Function, Use> => {
  const source = sourceOf(caller);
  const references = [...source.matchAll(REFERENCE)];
  const assigned = new Set([...source.matchAll(ASSIGNMENT)].map(([, name]) => name));
  const variables = closedOver(caller, new Set(references.map(([, name]) => name!)));

  const callees = new Map<Function, Use>();
  for (const [, name, member] of references) {
    // esbuild wraps functions in a call of `__name`, which is none of the user's code.
    if (name === "__name") continue;
    const value = variables.get(name!);
    const callee = member === undefined ? value : memberOf(Object(value), member);
    if (typeof callee !== "function") continue;
    // A host that assigns the variable has an instance of its own.
    const isShared = !assigned.has(name) && callee !== value && usesStateOf(value, callee);
    callees.set(callee, { name: member ?? name!, ...(isShared && { instance: value }) });
  }
  return callees;
};

const sourceOf = (callable: Function): string => Function.prototype.toString.call(callable);

/** Whether a method may use the fields of its object. */
const usesStateOf = (owner: unknown, method: Function): owner is object => {
  if (typeof owner !== "object" || owner === null || types.isProxy(owner)) return false;
  const source = sourceOf(method);
  return /\bthis\.#/.test(source) || (/\bthis\b/.test(source) && Object.keys(owner).length > 0);
};

/**
 * Reads a property or a method without running the user's getters and proxies. Getters of a module
 * do run, since compilers implement exports with them.
 */
const memberOf = (owner: Record<PropertyKey, unknown> | null, name: string): unknown => {
  if (owner === null) return undefined;
  const isModule = ["__esModule", Symbol.toStringTag].some((key) => Object.hasOwn(owner, key));
  if (isModule) return orNull(() => owner[name]);
  if (types.isProxy(owner)) return undefined;
  const own = Object.getOwnPropertyDescriptor(owner, name);
  return own === undefined ? memberOf(Object.getPrototypeOf(owner), name) : own.value;
};
