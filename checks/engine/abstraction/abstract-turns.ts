/**
 * Computes the results of a node's turn in a synchronous round, when each link may carry any of
 * several lists of messages. The combinations are exponential in the number of senders, but many
 * lead to the same partial results. So the turn is computed and memoised sender by sender.
 */
import { type Draft, Drafts, firstDraft } from "../rounds/drafts.ts";
import { InboxReader, type TurnContext } from "../rounds/inbox-reader.ts";
import { MenuEffects } from "../rounds/menu-effects.ts";
import type { Tables } from "../states/tables.ts";

/**
 * An over-approximated result of a node's step in a synchronous round. Different incoming messages
 * may lead the node to the same state, `cell`, but make it send different messages. All those
 * executions are merged into this one result, whose `links` and `known` are unions over them.
 */
export interface JoinedTurn {
  readonly node: number;
  readonly cell: number;
  readonly anyRuleFired: boolean;
  /**
   * For each receiver, every list of messages that the node may send to that receiver in this
   * round. Lists are given as ids from `AbstractTurns.internList`.
   */
  readonly links: readonly (readonly number[])[];
  /** The signed values that traitors may learn. */
  readonly known: readonly number[];
}

/**
 * A node's step in a synchronous round is computed one sender at a time. A stage is a point in that
 * computation: `drafts` are the possible intermediate results after the messages of the senders so
 * far.
 */
interface Stage {
  readonly drafts: readonly Draft[];
  /**
   * Caches the intermediate results after the node has read the messages of one more sender. The
   * key is that sender's index, and what it may send: for a loyal node the ids of its possible
   * lists of messages, and for a traitor the signatures that it can use.
   */
  readonly next: Map<string, Stage>;
  /** Caches the possible results of the node's round if the senders read so far are the last. */
  ended?: readonly JoinedTurn[];
}

export class AbstractTurns {
  readonly #tables: Tables;
  readonly #reader: InboxReader;
  readonly #lists: (readonly number[])[] = [];
  readonly #listIds = new Map<string, number>();
  /**
   * A node's round is computed one sender at a time. This caches each node's intermediate results,
   * so that equal results are continued only once. It is cleared when the round or the set of
   * traitors (`#stagesScope`) changes.
   */
  readonly #stages = new Map<number, Map<string, Stage>>();
  #stagesScope = "";

  constructor(tables: Tables) {
    this.#tables = tables;
    const effects = new MenuEffects(tables.instance, tables.steps, true);
    this.#reader = new InboxReader({ ...tables, effects, counting: false });
  }

  /** Interns the messages of one link in one round, in the order of their delivery. */
  internList(messages: readonly number[]): number {
    const list = messages.toSorted(this.#tables.envelopes.compare);
    return this.#listIds.getOrInsertComputed(list.join(), () => this.#lists.push(list) - 1);
  }

  /**
   * Returns the possible results of a node's turn, over all combinations of incoming messages.
   * @param links for each sender, the ids of the lists of messages that it may have sent.
   */
  resultsOf(
    context: TurnContext,
    cell: number,
    links: readonly ReadonlySet<number>[],
  ): readonly JoinedTurn[] {
    const { node, round, traitors, known } = context;
    const cells = this.#tables.cells[node.index]!;
    const scope = `${round} ${cells.coalition(cell)}`;
    if (scope !== this.#stagesScope) this.#stages.clear();
    this.#stagesScope = scope;

    const stages = this.#stages.getOrInsertComputed(node.index, () => new Map());
    let stage = internStage(stages, [firstDraft(cells.local(cell), false)]);
    for (const [sender, ids] of links.entries()) {
      const { drafts, next } = stage;
      const isTraitor = traitors.has(sender);
      stage = next.getOrInsertComputed(`${sender} ${(isTraitor ? known : [...ids]).join()}`, () => {
        const lists = isTraitor ? [[]] : Array.from(ids, (id) => this.#lists[id]!);
        const read = lists.flatMap((sent) => this.#reader.readFrom(context, sender, sent, drafts));
        return internStage(stages, read);
      });
    }
    return (stage.ended ??= this.#endTurn(context, cell, stage.drafts));
  }

  #endTurn(context: TurnContext, cell: number, drafts: readonly Draft[]): readonly JoinedTurn[] {
    const ended = this.#reader.endTurn(context, drafts);
    const byResult = Map.groupBy(ended, ({ local, anyRuleFired }) => `${local} ${anyRuleFired}`);
    return Array.from(byResult.values(), (group) =>
      this.#joinDrafts(context.node.index, cell, group),
    );
  }

  #joinDrafts(node: number, cell: number, drafts: readonly Draft[]): JoinedTurn {
    const { instance, cells, envelopes } = this.#tables;
    const { local, anyRuleFired } = drafts[0]!;
    const sent = drafts.map(({ sends }) =>
      sends.filter((envelope) => !envelopes.isKnown(envelope)),
    );
    const links = instance.nodes.map(({ index }) => {
      const lists = sent.map((sends) =>
        sends.filter((envelope) => envelopes.receiver(envelope) === index),
      );
      return [...new Set(lists.map((list) => this.internList(list)))];
    });
    const known = [...new Set(drafts.flatMap(({ sends }) => sends.filter(envelopes.isKnown)))];
    return { node, cell: cells[node]!.next(cell, local, 0), anyRuleFired, links, known };
  }
}

const internStage = (stages: Map<string, Stage>, drafts: readonly Draft[]): Stage => {
  const distinct = new Drafts();
  for (const draft of drafts) distinct.add(draft);
  return stages.getOrInsertComputed(distinct.key, () => ({
    drafts: distinct.all,
    next: new Map(),
  }));
};
