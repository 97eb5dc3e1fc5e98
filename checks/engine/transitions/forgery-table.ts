/**
 * Memoises the messages that Byzantine nodes can forge for each receiver. These depend on the
 * signatures that the traitors have collected. But most signatures make no difference to a given
 * receiver, so the transitions are cached by the set of forged messages that affect the receiver.
 * Each (state, inbox) pair of a node has only a few such sets.
 */
import { ListInterner } from "../../base/memory/list-interner.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import type { Node } from "../../model/instance.ts";
import type { Menu } from "../../semantics/adversary/menus.ts";
import { distinctByEffect, type ForgedStep, forgedStepsOf } from "../memos/forged-steps.ts";
import type { MemoSources } from "../memos/sources.ts";
import type { VoteSteps, CountedVotes } from "./counted-votes.ts";

/** The messages that traitors can forge for a node in one local state. */
export interface Forgeries {
  readonly lies: readonly ForgedStep[];
  /**
   * The steps in which the receiving node counts several votes at once, all of them forged by
   * traitors.
   */
  readonly voteSteps: readonly VoteSteps[];
}

type Sources = MemoSources & { readonly votes: CountedVotes };

/** The memos of the messages that traitors can forge for one node. */
interface NodeMemos {
  /**
   * Maps (set of traitors, id of the signatures that they have learnt) to the index in `menus` of
   * the messages that they can forge.
   */
  readonly menuListIds: PairMap;
  /**
   * The distinct lists of menus. A menu holds the messages of one type that one traitor can forge,
   * and a list has a menu for each traitor and type.
   */
  readonly menus: (readonly Menu[])[];
  readonly menuLists: ListInterner;
  /**
   * Memoises which forged messages of one type, from one traitor, have an effect on this node:
   * (node's state, id of the candidate messages) -> id of the subset that has an effect.
   */
  readonly byMenu: PairMap;
  /**
   * Memoises which forged messages of all types and traitors have an effect on this node: (node's
   * state, index of the candidates in `menus`) -> id of the subset that has an effect.
   */
  readonly byMenuList: PairMap;
  /**
   * Gives a key k to each pair (node's state and inbox, set of forged messages). The transitions
   * that deliver those messages are cached under k. `cells[k]` and `forgeries[k]` give the pair
   * back.
   */
  readonly listKeys: PairMap;
  readonly cells: number[];
  readonly forgeries: number[];
}

const NO_FORGERIES: Forgeries = { lies: [], voteSteps: [] };

export class ForgeryTable {
  readonly #sources: Sources;
  readonly #memos: readonly NodeMemos[];
  /** The interned sets of forged messages, indexed by id. Id 0 is the empty set. */
  readonly #forgeries = [NO_FORGERIES];
  readonly #idsBySteps = new Map<string, number>();
  /** Memo of the unions of two sets of forged messages. */
  readonly #unions = new PairMap();
  /**
   * Memoises which signatures the traitors have collected: id of the environment (the part of a
   * state that belongs to no node) -> id of its list of signatures.
   */
  readonly #learntIds: number[] = [];
  readonly #learntLists = new ListInterner();

