/**
 * Builds the configuration of one trace validation: the model's instance, the names of nodes, the
 * search's bounds, and the mapping. A mapping is the user's translation from a program's own log
 * format to steps of the model.
 */
import { equal, type Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { callUser } from "../../base/host/host.ts";
import { withoutUndefined } from "../../base/values.ts";
import { refuseUnknownFields } from "../../model/faults/restarts.ts";
import { type Choice, type Instance, instanceOf, type Node } from "../../model/instance.ts";
import { refuseUnknown } from "../../model/validation/assertions.ts";
import type { LogMapping } from "../../results/log.ts";
import { REDUCTIONS } from "../../results/constants.ts";
import type { ValidateOptions, ValidateReport } from "../../results/validate-report.ts";
import { type LogHandler, type Handlers, handlersOf, selectHandlers } from "./handlers.ts";
import { type LogTime, logTimeOf } from "./times.ts";

export interface LogSetup {
  readonly instance: Instance;
  readonly mapping: LogMapping<unknown, object, object>;
  /**
   * Maps each name that the log may use for a node to the model's node id. Entries are added during
   * reading if the mapping has a `names` function.
   */
  readonly names: Map<string, string>;
  /** For each node, the events that its log may name. */
  readonly handlers: readonly Handlers[];
  /** For each node, the events that may happen without being logged. */
  readonly unlogged: readonly (readonly LogHandler[])[];
  readonly bounds: ValidateReport["bounds"];
  /** How timestamps convert to the model's time; null if the model has no time. */
  readonly time: LogTime | null;
  /** Whether the search keeps the order of all lines, even across nodes. */
  readonly isOrdered: boolean;
  /** Whether the lines come from the simulator, which knows their true order. */
  readonly isStamped: boolean;
}

export const logBoundsOf = (options: ValidateOptions): LogSetup["bounds"] => {
  const { mapping, window = 10_000 } = options;
  const { unlogged = mapping?.unlogged ?? [], maxUnlogged = mapping?.maxUnlogged ?? 3 } = options;
  return { window, unlogged, maxUnlogged };
};

/**
 * Prepares to validate logs against a model: instantiates the scenario without reductions, and
 * resolves node names, unlogged events and the unit of time. `options.mapping`, the user's
 * translation of log lines to steps, may also give such settings; a direct option overrides them.
 * @param isStamped whether the log lines come from the simulator, which knows their global order.
 * @throws UsageError for an unknown name, or a model in synchronous rounds.
 */
export const setupOf = (
  model: Model,
  scenario: string,
  options: ValidateOptions,
  isStamped: boolean,
): LogSetup => {
  const mapping = (options.mapping ?? {}) as LogSetup["mapping"];
  const declared = recentInstanceOf(model, {
    scenario,
    ...(options.bug !== undefined && { bug: options.bug }),
    parameters: {
      ...withoutUndefined(mapping.parameters ?? {}),
      ...withoutUndefined(options.parameters ?? {}),
    },
    without: REDUCTIONS,
  });
  const instance = withDurableOf(mapping, declared);
  if (instance.inRounds)
    throw new UsageError(`${model.name} runs in synchronous rounds, which logs cannot follow`);

  const bounds = logBoundsOf(options);
  const handlers = instance.nodes.map((node) => handlersOf(instance, node));
  const names = namesOf(instance, (options.nodes ?? mapping.nodes ?? []).map(String));
  const unlogged = selectHandlers(handlers, bounds.unlogged);
  const { unit = mapping.unit, jitter = mapping.jitter } = options;
  const time = logTimeOf(instance, { unit, jitter });
  // The global order of lines that the simulator records is enforced only for models with time.
  // Other models accept any interleaving in which each message is received after it was sent, so a
  // host may log a step after its sends. `logged-order.ts` checks their invariants in that order.
  const isOrdered = mapping.ordered === true || (isStamped && time !== null);
  return { instance, mapping, names, handlers, unlogged, bounds, time, isOrdered, isStamped };
};

/**
 * Applies the log mapping's `durable`, which lists the state fields that survive a restart.
 * @throws UsageError for an unknown role or field, or a role that already has durable fields.
 */
const withDurableOf = ({ durable = {} }: LogSetup["mapping"], instance: Instance): Instance => {
  const roles = instance.nodes.filter((node) => node.durable.length === 0).map(({ role }) => role);
  refuseUnknown("durable, roles without durable fields", Object.keys(withoutUndefined(durable)), [
    ...new Set(roles),
  ]);

  const nodes = instance.nodes.map((node) => {
    const fields = durable[node.role] ?? node.durable;
    refuseUnknownFields(node.role, node.shape, fields, {});
    return { ...node, durable: fields };
  });
  return { ...instance, nodes };
};

const recent = new WeakMap<Model, { readonly choice: Choice; readonly instance: Instance }>();

/**
 * Returns a model's instance, cached for the latest choice of scenario and parameters. The
 * simulator validates thousands of short logs, and building an instance takes longer than
 * validating one log.
 */
const recentInstanceOf = (model: Model, choice: Choice): Instance => {
  if (!equal(recent.get(model)?.choice, choice))
    recent.set(model, { choice, instance: instanceOf(model, choice) });
  return recent.get(model)!.instance;
};

const namesOf = ({ setting: { everyone } }: Instance, given: readonly string[]) => {
  if (given.length > everyone.length)
    throw new UsageError(`nodes: ${given.length} names, but the model has ${everyone.join(", ")}`);

  const names = new Map<string, string>(everyone.map((id) => [id, id]));
  given.forEach((name, index) => {
    if (given.indexOf(name) !== index) throw new UsageError(`nodes: ${name} is given twice`);
    if ((names.get(name) ?? everyone[index]) !== everyone[index])
      throw new UsageError(`nodes: ${name} is the model's name of another node`);
    names.set(name, everyone[index]!);
  });
  return names;
};

/**
 * Assigns a node name that appears in the log to a node of the model that has no such name yet. A
 * numeric name n gets the n-th node if possible.
 * @throws UsageError if no node is left.
 */
export const addName = ({ instance, names }: LogSetup, name: string): void => {
  if (names.has(name)) return;

  const { everyone } = instance.setting;
  const named = new Set([...names].flatMap(([other, id]) => (other === id ? [] : [id])));
  const id = [everyone[Number(name) - 1], ...everyone].find((node) => node && !named.has(node));
  if (id === undefined)
    throw new UsageError(`node ${name} is one too many: the model has ${everyone.length} nodes`);
  names.set(name, id);
};

/** Whether a node may receive messages without logging them. */
export const receivesUnlogged = ({ unlogged }: LogSetup, node: number): boolean =>
  unlogged[node]!.some(({ kind }) => kind === "message");

/** Returns the name that the log uses for a node; undefined if it uses the model's id. */
export const logNameOf = ({ names }: LogSetup, { id }: Node): string | undefined =>
  [...names].find(([name, other]) => other === id && name !== id)?.[0];

/**
 * Reads a log line's sequence number, timestamp or logical clock. It calls `mapping[name]` if the
 * user has defined that function, and otherwise reads `line[name]`. For a custom log format, this
 * fallback applies only to `seq`, since the other field names may mean something else there.
 */
export const linePartOf = (
  { mapping }: LogSetup,
  name: "seq" | "at" | "lamport" | "vector",
  line: unknown,
): unknown => {
  if (mapping[name] !== undefined)
    return callMapping(name, () => mapping[name]!(line)) ?? undefined;
  if (mapping.steps !== undefined && name !== "seq") return undefined;
  return (line as Record<string, unknown>)[name] ?? undefined;
};

/**
 * Calls a function of the mapping, the user's translation from log lines to steps of the model.
 * @throws UsageError that names the function, if the function throws.
 */
export const callMapping = <T>(name: string, call: () => T): T => {
  try {
    return callUser(call, { rule: `the mapping's ${name}` });
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const message = Error.isError(error) ? error.message : String(error);
    throw new UsageError(`the mapping's ${name} throws: ${message}`, { cause: error });
  }
};
