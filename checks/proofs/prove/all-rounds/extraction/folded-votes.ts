/** The value that stands for a set of votes while a rule runs on opaque rounds. */
import type { KnownVote, NamedNode, VoteSet, VoteValue } from "../../flows/automaton.ts";
import type { Cast } from "../../flows/extraction/cast.ts";
import { PathVotes, requireKnownVote } from "../../flows/extraction/symbolic-votes.ts";
import { giveUp } from "../../../../model/functions/syntax/unsupported.ts";

/** The unknown members of a set, from before the step. A path narrows them as it learns more. */
export class EarlierVotes {
  /** Null for a set that the rule has built from `empty`. */
  readonly set: VoteSet | null;
  /** The values that the members may have, with round classes in place of rounds. */
  values: readonly VoteValue[];
  /** The values of which `dropVotes` may have removed a vote. */
  maybeDropped: readonly VoteValue[] = [];
  /** For a voter, the values for which it surely has no vote here. */
  lacks: Readonly<Partial<Record<NamedNode, readonly VoteValue[]>>> = {};

  constructor(set: VoteSet | null) {
    this.set = set;
    this.values = set?.values ?? [];
  }

  ruleOut(absent: readonly VoteValue[]): void {
    this.values = this.values.filter((value) => !absent.includes(value));
  }
}

export class FoldedVotes extends PathVotes {
  readonly earlier: EarlierVotes;
  /** The votes that the rule has added. Their rounds are opaque, and they may repeat other members. */
  readonly known: readonly KnownVote[];
  readonly isAnonymous: boolean;

  constructor(earlier: EarlierVotes, known: readonly KnownVote[] = [], isAnonymous = false) {
    super();
    this.earlier = earlier;
    this.known = known;
    this.isAnonymous = isAnonymous;
  }

  get set(): VoteSet | null {
    return this.earlier.set;
  }

  refuse(verb: string): never {
    return giveUp(`it ${verb} a set of votes`);
  }
}

export const foldedVotesOf = (cast: Cast, value: unknown): FoldedVotes => {
  if (value instanceof FoldedVotes) return value;
  if (!(value instanceof Set)) return giveUp("it counts the votes of a value that is no set");
  return new FoldedVotes(
    new EarlierVotes(null),
    Array.from(value, (member) => requireKnownVote(cast, member)),
  );
};
