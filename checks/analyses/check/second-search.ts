/**
 * Verifies a pass that rests on a simplified semantics, by a second search that has more runs. The
 * counts stay those of the first search, so that pinned counts do not depend on the second.
 */
import { InvalidModel, OutsideSchema } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { grouped } from "../../base/text.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckOptions, Fallback } from "../../results/report.ts";
import { assuming } from "./caveats.ts";
import type { PartialReport, CheckTask } from "./task.ts";

interface SecondSearch {
  /** Has every run of the first instance, and those that the simplification leaves out. */
  readonly instance: Instance;
  /** Explains a violation that only the second search finds, if that is to be reported. */
  readonly fallback?: Fallback;
  /** What a pass assumes without a complete second search. Completes "assuming that". */
  readonly assumption: string;
}

/** A second search may take this many states, or twice as many as the first if that is more. */
const MIN_STATES = 50_000;

/**
 * Returns the violation that the second search finds; else the first result, with an assumption
 * unless the second search was complete.
 */
export const searchAgain = async (
  first: PartialReport,
  { instance, fallback, assumption }: SecondSearch,
  { options, recheck }: Pick<CheckTask, "options" | "recheck">,
): Promise<PartialReport> => {
  const isOpen = first.verdict === "holds-within-bounds" || first.verdict === "vacuous";
  if (!isOpen || options.from !== undefined) return assuming(first, assumption);
  const since = host.now();
  const second = await recheck(instance, optionsAfter(first, options)).catch(asUndecided);
  const seconds = (first.seconds ?? 0) + host.now() - since;
  const fallbacks = fallback && { fallbacks: [fallback, ...(second.fallbacks ?? [])] };
  if (second.verdict === "violated") return { ...second, seconds, ...fallbacks };
  const timed = { ...first, seconds };
  if (second.stopped === "interrupt")
    return assuming({ ...timed, verdict: "budget-exceeded", stopped: "interrupt" }, assumption);
  const doubt = doubtOf(second);
  return doubt === null
    ? (second.assumptions ?? []).reduce(assuming, timed)
    : assuming(timed, `${assumption} (${doubt})`);
};

/** The options of a second search, within what the first has left of the limits. */
export const optionsAfter = (
  { states = 0, seconds = 0 }: PartialReport,
  options: CheckOptions,
): CheckOptions => {
  const { checkpoints: _checkpoints, onGraph: _onGraph, onPile: _onPile, ...rest } = options;
  const own = options.verifyReductions === true ? Infinity : Math.max(MIN_STATES, 2 * states);
  const maxStates = Math.min(options.maxStates ?? Infinity, own);
  return withTimeSpent({ ...rest, samples: 0, maxStates }, seconds);
};

export const withTimeSpent = (options: CheckOptions, seconds: number): CheckOptions =>
  options.timeout === undefined ? options : { ...options, timeout: options.timeout - seconds };

/** The result of a search that replaces an earlier one, which took `seconds`. */
export const afterFallback = (fallback: Fallback, seconds: number, result: PartialReport) => ({
  ...result,
  fallbacks: [fallback, ...(result.fallbacks ?? [])],
  seconds: seconds + (result.seconds ?? 0),
});

/** The further runs may leave the model's schemas, which its author sized without them. */
export const asUndecided = (error: unknown): PartialReport => {
  if (!(error instanceof InvalidModel || error instanceof OutsideSchema)) throw error;
  return { verdict: "invalid-model", warnings: [error.message] };
};

/** Why the second search decided nothing; null if it was complete. */
const doubtOf = ({ verdict, stopped, states = 0, warnings = [] }: PartialReport): string | null => {
  if (verdict === "invalid-model") return `otherwise the model is invalid: ${warnings.join("; ")}`;
  if (verdict !== "budget-exceeded") return null;
  return stopped === "states"
    ? `partly verified, in ${grouped(states)} states; check --verify-reductions verifies it fully`
    : `its verification reached the ${stopped} limit`;
};
