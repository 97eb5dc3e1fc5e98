/**
 * The tiers of tests, each a superset of the one before: `quick` (`npm test`), `full`
 * (`npm run test:full`) and `nightly`. Files named `*.full.test.ts` are left out of the first,
 * and so are single tests with `it.skipIf(IS_QUICK)`.
 */
import type { Model } from "../../models/language/protocol.ts";

/** Set by `vitest.config.ts`, from Vitest's `--mode`. */
const TIER = process.env["STRATEGOS_TIER"] ?? "quick";

export const IS_QUICK = TIER === "quick";

/** Scenarios that expect more states than this are left out of `npm test`, with their bugs. */
const MAX_QUICK_STATES = 2_000;
/** So are violations with longer counterexamples, since a search grows with its depth. */
const MAX_QUICK_LENGTH = 12;

/**
 * And so are these scenarios and bugs, which take a second or more although their pinned counts are
 * small: a reduction hides their size, or a violation has no pinned number of states.
 */
export const SLOW_CHECKS: Readonly<Record<string, readonly string[]>> = {
  "modular-redundancy": ["sensor-and-module-lie"],
  "mongodb-pv0": ["all-answer", "counts-late-votes"],
  "mongodb-pv1": ["three-terms"],
  pbft: ["one-view", "one-client", "single-lies"],
  "raft-atomic": ["three-terms"],
  "raft-open": ["membership"],
  "reliable-broadcast": ["counted-votes"],
  "ten-generals": ["four-traitors-and-oral-messages", "five-traitors"],
  "zab-membership": ["leader-leaves", "names-anybody"],
  "zab-reads": ["two-leaders"],
  "zen-discovery": ["grown-to-five"],
};

/** Returns the size for this tier. */
export const sized = <Size>(byDefault: Size, inNightly: Size, inQuick = byDefault): Size =>
  TIER === "nightly" ? inNightly : IS_QUICK ? inQuick : byDefault;

interface Selection {
  readonly scenario?: string;
  readonly bug?: string;
}

/** Whether the given bug is marked `nightly`; without a bug, whether the scenario is. */
export const isNightly = ({ scenarios, bugs }: Model, { scenario = "", bug }: Selection): boolean =>
  (bug === undefined ? scenarios[scenario] : bugs[bug])?.nightly === true;

const isLarge = ({ name, scenarios, bugs }: Model, { scenario = "", bug }: Selection): boolean => {
  if (SLOW_CHECKS[name]?.includes(bug ?? scenario)) return true;
  const { nightly = false, expect } = scenarios[bugs[bug ?? ""]?.in ?? scenario] ?? {};
  const pinned: { readonly verdict?: string; readonly states?: number; readonly length?: number } =
    expect ?? {};
  const length = bugs[bug ?? ""]?.length ?? pinned.length ?? 0;
  return nightly || (pinned.states ?? 0) > MAX_QUICK_STATES || length > MAX_QUICK_LENGTH;
};

/** Whether this test run (quick, full or nightly) includes a bundled model's scenario or bug. */
export const isInThisRun = (model: Model, selection: Selection): boolean =>
  sized(!isNightly(model, selection) && !(IS_QUICK && isLarge(model, selection)), true);
