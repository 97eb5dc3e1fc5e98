/** Parses `--fault NAME=N` and `--fault NAME.HOST=N`, and applies them to the budgets of a world or a scenario. */
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import { chosenScenario } from "../../model/validation/named.ts";
import type { Choices } from "../../reports/render/command-lines.ts";
import { UNLIMITED } from "../../reports/render/json-text.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import { FAULTS, findFault } from "../../results/faults.ts";
import type { WorldFaults } from "../../results/world-report.ts";
import { badValue, MODEL_FAULT_KEYS } from "./values.ts";

/**
 * Overrides a world's fault budgets with the values of `--fault`, such as `crash=2` or
 * `crash.server=1`. Whatever no flag names stays as declared: other faults, the budgets of other
 * hosts and, after `partition=2`, the groups of hosts (`sides`) that a partition may isolate.
 * @throws UsageError if a value is malformed, or a budget is given twice.
 */
export const withFaults = (declared: WorldFaults, texts: readonly string[]): WorldFaults => ({
  ...declared,
  ...changedBudgets(declared, texts, (name) => {
    const fault = findFault(name, "simulator");
    return fault && FAULTS[fault].key;
  }),
});

/** Returns the option `faults` that `--fault` stands for, on top of the chosen scenario's budgets. */
export const faultsFromFlags = (model: Model, flags: Choices): Pick<CheckOptions, "faults"> => {
  if (flags.fault === undefined) return {};
  const declared = model.scenarios[chosenScenario(model, flags)]?.faults ?? {};
  return { faults: changedBudgets(declared, flags.fault, (name) => MODEL_FAULT_KEYS.get(name)) };
};

type KeyOfFault = (name: string) => string | undefined;

/** Whether a budget has settings besides its amount, such as the `sides` of a partition. */
const hasSettings = (budget: unknown): budget is object =>
  isRecord(budget) && ("sides" in budget || "behind" in budget || "times" in budget);

const changedBudgets = (declared: object, texts: readonly string[], keyOf: KeyOfFault): object => {
  const flags = texts.map((text) => parseFaultFlag(text, keyOf));
  const faults: Record<string, unknown> = {};
  for (const [index, { fault, key, host, times }] of flags.entries()) {
    const earlier = flags.slice(0, index).filter((other) => other.fault === fault);
    if (earlier.some((other) => other.host === host || other.host === null || host === null))
      throw new UsageError(
        `--fault: ${fault} is given twice${host === null ? "" : ` for ${host}`}`,
      );

    const budget: unknown = faults[key] ?? Reflect.get(declared, key);
    if (host === null) {
      faults[key] = hasSettings(budget) ? { ...budget, times } : times;
    } else {
      const budgetByHost = isRecord(budget) && !hasSettings(budget) ? budget : {};
      faults[key] = { ...budgetByHost, [host]: times };
    }
  }
  return faults;
};

const FAULT_SYNTAX = new RegExp(`^([^.=]+)(?:\\.([^=]+))?(?:=(\\d{1,9}|${UNLIMITED}))?$`);

/**
 * Parses `NAME[.HOST][=N]`. In the result, `host` names a host (`server1`) or a role (`server`),
 * and is null if all hosts share the budget.
 */
const parseFaultFlag = (text: string, keyOf: KeyOfFault) => {
  const [, fault = "", host = null, times = "1"] = FAULT_SYNTAX.exec(text) ?? [];
  const key = keyOf(fault);
  if (key === undefined) throw badValue("--fault", "NAME[=N] or NAME.HOST[=N]", text);
  return { fault, key, host, times: times === UNLIMITED ? Infinity : Number(times) };
};
