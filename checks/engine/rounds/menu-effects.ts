/**
 * Memoises the effects of the messages that a traitor can send: (receiver, its local state, list of
 * messages) -> the step that each message causes.
 */
import type { Menu } from "../../semantics/adversary/menus.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { messageEvent, NONE } from "../../semantics/network/events.ts";
import type { Steps } from "./tables.ts";

export class MenuEffects {
  readonly #steps: Steps;
  /**
   * Memo per node: (local state, list of forgeable messages) -> index of their effects in `#lists`.
   */
  readonly #known: readonly PairMap[];
  readonly #lists: Int32Array[] = [];

  constructor({ nodes }: Instance, steps: Steps) {
    this.#steps = steps;
    this.#known = nodes.map(() => new PairMap());
  }

  /** Returns the step that each forgeable message causes, or `NONE` if it has no effect. */
  of({ index }: Node, local: number, { key, offers }: Menu): Int32Array {
    const known = this.#known[index]!.get(local, key);
    if (known >= 0) return this.#lists[known]!;
    const steps = this.#steps;
    const list = Int32Array.from(offers, ({ envelope }) => {
      const step = steps.stepUncached(index, local, messageEvent(envelope));
      if (step === NONE) return NONE;
      return steps.after(step) !== local || steps.sends(step).length > 0 ? step : NONE;
    });
    this.#known[index]!.set(local, key, this.#lists.push(list) - 1);
    return list;
  }
}
