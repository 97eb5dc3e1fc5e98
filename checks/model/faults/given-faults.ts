/** Applies the option `faults`, which checks a scenario as if its budgets had been edited. */
import type { Model, Scenario } from "../../../models/language/protocol.ts";
import { inheritFile } from "../../base/host/host.ts";
import { UsageError } from "../../base/errors.ts";
import { isRecord, withoutUndefined } from "../../base/values.ts";
import type { CheckReport } from "../../results/report.ts";
import { chosenScenario, lookUpModelPart } from "../validation/named.ts";
import { validateParts } from "../validation/parts.ts";

type FaultBudgets = NonNullable<Scenario["faults"]>;

interface FaultChoice {
  readonly scenario?: string | undefined;
  readonly bug?: string | null | undefined;
  /** The budgets as an option gives them, or as a report records them. */
  readonly faults?: object | undefined;
}

/**
 * Returns a copy of the model whose chosen scenario has the given budgets besides its others. The
 * copy expects no result of the scenario and no length of a bug, since those were measured with other
 * budgets. Without `faults`, it returns the model itself.
 */
export const withGivenFaults = (model: Model, { scenario, bug, faults }: FaultChoice): Model => {
  if (faults === undefined) return model;
  if (!isRecord(faults)) throw new UsageError("faults: expected budgets such as { crash: 1 }");
  const given = withoutUndefined(faultsFromJson(faults));
  if (Object.keys(given).length === 0) return model;

  validateParts(model);
  if (typeof bug === "string") lookUpModelPart("bug", model.bugs, bug, model);
  const name = chosenScenario(model, { scenario, bug: bug ?? undefined });
  const { expect: _, ...written } = lookUpModelPart("scenario", model.scenarios, name, model);

  const changed = { ...written, faults: { ...written.faults, ...given } } as Scenario;
  const bugs = Object.entries(model.bugs).map(([key, { length: _length, ...rest }]) => [key, rest]);
  return inheritFile(
    {
      ...model,
      scenarios: { ...model.scenarios, [name]: changed },
      bugs: Object.fromEntries(bugs),
    },
    model,
  );
};

/** The field of a report that records the option `faults`; no field if the option is absent. */
export const faultsField = (faults: FaultBudgets | undefined): Pick<CheckReport, "faults"> =>
  faults === undefined ? {} : { faults: replaced(faults, Infinity, "unlimited") };

export const faultsFromJson = (faults: object): FaultBudgets =>
  replaced(faults, "unlimited", Infinity);

/** Copies budgets, and replaces a value at any depth. */
// oxlint-disable-next-line no-explicit-any
const replaced = (value: unknown, from: unknown, to: unknown): any => {
  if (!isRecord(value)) return value === from ? to : value;
  return Object.fromEntries(
    Object.entries(value).map(([name, part]) => [name, replaced(part, from, to)]),
  );
};
