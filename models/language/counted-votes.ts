/**
 * The value of a `mixedCertificate` in a model that counts in certificates: a multiset of votes.
 * Equal votes stay apart, because each after the first has its number in the field `~copy`. So the
 * votes a, a, b give the ordinary set `{{value: a}, {value: a, ~copy: 2}, {value: b}}`.
 *
 * Its `size` is then 3, where a model without counts sees 2. If the model has not said which it
 * means, the set notes when it is read, and can hide its copies while the checker calls the reader again.
 */
import { equal } from "./collections.ts";
import {
  isExact,
  markExact,
  mergeWatch,
  type SizeMeaning,
  storedIn,
  surplusOf,
  WatchedVotes,
  withSurplus,
} from "./merged-votes.ts";

export const COPY_FIELD = "~copy";

export const withoutCopyNumber = <Vote extends object>(vote: Vote): Vote => {
  if (!(COPY_FIELD in vote)) return vote;
  const { [COPY_FIELD]: _, ...contents } = vote;
  return contents as Vote;
};

export const multisetOf = <Vote extends object>(votes: readonly Vote[]): ReadonlySet<Vote> =>
  new Set(
    votes.map((vote, at) => {
      const earlier = votes.slice(0, at).filter((other) => equal(other, vote)).length;
      return earlier === 0 ? vote : { ...vote, [COPY_FIELD]: earlier + 1 };
    }),
  );

const MEANING: unique symbol = Symbol.for("strategos/size-meaning");

/** The methods of newer versions of JavaScript that read a set's members without its iterator. */
const SET_ALGEBRA =
  "union intersection difference symmetricDifference isSubsetOf isSupersetOf isDisjointFrom";

class CountedVotes<Vote extends object> extends WatchedVotes<Vote> {
  static {
    // Test runners compare constructors, and a certificate equals the plain set of its members.
    this.prototype.constructor = Set;

    for (const name of SET_ALGEBRA.split(" ")) {
      const native: unknown = Reflect.get(Set.prototype, name);
      if (typeof native !== "function") continue;
      Reflect.set(this.prototype, name, function (this: Set<unknown>, other: unknown): unknown {
        return native.call(new Set(this), other);
      });
    }
  }

  protected override read(): readonly Vote[] {
    const members = [...storedIn(this)];
    if (!mergeWatch.isInModel) return members;

    const isUndecided = meaningOf(this) === "undecided";
    if (isUndecided) mergeWatch.undecidedReads++;
    return isUndecided && !mergeWatch.hidesCopies
      ? members
      : members.filter((vote) => !isCopy(vote));
  }
}

/** Whether a vote in a certificate equals an earlier vote, and so has a number in `COPY_FIELD`. */
export const isCopy = (vote: unknown): boolean => COPY_FIELD in Object(vote);

const meaningOf = (votes: ReadonlySet<unknown>): SizeMeaning =>
  (votes as { readonly [MEANING]?: SizeMeaning })[MEANING] ?? "signers";

/** Gives the size of a new set a meaning, in place. Without equal votes, all meanings agree. */
export const withSizeMeaning = <Vote>(
  votes: ReadonlySet<Vote>,
  meaning: SizeMeaning,
): ReadonlySet<Vote> => {
  if (meaning === "signers" || ![...votes].some(isCopy)) return votes;
  Object.setPrototypeOf(votes, CountedVotes.prototype);
  return Object.defineProperty(votes, MEANING, { value: meaning });
};

/** Makes a new set with some members of `source` a certificate of the same kind, if that is one. */
export const asPartOf = <Vote>(
  source: ReadonlySet<unknown>,
  votes: ReadonlySet<Vote>,
): ReadonlySet<Vote> =>
  isExact(source)
    ? markExact(votes)
    : withSizeMeaning(withSurplus(votes, surplusOf(source)), meaningOf(source));
