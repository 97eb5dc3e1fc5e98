/** Keeps a check that has abandoned a reduction from passing in silence where that one failed. */
import type { Model } from "../../../models/language/protocol.ts";
import { listed } from "../../base/text.ts";
import { type Kind, KINDS } from "../../model/kinds.ts";
import type { NotReducible } from "../../model/reductions.ts";
import type { CheckReport } from "../../results/report.ts";
import { assuming } from "./second-search.ts";

type Report = Partial<CheckReport>;

/** What a pass rests on if the reduction has runs that the model without it lacks. */
const WITHOUT: Partial<Readonly<Record<NotReducible["reduction"], string>>> = {
  countsVotes: "votes arrive one by one",
  lossy: "a lost message is no longer in flight",
};

/**
 * Adds to the report of the check without a reduction what its passes assume.
 * @throws InvalidModel if the model needs the reduction, unless a safety property is violated even so.
 */
export const qualified = (
  model: Model,
  { reduction, violated, instead }: NotReducible,
  report: Report,
): Report => {
  const { properties = [] } = report;
  const isUnsafe = properties.some(
    ({ kind, status }) =>
      status === "violated" && ["state", "step"].includes(KINDS[kind as Kind].scope),
  );
  if (instead !== null && !isUnsafe) throw instead;
  const holding = properties.filter(({ status }) => status === "holds").map(({ name }) => name);
  const without = WITHOUT[reduction];
  if (without === undefined || holding.length === 0) return report;
  const cleared = violated.filter((name) => holding.includes(name));
  const declining = reduction === "countsVotes" ? decliningRules(model, report) : [];
  const reasons = [
    ...(cleared.length > 0 ? [`${reduction} violates ${listed(cleared)}`] : []),
    ...(declining.length > 0 ? [`none is accepted by ${listed(declining)}`] : []),
  ];
  return reasons.length === 0 ? report : assuming(report, `${without} (${reasons.join("; ")})`);
};

/**
 * The rules that decline every single vote. One may wait for a quorum in flight, which a reduced
 * search that was abandoned early has not shown.
 */
const decliningRules = ({ votes = {} }: Model, { rules = [] }: Report): readonly string[] => {
  const names = new Set(
    Object.entries(votes).flatMap(([role, tags]) =>
      Object.keys(tags).map((tag) => `${role}.${tag}`),
    ),
  );
  return rules
    .filter(({ rule, fired, declined }) => names.has(rule) && !fired && declined > 0)
    .map(({ rule }) => rule);
};
