/**
 * Finds mutually exclusive votes: pairs of which a loyal node sends at most one in any run,
 * according to its local state graph.
 */
import { getOrCreate } from "../../base/collections.ts";
import type { Tables } from "../states/tables.ts";
import type { Start } from "../states/starts.ts";

/** An edge of a node's local state graph: the next local state, and the messages sent. */
interface Edge {
  readonly to: number;
  readonly sends: readonly number[];
}

export class ExclusiveVotes {
  readonly #tables: Tables;
  /** Each node's local state graph, with other nodes' votes removed from its states. */
  readonly #edges: readonly Map<number, Edge[]>[];
  /** The votes that are in flight in an initial state. */
  readonly #initial: ReadonlySet<number>;
  /** For each vote, all messages that its sender may send in the same step or later. */
  readonly #later = new Map<number, ReadonlySet<number>>();

  constructor(tables: Tables, starts: readonly Start[]) {
    const { instance, steps, cells, lists, voteGroups } = tables;
    this.#tables = tables;
    this.#edges = instance.nodes.map(() => new Map());
    const own = (node: number, local: number): number =>
      lists.votes.ownOf(instance.nodes[node]!, local);
    const add = (node: number, before: number, after: number, sends: readonly number[]): void => {
      const edges = getOrCreate(this.#edges[node]!, own(node, before), () => []);
      edges.push({ to: own(node, after), sends });
    };
    for (let step = 0; step < steps.size; step++)
      add(steps.node(step), steps.before(step), steps.after(step), steps.sends(step));
    for (const node of instance.nodes.filter(({ faults }) => faults.powerLoss >= 0))
      for (let local = steps.locals(node.index) - 1; local >= 0; local--)
        add(node.index, local, steps.afterLoss(node, local), []);
    const sent = starts.flatMap(({ columns }) =>
      cells.flatMap((table, node) => [...table.messagesOf(columns[node]!)]),
    );
    this.#initial = new Set(
      sent.flatMap((one) => (voteGroups.of(one) === null ? [] : [voteGroups.direct(one)])),
    );
  }

  /** Whether two votes are mutually exclusive. Pass each as its signer sends it, not forwarded. */
  exclude(one: number, other: number): boolean {
    const { envelopes } = this.#tables;
    const isSent = (vote: number): boolean =>
      this.#sentFrom(vote).has(vote) && !this.#initial.has(vote);
    return (
      envelopes.sender(one) === envelopes.sender(other) &&
      isSent(one) &&
      isSent(other) &&
      !this.#sentFrom(one).has(other) &&
      !this.#sentFrom(other).has(one)
    );
  }

  #sentFrom(vote: number): ReadonlySet<number> {
    const known = this.#later.get(vote);
    if (known !== undefined) return known;
    const edges = this.#edges[this.#tables.envelopes.sender(vote)]!;
    const taken = new Set([...edges.values()].flat().filter(({ sends }) => sends.includes(vote)));
    const reached = new Set<number>();
    for (const { to } of taken) {
      if (reached.has(to)) continue;
      reached.add(to);
      for (const edge of edges.get(to) ?? []) taken.add(edge);
    }
    const later = new Set([...taken].flatMap(({ sends }) => sends));
    this.#later.set(vote, later);
    return later;
  }
}
