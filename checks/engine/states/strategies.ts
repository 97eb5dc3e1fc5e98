/** Converts a path in synchronous rounds to a strategy: the traitors and their messages. */
import type { Said, Strategy, StrategyPrefix } from "../../semantics/adversary/strategy.ts";
import { afterTurn, type Path } from "./path.ts";
import type { Tables } from "./tables.ts";
import { combinations, initialOutcomes } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import { RoundRun } from "../../semantics/rounds/run.ts";

/** Returns a path's traitor strategy, with the traitors' initial states chosen to minimise lies. */
export const strategyOf = (
  tables: Tables,
  { columns, outcomes, traitors, actions }: Omit<Path, "initial" | "numbers">,
): StrategyPrefix => {
  const { instance, turns } = tables;
  let at = columns;
  const said = actions.flatMap(({ node, subject }) => {
    const turn = turns.of(instance.nodes[node]!, at[node]!)[subject]!;
    at = afterTurn(tables, at, turn);
    return turn.said.map((envelope) => saidBy(tables, envelope));
  });
  const found = {
    strategy: { traitors, outcomes, said },
    turns: actions.filter(({ node }) => !traitors.includes(node)).length,
  };
  // If the search counted the traitors' deviations from the protocol, its path already includes
  // their initial states.
  return turns.counting ? found : { ...found, strategy: mostTruthful(instance, found) };
};

const saidBy = ({ envelopes }: Tables, envelope: number): Said => ({
  round: envelopes.round(envelope),
  from: envelopes.sender(envelope),
  to: envelopes.receiver(envelope),
  tag: envelopes.tag(envelope),
  payload: envelopes.payload(envelope) as object,
});

/**
 * Chooses the traitors' initial states that minimise the number of lies. A lie is a deviation from
 * the messages that a loyal node with that initial state would send.
 */
const mostTruthful = (instance: Instance, { strategy, turns }: StrategyPrefix): Strategy => {
  const choices = initialOutcomes(instance).map((outcomes, node) =>
    strategy.traitors.includes(node) ? outcomes : [strategy.outcomes[node]!],
  );
  let best = { strategy, lies: Infinity };
  for (const chosen of combinations(choices.map(({ length }) => length))) {
    const outcomes = choices.map((some, node) => some[chosen[node]!]!);
    const candidate = { ...strategy, outcomes };
    const { lies } = new RoundRun(instance, candidate).run(turns);
    if (lies < best.lies) best = { strategy: candidate, lies };
  }
  return best.strategy;
};
