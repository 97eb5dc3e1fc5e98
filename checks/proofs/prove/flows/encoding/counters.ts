/** The numbers of loyal nodes on which guards and goals depend, such as the senders of a message. */
import { plus, type Term } from "../../../../base/linear.ts";
import type { FlowAutomaton, FlowStep, FlowOutput, Party } from "../automaton.ts";

/** A solver variable for the number of a party's loyal nodes that have taken any of some steps. */
export interface Counter {
  readonly name: string;
  readonly party: Party;
  readonly steps: readonly FlowStep[];
}

export class Counters {
  readonly all: Counter[] = [];
  readonly #stepsOf = new Map<FlowOutput, FlowStep[]>();
  readonly #terms = new Map<string, Term>();
  readonly #ids = new Map<FlowOutput, number>();

  constructor({ steps }: FlowAutomaton) {
    for (const step of steps)
      for (const output of step.outputs)
        this.#stepsOf.getOrInsertComputed(output, () => []).push(step);
  }

  /**
   * Returns a term for the number of loyal nodes that have taken any of the steps. The encoding
   * bounds it only from above, so a formula may only require it to be large.
   */
  takersOf(steps: readonly FlowStep[]): Term {
    const names = [...Map.groupBy(steps, ({ to }) => to.party)].map(([party, ofParty]) => {
      const name = `count_${this.all.length}`;
      this.all.push({ name, party, steps: ofParty });
      return name;
    });
    return plus(...names);
  }

  /** Like `takersOf`, for the loyal nodes that have emitted any of the outputs. */
  emittersOf(outputs: readonly FlowOutput[]): Term {
    const emitted = [...new Set(outputs)].filter((output) => this.#stepsOf.has(output));
    const ids = emitted.map((output) =>
      this.#ids.getOrInsertComputed(output, () => this.#ids.size),
    );
    return this.#terms.getOrInsertComputed(ids.toSorted((a, b) => a - b).join(), () =>
      this.takersOf(emitted.flatMap((output) => this.#stepsOf.get(output)!)),
    );
  }
}
