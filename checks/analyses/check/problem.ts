/** Describes why a model is invalid or stuck, with the source location of the rule at fault. */
import type { Model } from "../../../models/language/protocol.ts";
import type { InvalidModel } from "../../base/errors.ts";
import { locateRules } from "../../base/host/host.ts";
import { Stuck } from "../../model/stuck.ts";

/** The fields of a report that an error of the model sets. */
export const defectOf = (model: Model, bug: string | undefined, error: InvalidModel) => {
  const problem = problemOf(model, bug, error);
  if (!(error instanceof Stuck)) return { verdict: "invalid-model", problem } as const;
  const { stopped, source } = error;
  const located = { ...problem, source: source ?? problem.source };
  return { verdict: "budget-exceeded", stopped, problem: located } as const;
};

const problemOf = (
  { rules, bugs }: Model,
  bug: string | undefined,
  { message, rule, event, field }: InvalidModel,
) => {
  const [role = "", tag = ""] = rule.split(".");
  const found = bugs[bug ?? ""]?.rules?.[role]?.[tag] ?? rules[role]?.[tag];
  const source = found === undefined ? null : (locateRules([found])[0] ?? null);
  return { message, rule, event, field, source };
};
