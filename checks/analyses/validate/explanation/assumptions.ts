/** What a verdict on a log takes for granted about the network and the start of each node. */
import type { Message } from "../../../model/instance.ts";
import { groupedBy } from "../../../base/grouped.ts";
import type { NodeLog } from "../lines/line.ts";
import type { Setup } from "../lines/setup.ts";

const deliveryOf = ({ network, duplicate }: Message): string => {
  const isRepeated = network === "set" || duplicate >= 0;
  if (network === "bag" || network === "set")
    return isRepeated ? "lost, reordered or duplicated" : "lost or reordered";
  return isRepeated ? "lost or duplicated" : "lost";
};

export const assumptionsOf = (
  { instance, mapping }: Setup,
  logs: readonly NodeLog[],
): readonly string[] => {
  // A mapping that sets the number of nodes may provide more than a system has.
  const silent = mapping.parameters ? [] : logs.filter(({ length }) => length === 0);
  const fields = logs.flatMap(({ stateFields }) => [...stateFields]);
  const unset = [...new Set(fields.map(([name]) => name))].filter(
    (name) => !fields.some(([other, isGiven]) => other === name && isGiven),
  );
  const messages = instance.nodes.flatMap(({ receives }) => receives);
  const kinds = groupedBy(messages, deliveryOf);
  const tagsOf = (some: readonly Message[]) => [...new Set(some.map(({ tag }) => tag))].join(", ");
  return [
    ...[...kinds].map(
      ([faults, some]) => `${kinds.size === 1 ? "any message" : tagsOf(some)} may be ${faults}`,
    ),
    "fault budgets, limits and the bounds of schemas do not apply",
    ...(instance.scenario.resetsLinks ? ["a crash need not lose the messages to its node"] : []),
    ...(logs.some(({ isStartGiven }) => isStartGiven)
      ? ["the initial state in the log is taken on trust"]
      : []),
    ...unset.map((name) => `${name} is not compared, since it is undefined in every line`),
    ...(silent.length > 0
      ? [`no line is from ${silent.map(({ node }) => node.id).join(", ")}`]
      : []),
  ];
};
