/**
 * An *opaque* set of votes: a proxy that stands for any number of votes from other nodes. A rule
 * may add or look up its own vote or the sender's, and test the set with `atLeast`. Any other use
 * is rejected, so the results of those tests are all that the rule learns about the number of
 * votes.
 */
import {
  type NodeId,
  type OpaqueVotes,
  OpaqueVotesId,
} from "../../../../models/language/protocol.ts";
import { selectsVote } from "../../../../models/language/votes.ts";
import type { ConcreteMessage } from "../automaton.ts";
import { isVote } from "./messages.ts";

/**
 * The known part of a symbolic set of votes: the node's own votes, and the incoming vote. The set
 * also stands for an unknown number of votes from anonymous other nodes.
 */
export interface KnownVotes {
  readonly field: string;
  /**
   * The kinds of vote that the node's set of votes can hold, such as a vote for 0 and a vote for 1.
   */
  readonly messages: readonly ConcreteMessage[];
  /**
   * Whether the node has emptied its set of votes. If so, the set no longer stands for an unknown
   * number of earlier votes from other nodes.
   */
  readonly isCleared: boolean;
  readonly ownVotes: readonly ConcreteMessage[];
  /**
   * Whether the running rule has added the vote that it is handling to this set of votes. Adding a
   * vote that the set already holds does not count.
   */
  readonly hasArrived: boolean;
}

/**
 * A quorum test that a rule makes by calling `atLeast`: is x + `known` >= `threshold`? Here x is
 * the unknown number of votes from other nodes, of the kinds listed in `votes`. `known` counts the
 * node's own votes, and the vote that is just arriving.
 */
export interface CountQuestion {
  readonly votes: readonly ConcreteMessage[];
  readonly known: number;
  readonly threshold: number;
}

/**
 * The context of one call of a rule, in which the prover has replaced sets of votes by proxies of
 * unknown size. A proxy calls `ask` to get the result of an `atLeast` test, and `refuse` if the
 * rule uses the set in an unsupported way.
 */
export interface OpaqueCall {
  readonly self: NodeId;
  /**
   * The message that the rule handles, if another node (`by`) sent it. `prior` lists the votes that
   * the receiver has already stored from that sender.
   */
  readonly arrival?: {
    readonly by: NodeId;
    readonly message: ConcreteMessage;
    readonly prior: readonly ConcreteMessage[];
  };
  readonly ask: (question: CountQuestion) => boolean;
  readonly refuse: (reason: string) => never;
}

const KNOWN = new WeakMap<object, KnownVotes>();

/**
 * Given a proxy from `opaqueVotes`, which stands for a set of votes of unknown size, returns the
 * set's known part, such as the node's own votes. Returns undefined for any other value.
 */
export const knownVotesOf = (value: unknown): KnownVotes | undefined => KNOWN.get(value as object);

const SET: object = Object.freeze(Object.create(Set.prototype) as object);

/**
 * Creates the stand-in for a set of votes that a rule sees during a proof. It knows only the votes
 * of the node itself, and of the sender whose vote is being delivered (`arrival`). `atLeast` leaves
 * its result to `call.ask`, so that both results can be explored. Adding a new vote returns a new
 * stand-in, and any unsupported use calls `call.refuse`.
 */
export const opaqueVotes = (known: KnownVotes, call: OpaqueCall): ReadonlySet<unknown> => {
  const { field, messages, isCleared, ownVotes, hasArrived } = known;
  const { self, refuse } = call;
  const arrival = call.arrival?.message.field === field ? call.arrival : undefined;
  const added = arrival && hasArrived ? [arrival.message] : [];
  const withValue = (
    votes: readonly ConcreteMessage[],
    value: unknown,
  ): readonly ConcreteMessage[] => {
    if (value === undefined) return votes;
    if (typeof value === "function") refuse("it selects votes with a function");
    if (!("value" in messages[0]!.payload)) refuse(`the votes in ${field} have no value`);
    return votes.filter(({ payload }) => selectsVote(value, payload));
  };

  const methods: OpaqueVotes = {
    add: (vote) => {
      const ownVote = messages.find((message) => isVote(vote, message, self));
      if (ownVote !== undefined)
        return ownVotes.includes(ownVote)
          ? set
          : opaqueVotes({ ...known, ownVotes: [...ownVotes, ownVote] }, call);

      if (arrival === undefined || !isVote(vote, arrival.message, arrival.by))
        return refuse(`it adds to ${field} neither its own vote nor the one that has arrived`);
      const isHeld = hasArrived || arrival.prior.includes(arrival.message);
      return isHeld ? set : opaqueVotes({ ...known, hasArrived: true }, call);
    },
    atLeast: (threshold, value) => {
      if (typeof threshold !== "number" || Number.isNaN(threshold))
        return refuse("the first argument of atLeast is not one of the model's `thresholds`");
      const votes = withValue(isCleared ? [] : messages, value);
      return call.ask({
        votes,
        known: withValue([...ownVotes, ...added], value).length,
        threshold,
      });
    },
    hasVoted: (node, value) => {
      if (node === self) return withValue(ownVotes, value).length > 0;
      if (arrival === undefined || node !== arrival.by)
        return refuse(`it looks in ${field} for a node other than itself or that vote's sender`);
      return withValue([...arrival.prior, ...added], value).length > 0;
    },
  };

  const set = new Proxy(SET, {
    has: (target, key) => key === OpaqueVotesId || key in target,
    get: (_, key) => {
      if (key === OpaqueVotesId) return methods;
      if (key === "has" && !("value" in messages[0]!.payload))
        return (node: unknown) => methods.hasVoted(node, undefined);
      const what = typeof key === "string" ? `reads ${field}.${key}` : `iterates over ${field}`;
      return refuse(`it ${what}; use only atLeast, hasVoted and add on votes`);
    },
  }) as ReadonlySet<unknown>;
  KNOWN.set(set, known);
  return set;
};
