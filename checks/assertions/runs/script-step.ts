/**
 * A step of a scripted run as plain data: a method of `ScriptedRun` with its arguments. The same
 * type holds what a user has written, and the full description of an action that it is compared
 * with.
 */
import { InvalidModel } from "../../base/errors.ts";
import { picked, withoutUndefined } from "../../base/values.ts";
import { inline } from "../../reports/trace/literal.ts";
import { type ActionKind, actsOnMessage } from "../../results/constants.ts";
import { restartsOfValue, visiblePart } from "../../results/hidden-fields.ts";
import { type Action, isSlowDrift } from "../../semantics/actions.ts";
import type { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import type { GlobalState } from "../../semantics/interpreter/world.ts";
import { tryAction } from "../../semantics/traces/action-failure.ts";
import { eventOf, lateOf, storeFaultOf } from "../../semantics/traces/counterexample.ts";
import { fitsAnyOrder, agreesWith } from "./patterns.ts";

export interface SentPattern {
  readonly tag: string;
  readonly to?: string;
  readonly fields?: object;
}

export const withoutFields = (sent: SentPattern): SentPattern => ({
  tag: sent.tag,
  ...picked(sent, "to"),
});

export interface StepOptions {
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly fields?: object | undefined;
  readonly age?: number | undefined;
  readonly late?: number | undefined;
  readonly restarts?: number | undefined;
  readonly outcome?: string | undefined;
  readonly storeFault?: object | undefined;
  readonly crashAfterSending?: readonly SentPattern[] | undefined;
  readonly interrupted?:
    | { readonly fault?: string | undefined; readonly calls?: number; readonly state?: object }
    | undefined;
  readonly state?: object | undefined;
  readonly sends?: readonly SentPattern[] | undefined;
  /** The other nodes of a joint step or a connection, or the side of a partition. */
  readonly partners?: readonly string[] | undefined;
}

export interface ScriptStep extends StepOptions {
  /** The kind of action, or `forge` for the delivery of a traitor's message. */
  readonly kind: ActionKind | "forge";
  /** The node that acts or is affected. A step on a message has `to` instead. */
  readonly node?: string | undefined;
  readonly tag?: string | undefined;
  readonly duration?: number;
  readonly direction?: string;
}

/** The methods of `ScriptedRun` that are not named like their kind of action. */
const METHODS: Partial<Record<ScriptStep["kind"], string>> = {
  timer: "expire",
  "power-loss": "losePower",
  "one-way": "partitionOneWay",
};

export const isMessageStep = ({ kind }: ScriptStep): boolean =>
  kind === "forge" || actsOnMessage(kind);

/** Renders a step as a call, such as `run.deliver("Vote", { from: "voter1" })`. */
export const stepCode = (step: ScriptStep): string => {
  const { kind, node, tag, duration, direction, ...options } = step;
  const { fields, ...ofInput } = options;
  const { partners = [] } = options;

  let values: readonly unknown[] = [node, duration, direction, options];
  if (isMessageStep(step)) values = [tag, options];
  else if (tag !== undefined) values = [node, tag, fields ?? {}, ofInput];
  else if (kind === "disconnect") values = [node, ...partners];
  else if (kind === "partition" || kind === "one-way") values = [partners];

  const texts = values
    .filter((value) => value !== undefined)
    .map((value) =>
      inline(value === options || value === ofInput ? withoutUndefined({ ...value }) : value),
    );
  while (texts.at(-1) === "{}") texts.pop();
  return `run.${METHODS[kind] ?? kind}(${texts.join(", ")})`;
};

/**
 * Whether a written step selects the action with a full description. What the step leaves out may
 * have any value, but a fault during the step happens only if it is named.
 */
export const selectsStep = (written: ScriptStep, full: ScriptStep): boolean => {
  const ordered = {
    ...written,
    crashAfterSending: undefined,
    sends: undefined,
    partners: undefined,
  };
  return (
    agreesWith(ordered, full) &&
    isCompaction(written) === isCompaction(full) &&
    (["storeFault", "crashAfterSending", "interrupted"] as const).every(
      (fault) => (written[fault] === undefined) === (full[fault] === undefined),
    ) &&
    (["crashAfterSending", "sends", "partners"] as const).every(
      (list) => written[list] === undefined || fitsAnyOrder(written[list], full[list] ?? []),
    )
  );
};

/** Returns a message in flight with the values that rules see. */
export const plainMessageOf = ({ instance, envelopes }: Interpreter, envelope: number) => ({
  tag: envelopes.type(envelope).tag,
  from: instance.nodes[envelopes.sender(envelope)]!.context.self,
  to: instance.nodes[envelopes.receiver(envelope)]!.context.self,
  fields: visiblePart<object>(Object(envelopes.payload(envelope))),
});

export const sentPatternsOf = (interpreter: Interpreter, sent: readonly number[]): SentPattern[] =>
  sent.map((envelope) => {
    const { tag, to, fields } = plainMessageOf(interpreter, envelope);
    return { tag, to, fields };
  });

/** Describes an action in full, so that no other action of the state has the same description. */
export const fullStepOf = (
  interpreter: Interpreter,
  world: GlobalState,
  action: Action,
): ScriptStep => ({
  ...subjectOf(interpreter, action),
  outcome: action.choice,
  storeFault: storeFaultOf(interpreter, action),
  ...resultOf(interpreter, world, action),
});

const subjectOf = (interpreter: Interpreter, action: Action): ScriptStep => {
  const { instance, envelopes } = interpreter;
  const { kind, subject } = action;
  const idsOf = (nodes: readonly number[]) => nodes.map((index) => instance.nodes[index]!.id);
  const node = instance.nodes[action.node]?.id;

  if (actsOnMessage(kind)) {
    const { tag, from, to, fields } = plainMessageOf(interpreter, subject);
    return {
      kind: action.said === undefined ? kind : "forge",
      tag,
      from,
      to,
      fields,
      age: envelopes.age(subject),
      late: lateOf(interpreter, subject).late ?? 0,
      restarts: restartsOfValue(Object(envelopes.payload(subject))),
    };
  }
  if (kind === "elapse") return { kind, duration: subject };
  if (kind === "drift") return { kind, node, direction: isSlowDrift(subject) ? "slow" : "fast" };
  if (kind === "disconnect")
    return { kind, node, partners: idsOf(instance.connections[subject]!.ends.slice(1)) };
  if (kind === "partition" || kind === "one-way") {
    const side = idsOf(instance.partitions[subject]!.side);
    const rest = instance.setting.everyone.filter((id) => !side.includes(id));
    return { kind, partners: kind === "partition" && rest.length < side.length ? rest : side };
  }

  const event = kind === "restart" ? null : eventOf(interpreter, action);
  if (event === null) return { kind, node };
  const partners = kind === "joint" ? idsOf(instance.joint[subject]!.partners) : undefined;
  return { kind, node, tag: event.tag, fields: event.payload, partners };
};

/**
 * Describes the result of a restart or of a crash during a step. A node may have several such
 * actions that differ only in their results.
 */
const resultOf = (interpreter: Interpreter, world: GlobalState, action: Action): StepOptions => {
  if (action.kind !== "restart" && action.leaving === undefined) return {};
  const next = tryAction(interpreter, world, action);
  if (next === null || next instanceof InvalidModel)
    return action.leaving === undefined ? {} : { crashAfterSending: [] };

  const { sends, interrupted } = interpreter.take(world, action);
  const state = visiblePart(next.states[action.node]!);
  if (interrupted !== undefined)
    return { interrupted: { fault: interrupted.fault, calls: interrupted.done.length, state } };
  const sent = sentPatternsOf(interpreter, sends);
  return action.kind === "restart" ? { state, sends: sent } : { crashAfterSending: sent };
};

const isCompaction = ({ storeFault = {} }: ScriptStep): boolean => "compaction" in storeFault;
