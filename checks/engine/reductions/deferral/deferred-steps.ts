/**
 * The successors of a search that defers local steps. A stored state stands for its product: all
 * states that local steps reach from it. The products of all stored states are the reachable states.
 */
import type { Action } from "../../../semantics/actions.ts";
import { NONE } from "../../../semantics/network/events.ts";
import type { Tables } from "../../states/tables.ts";
import { RefutedClaim } from "../partial-order/claims.ts";
import { LocalSteps, type OwnMove } from "./local-steps.ts";

export class DeferredSteps {
  readonly local: LocalSteps;
  /** The expanded states, and upper bounds on the members and transitions of their products. */
  readonly work = { states: 0, members: 0, transitions: 0 };
  readonly #tables: Tables;
  readonly #recorded: Set<number>;
  readonly #successors: number[] = [];

  /** @param recorded the rules that are not deferred; gets those that prove to be recorded late. */
  constructor(tables: Tables, recorded: Set<number>) {
    this.local = new LocalSteps(tables, recorded);
    this.#tables = tables;
    this.#recorded = recorded;
  }

  get meanProduct(): number {
    return this.work.members / this.work.states;
  }

  /** @throws RefutedClaim if a deferred step would be recorded after one of these transitions. */
  successors(columns: Int32Array, row: number): readonly number[] {
    const all = this.#successors;
    all.length = 0;
    this.local.begin(row);
    let [product, degree] = [1, 0];
    for (let node = 0; node < columns.length - 2; node++) {
      const position = this.local.positionIn(columns, node);
      for (const move of this.local.sharedStepsOf(position)) {
        if (move.to.history !== move.from.history) this.#verifyUnrecorded(columns, move);
        this.#append(all, columns, move);
      }
      const closure = this.local.closureOf(position);
      product *= closure.length;
      for (const { enabled } of closure) degree += enabled / closure.length;
    }
    if (row === this.work.states) {
      this.work.states++;
      this.work.members += product;
      this.work.transitions += product * degree;
    }
    return all;
  }

  /** Yields the successors of any state, each with all actions that lead to it. */
  *transitions(
    from: readonly number[],
  ): Generator<{ readonly actions: readonly Action[]; readonly columns: readonly number[] }> {
    const { local } = this;
    for (let node = 0; node < from.length - 2; node++) {
      const position = local.positionIn(from, node);
      // Which steps `sharedStepsOf` keeps depends on their order, which a permutation changes.
      for (const move of local.closureOf(position).flatMap((one) => local.movesOf(one))) {
        const columns: number[] = [];
        if (!move.isLocal) this.#append(columns, from, move);
        if (columns.length === 0) continue;
        yield { actions: [...local.stepsTo(position, move.from), local.actionOf(move)], columns };
      }
    }
  }

  /** Appends the state after a shared step to a list, unless it only resends what is in flight. */
  #append(all: number[], columns: ArrayLike<number>, { from, to, sends }: OwnMove): void {
    const { envelopes, sending } = this.#tables;
    const base = all.length;
    for (let column = 0; column < columns.length - 2; column++) all.push(columns[column]!);
    all.push(to.environment, to.history);
    all[base + to.node] = to.cell;
    let hasEffect = to !== from;
    for (const envelope of sends) {
      const at = base + envelopes.receiver(envelope);
      const cell = sending.send(envelope, all[at]!);
      hasEffect ||= cell !== all[at];
      all[at] = cell;
    }
    if (!hasEffect) all.length = base;
  }

  /** The local steps of all other nodes must stay local with the history value after a move. */
  #verifyUnrecorded(columns: Int32Array, { to }: OwnMove): void {
    const { history, steps } = this.#tables;
    for (let node = 0; node < columns.length - 2; node++) {
      if (node === to.node) continue;
      for (const member of this.local.closureOf(this.local.positionIn(columns, node)))
        for (const { step, isLocal } of this.local.movesOf(member)) {
          if (!isLocal || step === NONE || !history.records(step)) continue;
          if (history.after(to.history, step) === to.history) continue;
          this.#recorded.add(steps.rule(step));
          throw new RefutedClaim();
        }
    }
  }
}
