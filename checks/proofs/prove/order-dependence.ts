/**
 * Finds the functions whose result depends on the order of a set or map. A proof, like a search,
 * sees these only in sorted order, so such a function leaves the assumption `set-order` open.
 */
import { equal } from "../../../models/language/protocol.ts";
import { attempt, catchError } from "../../base/errors.ts";
import { asModelCode } from "../../model/apply.ts";
import { hasOrder, reversed } from "../../model/reversed-order.ts";
import { OutsideFragment } from "./fragment.ts";

/** Returns a value either unchanged, or with its sets and maps reversed. */
export type Arrange = <T>(value: T) => T;

export class OrderDependence {
  /** The names of the functions that have had two results for one input. */
  readonly names = new Set<string>();

  /**
   * Runs a function on its input as it is, and with all sets and maps reversed.
   * @param run returns undefined if it cannot follow the execution path, as when a loop over a set
   * tests thresholds in another order. That shows no dependence.
   */
  compare(name: string, input: unknown, run: (arrange: Arrange) => unknown): void {
    if (this.names.has(name) || !hasOrder(input)) return;
    // An error that only the reversed order causes counts as another result.
    const other = catchError(OutsideFragment, () => attempt(() => run(reversed)));
    if (other === undefined) return;

    const usual = run((value) => value);
    if (!asModelCode(name, () => equal(usual, other))) this.names.add(name);
  }
}
