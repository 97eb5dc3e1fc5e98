/**
 * Builds, for each node, the table of events that its log may name, with the model's rules for each
 * event. Trace validation calls these rules on plain values and ignores the bounds of schemas,
 * because real terms and indexes exceed the bounds that suit model checking.
 */
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { type AnyRule, initialOutcomesOfNode } from "../../model/apply.ts";
import { withDurable } from "../../model/faults/restarts.ts";
import type { Instance, Node } from "../../model/instance.ts";
import type { JointStep } from "../../model/instance/joint-steps.ts";
import type { Notice } from "../../model/instance/network-kinds.ts";
import type { Shape } from "../../model/schema/shape.ts";
import type { LogFields } from "./values.ts";

/** How a node of the model handles the events with one tag. */
export interface LogHandler {
  /**
   * The kind of event. `joint` is an atomic step of several nodes. `start` sets the node's state
   * from the `initial` field of a log entry. The model has no rules for `start` and `crash`, so the
   * validator supplies them.
   */
  readonly kind: "message" | "timer" | "request" | "joint" | "restart" | "crash" | "start";
  /** The role and the tag, such as `server.Vote`. */
  readonly name: string;
  readonly tag: string;
  /**
   * The alternative rules for the event, usually just one. A request to the shared store has a
   * further rule for each store fault. A restart has one rule for each combination of an initial
   * state and a kind of loss (crash or power loss).
   */
  readonly rules: readonly AnyRule[];
  readonly shape: Shape;
  /**
   * All payloads that a timer or request can have within the bounds of its schema. They are tried
   * where a log omits fields.
   */
  readonly payloads: readonly object[];
  /**
   * Set for the connection notices `Disconnected` and `Reconnected`, which come from the network.
   */
  readonly notice?: Notice | null;
  /**
   * For a joint step (one atomic step of several nodes), its variant for each set of partner nodes.
   * `rules` is then empty.
   */
  readonly joint?: readonly JointStep[];
}

/** The handlers of one node, by tag. */
export type Handlers = ReadonlyMap<string, LogHandler>;

export const handlersOf = (instance: Instance, node: Node): Handlers => {
  const handlers = new Map<string, LogHandler & { payloads: object[] }>();
  // A tag can have several entries in `node.receives`. The shared store has one for a normal
  // `Read`, for example, and one for each fault of a `Read`, such as a lost reply. Merge them into
  // one handler with alternative rules.
  for (const [tag, types] of Map.groupBy(node.receives, (type) => type.tag)) {
    const { name, shape, notice } = types[0]!;
    const rules = types.map(({ rule }) => rule);
    handlers.set(tag, { kind: "message", name, tag, rules, shape, payloads: [], notice });
  }

  for (const { kind, name, tag, rule, shape, payload } of node.inputs) {
    if (kind === "restart") continue;
    const handler = handlers.get(tag);
    if (handler !== undefined) handler.payloads.push(payload);
    else handlers.set(tag, { kind, name, tag, rules: [rule], shape, payloads: [payload] });
  }

  const initiated = instance.joint.filter((step) => step.node === node.index);
  for (const [tag, steps] of Map.groupBy(initiated, (step) => step.tag)) {
    const { name, shape, payload } = steps[0]!;
    const payloads = [...new Set(steps.map((step) => step.payload))];
    const joint = steps.filter((step) => step.payload === payload);
    if (!handlers.has(tag))
      handlers.set(tag, { kind: "joint", name, tag, rules: [], shape, payloads, joint });
  }

  const crash = fieldlessHandler("crash", node, "Crash", [(state) => ({ state, sends: [] })]);
  const restart = fieldlessHandler("restart", node, "Restart", restartRules(instance, node));
  return new Map([["Crash", crash], ["Restart", restart], ...handlers]);
};

export const fieldlessHandler = (
  kind: LogHandler["kind"],
  { role }: Node,
  tag: string,
  rules: readonly AnyRule[],
): LogHandler => {
  const shape = { kind: "struct", fields: [] } as const;
  return { kind, name: `${role}.${tag}`, tag, rules, shape, payloads: [{}] };
};

/**
 * Returns a rule for each way in which a node can restart. A rule keeps the durable fields, resets
 * the others to one of the initial states, and then runs the model's `Restart` rule, if any. If the
 * role declares `unsynced`, each rule has a variant for a power loss, which first undoes unsynced
 * writes. The list is empty if the role declares nothing about durable fields.
 */
const restartRules = ({ model, bug }: Instance, node: Node): readonly AnyRule[] => {
  const { role, context, durable, afterPowerLoss } = node;
  const declared = model.vocabulary.roles[role]!;
  if (declared.durable === undefined && durable.length === 0) return [];

  const userRule = bug?.rules?.[role]?.["Restart"] ?? model.rules[role]!["Restart"];
  const losses = [(state: object) => state, ...(declared.unsynced ? [afterPowerLoss] : [])];
  return initialOutcomesOfNode(model, role, context).flatMap((initial) =>
    losses.map((lose): AnyRule => (state, event) => {
      const kept = withDurable(initial.state as LogFields, lose(state) as LogFields, durable);
      return userRule === undefined ? { state: kept, sends: [] } : userRule(kept, event, context);
    }),
  );
};

/** Whether a handler is a rule that the model's author wrote for a message, timer or request. */
export const isEvent = ({ kind }: LogHandler): boolean =>
  kind === "message" || kind === "timer" || kind === "request";

/**
 * Whether the model's author wrote a rule for the event. Only `Disconnected` and `Reconnected` may
 * lack a rule. For these two, the checker always supplies a wrapper (`noticeRule`), whose property
 * `written` holds the author's rule, if there is one.
 */
export const hasRule = ({ notice, rules }: LogHandler): boolean =>
  !notice || Reflect.get(rules[0]!, "written") !== undefined;

/**
 * Returns, for each node, the handlers that the `unlogged` option names, as `Tag` or `role.Tag`.
 * @throws UsageError for a name that matches no handler.
 */
export const selectHandlers = (
  handlers: readonly Handlers[],
  names: readonly string[],
): readonly (readonly LogHandler[])[] => {
  const events = handlers.map((ofNode) => [...ofNode.values()].filter(isEvent));
  const tags = [...new Set(events.flat().map(({ tag }) => tag))];
  for (const name of names)
    if (!events.flat().some((handler) => handler.name === name || handler.tag === name))
      throw new UsageError(`unlogged: ${unknownName("event", name, tags)}`);

  return events.map((ofNode) =>
    ofNode.filter(({ name, tag }) => names.includes(name) || names.includes(tag)),
  );
};
