/**
 * Builds a replayable counterexample for compositional checking: the traitor messages that lead the
 * loyal nodes to given decisions.
 */
import { InvalidModel } from "../../base/errors.ts";
import { insideSchema } from "../../model/apply.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance, Node } from "../../model/instance.ts";
import type { Said, Strategy } from "../../semantics/adversary/strategy.ts";
import type { Outcomes, Part } from "./outcomes.ts";
import { rebuild, type TraitorMessage } from "./rebuild.ts";
import { callRecursion, placeOf, type Roles } from "./recursion.ts";
import type { Starts } from "./starts.ts";

/** A model instance, with the decisions that compositional checking has found reachable in it. */
export interface Setup {
  readonly instance: Instance;
  readonly roles: Roles;
  readonly starts: Starts;
  readonly outcomes: Outcomes;
}

/**
 * Returns the traitors' messages that lead the loyal lieutenants to the target decisions with the
 * fewest lies. The traitors are the last lieutenants and, depending on `part`, the commander.
 */
export const strategyOf = (setup: Setup, part: Part, target: readonly number[]): Strategy => {
  const { commander, lieutenants } = setup.roles;
  const loyal = lieutenants.slice(0, part.loyal);
  const traitors = lieutenants.slice(part.loyal);
  const whole = { part, path: [], loyal: indices(loyal), traitors: indices(traitors) };
  const said = rebuild(setup.outcomes, whole, target).map((message) => saidOf(setup, message));
  const disloyal = part.commander === "traitor" ? [commander, ...traitors] : traitors;
  const outcomes = initialOutcomes(setup.instance).map((some, index) =>
    index === commander.index ? setup.starts.outcomes[part.order]! : some[0]!,
  );
  return {
    traitors: indices(disloyal).toSorted((a, b) => a - b),
    outcomes,
    said: said.toSorted((a, b) => a.round - b.round),
  };
};

const indices = (nodes: readonly Node[]): readonly number[] => nodes.map(({ index }) => index);

const saidOf = ({ instance, roles }: Setup, { path, to, order }: TraitorMessage): Said => {
  const { recursion, commander } = roles;
  const { nodes } = instance;
  const receiver = nodes[to]!;
  const names = Object.freeze(path.map((index) => nodes[index]!.id));
  const place = placeOf("tells");
  const send = callRecursion("tells", () =>
    recursion.tells(receiver.id, names, recursion.orders[order]!),
  );
  const tag = receiver.tagNumber.get(send?.tag);
  if (tag === undefined)
    throw new InvalidModel(`it sends ${send?.tag}, which no lieutenant receives`, place);
  const { payload } = receiver.receives[tag]!;
  insideSchema("tells", place, () => payload.encode(send.payload));
  const from = path.at(-1) ?? commander.index;
  return { round: path.length + 1, from, to, tag, payload: send.payload };
};
