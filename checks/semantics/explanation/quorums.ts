/**
 * Finds the steps of a trace in which a node acts on a quorum, and the nodes whose votes it counts.
 *
 * With `countsVotes`, the trace names the voters. Otherwise votes arrive one by one, and a model need
 * not declare them, so they are found by a counterfactual test. Paxos' proposer holds the promise of
 * a1, receives that of a2, and sends `Accept`. Without a1's promise in its state, the same rule only
 * stores that of a2. So the step counts both.
 */
import { equal, type Outcome } from "../../../models/language/protocol.ts";
import { type Fields, isRecord } from "../../base/values.ts";
import type { Instance, MessageType, Node } from "../../model/instance.ts";
import { castBy, holdsVote, type Votes } from "../../model/instance/votes.ts";
import { outcomesOfRule } from "../../model/apply.ts";
import { revive } from "../../model/schema/json.ts";
import { isList, sameJson, toJson } from "../../model/schema/to-json.ts";
import type { Counterexample, Json, Step } from "../../results/trace.ts";
import { signerOfVote, withVoteSigner } from "./counted-votes.ts";
import { statesAlong } from "./step-effects.ts";

export interface StepQuorum {
  readonly voters: readonly QuorumVoter[];
  /** If the step receives all votes at once, their common message, without a signer; else null. */
  readonly vote: Step["message"];
  /** Whether the node casts the same vote in this step, which may complete a larger quorum. */
  readonly joinsIn: boolean;
}

interface QuorumVoter {
  readonly node: string;
  /** The earlier step in which the counting node has received this vote, or cast it. */
  readonly since?: number;
}

/** A step that delivers a message, with the arguments of its rule. */
interface Delivery {
  readonly step: Step;
  readonly node: Node;
  readonly type: MessageType;
  readonly state: Fields;
  readonly payload: object;
}

/** Returns the quorum that each step acts on; null for a step without one. */
export const quorumsAlong = (
  { nodes, indexOf }: Instance,
  trace: Pick<Counterexample, "initial" | "steps">,
): readonly (StepQuorum | null)[] => {
  const states = statesAlong(trace);
  return trace.steps.map((step, index) => {
    const node = nodes[indexOf.get(step.node ?? "") ?? -1];
    const type = node?.receives.find(({ tag }) => tag === step.message?.tag);
    if (step.action !== "deliver" || step.notice || step.fails || !node || !type) return null;

    const state = revive(node.shape, states[index]![node.id]) as Fields;
    const payload = revive(type.shape, step.message!.payload) as object;
    const delivery = { step, node, type, state, payload };
    if (type.votes !== null) return countedQuorum(delivery, type.votes);

    const history = states.slice(0, index + 1).map((all) => all[node.id]!);
    return collectedQuorum(delivery, trace.steps, history);
  });
};

const countedQuorum = ({ step, node, state, payload }: Delivery, votes: Votes): StepQuorum => {
  const message = step.message!;
  const signer = typeof votes.has === "string" ? null : signerOfVote(message.payload);
  const ownVote = { by: node.id, payload: castBy(payload, node.id, votes) };
  const voters = new Set([...(step.counted ?? []), signer ?? step.from!]);
  if (holdsVote(state, votes, ownVote)) voters.add(node.id);

  return {
    voters: [...voters].map((voter) => ({ node: voter })),
    joinsIn: !voters.has(node.id) && sendsVote(step, ownVote.payload),
    vote:
      signer === null ? message : { ...message, payload: withVoteSigner(message.payload, null) },
  };
};

/** @param history the node's state initially, and after each step before this one. */
const collectedQuorum = (
  delivery: Delivery,
  steps: readonly Step[],
  history: readonly Json[],
): StepQuorum | null => {
  const { step, node, type, state } = delivery;
  for (const [field, tally] of Object.entries(state)) {
    const entries = entriesOf(tally);
    const voters = entries.flatMap((entry) => {
      // A vote was stored by a delivery of the same type of message, or is the node's own.
      const json = toJson(entry);
      const since = history.findLastIndex((earlier) => !hasEntry(earlier, field, json)) + 1;
      const origin = steps[since - 1];
      const sender = origin?.message?.tag === type.tag ? origin.from : null;
      const voter = [sender, node.id].find((id) => id !== null && namesNode(entry, id));
      if (!voter) return [];

      const others = entries.filter((other) => other !== entry);
      const fewer =
        tally instanceof Map ? new Map(others as [unknown, unknown][]) : new Set(others);
      return wouldOnlyStore(delivery, field, fewer) ? [{ node: voter, since }] : [];
    });
    if (voters.length === 0) continue;

    const all = [...voters, { node: step.from! }];
    const hasVoted = all.some((voter) => voter.node === node.id);
    return { voters: all, joinsIn: !hasVoted && sendsVote(step, delivery.payload), vote: null };
  }
  return null;
};

/** Whether a rule that acts on a vote would only store it, if `field` had `fewer` votes. */
const wouldOnlyStore = (delivery: Delivery, field: string, fewer: unknown): boolean => {
  const { step, state } = delivery;
  const actual = outcomeIn(state, delivery);
  const supposed = outcomeIn({ ...state, [field]: fewer }, delivery);
  if (actual === null || supposed === null || supposed.sends.length > 0) return false;

  const isNew = (entry: unknown): boolean =>
    !entriesOf(state[field]).some((old) => equal(old, entry));
  const isStored = entriesOf(supposed.state[field]).some(
    (entry) => namesNode(entry, step.from!) && isNew(entry),
  );
  const restOf = (outcome: Outcome<Fields>): Fields => ({ ...outcome.state, [field]: null });
  return isStored && (actual.sends.length > 0 || !equal(restOf(actual), restOf(supposed)));
};

const outcomeIn = (state: Fields, delivery: Delivery): Outcome<Fields> | null => {
  const { step, node, type, payload } = delivery;
  const event = { ...payload, from: step.from };
  try {
    const outcomes = outcomesOfRule(type.rule, state, event, node.context, { rule: type.name });
    const taken = outcomes.find(({ label }) => label === undefined || label === step.outcome);
    return (taken?.outcome as Outcome<Fields> | undefined) ?? null;
  } catch {
    // The state may be unreachable, so a rule that fails in it is no error of the model.
    return null;
  }
};

const sendsVote = ({ sends, message }: Step, vote: object): boolean =>
  sends.some(({ tag, payload }) => tag === message!.tag && sameJson(payload, toJson(vote)));

const entriesOf = (tally: unknown): readonly unknown[] =>
  tally instanceof Set || tally instanceof Map ? [...tally] : [];

const hasEntry = (state: Json, field: string, entry: Json): boolean => {
  const tally = isRecord(state) ? (state[field] ?? null) : null;
  return isList(tally) && tally.some((other) => sameJson(other, entry));
};

/** Whether an entry is a node's id, or has the id as its key in a map, or as a field. */
const namesNode = (entry: unknown, id: string): boolean =>
  Array.isArray(entry)
    ? entry[0] === id
    : entry === id || (isRecord(entry) && Object.values(entry).includes(id));
