/** Tells which scenarios have other states than in some release, since the store was corrected. */
import type { Instance } from "../instance.ts";
import { hasStoreFaults } from "./store.ts";

export const STORE_REVISION = 2;

/**
 * The version of the store's semantics, if the scenario uses a feature whose states have been
 * corrected since some release. Otherwise null: every release has counted the same states.
 */
export const storeRevisionOf = ({ budgets }: Instance): number | null =>
  hasStoreFaults(budgets) ? STORE_REVISION : null;
