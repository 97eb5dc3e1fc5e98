/** Prints the values of a trace. */
import { printShort } from "../../checks/model/schema/truncate.ts";
import { isExcerptStep } from "../../checks/results/log-excerpt.ts";
import type { Counterexample, Json } from "../../checks/results/trace.ts";

const MAX_LOGGED = 600;

/** No schema bounds the states that a log leads to, so those are shortened. */
export const printIn = ({ steps }: Counterexample, value: Json): string =>
  printShort(value, steps.some(isExcerptStep) ? MAX_LOGGED : Infinity);
