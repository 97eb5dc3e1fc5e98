/** Names a mutant by what it changes, so that a saved trace finds it again after its id has moved. */
import { UsageError } from "../../base/errors.ts";
import type { MutationSite } from "../../model/mutant.ts";
import type { StoredSlip } from "../../results/faulty-step-report.ts";
import { isSameCode } from "./quotes.ts";

const sitesWith = (sites: readonly MutationSite[], rule: string | null, change: string) =>
  sites
    .filter((site) => site.rule === rule && isSameCode(site.wholeChange, change))
    .toSorted((a, b) => a.id.localeCompare(b.id, "en", { numeric: true }));

export const storedSlipOf = (site: MutationSite, sites: readonly MutationSite[]): StoredSlip => {
  const { rule, wholeChange: change, within } = site;
  const equals = sitesWith(sites, rule, change);
  if (equals.length === 1) return { rule, change, within };

  const neighbours = equals.filter((other) => other.within === within);
  const occurrence = { index: neighbours.indexOf(site), count: neighbours.length };
  return { rule, change, within, occurrence };
};

/**
 * Finds the site of a stored slip. The declarations around it matter only if the rule and the change
 * fit several sites, or did so when the slip was stored.
 * @throws UsageError rather than guess.
 */
export const siteOfSlip = (slip: StoredSlip, sites: readonly MutationSite[]): MutationSite => {
  const { rule, change, within, occurrence } = slip;
  const equals = sitesWith(sites, rule, change);
  const isUnique = occurrence === undefined && equals.length === 1;
  const candidates = isUnique ? equals : equals.filter((site) => site.within === within);
  const { index, count } = occurrence ?? { index: 0, count: 1 };
  const site = candidates.length === count ? candidates[index] : undefined;
  if (site !== undefined) return site;

  const problem =
    equals.length === 0
      ? "the model no longer has that code"
      : `an edit has left it unclear whether that is ${equals.map(({ id }) => id).join(" or ")}`;
  throw new UsageError(
    `the trace is of the mutant in which ${change}${rule === null ? "" : ` in ${rule}`}, ` +
      `but ${problem}; check a mutant again, or replay on the correct rules with --model`,
  );
};
