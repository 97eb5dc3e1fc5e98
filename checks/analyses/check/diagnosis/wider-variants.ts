/** Lists the variants of a scenario that each widen one of its bounds by one step. */
import type { Model, Scenario } from "../../../../models/language/protocol.ts";
import { storesOf } from "../../../../models/language/store-names.ts";
import { nonEmptyTexts } from "../../../base/text.ts";
import { picked } from "../../../base/values.ts";
import { listedStoresOf, watchedStoresOf } from "../../../model/faults/store.ts";
import type { CheckOptions } from "../../../results/check-options.ts";
import type { CheckReport } from "../../../results/report.ts";
import { type NumberSetting, numbersIn, UNCHANGED, type Variant } from "./variant.ts";

export interface WiderVariant {
  /** The change in short, such as `Move: 3` or `workers = 3`. */
  readonly change: string;
  /**
   * Whether the bound only keeps the search finite, as a limit or a cap does. Any other bound, such
   * as a fault budget, may be an assumption of the design.
   */
  readonly isArtificial: boolean;
  readonly variant: Variant;
}

/** Lists higher limits and caps first. A variant may be invalid, as a parameter above its range is. */
export const widerVariants = (
  model: Model,
  options: CheckOptions,
  report: CheckReport,
): readonly WiderVariant[] => {
  const scenario = model.scenarios[report.scenario]!;
  const { unexercised = [], cutBy = [] } = report;
  const limits = raised(scenario.limits, "limits").filter(({ path }) =>
    unexercised.every(({ kind, name }) => kind !== "unreached-limit" || name !== path[1]),
  );
  const caps = raised(scenario.caps, "caps").filter(({ path }) =>
    cutBy.some((cap) => cap === path.join(".")),
  );
  // A parameter that is left to its default, such as a quorum, is part of the design and no bound.
  const given = Object.keys({ ...scenario.parameters, ...options.parameters });
  const others = [
    ...raised(picked(report.parameters, ...given), "parameters"),
    ...raised(scenario.delay, "delay"),
  ];

  return [
    // A limit of 0 switches an event off, which is a choice of the scenario.
    ...[...limits, ...caps].map((setting) => variantOf([setting], setting.value > 1)),
    ...(keepsOrder(scenario) ? [REORDERING] : []),
    ...moreFaults(model, scenario).map((settings) => variantOf(settings, false)),
    ...others.map((setting) => variantOf([setting], false)),
  ];
};

const raised = (value: unknown, field: string): readonly NumberSetting[] =>
  numbersIn(value, [field])
    .filter((setting) => Number.isSafeInteger(setting.value))
    .map((setting) => ({ ...setting, value: setting.value + 1 }));

const variantOf = (settings: readonly NumberSetting[], isArtificial: boolean): WiderVariant => ({
  change: settings.map(settingText).join(" and "),
  isArtificial,
  variant: { ...UNCHANGED, settings },
});

const settingText = ({ path: [field, ...names], value }: NumberSetting): string =>
  `${names.join(".") || field}${field === "parameters" ? " =" : ":"} ${value}`;

const REORDERING: WiderVariant = {
  change: 'network: "bag"',
  isArtificial: false,
  variant: { ...UNCHANGED, network: "bag" },
};

const keepsOrder = ({ network = "bag" }: Scenario): boolean =>
  (typeof network === "string" ? [network] : Object.values(network)).some(
    (kind) => kind !== "bag" && kind !== "set",
  );

/** Raises each fault budget, and adds one of each common fault that the scenario lacks. */
const moreFaults = (model: Model, scenario: Scenario): readonly (readonly NumberSetting[])[] => {
  const { vocabulary } = model;
  if (vocabulary.synchronous) return [];

  const canRestart = Object.values(vocabulary.roles).some(({ durable }) => durable !== undefined);
  const common = nonEmptyTexts([
    "duplicate",
    !scenario.lossy && "drop",
    storesOf(vocabulary).length > 0 && "lostReply",
    watchedStoresOf(model).length > 0 && "brokenWatch",
    listedStoresOf(model).length > 0 && "pagedList",
    (scenario.perfect ?? scenario.silence) !== undefined && "suspect",
    "crash",
    canRestart && "restart",
  ]);
  const faults = { ...Object.fromEntries(common.map((name) => [name, 0])), ...scenario.faults };
  const settings = raised(faults, "faults");

  // A further crash comes with a restart, since a node that stays down cannot show what it has lost.
  const restarts = settings.filter(({ path }) => path[1] === "restart");
  return settings
    .filter((setting) => !restarts.includes(setting))
    .map((setting) =>
      ["crash", "powerLoss"].includes(setting.path[1]!) ? [setting, ...restarts] : [setting],
    );
};
