/**
 * The tiers of tests, each a superset of the one before: `quick` (`npm test`), `full`
 * (`npm run test:full`) and `nightly`. Files named `*.full.test.ts` are left out of the first.
 */
import type { Model } from "../../models/language/protocol.ts";

/** Set by `vitest.config.ts`, from Vitest's `--mode`. */
const TIER = process.env["STRATEGOS_TIER"] ?? "quick";

export const IS_QUICK = TIER === "quick";

/** Scenarios that expect more states than this are left out of `npm test`, with their bugs. */
const MAX_QUICK_STATES = 2_000;

/** Returns the second size in the nightly test run, and the first otherwise. */
export const sized = <Size>(byDefault: Size, inNightly: Size): Size =>
  TIER === "nightly" ? inNightly : byDefault;

interface Selection {
  readonly scenario?: string;
  readonly bug?: string;
}

/** Whether the given bug is marked `nightly`; without a bug, whether the scenario is. */
export const isNightly = ({ scenarios, bugs }: Model, { scenario = "", bug }: Selection): boolean =>
  (bug === undefined ? scenarios[scenario] : bugs[bug])?.nightly === true;

const isLarge = ({ scenarios, bugs }: Model, { scenario = "", bug }: Selection): boolean => {
  const { nightly = false, expect } = scenarios[bugs[bug ?? ""]?.in ?? scenario] ?? {};
  return (
    nightly || (expect !== undefined && "states" in expect && expect.states > MAX_QUICK_STATES)
  );
};

/** Whether this test run (quick, full or nightly) includes a bundled model's scenario or bug. */
export const isInThisRun = (model: Model, selection: Selection): boolean =>
  sized(!isNightly(model, selection) && !(IS_QUICK && isLarge(model, selection)), true);
