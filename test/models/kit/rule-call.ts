/** The arguments of one call of a protocol rule, as sampled by the shared model tests. */
import type { MessageType, Node } from "../../../checks/model/instance.ts";
import type { Shape } from "../../../checks/model/schema/shape.ts";

/** A rule call: a node, its local state, and an event that the rule may accept or decline. */
export interface RuleCall {
  readonly node: Node;
  readonly state: object;
  readonly rule: MessageType["rule"];
  readonly name: string;
  readonly event: object;
  readonly payload: Shape;
}
