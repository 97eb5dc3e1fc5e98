/**
 * Finds code that hosts run although the simulator has not loaded it. All hosts and incarnations
 * share such a module, so a lock or a cache in it would hide a race, or survive a crash.
 */
import { closedOver } from "../../base/host/closures.ts";
import { locateRules } from "../../base/host/host.ts";
import { fileShownAs, shownPath } from "../../base/host/paths.ts";
import { isOurs } from "../../base/host/stack.ts";
import { contractOf } from "../consensus/consensus.ts";
import type { WorldAssumption } from "../kernel/caveats.ts";
import { wasPatched } from "../kernel/patch.ts";
import type { Machine, Run } from "../kernel/interfaces.ts";
import { hasLoaded } from "../modules/registry.ts";
import { filesIn } from "../kernel/places.ts";
import type { World } from "../world/world.ts";
import type { RunResult } from "./play.ts";

/**
 * Finds code that hosts run outside the simulator's control, and returns a caveat for the verdict
 * in each case:
 * - A module that was not loaded with `host.import` is shared by all hosts, so it is assumed to
 *   keep no state. The world's own file is exempt, since it is meant to be shared.
 * - A reference to a built-in function that was taken before the simulator patched it calls the
 *   real function. That function is assumed to need no simulation.
 */
export const sharedCodeAssumptions = (
  world: World,
  { run, stage }: RunResult,
): readonly WorldAssumption[] => {
  const files = filesOnStacks(run, new Set(stage.servers.map(({ machine }) => machine)));
  const unpatched: string[] = [];
  const callees = calleesIn([...stage.mains].join(), world.setup);
  const start = contractOf(world)?.start;
  if (start !== undefined)
    for (const entry of calleesIn(String(start), start)) callees.set(...entry);

  // `callees` is a worklist. If a function is defined in the world's own file, the functions that
  // it calls are appended, and this loop visits them too.
  for (const [callee, name] of callees) {
    const shown = locateRules([callee])[0]?.replace(/:\d+$/, "");
    const file = shown === undefined ? null : fileShownAs(shown);
    if (wasPatched(callee)) unpatched.push(name);
    else if (file === world.file)
      for (const entry of calleesIn(String(callee), callee)) callees.set(...entry);
    else if (file !== null && !isOurs(file) && !ASSERTION_LIBRARY.test(file)) files.add(file);
  }
  files.delete(world.file);

  const modules = new Set([...files].map((file) => PACKAGE.exec(file)?.[1] ?? shownPath(file)));
  return [
    ...[...modules].map((name) => ({ kind: "shared-module", name }) as const),
    ...unpatched.map((name) => ({ kind: "unpatched-function", name }) as const),
  ];
};

const ASSERTION_LIBRARY = /\/node_modules\/(?:@?vitest|@?jest|chai|expect)\b/;
const PACKAGE = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/;

/**
 * Only this many log entries are searched for shared modules. Formatting a stack trace takes about
 * as long as a step, and the first steps show most modules.
 */
const MAX_ENTRIES = 300;

/**
 * The files that appear in the stack traces of a host's events, although the host has not loaded
 * them with `host.import`.
 * @param servers the machines of real servers, which are skipped: their drivers are shared by
 * design.
 */
const filesOnStacks = ({ log, machines }: Run, servers: ReadonlySet<Machine>): Set<string> => {
  const entries = log?.entries.slice(0, MAX_ENTRIES) ?? [];
  const files = new Set<string>();
  for (const { origin } of entries) {
    const host = entries[origin?.cause ?? -1]?.host;
    const machine = machines.get(host?.toLowerCase() ?? "");
    if (origin === null || !machine?.main || machine.incarnation === null || servers.has(machine))
      continue;

    for (const file of filesIn(origin.stack))
      if (file.startsWith("/") && !isOurs(file) && !hasLoaded(machine.incarnation, file))
        files.add(file);
  }
  return files;
};

/**
 * Matches a call in source text: `f(`, `module.f(`, or the compiled form `(0, module.f)(`. It skips
 * `f(host, ...)`: a function that takes the simulator's `host` is test setup, and not code under
 * test.
 */
const CALL = /(?<![\w$.]|new )([\w$]+)(?:\.([\w$]+))?\)?\((?!host\b)/g;

/**
 * Finds the functions that the source text `code` calls, by looking their names up in the closure
 * of `scope`. This reveals synchronous functions, which schedule no event and so appear in no stack
 * trace of the log.
 */
const calleesIn = (code: string, scope: Function): Map<Function, string> => {
  const calls = [...code.matchAll(CALL)];
  const variables = closedOver(scope, new Set(calls.map(([, name]) => name!)));

  const callees = new Map<Function, string>();
  for (const [, name, member] of calls) {
    // esbuild wraps functions in a call of `__name`, which is none of the user's code.
    if (name === "__name") continue;
    const value = variables.get(name!);
    const callee = member === undefined ? value : exportOf(Object(value), member);
    if (typeof callee === "function") callees.set(callee, member ?? name!);
  }
  return callees;
};

/**
 * Reads a property without running the user's getters. Getters of a module do run, since compilers
 * implement exports with them.
 */
const exportOf = (owner: Record<PropertyKey, unknown>, name: string): unknown => {
  const isModule = ["__esModule", Symbol.toStringTag].some((key) => Object.hasOwn(owner, key));
  return isModule ? owner[name] : Object.getOwnPropertyDescriptor(owner, name)?.value;
};
