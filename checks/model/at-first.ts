/** Finds the nodes that a scenario starts down, or cut off from all others. */
import type { Scenario, Setting } from "../../models/language/protocol.ts";
import { print } from "./schema/print.ts";
import { expectNodes } from "./amounts.ts";
import { cutAround, sideOf, type Cut } from "./partitions.ts";

/**
 * The nodes that are down before the first action.
 * @throws UsageError for a name that no node has.
 */
export const downAtFirst = (scenario: Scenario, setting: Setting): ReadonlySet<string> => {
  const { down } = scenario;
  if (down === undefined) return new Set();
  expectNodes("down", down, setting.everyone, changedIn(scenario, setting));
  return new Set(down);
};

/**
 * The links that are cut before the first action; none if the scenario names no nodes.
 * @throws UsageError for a name that no node has, or a side that parts nobody.
 */
export const apartAtFirst = (scenario: Scenario, setting: Setting): Cut => {
  const { apart } = scenario;
  if (apart === undefined) return { side: [], links: [] };
  const { everyone } = setting;
  const side = sideOf("apart", apart, everyone, changedIn(scenario, setting));
  return cutAround(side, everyone.length);
};

/**
 * Names the parameters that differ from those of the scenario, for errors about its nodes:
 * `--nodes 2` may have taken one away.
 */
const changedIn = ({ parameters: usual }: Scenario, { parameters }: Setting): string => {
  const now = new Map(Object.entries(parameters as object));
  return Object.entries(usual ?? {})
    .filter(([name, value]) => print(now.get(name)) !== print(value))
    .map(([name, value]) => `; ${name} is ${print(now.get(name))}, and not ${print(value)}`)
    .join("");
};
