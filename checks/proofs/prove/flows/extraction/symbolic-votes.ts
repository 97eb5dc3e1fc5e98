/** The value that stands for a set of votes, of any size, while a rule is executed symbolically. */
import type { Fields } from "../../../../base/values.ts";
import { giveUp } from "../../../../model/functions/syntax/unsupported.ts";
import { isObject, isOpaqueRound, Opaque, OpaqueSet, requirePlain } from "../../symbolic/opaque.ts";
import { requireFields } from "../../symbolic/natives.ts";
import type { KnownVote, VoteSet, VoteValue } from "../automaton.ts";
import type { Cast } from "./cast.ts";

/** A set of votes on an execution path, for a fixed or for any number of rounds. */
export abstract class PathVotes extends OpaqueSet {
  /** Null for a set that the rule has built from `empty`. */
  abstract readonly set: VoteSet | null;
  abstract readonly known: readonly KnownVote[];
  /** Whether the voters are left out, as in a `mixedCertificate`. */
  abstract readonly isAnonymous: boolean;

  get holdsIds(): boolean {
    return this.set?.holdsIds === true;
  }
}

/**
 * A set of votes during symbolic execution. It has any number of earlier votes with the values in
 * `kept`, and the `known` votes, whose voters the rule can name.
 */
export class SymbolicVotes extends PathVotes {
  readonly set: VoteSet | null;
  readonly kept: readonly VoteValue[];
  readonly known: readonly KnownVote[];
  readonly isAnonymous: boolean;

  constructor(
    set: VoteSet | null,
    kept: readonly VoteValue[],
    known: readonly KnownVote[],
    isAnonymous = false,
  ) {
    super();
    this.set = set;
    this.kept = kept;
    this.known = known;
    this.isAnonymous = isAnonymous;
  }

  refuse(verb: string): never {
    return giveUp(
      `it ${verb} a set of votes; use only add, atLeast, hasVoted, highest, dropVotes and contentsOf, ` +
        "as in atLeast(1, votes, (vote) => ...) to look for a vote",
    );
  }
}

/**
 * Reads a member of a set of votes: a node's id, or a record with that id in `by`. Returns null
 * unless the voter is the node itself, or the sender or signer of the arriving message.
 */
export const knownVoteOf = (cast: Cast, member: unknown): KnownVote | null => {
  const isId = member instanceof Opaque || !isObject(member);
  const { by: voter, ...contents } = isId ? { by: member } : (requireFields(member) as Fields);
  const by = cast.nameOf(voter);
  return by ? { by, contents: requirePlain(contents, "votes for", isOpaqueRound) } : null;
};

export const requireKnownVote = (cast: Cast, member: unknown): KnownVote =>
  knownVoteOf(cast, member) ??
  giveUp("it counts a vote that is neither its own nor has just arrived");

/** Reads a value that a rule uses as a set of votes. */
export const symbolicVotesOf = (cast: Cast, value: unknown): SymbolicVotes => {
  if (value instanceof SymbolicVotes) return value;
  if (!(value instanceof Set)) return giveUp("it counts the votes of a value that is no set");
  return new SymbolicVotes(
    null,
    [],
    Array.from(value, (member) => requireKnownVote(cast, member)),
  );
};
