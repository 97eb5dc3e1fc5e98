/**
 * Finds the steps of a trace in which a node acts on a quorum, and the nodes whose votes it counts.
 *
 * With `countsVotes`, the trace names the voters. Otherwise votes arrive one by one, and a model need
 * not declare them, so they are found by a counterfactual test. Paxos' proposer holds the promise of
 * a1, receives that of a2, and sends `Accept`. Without a1's promise in its state, the same rule only
 * stores that of a2. So the step counts both.
 */
import { alternativesOf } from "../../../models/language/one-of.ts";
import { equal, type Outcome } from "../../../models/language/protocol.ts";
import { runLimitedIfPossible } from "../../base/host/host.ts";
import { type Fields, isRecord } from "../../base/values.ts";
import type { Instance, MessageType, Node } from "../../model/instance.ts";
import { castBy, holdsVote, type Votes } from "../../model/instance/votes.ts";
import { revive } from "../../model/schema/json.ts";
import { isList, sameJson, toJson } from "../../model/schema/to-json.ts";
import { callAllInTime } from "../../model/timed-calls.ts";
import type { Counterexample, Json, Step } from "../../results/trace.ts";
import { signerOfVote, withVoteSigner } from "./counted-votes.ts";
import { statesAlong } from "./step-effects.ts";

export interface StepQuorum {
  readonly voters: readonly QuorumVoter[];
  /** If the step receives all votes at once, their common message, without a signer; else null. */
  readonly vote: Step["message"];
  /** Whether the counting node, which is not among the voters, sends the same vote in this step. */
  readonly joinsIn: boolean;
}

interface QuorumVoter {
  readonly node: string;
  /** The earlier step in which the counting node has received this vote, or cast it. */
  readonly since?: number;
  /** The fields in which this vote differs from the step's own message. It may be a refusal. */
  readonly differences?: Readonly<Record<string, Json>>;
}

/** A step that delivers a message, with the arguments of its rule. */
interface Delivery {
  readonly step: Step;
  readonly node: Node;
  readonly type: MessageType;
  readonly state: Fields;
  readonly payload: object;
}

/** For each entry of a node's sets and maps, by `entryKey`, the step since which the node has it. */
type EntryOrigins = ReadonlyMap<string, number>;

/** A set or map with more entries is not searched for votes, since each costs a call of the rule. */
const MAX_TALLY = 100;

