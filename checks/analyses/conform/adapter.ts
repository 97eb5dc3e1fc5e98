/** Validates adapters at run time, for users whose code no compiler has checked. */
import { isRecord } from "../../base/records.ts";
import type { Adapter, StartNode } from "../../../impl/adapter.ts";
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { each, record, type Form } from "../../model/forms.ts";
import { deepFreeze } from "../../model/freeze.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { insideSchema } from "../../model/inside-schema.ts";
import { unknownName } from "../../base/names.ts";
import { isPromise } from "../../base/thenable.ts";
import { described } from "../../model/schema/print.ts";
import { durableOf, restartsIn } from "./disks.ts";
import { playerOf, startNode } from "./start-node.ts";

const player: Form = (value, of, part) => {
  if (typeof value === "function" || value === "model") return;
  const expected = 'expected a function or "model"';
  throw new UsageError(`${of}: ${part}: ${expected}, actual ${described(value)}`);
};
const adapterForm = record<Adapter>({ roles: each(player, "role") });

/**
 * Checks the shape of an adapter, whatever the roles of the model are.
 * @param where names the adapter in the message. @throws UsageError
 */
export const validateAdapter = (value: unknown, where: string): void =>
  adapterForm(value, "", where);

/**
 * Checks that an adapter has exactly the roles of the model, and implements one at least.
 * @throws UsageError
 */
const assertRoles = ({ name, vocabulary }: Model, { roles }: Adapter): void => {
  const known = Object.keys(vocabulary.roles);
  const stranger = Object.keys(roles).find((role) => !known.includes(role));
  if (stranger !== undefined)
    throw new UsageError(
      `the implementation: ${unknownName("role", stranger, known, { of: name })}`,
    );
  const missing = known.filter((role) => !Object.hasOwn(roles, role));
  if (missing.length > 0)
    throw new UsageError(`the implementation has no role ${missing.join(", ")} of ${name}`);
  if (Object.values(roles).every((start) => start === "model"))
    throw new UsageError(`the implementation leaves all roles of ${name} to the model`);
};

/**
 * Checks an adapter against an instance by starting one node of each role.
 * @throws UsageError if a part is missing that the comparison needs.
 */
export const assertFits = (instance: Instance, adapter: Adapter): void => {
  validateAdapter(adapter, "the implementation");
  assertRoles(instance.model, adapter);
  const outcomes = initialOutcomes(instance);
  for (const role of Object.keys(adapter.roles)) {
    const node = instance.nodes.find((one) => one.role === role);
    if (node !== undefined) assertWhole(instance, adapter, node, outcomes[node.index]![0]!.state);
  }
};

const assertWhole = (instance: Instance, adapter: Adapter, node: Node, initial: object): void => {
  const { role } = node;
  const player = playerOf(adapter, role);
  if (player === null) return;
  const started = startOf(player, node, initial);
  if (started === FAILED) return;
  const lacks = (method: string, why = ""): UsageError =>
    new UsageError(`the implementation of role ${role} has no ${method}()${why}`);
  if (isPromise(started) || !isRecord(started))
    throw new UsageError(
      `the implementation of role ${role} starts no node with take() and state(), ` +
        `but gives ${described(started)}`,
    );
  for (const method of ["take", "state"])
    if (typeof started[method] !== "function") throw lacks(method);
  assertOneWay(instance, node);
  const durable = durableOf(instance, role);
  if (typeof started["restarted"] === "function") return;
  if (durable.length > 0)
    throw lacks("restarted", `, and the model keeps ${durable.join(", ")} over a restart`);
  if (node.faults.restart >= 0) throw lacks("restarted", ", and the scenario starts it again");
};

/**
 * Refuses roles that may restart in several states: an implementation restarts in one, and is not
 * told which.
 */
const assertOneWay = (instance: Instance, node: Node): void => {
  const ways = restartsIn(instance, node).length;
  if (ways > 1)
    throw new UsageError(
      `role ${node.role} may start again in ${ways} states, and an implementation does in one: ` +
        `make the fields that differ durable, or leave the role to the model`,
    );
};

/**
 * Returned for a node that throws as it starts. The comparison reports that as a difference later.
 */
const FAILED = Symbol("failed");

const startOf = (player: StartNode, node: Node, initial: object): unknown => {
  const { role, state } = node;
  const bytes = insideSchema("state", { rule: `initial.${role}` }, () => state.encode(initial));
  const frozen = deepFreeze(state.decode(bytes) as object);
  try {
    return startNode(player, node, frozen);
  } catch {
    return FAILED;
  }
};
