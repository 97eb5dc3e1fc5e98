/**
 * Finds mutually exclusive votes: pairs of which a loyal node sends at most one in any run,
 * according to its local state graph. An example is "yes" and "no" from a node that votes once. The
 * verification of `countsVotes` uses this to avoid combining votes from different runs.
 */
import { cached } from "../../../base/collections.ts";
import type { Tables } from "../../states/tables.ts";
import type { Starts } from "../../states/start-table.ts";

/** An edge of a node's local state graph: the next local state, and the messages sent. */
interface Edge {
  readonly to: number;
  readonly sends: readonly number[];
}

/**
 * Whether no run has both votes, because their common sender sends at most one of them. Pass each
 * vote as the message that its signer sends, not as a forwarded copy.
 */
export type Exclusion = (vote: number, other: number) => boolean;

export const findExclusiveVotes = (tables: Tables, starts: Starts): Exclusion => {
  const { cells, envelopes, voteGroups } = tables;
  const graphs = localGraphsOf(tables);
  const initialMessages = [...starts].flatMap(({ columns }) =>
    cells.flatMap((table, node) => [...table.messagesOf(columns[node]!)]),
  );
  /** The votes that are in flight in an initial state. */
  const initialVotes = new Set(
    initialMessages.flatMap((envelope) =>
      voteGroups.of(envelope) === null ? [] : [voteGroups.direct(envelope)],
    ),
  );

  /** For each message, the edges of its sender's local state graph that send it. */
  const edgesSending = new Map<number, Edge[]>();
  for (const edge of graphs.flatMap((edges) => [...edges.values()].flat()))
    for (const vote of edge.sends) edgesSending.getOrInsertComputed(vote, () => []).push(edge);

  /** All messages that the sender of a vote may send in the same step or later. */
  const sentWithOrAfter = cached((vote: number): ReadonlySet<number> => {
    const edges = graphs[envelopes.sender(vote)]!;
    const taken = new Set(edgesSending.get(vote));
    const reached = new Set<number>();
    for (const { to } of taken) {
      if (reached.has(to)) continue;
      reached.add(to);
      for (const edge of edges.get(to) ?? []) taken.add(edge);
    }
    return new Set([...taken].flatMap(({ sends }) => sends));
  });

  const isSent = (vote: number): boolean =>
    sentWithOrAfter(vote).has(vote) && !initialVotes.has(vote);
  return (vote, other) =>
    envelopes.sender(vote) === envelopes.sender(other) &&
    isSent(vote) &&
    isSent(other) &&
    !sentWithOrAfter(vote).has(other) &&
    !sentWithOrAfter(other).has(vote);
};

/**
 * Builds, for each node, the graph of its local states and the steps between them. States that
 * differ only in the votes received from other nodes are merged into one vertex.
 */
const localGraphsOf = ({ instance: { nodes }, steps, lists }: Tables) => {
  const graphs = nodes.map(() => new Map<number, Edge[]>());
  const add = (node: number, before: number, after: number, sends: readonly number[]): void => {
    const edges = graphs[node]!.getOrInsertComputed(
      lists.votes.withoutOthersVotes(nodes[node]!, before),
      () => [],
    );
    edges.push({ to: lists.votes.withoutOthersVotes(nodes[node]!, after), sends });
  };

  for (let step = 0; step < steps.size; step++)
    add(steps.node(step), steps.before(step), steps.after(step), steps.sends(step));
  for (const node of nodes.filter(({ faults }) => faults.powerLoss >= 0))
    for (let local = steps.localCount(node.index) - 1; local >= 0; local--)
      add(node.index, local, steps.afterPowerLoss(node, local), []);
  return graphs;
};
