/** Words the reason for an unknown result: a proposed run that is neither refuted nor found. */
import { listed } from "../../../base/text.ts";
import { poolOfInput } from "../../../engine/lemmas/graphs/spending.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { mayBeDown } from "../../../model/instance.ts";
import { isInOrder } from "../../../model/instance/network-kinds.ts";
import { print } from "../../../model/schema/print.ts";
import { toJson } from "../../../model/schema/to-json.ts";
import type { ProposedPath } from "./proposal.ts";

/** Of a longer path, only the last steps are shown. */
const MAX_SHOWN_STEPS = 6;

/** @param tables the tables of the local graphs, in which the paths' events are interned. */
export const describeUnconfirmed = (tables: Tables, paths: readonly ProposedPath[]): string => {
  const moving = paths.filter(({ steps }) => steps.length > 0);
  const run = moving.map((path) => pathText(tables, path)).join("; ") || "no rule needs to fire";
  const liberties = libertiesIn(tables, moving);
  const cause = liberties.length > 0 ? `Lemmas let ${listed(liberties)}. They also` : "Lemmas";
  return (
    `lemmas could neither rule out nor find a run in which ${run}. ` +
    `${cause} forget ${listed(forgottenIn(tables))}. ` +
    "Check it with smaller parameters, also by a search"
  );
};

const pathText = (tables: Tables, { node, steps }: ProposedPath): string => {
  const groups: { text: string; times: number }[] = [];
  for (const { event } of steps) {
    const fields = print(toJson(tables.steps.value(node, event)));
    const text = tables.steps.handler(node, event).tag + (fields === "{}" ? "" : ` ${fields}`);
    if (groups.at(-1)?.text === text) groups.at(-1)!.times++;
    else groups.push({ text, times: 1 });
  }

  const shown = groups
    .slice(-MAX_SHOWN_STEPS)
    .map(({ text, times }) => (times === 1 ? text : `${text} ${times} times`));
  const earlier = groups.length > MAX_SHOWN_STEPS ? ["other events"] : [];
  return `${node.id} handles ${[...earlier, ...shown].join(", then ")}`;
};

/** Lists what the paths do although the scenario may forbid it. Each text continues "lemmas let". */
const libertiesIn = (
  { instance, envelopes }: Tables,
  paths: readonly ProposedPath[],
): readonly string[] => {
  const events = paths.flatMap(({ node, steps }) => steps.map(({ event }) => ({ node, event })));
  const messages = events.flatMap(({ event }) => ((event & 1) === 0 ? [event >> 1] : []));
  const inputs = events.flatMap(({ node, event }) =>
    (event & 1) === 1 ? [{ node, input: node.inputs[event >> 1]! }] : [],
  );

  const repeated = [...Map.groupBy(messages, (message) => message)]
    .filter(([message, { length }]) => length > 1 && envelopes.kind(message) !== "set")
    .map(([message]) => `the same ${envelopes.type(message).tag} arrive more than once`);
  const detectors = inputs
    .filter(({ input }) => input.detects !== null)
    .map(({ input }) => `the failure detector ${input.tag} fire even if its peer has not failed`);
  const overspent = [...Map.groupBy(inputs, ({ node, input }) => poolOfInput(node, input))]
    .filter(([pool, { length }]) => length > (instance.budgets.pools[pool]?.amount ?? Infinity))
    .map(([pool]) => `the run exceed ${instance.budgets.pools[pool]!.name}`);
  return [...new Set([...repeated, ...detectors, ...overspent])];
};

/** Lists the restrictions of this scenario that local graphs do not express. */
const forgottenIn = ({ instance: { scenario, nodes } }: Tables): readonly string[] => {
  const networks = nodes.flatMap(({ receives }) => receives.map(({ network }) => network));
  return [
    scenario.within !== undefined && "the parts of `within` that no single node's state decides",
    scenario.caps !== undefined && "the caps on messages",
    networks.some(isInOrder) && "the order of messages in a channel",
    networks.includes("latest") && "that a message replaces an earlier one",
    nodes.some(mayBeDown) && "which nodes are down",
    "how the nodes' steps interleave",
  ].filter((text) => text !== false);
};