/** Returns the quorum that each step acts on; null for a step without one. */
export const quorumsAlong = (
  { nodes, indexOf }: Instance,
  trace: Pick<Counterexample, "initial" | "steps">,
): readonly (StepQuorum | null)[] => {
  const states = statesAlong(trace);
  const origins = new Map<string, EntryOrigins>();
  const stuckRules = new Set<string>();

  return trace.steps.map((step, index) => {
    for (const [id, state] of Object.entries(states[index]!))
      if (state !== states[index - 1]?.[id])
        origins.set(id, originsAfter(index, state, origins.get(id)));

    const node = nodes[indexOf.get(step.node ?? "") ?? -1];
    const type = node?.receives.find(({ tag }) => tag === step.message?.tag);
    if (step.action !== "deliver" || step.notice || step.fails || !node || !type) return null;

    const state = revive(node.shape, states[index]![node.id]) as Fields;
    const payload = revive(type.shape, step.message!.payload) as object;
    const delivery = { step, node, type, state, payload };
    if (type.votes !== null) return countedQuorum(delivery, type.votes);

    if (stuckRules.has(type.name)) return null;
    const quorum = collectedQuorum(delivery, trace.steps, origins.get(node.id)!);
    if (quorum !== "stuck") return quorum;
    stuckRules.add(type.name);
    return null;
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

/** Finds a quorum whose votes arrive one by one. Returns `stuck` if the rule does not return. */
const collectedQuorum = (
  delivery: Delivery,
  steps: readonly Step[],
  origins: EntryOrigins,
): StepQuorum | "stuck" | null => {
  const { step, node, type, state } = delivery;
  for (const [field, tally] of Object.entries(state)) {
    const entries = entriesOf(tally);
    if (entries.length > MAX_TALLY) continue;

    const candidates = entries.flatMap((entry) => {
      // An entry can be a vote only if it names the node itself, or if a message of this step's type
      // has added it and it names that message's sender.
      const since = origins.get(entryKey(field, toJson(entry))) ?? 0;
      const origin = steps[since - 1];
      const sender = origin?.message?.tag === type.tag ? origin.from : null;
      const voter = [sender, node.id].find((id) => id !== null && namesNode(entry, id));
      if (!voter) return [];

      const others = entries.filter((other) => other !== entry);
      const fewer =
        tally instanceof Map ? new Map(others as [unknown, unknown][]) : new Set(others);
      const differences = voter === sender ? differingFields(origin!, step) : {};
      const without = { ...state, [field]: fewer };
      return [{ voter: { node: voter, since, differences }, without }];
    });
    if (candidates.length === 0) continue;

    const outcomes = outcomesIn([state, ...candidates.map(({ without }) => without)], delivery);
    if (outcomes === null) return "stuck";
    const [actual, ...supposed] = outcomes;
    const voters = candidates
      .filter(
        (_, at) => actual && supposed[at] && onlyStores(supposed[at], actual, field, delivery),
      )
      .map(({ voter }) => voter);
    if (voters.length === 0) continue;

    const all = [...voters, { node: step.from! }];
    const hasVoted = all.some((voter) => voter.node === node.id);
    return { voters: all, joinsIn: !hasVoted && sendsVote(step, delivery.payload), vote: null };
  }
  return null;
};

/** Whether the `supposed` outcome only stores the new vote in `field`, and the `actual` does more. */
const onlyStores = (
  supposed: Outcome<Fields>,
  actual: Outcome<Fields>,
  field: string,
  { step, state }: Delivery,
): boolean => {
  const restOf = (outcome: Outcome<Fields>): Fields => ({ ...outcome.state, [field]: null });
  if (supposed.sends.length > 0) return false;
  if (actual.sends.length === 0 && equal(restOf(actual), restOf(supposed))) return false;

  const held = entriesOf(state[field]);
  return entriesOf(supposed.state[field]).some(
    (entry) => namesNode(entry, step.from!) && !held.some((old) => equal(old, entry)),
  );
};

/** Repeats a delivery in each state. An outcome is null if the rule is disabled there, or fails. */
const outcomesIn = (states: readonly Fields[], { step, node, type, payload }: Delivery) => {
  const event = { ...payload, from: step.from };
  const outcomeIn = (state: Fields): Outcome<Fields> | null => {
    const taken = alternativesOf(type.rule(state, event, node.context)).find(
      ({ label }) => label === undefined || label === step.outcome,
    )?.outcome as Outcome<Fields> | undefined;
    return taken && isRecord(taken.state) && Array.isArray(taken.sends) ? taken : null;
  };
  return callAllInTime(type.name, states, outcomeIn, runLimitedIfPossible);
};

const differingFields = (earlier: Step, last: Step): Readonly<Record<string, Json>> => {
  const fieldsOf = ({ message }: Step) => (isRecord(message?.payload) ? message.payload : {});
  return Object.fromEntries(
    Object.entries(fieldsOf(earlier)).filter(
      ([name, value]) => !sameJson(value, fieldsOf(last)[name] ?? null),
    ),
  );
};

const sendsVote = ({ sends, message }: Step, vote: object): boolean =>
  sends.some(({ tag, payload }) => tag === message!.tag && sameJson(payload, toJson(vote)));

const entriesOf = (tally: unknown): readonly unknown[] =>
  tally instanceof Set || tally instanceof Map ? [...tally] : [];

const entryKey = (field: string, entry: Json): string => JSON.stringify([field, entry]);

const originsAfter = (step: number, state: Json, before?: EntryOrigins): EntryOrigins => {
  const keys = Object.entries(isRecord(state) ? state : {}).flatMap(([field, value]) =>
    isList(value) ? value.map((entry) => entryKey(field, entry)) : [],
  );
  return new Map(keys.map((key) => [key, before?.get(key) ?? step]));
};

/** Whether an entry is a node's id, or has the id as its key in a map, or as a field. */
const namesNode = (entry: unknown, id: string): boolean =>
  Array.isArray(entry)
    ? entry[0] === id
    : entry === id || (isRecord(entry) && Object.values(entry).includes(id));
