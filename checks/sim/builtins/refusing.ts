/** Replaces the functions of Node that are not simulated, so that calling them is reported. */
import { readFileSync } from "node:fs";
import { callersOf, isOurs, scriptPath } from "../../base/host/stack.ts";
import { orNull } from "../../base/values.ts";
import { currentIncarnation, within } from "../kernel/context.ts";
import { Refusal } from "../kernel/incarnation.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";

/** Whether the project whose `node_modules` holds a file lists a package as its own dependency. */
const isDirectDependency = (name: string, file: string): boolean => {
  const path = file.replace(/\/node_modules\/.*/, "/package.json");
  const manifest = within(null, () => orNull(() => JSON.parse(readFileSync(path, "utf8"))));
  return name in { ...manifest?.dependencies, ...manifest?.devDependencies };
};

/**
 * The name of the package whose code has called the simulator; null if the user's code has. Users
 * know `sharp`, but not its helpers, so this is the innermost package that the project depends on
 * directly, or else the outermost.
 */
export const callingPackage = (): string | null => {
  let outermost: string | null = null;
  for (const file of (callersOf(60) ?? []).map(scriptPath)) {
    if (file.startsWith("node:") || isOurs(file)) continue;
    const name = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1];
    if (name === undefined) break;
    if (isDirectDependency(name, file)) return name;
    outermost = name;
  }
  return outermost;
};

/**
 * Words the option `replace` that gets a host past a refusal. It names the calling package, so call
 * it while the refused call is on the stack.
 * @param module what to replace if the user's own code has made the call.
 * @param member the refused export, if the module is a built-in.
 */
export const replacementAdvice = (module: string, member?: string): string => {
  const caller = callingPackage();
  const advice = "to do without it, give the host the option";
  if (member === undefined) return `${advice} replace: { "${caller ?? module}": {} }`;

  const option = `replace: { "${module}": { ${member}: function () {} } }`;
  return `${advice} ${option}${caller === null ? "" : `, or replace: { "${caller}": {} }`}`;
};

/**
 * Extends the error message for an unsupported feature with the advice to stub the calling package
 * or file by the option `replace`.
 * @param isReplaceable whether the host has imported a file, other than as its entry.
 */
export const withReplacementAdvice = (
  message: string,
  isReplaceable: (file: string) => boolean,
): string => {
  const caller = callingPackage() ?? callersOf(60)?.map(scriptPath).find(isReplaceable);
  const advice =
    caller === undefined
      ? 'to do without the module that needs it, give the host the option replace: { "its name or path": {} }'
      : replacementAdvice(caller);
  return `${message}${message.includes(": ") ? "; or, " : ": "}${advice}`;
};

/**
 * Creates a function that ends the search with "NAME is not simulated" when a host calls it, with
 * or without `new`.
 */
export const refusingFunction = (name: string): (() => never) => {
  const standIn = function (): never {
    const [, module, member] = /^(process|node:[\w/]+)\.(\w+)$/.exec(name) ?? [];
    const advice = module === undefined ? "" : `: ${replacementAdvice(module, member)}`;
    const message = `${name} is not simulated${advice}`;
    currentIncarnation()?.refuse(module === undefined ? unsupportedFeature(message) : message);
    throw new Refusal(message);
  };
  return Object.defineProperty(standIn, "name", { value: name.slice(name.lastIndexOf(".") + 1) });
};
