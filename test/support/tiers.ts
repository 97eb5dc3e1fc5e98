/**
 * The nightly size of the tests, which the soak runs: larger random samples, larger inputs, and the
 * catalogue's checks that are marked `nightly`. A table of known answers is never shortened.
 */
import type { Model } from "../../models/language/protocol.ts";

/** Set by `vitest.config.ts`, from `--mode nightly`. */
export const IS_NIGHTLY = process.env["STRATEGOS_TIER"] === "nightly";

/** A seed for a random sample. The soak passes its own, which differs from commit to commit. */
export const SEED = Number(process.env["STRATEGOS_SEED"] ?? 1);

/** The size of a random sample or of a generated input. The soak takes the larger one. */
export const runs = <Size>({ usual, nightly }: { usual: Size; nightly: Size }): Size =>
  IS_NIGHTLY ? nightly : usual;

export interface Selection {
  readonly scenario?: string;
  readonly bug?: string;
}

/** Whether the given bug is marked `nightly`; without a bug, whether the scenario is. */
export const isNightly = ({ scenarios, bugs }: Model, { scenario = "", bug }: Selection): boolean =>
  (bug === undefined ? scenarios[scenario] : bugs[bug])?.nightly === true;

/** Whether this run checks a bundled model's scenario or bug. */
export const isInThisRun = (model: Model, selection: Selection): boolean =>
  IS_NIGHTLY || !isNightly(model, selection);
