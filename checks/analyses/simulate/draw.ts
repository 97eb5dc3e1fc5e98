/**
 * Draws the actions of unguided runs, for `simulate --no-guided`, fast-check and short samples. Each
 * run draws its own weights for rules, nodes and faults, so that runs differ widely. A seed repeats
 * its runs only within one release: users keep a run by its trace or its path.
 */
import { areEqual, increase } from "../../base/collections.ts";
import type { Random } from "../../base/random.ts";
import type { Instance } from "../../model/instance.ts";
import { actionClassOf, isFault } from "../../semantics/actions.ts";
import { shareOfElapse } from "./timing.ts";
import type { WalkedMove, PathWalker, PickMove, StopWhen, WalkedPath } from "./walker.ts";

/**
 * Each random run draws weights for choosing rules, nodes and lies. A weight lies between 2^-b and
 * 1, where b is the number given here.
 */
const PENALTY_BITS = { rule: 12, node: 3, lie: 6 } as const;
/**
 * When a random run picks an action, the weights of actions that lead to an unvisited state are
 * multiplied by a bonus. Each run draws its bonus between 1 and 2^NOVELTY_BITS.
 */
const NOVELTY_BITS = 20;
/**
 * Each kind of fault is planned for a random step of the run. These are its weights in the random
 * choice from that step on (`due`) and before it (`early`). An early fault happens only if almost
 * nothing else is enabled.
 */
const FAULT_WEIGHT = { due: 2, early: 1e-4 } as const;
/**
 * Each kind of fault is planned for a random step within the run's horizon. The horizon is this
 * many steps in 3 of 4 runs. In the others it is 4, 16, ... times as long (geometrically
 * distributed), so that late faults are tried too.
 */
const USUAL_HORIZON = 12;

interface WeightedMove extends Pick<WalkedMove, "action" | "faultsAndLies"> {
  /** Whether an earlier step has led to the same state. */
  readonly isVisited?: boolean;
}

/** Runs a schedule of at most `steps` steps, which ends when no action changes the state. */
export const drawSchedule = (
  walker: PathWalker,
  { random, steps }: { readonly random: Random; readonly steps: number },
  stopWhen: StopWhen,
): WalkedPath => {
  const initial = random.below(walker.starts.length);
  const picker = new BiasedPicker(walker.instance, random);
  // Skip stuttering steps, which would only use up the step limit.
  const pick: PickMove = (possible, columns) =>
    picker.pick(possible.filter((move) => !areEqual(columns, move.columns)));
  return walker.walk(initial, repeat(pick, steps), (moment) => {
    const { columns, moves } = moment;
    return stopWhen(moment) || moves.every((move) => areEqual(columns, move.columns));
  });
};

function* repeat(pick: PickMove, times: number): Generator<PickMove> {
  for (let step = 0; step < times; step++) yield pick;
}

/**
 * Picks the actions of one random schedule, using weights drawn per schedule for rules, nodes, lies
 * and unvisited states. With uniform weights all schedules would be similar: few would delay a
 * message for long, and faults would come early or never. For the same reason, each kind of fault
 * is scheduled for a random step.
 */
export class BiasedPicker {
  readonly #instance: Instance;
  readonly #random: Random;
  readonly #noveltyWeight: number;
  readonly #lieWeight: number;
  readonly #faultHorizon: number;
  readonly #weights = new Map<string, number>();
  /** The step at which each kind of fault becomes likely. All are redrawn after every fault. */
  readonly #faultSteps = new Map<string, number>();
  #stepsTaken = 0;

  constructor(instance: Instance, random: Random) {
    this.#instance = instance;
    this.#random = random;
    this.#noveltyWeight = 2 ** (NOVELTY_BITS * random.next());
    this.#lieWeight = 2 ** (-PENALTY_BITS.lie * random.next());
    this.#faultHorizon =
      USUAL_HORIZON * 4 ** Math.floor(-Math.log(1 - random.next()) / Math.log(4));
  }

  /** Picks one of the enabled actions at random by weight, and advances the step counter. */
  pick<Move extends WeightedMove>(moves: readonly Move[]): Move {
    const counts = new Map<string, number>();
    const kinds = moves.map((move) => this.#kindOf(move));
    for (const kind of kinds) increase(counts, kind);

    const longestElapse = kinds.indexOf("elapse");
    const weights = moves.map((move, at) => {
      const count = counts.get(kinds[at]!)!;
      const share = move.action.kind === "elapse" ? shareOfElapse(at === longestElapse, count) : 1;
      const weight = share * this.#weightOfMove(move, kinds[at]!, count);
      return move.isVisited ? weight : weight * this.#noveltyWeight;
    });

    const move = moves[this.#random.weighted(weights)]!;
    this.#stepsTaken++;
    if (isFault(move.action)) this.#faultSteps.clear();
    return move;
  }

  /**
   * Returns the class of a transition, for random weighting. In synchronous models all transitions
   * from a state are steps of one node, and are classed by their number of lies.
   */
  #kindOf({ action, faultsAndLies }: WeightedMove): string {
    return this.#instance.inRounds ? String(faultsAndLies) : actionClassOf(this.#instance, action);
  }

  /**
   * Returns the weight of a transition in the random choice, before the bonus for a new state.
   * @param count the number of enabled transitions of the same kind. Faults and lies share their
   * kind's weight, since a Byzantine message or a crash has many variants.
   */
  #weightOfMove({ action, faultsAndLies }: WeightedMove, kind: string, count: number): number {
    if (this.#instance.inRounds) return this.#lieWeight ** faultsAndLies / count;
    if (isFault(action)) {
      const isDue = this.#stepsTaken >= this.#scheduleFault(kind);
      return (isDue ? FAULT_WEIGHT.due : FAULT_WEIGHT.early) / count;
    }
    const ruleWeight = action.kind === "deliver" ? 1 : this.#weightOf(kind, PENALTY_BITS.rule);
    return ruleWeight * this.#weightOf(`at ${action.node}`, PENALTY_BITS.node);
  }

  /** Returns the step from which a kind of fault is likely, and draws that step on first use. */
  #scheduleFault(fault: string): number {
    const left = Math.max(0, this.#faultHorizon - this.#stepsTaken);
    return this.#faultSteps.getOrInsertComputed(
      fault,
      () => this.#stepsTaken + this.#random.below(left),
    );
  }

  #weightOf(key: string, penaltyBits: number): number {
    return this.#weights.getOrInsertComputed(key, () => 2 ** (-penaltyBits * this.#random.next()));
  }
}
