/**
 * Finds a rule that uses votes as a guard: it fires on a quorum, but never stores the earlier
 * votes, as in specifications that count the messages in flight. If votes arrive one by one, such a
 * rule never sees a quorum. It fires only under `countsVotes`, which delivers a quorum at once, so
 * turning that reduction off would change the model's behaviour.
 */
import { equal, type NodeId, type Outcome } from "../../../../models/language/protocol.ts";
import { attempt, InvalidModel } from "../../../base/errors.ts";
import { PairMap } from "../../../base/memory/pair-map.ts";
import { outcomesOfRule } from "../../../model/apply.ts";
import type { MessageType, Node } from "../../../model/instance.ts";
import { holdsVote } from "../../../model/instance/votes.ts";
import { type ModelWarning, modelWarning, modelWarningText } from "../../../results/warnings.ts";
import type { Tables } from "../../states/tables.ts";

/**
 * Looks for a rule that has fired in the search only because `countsVotes` delivered a whole quorum
 * at once: given the same votes singly, the rule would store none. Returns the type of that rule's
 * vote message, or null if there is no such rule.
 */
export const findVoteGuard = (tables: Tables): MessageType | null => {
  const { instance, steps, envelopes, voteGroups, lists } = tables;
  const storing = instance.nodes.map(() => new PairMap());
  for (let step = 0; step < steps.size; step++) {
    const event = steps.event(step);
    const node = instance.nodes[steps.node(step)]!;
    const vote = event >> 1;
    if ((event & 1) === 1 || voteGroups.of(vote) === null) continue;

    const withOwnVotes = lists.votes.withoutOthersVotes(node, steps.before(step));
    if (withOwnVotes === steps.before(step) || storing[node.index]!.get(withOwnVotes, vote) >= 0)
      continue;
    const loneOutcomes = outcomesUnlessStored(tables, node, withOwnVotes, vote);
    if (loneOutcomes === null) storing[node.index]!.set(withOwnVotes, vote, 1);
    else if (needsUnstoredVotes(tables, step, withOwnVotes, loneOutcomes))
      return envelopes.type(vote);
  }
  return null;
};

/**
 * Whether a step is possible only because the checker has delivered several votes at once. For
 * example, a rule may commit on the third vote, but never store the first two. With single
 * deliveries it would never commit.
 * @param withOwnVotes the local state before the step, without the votes of other nodes.
 * @param loneOutcomes the results of delivering only the step's last vote in that state.
 */
const needsUnstoredVotes = (
  tables: Tables,
  step: number,
  withOwnVotes: number,
  loneOutcomes: readonly Outcome<object>[],
): boolean => {
  const { instance, steps, voteGroups } = tables;
  const node = instance.nodes[steps.node(step)]!;
  const before = steps.state(node.index, steps.before(step));
  const after = steps.state(node.index, steps.after(step));
  const blankVoteFields = Object.fromEntries(
    node.receives.flatMap(({ votes }) => (votes === null ? [] : [[votes.field, null]])),
  );
  const sendsMessages = steps.sends(step).length > 0;
  const isSameAs = ({ state, sends }: Outcome<object>): boolean =>
    equal({ ...after, ...blankVoteFields }, { ...state, ...blankVoteFields }) &&
    sendsMessages === sends.some(({ to }) => to.length > 0);
  if (isSameAs({ state: before, sends: [] }) || loneOutcomes.some(isSameAs)) return false;

  const others = instance.nodes.flatMap(({ index }) => (index === node.index ? [] : [index]));
  return voteGroups
    .castByAll(others, steps.event(step) >> 1)
    .filter((vote) => hasStored(tables, before, vote))
    .every((vote) => outcomesUnlessStored(tables, node, withOwnVotes, vote) !== null);
};

/**
 * Tests whether a node's rule forgets a vote that it receives on its own. If so, returns the node's
 * new state and sends for each outcome. Returns null if an outcome records the vote in the node's
 * state, or if the rule throws.
 */
const outcomesUnlessStored = (tables: Tables, node: Node, local: number, vote: number) => {
  const { rule, name } = tables.envelopes.type(vote);
  const state = tables.steps.state(node.index, local);
  const event = tables.envelopes.event(vote);
  const offered = attempt(() => outcomesOfRule(rule, state, event, node.context, { rule: name }));
  if (offered instanceof InvalidModel) return null;
  if (offered.length === 0) return [{ state, sends: [] }];

  const outcomes = offered.map(({ outcome }) => outcome);
  return outcomes.some((outcome) => hasStored(tables, outcome.state, vote)) ? null : outcomes;
};

/** Whether a local state has recorded a vote in its vote set. */
export const hasStored = ({ envelopes }: Tables, state: object, vote: number): boolean => {
  const { from, ...payload } = envelopes.event(vote) as { readonly from: NodeId };
  return holdsVote(state, envelopes.type(vote).votes!, { by: from, payload });
};

/** Warns of a rule that fires on a quorum without storing earlier votes. */
export const guardWarning = (guard: MessageType, subject = guard.name): ModelWarning =>
  modelWarning("vote-as-guard", subject, guard.votes!.field);

/**
 * Returns the error for a model that needs the `countsVotes` reduction, but cannot use it.
 * @param guard a type of vote whose rule waits for a quorum, but stores no votes. The rule can fire
 * only if the reduction delivers the whole quorum at once.
 * @param reason why the reduction cannot be used.
 */
export const voteGuardError = (guard: MessageType, reason: string): InvalidModel =>
  new InvalidModel(
    `${modelWarningText(guardWarning(guard, "it"))}. countsVotes cannot be used: ${reason}`,
    {
      rule: guard.name,
    },
  );
