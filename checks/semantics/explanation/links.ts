/** Tracks which steps of a trace partitioned and healed each link. */

/** Sentinel step number for links that are partitioned in the initial state. */
const INITIALLY = 0;

export class Links {
  readonly #nodes: readonly string[];
  /** Per currently partitioned link, the step that partitioned it. */
  readonly #cut = new Map<string, number>();
  /** Per link, the last step that healed it. */
  readonly #healed = new Map<string, number>();

  /** @param apart the nodes that are initially partitioned from all others. */
  constructor(nodes: readonly string[], apart: readonly string[] = []) {
    this.#nodes = nodes;
    this.cut(apart, true, INITIALLY);
  }

  cutBetween(from: string, to: string): readonly number[] {
    return stepsIn(this.#cut, linkOf(from, to));
  }

  healedBetween(from: string, to: string): readonly number[] {
    return stepsIn(this.#healed, linkOf(from, to));
  }

  /**
   * Partitions `side` from the other nodes. Returns the steps that last healed the affected links.
   */
  cut(side: readonly string[], isSymmetric: boolean, step: number): readonly number[] {
    const others = this.#nodes.filter((node) => !side.includes(node));
    const links = side.flatMap((inside) =>
      others.flatMap((outside) => [
        linkOf(inside, outside),
        ...(isSymmetric ? [linkOf(outside, inside)] : []),
      ]),
    );
    const whole = links.filter((link) => !this.#cut.has(link));
    for (const link of whole) this.#cut.set(link, step);
    return whole.flatMap((link) => stepsIn(this.#healed, link));
  }

  /** Heals all links. Returns the steps that had partitioned them. */
  heal(step: number): readonly number[] {
    const steps = [...this.#cut.values()].filter((one) => one !== INITIALLY);
    for (const link of this.#cut.keys()) this.#healed.set(link, step);
    this.#cut.clear();
    return steps;
  }
}

const linkOf = (from: string, to: string): string => JSON.stringify([from, to]);

const stepsIn = (steps: ReadonlyMap<string, number>, link: string): readonly number[] => {
  const step = steps.get(link) ?? INITIALLY;
  return step === INITIALLY ? [] : [step];
};
