/** Resolves the nodes that a scenario starts as crashed or partitioned. */
import type { Scenario, Setting } from "../../models/language/protocol.ts";
import { print } from "./schema/print.ts";
import { expectNodes } from "./amounts.ts";
import { twoWayCut, sideOf, type Cut } from "./partitions.ts";

/**
 * The nodes that are down in the initial state.
 * @throws UsageError for an unknown node.
 */
export const initiallyDown = (scenario: Scenario, setting: Setting): ReadonlySet<string> => {
  const { down } = scenario;
  if (down === undefined) return new Set();
  expectNodes("down", down, setting.everyone, changedIn(scenario, setting));
  return new Set(down);
};

/**
 * The network partition in the initial state; empty if the scenario has none.
 * @throws UsageError for an unknown node, or if one side of the partition is empty.
 */
export const initialPartition = (scenario: Scenario, setting: Setting): Cut => {
  const { apart } = scenario;
  if (apart === undefined) return { side: [], links: [] };
  const { everyone } = setting;
  const side = sideOf("apart", apart, everyone, changedIn(scenario, setting));
  return twoWayCut(side, everyone.length);
};

/**
 * Lists the parameters that override the scenario's, as a hint in unknown-node errors: `--nodes 2`
 * may have removed the node.
 */
const changedIn = ({ parameters: usual }: Scenario, { parameters }: Setting): string => {
  const now = new Map(Object.entries(parameters as object));
  return Object.entries(usual ?? {})
    .filter(([name, value]) => print(now.get(name)) !== print(value))
    .map(([name, value]) => `; ${name} is ${print(now.get(name))}, and not ${print(value)}`)
    .join("");
};
