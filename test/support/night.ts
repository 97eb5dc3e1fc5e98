/** What `npm run nightly` asks beyond the tests of every change. */
import type { Model } from "../../models/language/protocol.ts";

/** `npm run nightly` asks the same of larger sizes, which take too long for every change. */
export const sized = <Size>(byDay: Size, atNight: Size): Size =>
  process.env["STRATEGOS_NIGHT"] === "1" ? atNight : byDay;

interface Asked {
  readonly scenario?: string;
  readonly bug?: string;
}

/** Whether a model calls a bug `nightly`, or a scenario where no bug is named. */
export const isNightly = ({ scenarios, bugs }: Model, { scenario = "", bug }: Asked): boolean =>
  (bug === undefined ? scenarios[scenario] : bugs[bug])?.nightly === true;

/** Whether tests search a scenario or a bug now: by day, none that is nightly. */
export const isAskedNow = (model: Model, asked: Asked): boolean =>
  sized(!isNightly(model, asked), true);
