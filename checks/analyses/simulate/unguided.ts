/**
 * Draws unguided runs. Each starts in an initial state, has its own random weights (`draw.ts`), and
 * prefers the states that no earlier run of its search has visited.
 */
import { Random } from "../../base/random.ts";
import type { StateVector } from "../../engine/states/list-stepper.ts";
import { BiasedPicker } from "./draw.ts";
import type { StoredPath } from "./guided/archive.ts";
import type { Explorer } from "./guided/explorer.ts";
import type { RunScheduler } from "./guided/search.ts";

export class UnguidedScheduler implements RunScheduler {
  readonly #explorer: Explorer;
  readonly #seed: number;
  readonly #successor: StateVector = [];
  #runs: number;
  #picker: BiasedPicker | null = null;

  /** @param earlierRuns the runs of earlier searches, since each run has its own PRNG stream. */
  constructor(explorer: Explorer, seed: number, earlierRuns: number) {
    this.#explorer = explorer;
    this.#seed = seed;
    this.#runs = earlierRuns;
  }

  begin(): StoredPath {
    const { starts, tables } = this.#explorer;
    const random = new Random(this.#seed, ++this.#runs);
    const start = this.#explorer.startAt(random.below(starts.length));
    this.#picker = new BiasedPicker(tables.instance, random);
    return start;
  }

  pick(): number {
    const { run } = this.#explorer;
    const { actions } = run;
    const moves = [];
    for (let number = 0; number < actions.count; number++)
      if (actions.apply(number, this.#successor))
        moves.push({
          number,
          action: actions.action(number),
          faultsAndLies: actions.faultsAndLies(number),
          isVisited: run.hasVisited(this.#successor),
        });
    if (moves.length === 0) return -1;

    const { number } = this.#picker!.pick(moves);
    run.tryAction(number);
    return number;
  }
}
