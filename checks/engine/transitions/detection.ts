/**
 * Failure detectors: timers that expire only if a peer is down or partitioned away, apart from
 * false suspicions.
 */
import type { Gate } from "../memos/environment.ts";
import type { Node } from "../../model/instance.ts";
import type { ListSources } from "./list-sources.ts";

type Detection = NonNullable<Node["inputs"][number]["detects"]>;
type Sources = Pick<ListSources, "instance" | "envelopes" | "cells" | "coalitions">;

/** A condition under which a failure detector correctly suspects its peer. */
export interface Reason {
  readonly kind: "timer" | "induced";
  readonly gate: Gate;
}

/**
 * Lists the conditions for a correct suspicion: the peer is down, partitioned away, or a traitor
 * that stays silent. At most one of them holds in any state.
 */
export const reasonsOf = (
  sources: Sources,
  node: Node,
  cell: number,
  { peer, detectsPartitions }: Detection,
): readonly Reason[] => {
  const { index, link, isHeard, isLoyal } = peerOf(sources, node, cell, peer);
  if (!isLoyal)
    return detectsPartitions
      ? [
          { kind: "timer", gate: { isCut: link } },
          { kind: "induced", gate: { open: [link] } },
        ]
      : [{ kind: "induced", gate: {} }];
  // A peer with a message in flight cannot be detected as down.
  if (isHeard && !detectsPartitions) return [];
  const gate = { ...(!isHeard && { isDown: index }), ...(detectsPartitions && { isCut: link }) };
  return [{ kind: "timer", gate }];
};

/**
 * Returns the condition for a false suspicion: the peer is up and reachable. Null if the peer is a
 * traitor, since suspecting a traitor is always correct.
 */
export const noReasonOf = (
  sources: Sources,
  node: Node,
  cell: number,
  { peer, detectsPartitions }: Detection,
): Gate | null => {
  const { index, link, isHeard, isLoyal } = peerOf(sources, node, cell, peer);
  if (!isLoyal) return null;
  return { ...(!isHeard && { isUp: index }), ...(detectsPartitions && { open: [link] }) };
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
