/**
 * Memoises transitions: maps a node's state and inbox (a cell) to the list of its actions with
 * their effects. The lists are built from memoised rule results, and the inner loop reads them
 * millions of times.
 *
 * A list must be valid in every global state that contains its cell. So whatever an action needs
 * from the rest of the state is left as a guard (a gate), which the inner loop evaluates. For
 * example, the list of a node that may crash always has the crash, guarded by the budget.
 *
 * A global state has several lists, numbered by `place` in the order of actions: one per node; one
 * for actions that belong to no node, if any; and one more per node for forged messages, if these
 * depend on the signatures that traitors have received.
 */
import type { Node } from "../../model/instance.ts";
import { actionOf } from "../../semantics/actions.ts";
import type { MemoSources } from "../memos/sources.ts";
import type { Turns } from "../rounds/turns.ts";
import { ListPool } from "../store/list-pool.ts";
import { CountedVotes } from "./counted-votes.ts";
import { writeEnvironment } from "./environment-lists.ts";
import { NodeFaults } from "./fault-lists.ts";
import { ForgeryTable } from "./forgery-table.ts";
import { type ListPart, ListWriter } from "./list-writer.ts";
import { NodeOffers } from "./node-offers.ts";
import { OfferWriter } from "./offers.ts";

/**
 * The helpers that memoise one node's transitions. `offers` enumerates ordinary actions such as
 * deliveries and timers, `faults` enumerates faults, and `writer` runs the rules and encodes the
 * results.
 */
interface NodeWriters {
  readonly writer: OfferWriter;
  readonly offers: NodeOffers;
  readonly faults: NodeFaults;
}

/**
 * A category of a node's actions; `inputs` are timers, requests and restarts. A large search may
 * split each inbox by sender, and then memoises each category separately. Deliveries, drops and
 * duplicates are memoised once for each sender.
 */
export type Section = "deliveries" | "inputs" | "drop" | "duplicate" | "faults";

export class TransitionMemo {
  readonly pool: ListPool;
  readonly votes: CountedVotes;
  readonly #turns: Turns;
  readonly #writer: ListWriter;
  readonly #sources: MemoSources;
  readonly #nodeWriters: NodeWriters[] = [];
  readonly #forgeries: ForgeryTable;
  /**
   * Whether the messages that traitors can forge depend on the signatures they have received. If
   * so, deliveries of forged messages are memoised in separate lists.
   */
  readonly hasForgeryLists: boolean;
  /**
   * The number of the first list of forged deliveries: if `hasForgeryLists`, the list
   * `firstForgeryPlace + i` delivers forged messages to node i. A global state's transitions are
   * memoised as numbered lists. The lower numbers are one list per node, and then possibly one for
   * global actions such as partitions.
   */
  readonly firstForgeryPlace: number;

  constructor(sources: MemoSources, turns: Turns) {
    const { joint, partitions, connections, time, nodes, traitors, signatures } = sources.instance;
    this.#sources = sources;
    this.#turns = turns;
    this.votes = new CountedVotes(sources);
    this.#forgeries = new ForgeryTable({ ...sources, votes: this.votes });

    this.hasForgeryLists = traitors > 0 && !signatures.isEmpty && !sources.instance.inRounds;
    const hasEnvironmentList =
      joint.length + partitions.length + connections.length > 0 || time !== null;
    this.firstForgeryPlace = nodes.length + (hasEnvironmentList ? 1 : 0);
    this.pool = new ListPool(this.firstForgeryPlace + (this.hasForgeryLists ? nodes.length : 0));
    this.#writer = new ListWriter(this.pool, sources);
  }

  /**
   * A global state's transitions are memoised as several lists. Returns the index of the node that
   * acts in a list, or the number of nodes for the list of global actions, such as partitions.
   * @param place the list's number among the lists of one global state.
   */
  columnOf = (place: number): number =>
    place < this.firstForgeryPlace ? place : place - this.firstForgeryPlace;

  /**
   * A global state's transitions are memoised as several lists, numbered by `place`. Returns the
   * cache key of one list in the state `columns`:
   * - for a node's actions, the id of its state and inbox;
   * - for global actions such as partitions, the id of the shared state;
   * - for deliveries of forged messages, the result of `forgeryListKey`.
   */
  keyAt(place: number, columns: readonly number[]): number {
    if (place < this.firstForgeryPlace) return columns[place]!;
    const { nodes } = this.#sources.instance;
    const node = this.columnOf(place);
    return this.forgeryListKey(node, columns[node]!, columns[nodes.length]!);
  }

  /**
   * Returns the cache key for the transitions in which a node receives a forged message. They
   * depend on the node's state (`cell`), and on the signatures that traitors know (part of
   * `environment`).
   */
  forgeryListKey(node: number, cell: number, environment: number): number {
    return this.#forgeries.listKeyOf(this.#sources.instance.nodes[node]!, cell, environment);
  }

  /**
   * Looks up some of the transitions from the global state `columns`, and computes them if they are
   * not memoised. Returns their offset in `pool`.
   * @param place selects the transitions. A node's index selects that node's actions; higher
   * numbers select global actions and deliveries of forged messages.
   */
  listAt(place: number, columns: readonly number[]): number {
    return this.list(place, this.keyAt(place, columns));
  }

