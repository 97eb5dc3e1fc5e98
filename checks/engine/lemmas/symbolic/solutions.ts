/** Finds an event and votes that satisfy the guard of an edge, and that a real run has made available. */
import { ALWAYS, type Bdd } from "../guarded/bdd.ts";
import { ABSENT_VALUE, type SharedGates } from "./availability.ts";
import type { Digit } from "./digits.ts";
import type { EmittedAtoms } from "./real-steps.ts";
import type { VoteSlot } from "./state-layout.ts";
import type { InterpretedModel } from "./symbolic-model.ts";
import type { AbstractedState } from "./symbolic-node.ts";

export interface GuardSolution {
  readonly read: (digit: Digit) => number;
  /** The votes that the node has yet to store, each as its index among the values of its slot. */
  readonly missingVotes: readonly (readonly [VoteSlot, number])[];
}

interface Situation extends AbstractedState {
  readonly atoms: EmittedAtoms;
  readonly dice: { shuffled<T>(items: readonly T[]): T[] };
}

/** Returns a random solution that agrees with the votes which the node has stored; null if there is none. */
export const solveGuard = (
  shared: SharedGates,
  { graph: { layout }, gates }: InterpretedModel["nodes"][number],
  guard: Bdd,
  { state, stored, atoms, dice }: Situation,
): GuardSolution | null => {
  const bits = new Map<number, number>();
  const missingVotes: [VoteSlot, number][] = [];
  const unsolvable = new Set<Bdd>();

  const solve = (rest: Bdd): boolean => {
    if (rest === ALWAYS) return true;
    if (unsolvable.has(rest) || !atoms.isTrue(gates.gateOf(rest, state))) return false;
    const level = shared.bdd.level(rest);
    const block = layout.blockAt.get(level);
    const slot = block && layout.state.slotOfBlock.get(block);
    const present = slot && stored.get(slot);
    const isAvailable = (index: number): boolean =>
      block === undefined ||
      (present === undefined
        ? atoms.isTrue(gates.availabilityOf(block, index, state))
        : index === present);

    for (const branch of dice.shuffled(shared.branchesOf(layout, rest))) {
      // A vote that makes no difference is left out.
      const isIdle =
        slot !== undefined && present === undefined && branch.indices[0] === ABSENT_VALUE;
      const index = isIdle ? ABSENT_VALUE : dice.shuffled(branch.indices).find(isAvailable);
      if (index === undefined || !solve(branch.rest)) continue;

      if (block === undefined) bits.set(level, index);
      for (let bit = 0; bit < (block?.width ?? 0); bit++)
        bits.set(block!.presence.level + bit, ((block!.codes[index] ?? 0) >> bit) & 1);
      if (slot !== undefined && present === undefined && index !== ABSENT_VALUE)
        missingVotes.push([slot, index]);
      return true;
    }
    unsolvable.add(rest);
    return false;
  };

  const read = ({ level, width, guards }: Digit): number => {
    let code = 0;
    for (let bit = 0; bit < width; bit++) code |= (bits.get(level + bit) ?? 0) << bit;
    return Math.min(code, guards.length - 1);
  };
  return solve(guard) ? { read, missingVotes } : null;
};
