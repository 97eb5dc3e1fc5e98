/**
 * Detects misspelt field names that a model reads from its parameters, nodes or context, such as
 * `parameters.balots`. Such a read yields undefined, so comparisons fail silently. The read does
 * not throw, so a violation is still reported, but a pass becomes an error.
 */
import { throwLocation } from "../base/host/host.ts";
import { misspelt, nearestOf } from "../base/names.ts";
import { listed } from "../base/text.ts";
import { isHiddenField } from "../results/hidden-fields.ts";
import { type ModelWarning, modelWarning, modelWarningText } from "../results/warnings.ts";

/**
 * The misspelt field names that each model instance has read. The key is the Proxy prototype that
 * `guardedParameters` gives the instance's parameters, which copies of the parameters share.
 */
const readsByPrototype = new WeakMap<object, Set<string>>();
/**
 * Caches, for each model instance, the Proxy that detects misspelt fields of a rule's context
 * argument. The key is the instance's set of misspelt names. All contexts of the instance have this
 * one Proxy as their prototype, which keeps property access fast in V8.
 */
const contextPrototypes = new WeakMap<Set<string>, object>();

/** The misspelt field accesses recorded so far for the model instance with these parameters. */
export const misspeltReadsOf = (parameters: object): Set<string> =>
  readsByPrototype.get(Object.getPrototypeOf(parameters) as object) ?? new Set();

/** Returns the misspelt reads as warnings. The reads are kept as texts, as checkpoints store them. */
export const misspeltReadWarningsOf = (parameters: object): readonly ModelWarning[] =>
  Array.from(misspeltReadsOf(parameters), (whole) => {
    const at = whole.lastIndexOf("; ");
    return { kind: "misspelt-read", text: whole.slice(0, at), remedy: whole.slice(at) };
  });

/**
 * Gives the parameters a Proxy prototype that records misspelt names. Reads of own properties cost
 * nothing extra, since only a missing name reaches the prototype.
 * @param optionalNames the names that may be missing, and are read without a warning.
 */
export const guardedParameters = <T extends object>(
  parameters: T,
  optionalNames: readonly string[],
): T => {
  const misspeltReads = new Set<string>();
  const guard = guardPrototypeOf("parameters", optionalNames, misspeltReads);
  readsByPrototype.set(guard, misspeltReads);
  return Object.setPrototypeOf(parameters, guard) as T;
};

/**
 * Makes `nodes`, which maps each role to its nodes, record a warning when a model reads a misspelt
 * role, such as `nodes.sever`.
 */
export const guardedNodes = <T extends object>(nodes: T, parameters: object): T =>
  Object.setPrototypeOf(nodes, guardPrototypeOf("nodes", [], misspeltReadsOf(parameters))) as T;

/**
 * Makes a context that is passed to model code record a warning for each missing field that is
 * read. Unlike parameters and roles, its fields are the same in all models.
 */
export const guardedContext = <T extends object>(context: T): T =>
  Object.setPrototypeOf(context, guardOfContext(context)) as T;

/** Returns the prototype that `guardedContext` sets. It is faster to create an object with it. */
export const guardOfContext = (context: object): object => {
  const misspeltReads = misspeltReadsOf((context as { parameters?: unknown }).parameters ?? {});
  const known = contextPrototypes.get(misspeltReads);
  if (known !== undefined) return known;

  const guard = guardPrototypeOf("context", PROBED_NAMES, misspeltReads, contextHint);
  contextPrototypes.set(misspeltReads, guard);
  return guard;
};

/** The names that JavaScript itself looks for, in promises and in `JSON.stringify`. */
const PROBED_NAMES = ["then", "toJSON"];

const COMMON_FIELDS = ["nodes", "everyone", "quorum", "parameters"];
/** The fields that only some contexts have, and which these are. */
const SPECIAL_FIELDS = [
  { names: ["self", "peers"], owners: "functions of a node" },
  { names: ["up", "inboxEmpty", "timely"], owners: "observations of a node" },
  { names: ["before", "after", "tag", "outcome"], owners: "recorders" },
];

/** Says what to do about a missing name; null if reading it may be intended. */
type Hint = (name: string, present: readonly string[]) => string | null;

const typoHint: Hint = (name, present) => {
  const suggestion = misspelt(name, present);
  return suggestion === null ? null : `did you mean ${suggestion}?`;
};

const contextHint: Hint = (name, present) => {
  // The checker looks for its hidden fields in any record that it prints.
  if (isHiddenField(name)) return null;

  const special = SPECIAL_FIELDS.find(({ names }) => names.includes(name));
  if (special !== undefined) return `only ${special.owners} get it`;

  const all = [...COMMON_FIELDS, ...SPECIAL_FIELDS.flatMap(({ names }) => names)];
  const fields = all.filter((field) => present.includes(field));
  const suggestion = nearestOf(name, fields);
  return suggestion === null ? `it has ${listed(fields)}` : `did you mean ${suggestion}?`;
};

const guardPrototypeOf = (
  objectName: string,
  optionalNames: readonly string[],
  misspeltReads: Set<string>,
  hintFor: Hint = typoHint,
): object => {
  /**
   * Absent fields that are optional, or were already checked for a typo. A rule may read such a
   * field millions of times, so the check must not repeat.
   */
  const checkedNames = new Set<string | symbol>(optionalNames);
  const get = (target: object, name: string | symbol, record: object): unknown => {
    if (checkedNames.has(name)) return undefined;
    if (typeof name === "symbol" || name in target) return Reflect.get(target, name, record);

    const present = Object.keys(record);
    const hint = hintFor(name, present);
    const isProbe = hint !== null && isCalledByLibrary(get);
    // If a library reads a name that looks like a typo, the name is not marked as checked, so that
    // the model still gets a warning if it reads the same name.
    if (!isProbe || misspelt(name, present) === null) checkedNames.add(name);
    if (hint === null || isProbe) return undefined;

    const place = throwLocation(new Error("read here"));
    misspeltReads.add(
      modelWarningText({ ...modelWarning("misspelt-read", objectName, name, hint), place }),
    );
    return undefined;
  };
  return new Proxy({}, { get });
};

/** Whether the caller is library code, which probes objects for names to print or compare them. */
const isCalledByLibrary = (callee: (...args: never[]) => unknown): boolean => {
  const trace = { stack: "" };
  Error.captureStackTrace(trace, callee);
  const [, caller = ""] = trace.stack.split("\n");
  return /\(node:|[\\/]node_modules[\\/]/.test(caller);
};
