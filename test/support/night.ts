/** Selects test sizes and scenarios for the default test run and for `npm run nightly`. */
import type { Model } from "../../models/language/protocol.ts";

/** Returns the first size in the default test run, and the second in `npm run nightly`. */
export const sized = <Size>(byDay: Size, atNight: Size): Size =>
  process.env["STRATEGOS_NIGHT"] === "1" ? atNight : byDay;

interface Asked {
  readonly scenario?: string;
  readonly bug?: string;
}

/** Whether the given bug is marked `nightly`; without a bug, whether the scenario is. */
export const isNightly = ({ scenarios, bugs }: Model, { scenario = "", bug }: Asked): boolean =>
  (bug === undefined ? scenarios[scenario] : bugs[bug])?.nightly === true;

/** Whether this test run includes a scenario or bug: the default run skips `nightly` ones. */
export const isAskedNow = (model: Model, asked: Asked): boolean =>
  sized(!isNightly(model, asked), true);
