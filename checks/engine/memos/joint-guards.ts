/**
 * Memoises the local states in which a node cannot initiate a joint (multi-node) step with any
 * partners: its guard is false, or the rule returns null before reading the partners' states.
 */
import { grown } from "../../base/memory/byte-table.ts";
import type { Instance } from "../../model/instance.ts";
import { mayInitiate } from "../../model/joint-rule.ts";
import type { StepMemo } from "./steps.ts";

const OPEN = 1;
const SHUT = 2;

export class JointGuards {
  /** Called whenever a multi-node step's guard is evaluated on a new local state. */
  onInput: ((number: number, local: number) => void) | null = null;
  readonly #instance: Instance;
  readonly #steps: StepMemo;
  /**
   * Memo of whether a node can initiate each multi-node step, by its local state: 0 (unknown),
   * `OPEN` or `SHUT`. Steps that differ only in their partners share an entry.
   */
  readonly #known: { results: Int32Array }[] = [];

  constructor(instance: Instance, steps: StepMemo) {
    this.#instance = instance;
    this.#steps = steps;
    for (const [at, { tag, node, payload }] of instance.joint.entries()) {
      const last = instance.joint[at - 1];
      const isSame = last?.tag === tag && last.node === node && last.payload === payload;
      this.#known.push(isSame ? this.#known[at - 1]! : { results: new Int32Array(64) });
    }
  }

  /**
   * @param number index of the multi-node step in `instance.joint`.
   * @throws InvalidModel
   */
  isShut(number: number, local: number): boolean {
    const { results } = this.#known[number]!;
    const known = local < results.length ? results[local]! : 0;
    return (known === 0 ? this.#evaluate(number, local) : known) === SHUT;
  }

  #evaluate(number: number, local: number): number {
    const step = this.#instance.joint[number]!;
    const state = this.#steps.state(step.node, local);
    const known = this.#known[number]!;
    if (local >= known.results.length) known.results = grown(known.results, local + 1);
    const result = mayInitiate(this.#instance, step, state) ? OPEN : SHUT;
    known.results[local] = result;
    this.onInput?.(number, local);
    return result;
  }
}
