/**
 * Validates the names and values in a step against the model. A step with an unknown name is an
 * error of the test, and must never count as a step that is merely not enabled.
 */
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { isRecord } from "../../base/values.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { shapeOfFields } from "../../model/schema/read.ts";
import type { Shape } from "../../model/schema/shape.ts";
import { inline } from "../../reports/trace/literal.ts";
import { STORE_FAULTS } from "../../results/store-faults.ts";
import { nodeNamed } from "../../semantics/traces/trace-parts.ts";
import { patternError } from "./patterns.ts";
import { isMessageStep, type ScriptStep, type SentPattern } from "./script-step.ts";

/** @throws UsageError unless `options` is an object with only the known keys. */
export const assertOptionNames = (options: unknown, known: readonly string[]): void => {
  if (!isRecord(options))
    throw new UsageError(`expected an object of options, actual ${inline(options)}`);
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new UsageError(unknownName("option", unknown, known));
};

/** @throws UsageError unless an option is absent, or a list of names that are `known`, if given. */
export const assertNameList = (option: string, names: unknown, known?: readonly string[]): void => {
  if (names === undefined) return;
  if (!Array.isArray(names))
    throw new UsageError(`${option}: expected a list of names, actual ${inline(names)}`);
  for (const name of names)
    if (known?.includes(name) === false)
      throw new UsageError(`${option}: ${unknownName("name", String(name), known)}`);
};

/** @throws UsageError for a node, tag, field or value that the model does not have. */
export const validateStep = (instance: Instance, step: ScriptStep): void => {
  const { kind, partners = [], interrupted, storeFault, direction, duration } = step;
  if (!Array.isArray(partners))
    throw new UsageError(`expected a list of nodes, actual ${inline(partners)}`);
  for (const id of [...(step.from === undefined ? [] : [step.from]), ...partners])
    nodeNamed(instance, id);
  if (kind === "drift" && direction !== "fast" && direction !== "slow")
    throw new UsageError(`expected "fast" or "slow", actual ${inline(direction)}`);
  if (kind === "elapse" && !Number.isFinite(duration))
    throw new UsageError(`expected a duration, actual ${inline(duration)}`);
  if (storeFault !== undefined)
    assertOptionNames(storeFault, [...STORE_FAULTS.map(({ key }) => key), "compaction"]);
  if (interrupted !== undefined) assertOptionNames(interrupted, ["fault", "calls", "state"]);

  let nodes: readonly Node[] = [];
  if (isMessageStep(step)) nodes = validateMessage(instance, step);
  else if ("node" in step) nodes = [nodeNamed(instance, step.node)];
  if (!isMessageStep(step) && "tag" in step) validateInput(instance, nodes[0]!, step);

  const shapes = nodes.map(({ shape }) => shape);
  for (const state of [step.state, interrupted?.state])
    assertPattern(instance, shapes, state, "state");
  for (const sent of [step.sends, step.crashAfterSending]) validateSent(instance, sent);
};

/** @throws UsageError unless each of the messages is one of the model. */
export const validateSent = (instance: Instance, sent: readonly SentPattern[] = []): void => {
  if (!Array.isArray(sent))
    throw new UsageError(`expected a list of messages, actual ${inline(sent)}`);
  for (const message of sent) {
    assertOptionNames(message, ["tag", "to", "fields"]);
    validateMessage(instance, message);
  }
};

/** @throws UsageError unless a pattern may fit a value of one of the schemas. */
export const assertPattern = (
  { setting }: Instance,
  shapes: readonly Shape[],
  pattern: unknown,
  path: string,
): void => {
  const errors = shapes.map((shape) => patternError(shape, setting.everyone, pattern, path));
  if (errors.length > 0 && !errors.includes(null)) throw new UsageError(errors[0]!);
};

/** Returns the nodes that may receive the message. */
const validateMessage = (
  instance: Instance,
  { tag = "", to, fields }: Pick<ScriptStep, "tag" | "to" | "fields">,
): readonly Node[] => {
  const nodes = to === undefined ? instance.nodes : [nodeNamed(instance, to)];
  const types = nodes.flatMap(({ receives }) => receives);
  const shapes = types.filter((type) => type.tag === tag).map(({ shape }) => shape);
  if (shapes.length === 0) {
    const known = [...new Set(types.map((type) => type.tag))];
    throw new UsageError(unknownName("message", tag, known, { of: to ?? instance.model.name }));
  }
  assertPattern(instance, shapes, fields, tag);
  return nodes.filter(({ receives }) => receives.some((type) => type.tag === tag));
};

const validateInput = (instance: Instance, node: Node, step: ScriptStep): void => {
  const { model, parameters } = instance;
  const { kind, tag = "" } = step;
  const { requests = {}, timers = {} } = model.vocabulary.roles[node.role]!;
  const jointSteps = Object.entries(model.joint ?? {}).filter(([, { role }]) => role === node.role);
  const declared = new Map(
    kind === "joint"
      ? jointSteps.map(([name, { fields }]) => [name, Object(fields)])
      : Object.entries(kind === "request" ? requests : timers),
  );

  const fields = declared.get(tag);
  if (fields === undefined) {
    const noun = kind === "joint" ? "joint step" : kind === "request" ? kind : "timer";
    throw new UsageError(unknownName(noun, tag, [...declared.keys()], { of: node.id }));
  }
  assertPattern(instance, [shapeOfFields(fields, parameters)], step.fields, tag);
};
