/**
 * Memoises the local states in which a node cannot initiate a joint (multi-node) step with any
 * partners: its guard is false, or the rule returns null before reading the partners' states.
 */
import { grown } from "../../base/memory/byte-table.ts";
import type { Instance } from "../../model/instance.ts";
import { isWilling } from "../../model/joint-rule.ts";
import type { StepMemo } from "./steps.ts";

const OPEN = 1;
const SHUT = 2;

export class JointGuards {
  /** Called after each new memo entry. */
  onInput: ((number: number, local: number) => void) | null = null;
  readonly #instance: Instance;
  readonly #steps: StepMemo;
  /**
   * For each joint step, by its initiator's local state: 0 (unknown), `OPEN` or `SHUT`. Steps that
   * differ only in their partners share an entry.
   */
  readonly #known: { answers: Int32Array }[] = [];

  constructor(instance: Instance, steps: StepMemo) {
    this.#instance = instance;
    this.#steps = steps;
    for (const [at, { tag, node, payload }] of instance.joint.entries()) {
      const last = instance.joint[at - 1];
      const isSame = last?.tag === tag && last.node === node && last.payload === payload;
      this.#known.push(isSame ? this.#known[at - 1]! : { answers: new Int32Array(64) });
    }
  }

  /** @param number index of the step in `instance.joint`. @throws InvalidModel */
  isShut(number: number, local: number): boolean {
    const { answers } = this.#known[number]!;
    const known = local < answers.length ? answers[local]! : 0;
    return (known === 0 ? this.#ask(number, local) : known) === SHUT;
  }

  #ask(number: number, local: number): number {
    const step = this.#instance.joint[number]!;
    const state = this.#steps.state(step.node, local);
    const known = this.#known[number]!;
    if (local >= known.answers.length) known.answers = grown(known.answers, local + 1);
    const answer = isWilling(this.#instance, step, state) ? OPEN : SHUT;
    known.answers[local] = answer;
    this.onInput?.(number, local);
    return answer;
  }
}
