/** Converts paths of a search in rounds to strategies: the traitors, and what they say. */
import type { Said, Strategy, StrategyPrefix } from "../../semantics/adversary/strategy.ts";
import { afterTurn, type Path } from "./path.ts";
import type { Tables } from "./tables.ts";
import { combinations, initialOutcomes } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import { RoundRun } from "../../semantics/rounds/run.ts";

/** The strategy of a path, with initial states of the traitors that make the fewest lies of it. */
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
  // Paths of counting tables already contain the initial states of the traitors.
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
 * Chooses the initial states of the traitors: a lie is what a loyal node in that state would not
 * have said, so the choice with the fewest lies is taken.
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
