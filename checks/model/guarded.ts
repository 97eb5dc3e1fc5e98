/**
 * Detects misspelt names that functions of the model read from parameters, nodes or context. Such a
 * read gives undefined, and comparisons with it silently fail. It is noted for the report and does
 * not throw, since functions that several models share may read names that only some of them have.
 */
import { misspelt } from "../base/names.ts";
import { placeOfThrow } from "../base/host/stack.ts";

/** Misspelt reads of each instance, by the prototype of its parameters. */
const notes = new WeakMap<object, Set<string>>();
/**
 * The prototype of all contexts of an instance. One shared prototype keeps property access
 * monomorphic.
 */
const ofContexts = new WeakMap<Set<string>, object>();

/** Misspelt reads so far, in all functions of the instance with these parameters. */
export const misreadBeside = (parameters: object): Set<string> =>
  notes.get(Object.getPrototypeOf(parameters) as object) ?? new Set();

/**
 * Gives parameters a prototype that notes misspelt names. Reads of own properties cost nothing
 * extra, since only a missing name reaches the prototype.
 * @param absent names that may be read although they are absent.
 */
export const guardedParameters = <T extends object>(
  parameters: T,
  absent: readonly string[],
): T => {
  const misread = new Set<string>();
  const guard = guardOf("parameters", absent, misread);
  notes.set(guard, misread);
  return Object.setPrototypeOf(parameters, guard) as T;
};

/** `guardedParameters` for the record of nodes by role. */
export const guardedNodes = <T extends object>(nodes: T, parameters: object): T =>
  Object.setPrototypeOf(nodes, guardOf("nodes", [], misreadBeside(parameters))) as T;

/**
 * `guardedParameters` for a context. Names that only some contexts have may be read in all of them.
 */
export const guardedContext = <T extends object>(context: T): T => {
  const misread = misreadBeside((context as { parameters?: unknown }).parameters ?? {});
  const known = ofContexts.get(misread);
  const guard = known ?? guardOf("context", ["self", "peers", "up", "inboxEmpty"], misread);
  ofContexts.set(misread, guard);
  return Object.setPrototypeOf(context, guard) as T;
};

const guardOf = (what: string, absent: readonly string[], misread: Set<string>): object => {
  /** Names that need no further check. A rule may read the same one millions of times. */
  const settled = new Set<string | symbol>(absent);
  const get = (target: object, name: string | symbol, record: object): unknown => {
    if (settled.has(name)) return undefined;
    if (typeof name === "symbol" || name in target) return Reflect.get(target, name, record);
    const near = misspelt(name, Object.keys(record));
    if (near !== null && isLibrary(get)) return undefined;
    settled.add(name);
    if (near === null) return undefined;
    const place = placeOfThrow(new Error("read here"));
    const where = place === null ? "" : `${place}: `;
    misread.add(`${where}${what} has no ${name}; did you mean ${near}?`);
    return undefined;
  };
  return new Proxy({}, { get });
};

/** Whether the caller is a library: code that prints or compares objects probes them for names. */
const isLibrary = (called: (...given: never[]) => unknown): boolean => {
  const trace = { stack: "" };
  Error.captureStackTrace(trace, called);
  const [, caller = ""] = trace.stack.split("\n");
  return /\(node:|[\\/]node_modules[\\/]/.test(caller);
};
