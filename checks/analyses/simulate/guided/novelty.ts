/**
 * Sorts states into the classes by which novelty is measured: what properties observe, at whichever
 * node, together with the budgets left, the crashes and the partitions. A class is a hash of
 * values, never of intern ids, which depend on what the process has searched before.
 */
import { fmix32 } from "../../../base/random.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { textOf } from "../../../model/observed.ts";
import { isViolation, type CheckedProperty } from "../../../model/properties/checked-property.ts";
import type { Observations, Watch } from "./observations.ts";
import type { GuidedRun } from "./run.ts";

export class Novelty {
  /**
   * The classes of the last state: one by each observation, one by all together, and the state
   * itself. Coarse classes lead deep, and fine ones broad. They have 30 bits, which V8 stores without boxing.
   */
  readonly classes: number[];
  readonly #tables: Tables;
  readonly #watches: readonly Watch[];
  /** Memos of hashes by id: of observed values, for each watch and projection; of environments. */
  readonly #values: readonly (readonly number[][])[];
  readonly #environments: number[] = [];

  constructor(tables: Tables, observations: Observations, properties: readonly CheckedProperty[]) {
    const observed = properties.filter(isViolation).map(({ definition }) => definition.observation);
    this.#tables = tables;
    this.#watches = [...new Set(observed)].map((one) => observations.watchOf(one));
    this.#values = this.#watches.map(({ projections }) => projections.map(() => []));
    this.classes = Array.from({ length: this.#watches.length + 2 }, () => 0);
  }

  /** Computes the classes of the state that is being observed. */
  classify({ state, id, pending }: GuidedRun): void {
    const environment = state[this.#tables.cells.length]!;
    let shared = (this.#environments[environment] ??= this.#hashOf(environment));
    for (const isPending of pending) shared = mixed(shared, Number(isPending));
    let ofAll = shared;
    for (let watch = 0; watch < this.#watches.length; watch++) {
      const { ids, projections } = this.#watches[watch]!;
      let sum = 0;
      for (let at = 0; at < ids.length; at++)
        sum += this.#values[watch]![at]![ids[at]!] ??= hashText(
          textOf(projections[at]!.values[ids[at]!]!),
        );
      this.classes[watch] = mixed(shared, sum);
      ofAll = mixed(ofAll, sum);
    }
    this.classes[this.#watches.length] = ofAll;
    this.classes[this.#watches.length + 1] = id;
  }

  #hashOf(environment: number): number {
    const { left, down, cut, known } = this.#tables.environment.value(environment);
    return hashText([...left, down, cut, known.length].join());
  }
}

const mixed = (hash: number, value: number): number => fmix32(Math.imul(hash, 31) + value + 1) >> 2;

const hashText = (text: string): number => {
  let hash = 0;
  for (let at = 0; at < text.length; at++) hash = mixed(hash, text.charCodeAt(at));
  return hash;
};
