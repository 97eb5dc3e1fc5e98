/** Describes why a model is invalid, with the source location of the rule at fault. */
import type { Model } from "../../../models/language/protocol.ts";
import type { InvalidModel } from "../../base/errors.ts";
import { locateRules } from "../../base/host/host.ts";

export const problemOf = (
  { rules, bugs }: Model,
  bug: string | undefined,
  { message, rule, event, field }: InvalidModel,
) => {
  const [role = "", tag = ""] = rule.split(".");
  const found = bugs[bug ?? ""]?.rules?.[role]?.[tag] ?? rules[role]?.[tag];
  const source = found === undefined ? null : (locateRules([found])[0] ?? null);
  return { message, rule, event, field, source };
};
