/**
 * Finds code that hosts run although the simulator has not loaded it. All hosts and incarnations
 * share such a module, so a lock or a cache in it would hide a race, or survive a crash.
 */
import { closedOver } from "../../base/host/closures.ts";
import { locateRules } from "../../base/host/host.ts";
import { fileShownAs, shownPath } from "../../base/host/paths.ts";
import { isOurs } from "../../base/host/stack.ts";
import { wasPatched } from "../kernel/patch.ts";
import type { Machine, Run } from "../kernel/run.ts";
import { hasLoaded } from "../modules/registry.ts";
import { filesIn } from "../trace/places.ts";
import type { World } from "../world/world.ts";
import type { RunResult } from "./play.ts";

/** The assumptions that a traced run needs. The world's own file is meant to be shared. */
export const assumptionsAbout = (world: World, { run, stage }: RunResult): readonly string[] => {
  const files = filesOnStacks(run, new Set(stage.servers.map(({ machine }) => machine)));
  const early: string[] = [];
  const callees = calleesIn([...stage.mains].join(), world.setup);
  // The loop also visits the entries that it adds.
  for (const [callee, name] of callees) {
    const shown = locateRules([callee])[0]?.replace(/:\d+$/, "");
    const file = shown === undefined ? null : fileShownAs(shown);
    if (wasPatched(callee)) early.push(name);
    else if (file === world.file)
      for (const entry of calleesIn(String(callee), callee)) callees.set(...entry);
    else if (file !== null && !isOurs(file) && !ASSERTS.test(file)) files.add(file);
  }
  files.delete(world.file);
  const modules = new Set([...files].map((file) => PACKAGE.exec(file)?.[1] ?? shownPath(file)));
  return [
    ...[...modules].map(
      (name) => `${name} keeps no state: hosts share it, since it was not loaded with host.import`,
    ),
    ...early.map((name) => `${name} needs no simulation: it was taken before the search began`),
  ];
};

const ASSERTS = /\/node_modules\/(?:@?vitest|@?jest|chai|expect)\b/;
const PACKAGE = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/;

/** Formatting a stack trace takes about as long as a step, and the first steps show most modules. */
const MAX_ENTRIES = 300;

/** @param servers the machines of real servers, whose drivers are meant to be outside. */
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
 * `f(`, `module.f(`, or `(0, module.f)(` as compilers write an imported function. One that takes
 * the host is a part of the world.
 */
const CALL = /(?<![\w$.]|new )([\w$]+)(?:\.([\w$]+))?\)?\((?!host\b)/g;

/**
 * The functions of a scope that some code calls, each with its name. A synchronous one starts no
 * event, so no stack trace shows it.
 */
const calleesIn = (code: string, scope: Function): Map<Function, string> => {
  const calls = [...code.matchAll(CALL)];
  const variables = closedOver(scope, new Set(calls.map(([, name]) => name!)));
  const callees = new Map<Function, string>();
  for (const [, name, member] of calls) {
    const value = variables.get(name!);
    const callee = member === undefined ? value : exportOf(Object(value), member);
    if (typeof callee === "function") callees.set(callee, member ?? name!);
  }
  return callees;
};

/** Runs no getter, except those with which compilers make the exports of a module. */
const exportOf = (owner: Record<PropertyKey, unknown>, name: string): unknown => {
  const isModule = ["__esModule", Symbol.toStringTag].some((key) => Object.hasOwn(owner, key));
  return isModule ? owner[name] : Object.getOwnPropertyDescriptor(owner, name)?.value;
};
