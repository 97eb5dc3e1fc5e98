/** The answer of a search to one promise. */
import type { NumberedAction } from "../states/path.ts";
import type { FoundStates } from "../search/found.ts";
import type { Limited } from "./limited.ts";
import { firedBy } from "../../semantics/traces/counterexample.ts";
import type { Fallback } from "../../results/report.ts";
import type { Search } from "../search/search.ts";
import { stepsFrom } from "./steps.ts";

export type Answer =
  /** No state asks for what is promised. */
  | { readonly status: "never-due" }
  | { readonly status: "holds" }
  /** The reduced state graph cannot decide it. */
  | { readonly status: "inconclusive"; readonly fallback: Fallback }
  /** Runs leave the bounds, or end at a limit, before the promise is kept or broken. */
  | { readonly status: "undecided"; readonly reason: string }
  | Violated;

export interface Violated {
  readonly status: "violated";
  /** The first state of a trap, or of a loop. */
  readonly row: number;
  /** Absent for a trap. */
  readonly lasso?: Lasso;
}

/** A run without end that breaks a promise: a way to a state, and a loop from there on. */
export interface Lasso {
  /** The rows to the loop. The search itself has found a way to the first of them. */
  readonly stem: readonly number[];
  /** From the last row of the stem back to it; empty if nothing more happens there. */
  readonly loop: readonly NumberedAction[];
}

/** Says why nothing follows from a run, by the state in which it is cut short. */
export const reasonOf = (found: FoundStates, limited: Limited, row: number): string =>
  row < 0 || row >= found.expanded || found.isOutside(row)
    ? "some runs leave the scenario's bounds before that"
    : `some runs end at ${limitsText(limited.tags(found.columns(row)))} before that`;

/** Says why nothing follows from a cycle that is fair only because a limit is used up. */
export const reasonOfLoop = (search: Search, limited: Limited, rows: readonly number[]): string => {
  const inside = new Set(rows);
  const steps = rows
    .slice(0, MAX_NAMED)
    .flatMap((row) => stepsFrom(search, row).filter(({ to }) => inside.has(to)));
  const rules = new Set(
    steps.map(({ action }) => firedBy(search.tables, action)?.name ?? action.kind),
  );
  // A limit may disable its action in only some states of the cycle.
  const tags = [...new Set(rows.flatMap((row) => limited.tags(search.found.columns(row))))];
  return (
    `past ${limitsText(tags)}, a run can repeat ${[...rules].join(", ")} for ever. ` +
    "A higher limit may only delay this cycle: to decide it, remove the limit (the network " +
    `"latest" keeps the states finite), or list ${tags.join(" and ")} in unfair`
  );
};

/** The most states of a cycle whose rules are named. */
const MAX_NAMED = 1_000;

const limitsText = (tags: readonly string[]): string =>
  tags.map((tag) => `the limit of ${tag}`).join(" and ");
