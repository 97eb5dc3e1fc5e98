/**
 * The successors of a search that defers local steps. A stored state stands for its product: all
 * states that local steps reach from it. The products of all stored states are the reachable states.
 */
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import type { Action } from "../../../semantics/actions.ts";
import type { Tables } from "../../states/tables.ts";
import { RECORDED } from "../../store/entries.ts";
import { RefutedClaim } from "../partial-order/claims.ts";
import { LocalSteps, type OwnMove, type Position } from "./local-steps.ts";
import { ProductMonitor } from "./product-monitor.ts";

export class DeferredSteps {
  readonly local: LocalSteps;
  readonly monitor: ProductMonitor;
  /** The expanded states, and upper bounds on the members and transitions of their products. */
  readonly work = { states: 0, members: 0, transitions: 0 };
  /** The mean size of the products of the first 1, 2, 4, ... states. */
  readonly meanProducts: number[] = [];
  readonly #tables: Tables;
  readonly #recorded: Set<number>;
  readonly #next: Int32Array;

  /** @param recorded the rules that are not deferred; gets those that prove to be recorded late. */
  constructor(tables: Tables, properties: readonly CheckedProperty[], recorded: Set<number>) {
    this.local = new LocalSteps(tables, recorded);
    this.monitor = new ProductMonitor(tables, properties, this.local);
    this.#tables = tables;
    this.#recorded = recorded;
    this.#next = new Int32Array(tables.cells.length + 2);
  }

  /** @throws RefutedClaim if a deferred step would be recorded after one of the transitions. */
  successors(columns: Int32Array, row: number): readonly number[] {
    const all: number[] = [];
    const roots = this.local.rootsOf(columns, row);
    if (row === this.work.states) this.#visit(roots, row);
    const next = this.#next;
    for (const root of roots)
      for (const move of this.local.sharedStepsOf(root)) {
        if (move.to.history !== root.history) this.#verifyUnrecorded(roots, move);
        if (!this.#apply(move, columns, next)) continue;
        for (let column = 0; column < next.length; column++) all.push(next[column]!);
      }
    return all;
  }

  /** Yields the successors of any state, each with all actions that lead to it. */
  *transitions(
    from: readonly number[],
  ): Generator<{ readonly actions: readonly Action[]; readonly columns: Int32Array }> {
    const { local } = this;
    for (const root of local.rootsOf(from, Infinity))
      // Which steps `sharedStepsOf` keeps depends on their order, which a permutation changes.
      for (const move of local.closureOf(root).flatMap((one) => local.movesOf(one))) {
        const columns = new Int32Array(from.length);
        if (move.isLocal || !this.#apply(move, from, columns)) continue;
        yield { actions: [...local.stepsTo(root, move.from), local.actionOf(move)], columns };
      }
  }

  /** Local steps that take each node in turn as far from a state as it can get. */
  farthestFrom(from: readonly number[]): readonly Action[] {
    const { local } = this;
    let environment = from.at(-2)!;
    return local.rootsOf(from, Infinity).flatMap((root) => {
      const closure = local.closureOf(local.within(root, environment));
      environment = closure.at(-1)!.environment;
      return local.stepsTo(closure[0]!, closure.at(-1)!);
    });
  }

  /** Evaluates the properties when a state is first expanded, while its positions are in the cache. */
  #visit(roots: readonly Position[], row: number): void {
    this.monitor.check(roots, row);
    let product = 1;
    let degree = 0;
    for (const root of roots) {
      product *= root.size || this.local.closureOf(root).length;
      degree += root.actions / root.size;
    }
    this.work.states++;
    this.work.members += product;
    this.work.transitions += product * degree;
    if (this.work.states === 2 ** this.meanProducts.length)
      this.meanProducts.push(this.work.members / this.work.states);
  }

  /** Writes the state after a shared step. Returns false if it only resends what is in flight. */
  #apply(move: OwnMove, columns: ArrayLike<number>, next: Int32Array): boolean {
    const { to } = move;
    const nodes = next.length - 2;
    for (let node = 0; node < nodes; node++) next[node] = columns[node]!;
    next[to.node] = to.cell;
    next[nodes] = to.environment;
    next[nodes + 1] = to.history;
    return this.local.send(move, columns, next);
  }

  /** The local steps of all other nodes must stay local with the history value after a move. */
  #verifyUnrecorded(roots: readonly Position[], { to }: OwnMove): void {
    const { history, steps } = this.#tables;
    for (const root of roots)
      for (const member of root.node === to.node ? [] : this.local.closureOf(root))
        for (const { step, flags, isLocal } of this.local.movesOf(member)) {
          if (!isLocal || (flags & RECORDED) === 0) continue;
          if (history.after(to.history, step) === to.history) continue;
          this.#recorded.add(steps.rule(step));
          throw new RefutedClaim();
        }
  }
}
