/**
 * Shows without a further search that the order of an inbox cannot matter, as for most rules that
 * collect votes.
 *
 * Take all messages that a node reads in some round, in any run, and all states to which they can
 * lead it, in any order and number. If any two messages that may be swapped commute in all these
 * states, then a bubble sort turns every order of an inbox into the fixed one, with the same result.
 */
import { range } from "../../base/collections.ts";
import { attempt, InvalidModel } from "../../base/errors.ts";
import type { Node } from "../../model/instance.ts";
import { messageEvent, NONE } from "../../semantics/network/events.ts";
import type { MemoSources } from "../memos/sources.ts";
import { haveSameEffect, stateAfter } from "./commutation.ts";
import type { Copies } from "./copies.ts";
import type { Turns } from "./turns.ts";

/** All that one node starts from, and reads, in one round of any run. */
interface RoundInputs {
  readonly node: Node;
  readonly locals: Set<number>;
  readonly messages: Set<number>;
  /** The pairs of messages that one loyal sender has in the same inbox, as `first,second`. */
  readonly siblings: Set<string>;
}

type Sources = MemoSources & { readonly turns: Turns; readonly copies: Copies };

/**
 * Returns false if the order may matter, or if the test would take too many rule calls.
 * @param sources the tables of a complete search.
 */
export const isOrderIndependent = (sources: Sources, maxCalls: number): boolean => {
  // The tables then lack the turns that only further copies of a message lead to.
  if (sources.copies.mayHideRuns) return false;

  const budget = { calls: maxCalls };
  // A rule may fail in a state that no real inbox leads to.
  const result = attempt(() =>
    sources.instance.nodes.every((node) =>
      inputsOf(sources, node).every((inputs) => commute(sources, inputs, budget)),
    ),
  );
  return !(result instanceof InvalidModel) && result;
};

const inputsOf = (sources: Sources, node: Node): readonly RoundInputs[] => {
  const { cells, turns, adversary, envelopes } = sources;
  const byRound = new Map<number, RoundInputs>();
  const menus = new Set<number>();
  for (const cell of range(cells[node.index]!.size)) {
    const turn = turns.inputOf(node, cell);
    if (turn === null) continue;

    const { locals, messages, siblings } = byRound.getOrInsertComputed(turn.round, () => ({
      node,
      locals: new Set<number>(),
      messages: new Set<number>(),
      siblings: new Set<string>(),
    }));
    locals.add(turn.local);
    for (const first of turn.messages) {
      messages.add(first);
      for (const second of turn.messages)
        if (envelopes.sender(first) === envelopes.sender(second))
          siblings.add(`${first},${second}`);
    }
    for (const sender of turn.traitors) {
      const { key, offers } = adversary.menu(node, { ...turn, sender });
      if (!menus.has(key)) for (const { envelope } of offers) messages.add(envelope);
      menus.add(key);
    }
  }
  return [...byRound.values()];
};

const commute = (
  { steps, envelopes }: Sources,
  { node, locals, messages, siblings }: RoundInputs,
  budget: { calls: number },
): boolean => {
  const all = [...messages];
  const stepsIn = new Map<number, readonly number[]>();
  // The loop also visits the states that it adds.
  for (const local of locals) {
    budget.calls -= all.length;
    if (budget.calls < 0) return false;
    const row = all.map((envelope) =>
      steps.stepUncached(node.index, local, messageEvent(envelope)),
    );
    stepsIn.set(local, row);
    for (const step of row) if (step !== NONE) locals.add(steps.after(step));
  }

  const maySwap = (first: number, second: number): boolean =>
    envelopes.sender(first) !== envelopes.sender(second) || siblings.has(`${first},${second}`);
  const pairFrom = (local: number, first: number, second: number) => {
    const step = stepsIn.get(local)![first]!;
    return [step, stepsIn.get(stateAfter(steps, local, step))![second]!] as const;
  };
  // Two messages that both leave a state unchanged commute in it, so one of them must be enabled.
  return [...stepsIn].every(([local, row]) =>
    row.every(
      (step, first) =>
        step === NONE ||
        range(all.length).every(
          (second) =>
            !maySwap(all[first]!, all[second]!) ||
            haveSameEffect(
              steps,
              local,
              pairFrom(local, first, second),
              pairFrom(local, second, first),
            ),
        ),
    ),
  );
};
