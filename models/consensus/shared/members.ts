/** A symmetric scenario with `servers` servers, of which `members` are initially members. */
import type { NodeId } from "../../language/protocol.ts";

export const among = (servers: number, members: number) =>
  ({ parameters: { servers, members }, symmetric: true }) as const;

/** All subsets of `nodes` with `size` elements. */
export const setsOf = (size: number, nodes: readonly NodeId[]): readonly (readonly NodeId[])[] =>
  size === 0
    ? [[]]
    : nodes.flatMap((node, at) =>
        setsOf(size - 1, nodes.slice(at + 1)).map((others) => [node, ...others]),
      );
