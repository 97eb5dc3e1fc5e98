/** Divides the catalogue's checks between `catalogue.test.ts` and `catalogue.full.test.ts`. */
import type { Model } from "../../../models/language/protocol.ts";
import type { Selection } from "../../support/tiers.ts";

export type Size = "small" | "large";

const MAX_SMALL_STATES = 500;
/** A violation has no pinned number of states, but its search grows with the trace's length. */
const MAX_SMALL_LENGTH = 12;

/** A bug is at least as large as its scenario, which its tests also search. */
export const sizeOf = (model: Model, { scenario = "", bug }: Selection): Size => {
  const planted = bug === undefined ? undefined : model.bugs[bug];
  const home = planted?.in ?? scenario;
  const { nightly = false, method, expect } = model.scenarios[home]!;
  const pinned: { readonly verdict?: string; readonly states?: number; readonly length?: number } =
    expect ?? {};

  const isLarge =
    nightly ||
    method !== undefined ||
    (pinned.states ?? 0) > MAX_SMALL_STATES ||
    (planted?.length ?? pinned.length ?? 0) > MAX_SMALL_LENGTH;
  return isLarge ? "large" : "small";
};
