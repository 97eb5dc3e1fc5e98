/**
 * Finds what traitors can tell each node. Where they need signatures of others, it depends on the
 * environment, which lists these signatures; but most of them make no difference to a node. So each
 * cell has few such lists, beside the list of its own.
 */
import type { Menu } from "../../semantics/adversary/menus.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import type { Node } from "../../model/instance.ts";
import type { Ballot, CountedVotes } from "./counted-votes.ts";
import { distinct, type Lie } from "../memos/lies.ts";
import type { ListSources } from "./list-sources.ts";

/** Messages that traitors can make up for a node in one local state. */
export interface Told {
  readonly lies: readonly Lie[];
  /** Votes that only traitors cast. */
  readonly ballots: readonly Ballot[];
}

type Sources = Pick<
  ListSources,
  "adversary" | "cells" | "coalitions" | "environment" | "lies" | "obsolete"
> & { readonly votes: CountedVotes };

/** Memos of one node. `Told` stands for an index in `#told`. */
interface Hearing {
  /** (coalition, environment) -> index in `menus`: all menus of the traitors. */
  readonly coalitions: PairMap;
  readonly menus: (readonly Menu[])[];
  /** (local state, menu) -> `Told`. */
  readonly parts: PairMap;
  /** (local state, environment) -> `Told`. */
  readonly all: PairMap;
  /** (cell, `Told`) -> number, and both of them by number. */
  readonly numbers: PairMap;
  readonly cells: number[];
  readonly told: number[];
}

export const NOTHING_TOLD: Told = { lies: [], ballots: [] };

export class ToldTable {
  readonly #sources: Sources;
  readonly #hearings: readonly Hearing[];
  readonly #told = [NOTHING_TOLD];
  readonly #known = new Map<string, number>();
  /** Two of `#told` -> both together. */
  readonly #sums = new PairMap();

  constructor(sources: Sources) {
    this.#sources = sources;
    this.#hearings = sources.cells.map(() => ({
      coalitions: new PairMap(),
      menus: [],
      parts: new PairMap(),
      all: new PairMap(),
      numbers: new PairMap(),
      cells: [0],
      told: [0],
    }));
  }

  /** A number for a cell and what the node can be told there; 0 if that is nothing. */
  numberOf(node: Node, cell: number, environment: number): number {
    const { all, numbers, cells, told } = this.#hearings[node.index]!;
    const table = this.#sources.cells[node.index]!;
    const standing = table.standing(cell);
    let now = all.get(standing, environment);
    if (now < 0) {
      const listens = table.isUp(cell) && table.isLoyal(cell);
      now = listens ? this.#derive(node, cell, environment) : 0;
      all.set(standing, environment, now);
    }
    if (now === 0) return 0;
    const number = numbers.intern(cell, now, cells.length);
    if (number === cells.length) {
      cells.push(cell);
      told.push(now);
    }
    return number;
  }

  cellOf = (node: number, number: number): number => this.#hearings[node]!.cells[number]!;
  toldBy = (node: number, number: number): Told => this.#told[this.#hearings[node]!.told[number]!]!;

  /** Answers for traitors who have no signatures of others. */
  withoutSignatures(node: Node, cell: number): Told {
    // In the first environment they have none.
    return this.#told[this.#derive(node, cell, 0)]!;
  }

  #derive(node: Node, cell: number, environment: number): number {
    const { cells, coalitions } = this.#sources;
    const hearing = this.#hearings[node.index]!;
    const coalition = cells[node.index]!.coalition(cell);
    const fresh = hearing.menus.length;
    const at = hearing.coalitions.intern(coalition, environment, fresh);
    if (at === fresh) hearing.menus.push(this.#menusFor(node, coalitions[coalition]!, environment));
    let told = 0;
    for (const menu of hearing.menus[at]!) told = this.#add(told, this.#partOf(node, cell, menu));
    return told;
  }

  #menusFor(node: Node, traitors: ReadonlySet<number>, environment: number): readonly Menu[] {
    const { known } = this.#sources.environment.value(environment);
    return [...traitors].flatMap((sender) =>
      node.receives.map((_, tag) =>
        this.#sources.adversary.menuOf(node, tag, { sender, round: 0, traitors, known }),
      ),
    );
  }

  /** Picks from a menu what matters to a node. */
  #partOf(node: Node, cell: number, menu: Menu): number {
    const { cells, lies, votes } = this.#sources;
    const { parts } = this.#hearings[node.index]!;
    const table = cells[node.index]!;
    const standing = table.standing(cell);
    const known = parts.get(standing, menu.key);
    if (known >= 0) return known;
    const local = table.local(cell);
    const isObsolete = this.#sources.obsolete.filters[node.index];
    const said = menu.offers
      .map(({ envelope }) => envelope)
      .filter((one) => isObsolete?.(local, one) !== true);
    const part = this.#intern({
      // A traitor's shadow hears no lies.
      lies: table.isLoyal(cell) ? lies.among(said, node, local) : [],
      ballots: votes.among(said, node, cell),
    });
    parts.set(standing, menu.key, part);
    return part;
  }

  #add(one: number, other: number): number {
    if (one === 0 || other === 0) return one + other;
    const known = this.#sums.get(one, other);
    if (known >= 0) return known;
    const [{ lies, ballots }, more] = [this.#told[one]!, this.#told[other]!];
    const numbers = new Set(ballots.map(({ number }) => number));
    const sum = this.#intern({
      lies: distinct([...lies, ...more.lies]),
      ballots: [...ballots, ...more.ballots.filter(({ number }) => !numbers.has(number))],
    });
    this.#sums.set(one, other, sum);
    return sum;
  }

  /** Keeps the first of all that lead to the same steps. */
  #intern(told: Told): number {
    const { lies, ballots } = told;
    if (lies.length + ballots.length === 0) return 0;
    const steps = [...lies, ...ballots.flatMap(({ counted }) => counted)].map(({ step }) => step);
    const key = steps.join();
    const known = this.#known.get(key) ?? this.#told.push(told) - 1;
    this.#known.set(key, known);
    return known;
  }
}
