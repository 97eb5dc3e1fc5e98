/** Selects test sizes and scenarios for the default test run and for `npm run nightly`. */
import type { Model } from "../../models/language/protocol.ts";

/** Returns the first size in the default test run, and the second in `npm run nightly`. */
export const sized = <Size>(byDefault: Size, inNightly: Size): Size =>
  process.env["STRATEGOS_NIGHT"] === "1" ? inNightly : byDefault;

interface Selection {
  readonly scenario?: string;
  readonly bug?: string;
}

/** Whether the given bug is marked `nightly`; without a bug, whether the scenario is. */
export const isNightly = ({ scenarios, bugs }: Model, { scenario = "", bug }: Selection): boolean =>
  (bug === undefined ? scenarios[scenario] : bugs[bug])?.nightly === true;

/** Whether this test run includes a scenario or bug: the default run skips `nightly` ones. */
export const isInThisRun = (model: Model, selection: Selection): boolean =>
  sized(!isNightly(model, selection), true);