  constructor(sources: Sources) {
    this.#sources = sources;
    this.#memos = sources.cells.map(() => ({
      menuListIds: new PairMap(),
      menus: [],
      menuLists: new ListInterner(),
      byMenu: new PairMap(),
      byMenuList: new PairMap(),
      listKeys: new PairMap(),
      cells: [0],
      forgeries: [0],
    }));
  }

  /**
   * Returns the cache key for the transitions in which `node` receives a forged message; 0 if no
   * forged message would affect the node. The key identifies the node's state and inbox (`cell`),
   * and the set of forged messages that would affect it.
   */
  listKeyOf(node: Node, cell: number, environment: number): number {
    const { listKeys, cells, forgeries } = this.#memos[node.index]!;
    const table = this.#sources.cells[node.index]!;
    const canReceive = table.isUp(cell) && table.isLoyal(cell);
    const forgeriesId = canReceive ? this.#derive(node, cell, environment) : 0;
    if (forgeriesId === 0) return 0;

    const listKey = listKeys.intern(cell, forgeriesId, cells.length);
    if (listKey === cells.length) {
      cells.push(cell);
      forgeries.push(forgeriesId);
    }
    return listKey;
  }

  cellOf = (node: number, listKey: number): number => this.#memos[node]!.cells[listKey]!;
  forgeriesOf = (node: number, listKey: number): Forgeries =>
    this.#forgeries[this.#memos[node]!.forgeries[listKey]!]!;

  /**
   * Returns the messages that traitors can forge for `node` from the start of a run, before they
   * have collected any signature of a loyal node.
   */
  withoutSignatures(node: Node, cell: number): Forgeries {
    // Id 0 is the initial shared state, in which traitors have learnt no signatures yet.
    return this.#forgeries[this.#derive(node, cell, 0)]!;
  }

  #derive(node: Node, cell: number, environment: number): number {
    const table = this.#sources.cells[node.index]!;
    const { byMenuList, menus } = this.#memos[node.index]!;
    const menusId = this.#menusFor(node, table.coalition(cell), environment);
    const known = byMenuList.get(table.packedState(cell), menusId);
    if (known >= 0) return known;

    let forgeries = 0;
    for (const menu of menus[menusId]!)
      forgeries = this.#unite(forgeries, this.#forgeriesOnMenu(node, cell, menu));
    byMenuList.set(table.packedState(cell), menusId, forgeries);
    return forgeries;
  }

  /**
   * Lists all messages that the traitors in `coalition` can forge for a node, and returns the
   * list's index in `menus`. Of the global state (`environment`), only the signatures that the
   * traitors have collected matter, so many states share a list.
   */
  #menusFor(node: Node, coalition: number, environment: number): number {
    const { menuListIds, menus, menuLists } = this.#memos[node.index]!;
    const learnt = this.#learntIn(environment);
    const found = menuListIds.get(coalition, learnt);
    if (found >= 0) return found;

    const traitors = this.#sources.coalitions[coalition]!;
    const { known } = this.#sources.environment.value(environment);
    const list = [...traitors].flatMap((sender) =>
      node.receives.map((_, tag) =>
        this.#sources.adversary.menuOf(node, tag, { sender, round: 0, traitors, known }),
      ),
    );
    const menusId = menuLists.intern(list.map(({ key }) => key));
    menus[menusId] = list;
    menuListIds.set(coalition, learnt, menusId);
    return menusId;
  }

  /**
   * Returns an id for the list of signatures that traitors know, given the id of the part of a
   * state that all nodes share. Equal lists get the same id.
   */
  #learntIn(environment: number): number {
    for (let id = this.#learntIds.length; id <= environment; id++)
      this.#learntIds.push(this.#learntLists.intern(this.#sources.environment.value(id).known));
    return this.#learntIds[environment]!;
  }

  /**
   * Selects from `menu`, a list of messages that one traitor can forge, those that affect the
   * receiving node in its current state. Returns the id of the selected set.
   */
  #forgeriesOnMenu(node: Node, cell: number, menu: Menu): number {
    const { cells, votes } = this.#sources;
    const { byMenu } = this.#memos[node.index]!;
    const table = cells[node.index]!;
    const packedState = table.packedState(cell);
    if (menu.offers.length === 0) return 0;
    const known = byMenu.get(packedState, menu.key);
    if (known >= 0) return known;

    const local = table.local(cell);
    const isObsolete = this.#sources.obsolete.filters[node.index];
    const forgeable = menu.offers
      .map(({ envelope }) => envelope)
      .filter((envelope) => isObsolete?.(local, envelope) !== true);
    const part = this.#intern({
      // If the receiver is itself a traitor, it gets no forged messages. Its rules run only to find
      // out what it would send if it were loyal, and traitors do not lie to each other.
      lies: table.isLoyal(cell) ? forgedStepsOf(this.#sources, forgeable, node, local) : [],
      voteSteps: votes.stepsOnForgedVotes(forgeable, node, cell),
    });
    byMenu.set(packedState, menu.key, part);
    return part;
  }

  #unite(first: number, second: number): number {
    if (first === 0 || second === 0) return first + second;
    const known = this.#unions.get(first, second);
    if (known >= 0) return known;

    const { lies, voteSteps } = this.#forgeries[first]!;
    const added = this.#forgeries[second]!;
    const votedValues = new Set(voteSteps.map(({ number }) => number));
    const union = this.#intern({
      lies: distinctByEffect([...lies, ...added.lies]),
      voteSteps: [
        ...voteSteps,
        ...added.voteSteps.filter(({ number }) => !votedValues.has(number)),
      ],
    });
    this.#unions.set(first, second, union);
    return union;
  }

  /** Interns a set of forged messages; sets that cause the same steps share an id. */
  #intern(forgeries: Forgeries): number {
    const { lies, voteSteps } = forgeries;
    if (lies.length + voteSteps.length === 0) return 0;
    const steps = [...lies, ...voteSteps.flatMap(({ counted }) => counted)].map(({ step }) => step);
    return this.#idsBySteps.getOrInsertComputed(
      steps.join(),
      () => this.#forgeries.push(forgeries) - 1,
    );
  }
}
