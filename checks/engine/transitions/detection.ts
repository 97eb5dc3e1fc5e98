/**
 * Failure detectors: timers that expire only if a peer is down or its link is cut, unless they err.
 */
import type { Gate } from "../memos/environment.ts";
import type { Node } from "../../model/instance.ts";
import type { ListSources } from "./list-sources.ts";

type Detection = NonNullable<Node["inputs"][number]["detects"]>;
type Sources = Pick<ListSources, "instance" | "envelopes" | "cells" | "coalitions">;

/** A way in which a timer expires rightly. */
export interface Reason {
  readonly kind: "timer" | "induced";
  readonly gate: Gate;
}

/**
 * The ways for a timer to expire rightly: its peer is down, the link is cut, or its peer is a
 * traitor that chooses to be silent. At most one of their gates is open in a state.
 */
export const reasonsOf = (
  sources: Sources,
  node: Node,
  cell: number,
  { peer, seesCuts }: Detection,
): readonly Reason[] => {
  const { index, link, isHeard, isLoyal } = peerOf(sources, node, cell, peer);
  if (!isLoyal)
    return seesCuts
      ? [
          { kind: "timer", gate: { isCut: link } },
          { kind: "induced", gate: { open: [link] } },
        ]
      : [{ kind: "induced", gate: {} }];
  // A peer with a message in flight cannot be detected as down.
  if (isHeard && !seesCuts) return [];
  const gate = { ...(!isHeard && { isDown: index }), ...(seesCuts && { isCut: link }) };
  return [{ kind: "timer", gate }];
};

/**
 * The gate for a timer to expire wrongly: its peer is up, and the link is not cut. Null if its peer
 * is a traitor, about which it is never wrong.
 */
export const noReasonOf = (
  sources: Sources,
  node: Node,
  cell: number,
  { peer, seesCuts }: Detection,
): Gate | null => {
  const { index, link, isHeard, isLoyal } = peerOf(sources, node, cell, peer);
  if (!isLoyal) return null;
  return { ...(!isHeard && { isUp: index }), ...(seesCuts && { open: [link] }) };
};

const peerOf = (
  { instance, envelopes, cells, coalitions }: Sources,
  node: Node,
  cell: number,
  id: string,
) => {
  const index = instance.indexOf.get(id)!;
  const table = cells[node.index]!;
  return {
    index,
    isLoyal: !coalitions[table.coalition(cell)]!.has(index),
    link: index * instance.nodes.length + node.index,
    /** Whether a message from the peer is in the node's inbox. */
    isHeard: table
      .envelopesIn(table.inbox(cell))
      .some((envelope) => envelopes.sender(envelope) === index),
  };
};
