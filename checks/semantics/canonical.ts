/** The canonical form of a node's state. */
import { deepFreeze } from "../model/freeze.ts";
import type { Node } from "../model/instance.ts";

/** Returns a state as rules receive it: a frozen copy, with sets and maps in canonical order. */
export const canonical = (node: Node, state: object): object =>
  deepFreeze(node.state.decode(node.state.encode(state)) as object);
