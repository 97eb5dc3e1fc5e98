/**
 * Finds the functions whose result depends on the order of a set or map. A proof, like a search,
 * sees these only in sorted order, so such a function leaves the assumption `set-order` open.
 */
import { equal } from "../../../models/language/protocol.ts";
import { attempt, catchError } from "../../base/errors.ts";
import { asModelCode } from "../../model/apply.ts";
import { type Reversal, reversalsOf } from "../../model/reversed-order.ts";
import { OutsideFragment } from "./fragment.ts";

export class OrderDependence {
  /** The names of the functions that have had two results for one input. */
  readonly names = new Set<string>();

  /**
   * Runs a function on its input as it is, and with its sets and maps reversed.
   * @param run returns undefined if it cannot follow the execution path, as when a loop over a set
   * tests thresholds in another order. That shows no dependence.
   */
  compare(name: string, input: unknown, run: (arrange: Reversal) => unknown): void {
    if (this.names.has(name)) return;
    const differs = (reverse: Reversal): boolean => {
      // An error that only the reversed order causes counts as another result.
      const other = catchError(OutsideFragment, () => attempt(() => run(reverse)));
      if (other === undefined) return false;
      const usual = run((value) => value);
      return !asModelCode(name, () => equal(usual, other));
    };
    if (reversalsOf(input).some(differs)) this.names.add(name);
  }
}
