/** A run that is played by hand, on the reference interpreter. */
import { CannotHappen } from "../../base/errors.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Counterexample } from "../../results/trace.ts";
import type { Move } from "./moves.ts";

/** Immutable. Every member throws `InvalidModel` if a function of the model misbehaves. */
export interface Run {
  /** The enabled moves; none outside the bounds. */
  readonly moves: readonly Move[];
  /** Whether the last state violates the scenario's `within` or `caps`. */
  readonly isOutside: boolean;
  readonly trace: Counterexample;
  /** @throws CannotHappen if the move is not enabled. */
  after(name: string): Run;
  /**
   * The explained trace, if the run violates or meets the property at its end; else null. Undefined
   * if a liveness property is undecided (`endingOf`).
   */
  ending(property: CheckedProperty): Counterexample | null | undefined;
  /** Names the next move of a trace that continues this run; null if it has no more steps. */
  nextIn(trace: Counterexample): string | null;
}

/** Looks up the head or a part of a name. @throws CannotHappen */
export const enabledIn = <T>(known: ReadonlyMap<string, T>, name = ""): T => {
  const found = known.get(name);
  if (found === undefined) throw new CannotHappen(`"${name}" is not enabled`);
  return found;
};