  /**
   * Returns the offset in `pool` of a memoised list of transitions, and computes the list if it is
   * missing.
   * @param place a node's index for that node's actions; higher numbers select global actions and
   * deliveries of forged messages.
   * @param key the cache key from `keyAt`, such as the id of the node's state and inbox.
   * @param row the index of the state being expanded, for rule coverage; omitted outside the
   * search.
   */
  list(place: number, key: number, row = Infinity): number {
    this.pool.reserve(place, key + 1);
    const known = this.pool.starts[this.pool.firsts[place]! + key]!;
    if (known >= 0) return known;

    const start =
      place < this.firstForgeryPlace
        ? this.#derive(place, key, row)
        : this.#deriveForgeries(place, key, row);
    this.pool.starts[this.pool.firsts[place]! + key] = start;
    return start;
  }

  /**
   * Computes and memoises one category of a node's transitions, such as its deliveries, for a
   * search that splits inboxes by sender. Returns their offset in `pool`.
   * @param cell the id of the node's state and of a partial inbox, with the messages of at most one
   * sender.
   */
  deriveSection(section: Section, part: ListPart, cell: number, row: number): number {
    const node = this.#sources.instance.nodes[part.field.node]!;
    this.#writer.begin({ node: node.index, cell, row, isRecorded: true, part });
    const { offers, faults, writer } = this.#writersAt(node, cell);
    if (!writer.table.isUp(cell)) {
      if (section === "inputs") offers.writeRestarts();
    } else if (section === "deliveries") offers.writeDeliveries();
    else if (section === "inputs") offers.writeInputs();
    else if (section === "faults") faults.writeAll();
    else faults.writeMessageFaults(section);
    return this.#writer.end();
  }

  #deriveForgeries(place: number, key: number, row: number): number {
    const node = this.#sources.instance.nodes[this.columnOf(place)]!;
    const cell = this.#forgeries.cellOf(node.index, key);
    this.#writer.begin({ node: node.index, cell, row, isRecorded: true, part: null });
    const { offers, faults } = this.#writersAt(node, cell);
    offers.writeForgeries(this.#forgeries.forgeriesOf(node.index, key));
    faults.writeMidStepCrashes();
    faults.writeFileCrashes();
    return this.#writer.end();
  }

  #derive(index: number, cell: number, row: number): number {
    const node = this.#sources.instance.nodes[index];
    const isRecorded = this.#sources.cells[index]?.isLoyal(cell) ?? true;
    this.#writer.begin({ node: index, cell, row, isRecorded, part: null });
    if (node === undefined) writeEnvironment(this.#sources, this.#writer, cell);
    else if (this.#sources.instance.inRounds) this.#writeTurns(node, cell);
    else if (this.#sources.cells[index]!.isUp(cell)) this.#writeAll(node, cell);
    else if (this.#sources.cells[index]!.isDown(cell)) this.#writeRestarts(node, cell);
    return this.#writer.end();
  }

  #writeTurns(node: Node, cell: number): void {
    if (!this.#sources.cells[node.index]!.isUp(cell)) return;
    const outcomes = this.#turns.ofUncached(node, cell);
    for (const [outcomeIndex, { next, sends, fires, needsTraitors }] of outcomes.entries()) {
      for (const step of fires) this.#writer.recordFiring(step);
      const action = actionOf("turn", outcomeIndex);
      this.#writer.writeTurn(action, next, sends, needsTraitors);
    }
  }

  #writeRestarts(node: Node, cell: number): void {
    const { writer, offers, faults } = this.#writersAt(node, cell);
    offers.writeRestarts();
    if (writer.isLoyal) faults.writeFileCrashes();
  }

  #writeAll(node: Node, cell: number): void {
    const { writer, offers, faults } = this.#writersAt(node, cell);
    offers.writeDeliveries();
    offers.writeInputs();
    offers.writeCountedVotes();
    // The node's main list of transitions is cached by its state and inbox alone. So it can hold
    // the deliveries of forged messages only if these do not depend on the signatures that traitors
    // have seen. Otherwise they get a separate list.
    if (writer.traitors.size > 0 && !(writer.isLoyal && this.hasForgeryLists))
      offers.writeForgeries(this.#forgeries.withoutSignatures(node, cell));
    if (writer.isLoyal) faults.writeAll();
  }

  /**
   * Returns the helpers that enumerate and memoise a node's transitions, reset to start from
   * `cell`, the id of the node's state and inbox.
   */
  #writersAt(node: Node, cell: number): NodeWriters {
    const writers = (this.#nodeWriters[node.index] ??= this.#createWriters(node));
    writers.writer.begin(cell);
    return writers;
  }

  #createWriters(node: Node): NodeWriters {
    const writer = new OfferWriter(this.#sources, this.#writer, node);
    const offers = new NodeOffers(this.#sources, this.votes, writer);
    return { writer, offers, faults: new NodeFaults(this.#sources, writer) };
  }
}
