/** Encodes a trace step as the variable `action` of a state in ITF (Apalache's trace format). */
import type { Instance, Node } from "../../../model/instance.ts";
import type { Json, Message, Read, Sent, Step } from "../../../results/trace.ts";
import { integer, itfOf, NOTHING, recordOf, setOf, variantOf, type Itf } from "./itf.ts";

/** The value of the ITF variable `action` in the initial state. */
export const START: Itf = variantOf("init", NOTHING);

type Tagged = { readonly tag: string; readonly payload: Json };
type Fields = readonly (readonly [name: string, value: Itf])[];

/**
 * Encodes a trace step as a variant in Apalache's trace format, tagged with the type of action and
 * with only that type's fields.
 */
export const actionOf = (instance: Instance, step: Step): Itf => {
  const { action, node, from, side, unsent } = step;
  const partners = step.duration === undefined ? step.partners : [];
  const sent = (some: readonly Sent[]): Itf => some.map((one) => sentOf(instance, one));
  const fields: Fields = [
    ...field("node", node),
    ...field("from", from),
    ...field("message", step.message && eventOf(instance, step, step.message)),
    ...turnOf(instance, step),
    ...(side.length === 0 ? [] : field("side", setOf(side))),
    ...(partners.length === 0 ? [] : field("partners", setOf(partners.map((one) => one.node)))),
    ...(["duration", "drift"] as const).flatMap((name) => amount(name, step[name])),
    ...(MESSAGES.has(action) ? ageOf(instance, step.age ?? 0) : []),
    ...(node === null ? [] : field("sends", sent(step.sends))),
    ...field("unsent", unsent && sent(unsent)),
  ];
  return variantOf(action, recordOf(fields));
};

/** Encodes a message in flight as an ITF record. */
export const messageOf = (instance: Instance, message: Message, age: number): Itf =>
  recordOf([
    ["from", message.from],
    ["to", message.to],
    ["message", receivedOf(instance, message.to, message)],
    ...ageOf(instance, age),
  ]);

const amount = (name: string, value: number | undefined): Fields =>
  value === undefined ? [] : [[name, integer(value)]];

const ageOf = ({ scenario }: Instance, age: number): Fields =>
  scenario.delay === undefined ? [] : amount("age", age);

const field = (name: string, value: Itf | null): Fields => (value === null ? [] : [[name, value]]);

const turnOf = (instance: Instance, { round, node, reads }: Step): Fields => {
  if (round === null) return [];
  const read = ({ from, message, lie }: Read): Itf =>
    recordOf([
      ["from", from],
      ["message", message === null ? NOTHING : receivedOf(instance, node, message)],
      ["lie", lie],
    ]);
  return [
    ["round", integer(round)],
    ["reads", reads.map(read)],
  ];
};

const sentOf = (instance: Instance, sent: Sent): Itf =>
  recordOf([
    ["to", sent.to],
    ["message", receivedOf(instance, sent.to, sent)],
  ]);

const MESSAGES: ReadonlySet<Step["action"]> = new Set(["deliver", "discard", "drop", "duplicate"]);

/**
 * Encodes what triggers a trace step: a message, timer, request or atomic action of several nodes.
 */
const eventOf = (instance: Instance, { action, node }: Step, tagged: Tagged): Itf => {
  if (MESSAGES.has(action)) return receivedOf(instance, node, tagged);
  const inputs = nodeOf(instance, node)?.inputs ?? [];
  return typed(tagged, inputs.find(({ tag }) => tag === tagged.tag)?.shape);
};

/**
 * Encodes a message in Apalache's trace format, using the schema that its receiver declares for it.
 */
const receivedOf = (instance: Instance, to: string | null, tagged: Tagged): Itf => {
  const receives = nodeOf(instance, to)?.receives ?? [];
  return typed(tagged, receives.find(({ tag }) => tag === tagged.tag)?.shape);
};

const nodeOf = ({ nodes, indexOf }: Instance, name: string | null): Node | undefined =>
  nodes[indexOf.get(name ?? "") ?? -1];

/**
 * Encodes an event's payload by its schema. An atomic action of several nodes has neither payload
 * nor schema.
 */
const typed = ({ tag, payload }: Tagged, shape: Node["shape"] | undefined): Itf =>
  variantOf(tag, itfOf(shape ?? { kind: "struct", fields: [] }, payload));
