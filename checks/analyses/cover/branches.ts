/**
 * Describes the effect of a rule call. Rules are opaque functions, so their branches are told apart
 * by their effects: which fields change, and which types of message are sent. The value of a field
 * counts only if its schema lists it as a literal, such as a phase or a boolean. Numbers, node ids
 * and collections do not count, so that the number of branches does not grow with the scenario.
 */
import { equal } from "../../../models/language/protocol.ts";
import { isRecord } from "../../base/values.ts";
import type { Tables } from "../../engine/states/tables.ts";
import { memberOf } from "../../model/schema/json.ts";
import type { Shape } from "../../model/schema/shape.ts";
import { toJson, toJsonRecord } from "../../model/schema/to-json.ts";
import { visiblePart } from "../../results/hidden-fields.ts";
import type { Json } from "../../results/trace.ts";

type JsonRecord = Readonly<Record<string, Json>>;

/** A node's local states before and after a step, as ids. */
export interface LocalChange {
  readonly node: number;
  readonly before: number;
  readonly after: number;
}

/** Describes an effect, as in `changes phase=done, votes; sends Ack`. */
export const effectText = (
  tables: Tables,
  changes: readonly LocalChange[],
  sends: readonly number[],
): string => {
  const changed = changes.flatMap((change) => changedFields(tables, change));
  const sent = sends
    .filter((envelope) => !tables.envelopes.isFaultOnly(envelope))
    .map((envelope) => messageText(tables, envelope));
  const parts = [`changes ${distinctText(changed) || "nothing"}`];
  return [...parts, ...(sent.length === 0 ? [] : [`sends ${distinctText(sent)}`])].join("; ");
};

/**
 * Lists the fields that a restart keeps at another value than the node may start with. Only such a
 * restart shows whether an implementation has saved them.
 * @param initial the ids of the node's initial states.
 */
export const keptFields = (
  tables: Tables,
  { node, before, after }: LocalChange,
  initial: readonly number[],
): readonly string[] => {
  const old = stateOf(tables, node, before);
  const starts = initial.map((local) => stateOf(tables, node, local));
  return Object.entries(stateOf(tables, node, after))
    .filter(([name, value]) => equal(value, old[name]))
    .filter(([name, value]) => starts.some((start) => !equal(value, start[name])))
    .map(([name]) => name);
};

const stateOf = ({ steps }: Tables, node: number, local: number): JsonRecord =>
  toJsonRecord(visiblePart(steps.state(node, local)));

const changedFields = (tables: Tables, { node, before, after }: LocalChange): readonly string[] => {
  const { shape } = tables.instance.nodes[node]!;
  const old = stateOf(tables, node, before);
  const next = stateOf(tables, node, after);
  return Object.keys({ ...old, ...next })
    .filter((name) => !equal(old[name], next[name]))
    .map((name) => literalText(shape, next, name) ?? name);
};

const messageText = ({ envelopes }: Tables, envelope: number): string => {
  const { tag, shape } = envelopes.type(envelope);
  const fields = toJson(envelopes.payload(envelope));
  if (!isRecord(fields)) return tag;
  const literals = Object.keys(fields).flatMap((name) => literalText(shape, fields, name) ?? []);
  return literals.length === 0 ? tag : `${tag} {${literals.join(", ")}}`;
};

/** Returns `name=value` if the schema lists a field's value as a literal; otherwise null. */
const literalText = (shape: Shape, record: JsonRecord, name: string): string | null => {
  const value = record[name];
  const whole = shapeOfValue(shape, record);
  if (value === undefined || whole?.kind !== "struct") return null;

  const field = shapeOfValue(whole.fields.find((member) => member.name === name)?.shape, value);
  if (field?.kind !== "literal") return null;
  return `${name}=${typeof value === "string" ? value : JSON.stringify(value)}`;
};

/** Resolves unions and refinements to the member that a value belongs to. */
const shapeOfValue = (shape: Shape | undefined, value: Json): Shape | undefined => {
  if (shape?.kind === "union") return shapeOfValue(memberOf(shape, value), value);
  return shape?.kind === "refined" ? shapeOfValue(shape.of, value) : shape;
};

const distinctText = (texts: readonly string[]): string =>
  [...new Set(texts)].toSorted().join(", ");
