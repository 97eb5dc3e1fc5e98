/**
 * Enumerates every message of a model with every payload. A threshold automaton is finite and the
 * same at all sizes, so this file also rejects messages and states whose schemas hold node ids or
 * grow with the number of nodes.
 */
import { equal, type NodeId } from "../../../../models/language/protocol.ts";
import { catchError } from "../../../base/errors.ts";
import { orNull } from "../../../base/values.ts";
import type { MessageType, Node } from "../../../model/instance.ts";
import { votesOf } from "../../../model/instance/votes.ts";
import { compareBytes } from "../../../model/schema/bytes.ts";
import { domainOf, NotFinite } from "../../../model/schema/domain.ts";
import { print } from "../../../model/schema/print.ts";
import { shapeOf, shapeOfFields } from "../../../model/schema/read.ts";
import {
  containsSignatures,
  type Shape,
  shapesIn,
  structFields,
} from "../../../model/schema/shape.ts";
import type { ConcreteMessage } from "../automaton.ts";
import type { Family, FamilyRole } from "../family.ts";
import { type ModelPart, OutsideFragment } from "../fragment.ts";

/**
 * The most distinct payloads of a vote, which is a message that its receivers count. To extract the
 * automaton, a rule is run once for each subset of the payloads that the sender may already have
 * sent, so the cost is exponential.
 */
const MAX_VOTE_VALUES = 5;
const MAX_PAYLOADS = 32;

/**
 * Lists every message of a model with every payload. Each role's messages are in the canonical
 * order in which a node reads them in a synchronous round.
 * @throws OutsideFragment if proofs do not support the schema of a message or a state.
 */
export const concreteMessagesOf = (family: Family): readonly ConcreteMessage[] => {
  const messages = family.roles.flatMap((role) =>
    role.node.receives.flatMap((type) => messagesOfType(family, role, type)),
  );
  for (const role of family.roles) {
    refuseState(role, messages);
    refuseSizedSchemas(family, role);
  }
  return messages;
};

/**
 * Rejects a role whose schemas depend on the system's size, as `int(0, "nodes")` does. It detects
 * this by adding 1 to each size-dependent parameter, and comparing the resolved schemas.
 */
export const refuseSizedSchemas = (
  { model, instance, sized, thresholds }: Family,
  { name, node }: FamilyRole,
): void => {
  const { state, receives, timers, requests } = model.vocabulary.roles[name]!;
  const events = eventsOf(node);
  const schemas = [
    ...Object.entries({ ...receives, ...timers, ...requests }).map(([tag, fields]) => ({
      part: events.find((event) => event.tag === tag) ?? { name: `${name}.${tag}` },
      what: "its event's",
      shapeWith: (parameters: object) => shapeOfFields(fields, parameters),
    })),
    {
      part: events[0] ?? { name: `role ${name}` },
      what: "its state's",
      shapeWith: (parameters: object) => shapeOf(state, parameters),
    },
  ];

  for (const parameter of sized) {
    const incremented = {
      ...instance.parameters,
      [parameter]: Number(instance.parameters[parameter]) + 1,
    };
    // The number of signers that a certificate needs may be a threshold.
    const textOf = (shape: Shape | null): string =>
      JSON.stringify(shape, (key, value: unknown) =>
        key === "needed" && thresholds.has(parameter) ? 0 : value,
      );
    for (const { part, what, shapeWith } of schemas)
      if (textOf(orNull(() => shapeWith(incremented))) !== textOf(shapeWith(instance.parameters)))
        throw new OutsideFragment(part, `${what} schema grows with the parameter ${parameter}`);
  }
};

const eventsOf = ({ receives, inputs }: Node) => [...receives, ...inputs];

const hasNodes = (shape: Shape): boolean => shapesIn(shape).some(({ kind }) => kind === "node");

const messagesOfType = (
  family: Family,
  receiver: FamilyRole,
  type: MessageType,
): ConcreteMessage[] => {
  const refuse = (reason: string): never => {
    throw new OutsideFragment(type, reason);
  };
  if (containsSignatures(type.shape)) refuse("its message is signed");
  if (hasNodes(type.shape)) refuse("its message holds a node's id");
  const payloads = catchError(NotFinite, () => domainOf(type.shape, []) as readonly object[]);
  if (payloads instanceof NotFinite) return refuse(`its message is unbounded: ${payloads.message}`);

  const shapes = { state: receiver.node.shape, message: type.shape };
  const votes = votesOf(family.model, receiver.name, type.tag, shapes);
  const maxPayloads = votes === null ? MAX_PAYLOADS : MAX_VOTE_VALUES;
  if (payloads.length > maxPayloads) refuse(`its message has more than ${maxPayloads} values`);
  const allowed = votes?.has === "nodes" ? [] : ["value"];
  if (votes !== null && structFields(type.shape).some(({ name }) => !allowed.includes(name)))
    refuse("a vote has no fields, or one field `value` that is stored as { by, value }");

  const bytesOf = (payload: object) => Uint8Array.from(type.payload.encode(payload));
  const sorted = payloads.toSorted((a, b) => compareBytes(bytesOf(a), bytesOf(b)));
  return sorted.map((payload) => {
    const values = Object.values(payload).map(print).join(", ");
    const name = values === "" ? type.tag : `${type.tag}(${values})`;
    return { name, receiver, type, payload, field: votes?.field ?? null };
  });
};

const refuseState = (role: FamilyRole, all: readonly ConcreteMessage[]): void => {
  const messages = all.filter(({ receiver }) => receiver === role);
  const [first] = eventsOf(role.node);
  const part: ModelPart = first ?? { name: `role ${role.name}` };
  for (const { type, field } of messages)
    if (field !== null && messages.some((other) => other.field === field && other.type !== type))
      throw new OutsideFragment(type, `${field} collects the votes of two message types`);

  const fields = structFields(role.node.shape);
  const others = fields.filter(({ name }) => !messages.some(({ field }) => field === name));
  const checked = fields.length > 0 ? others : [{ name: "", shape: role.node.shape }];
  for (const { name, shape } of checked) {
    if (hasNodes(shape))
      throw new OutsideFragment(
        part,
        `the state's field ${name} holds node ids, and is not declared in \`votes\``,
      );
    if (shapesIn(shape).some((inner) => "countdown" in inner))
      throw new OutsideFragment(part, `the state's field ${name} is a countdown`);
  }

  for (const input of role.node.inputs)
    if (hasNodes(input.shape)) throw new OutsideFragment(input, "its event holds a node's id");
};

/**
 * Whether an element of a set of votes represents the given message from the node `by`. Votes are
 * stored as the sender's id, or as `{ by, value }`.
 */
export const isVote = (member: unknown, { payload }: ConcreteMessage, by: NodeId): boolean =>
  (member === by && Object.keys(payload).length === 0) || equal(member, { by, ...payload });
