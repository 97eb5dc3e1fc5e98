/**
 * The value of a `mixedCertificate`: a set in which equal votes of different signers have merged.
 * The votes a, a, b and the votes a, b, b both give {a, b}, so its members must not be counted.
 *
 * `atLeast` refuses such a count by itself. To detect one that is written by hand, the set notes when
 * it is read, and can repeat a member while the checker calls the reader again.
 */
import { equal } from "./collections.ts";

export const UNCOUNTABLE =
  "it counts the members of a certificate, in which equal votes have merged; test them with " +
  "atLeast(1, ...) or highest, or send the signed votes themselves, as S.ReadonlySet(Vote)";

export class MergedCount extends Error {
  override readonly name = "MergedCount";

  constructor() {
    super(UNCOUNTABLE);
  }
}

/** Unlike `instanceof`, this also recognises the error of another copy of this module. */
export const isMergedCount = (error: unknown): error is MergedCount =>
  error instanceof Error && error.name === "MergedCount";

/** Decides what sets of merged votes show during one call. */
export interface MergeProbe {
  /** Is called for each read, and returns how many further votes the reader sees. */
  readonly copiesFor: (votes: MergedVotes, read: "size" | "members") => number;
  /** The members that those votes equal, in order. The last stands for all later votes too. */
  readonly members: readonly unknown[];
  /** The members that were shown repeatedly. `atLeast` refuses to count them in any other set too. */
  readonly repeated: unknown[];
}

const SURPLUS: unique symbol = Symbol.for("strategos/merge-surplus");

/** Counts the reads of merged votes, and holds the probe while the checker repeats a call. */
export const mergeWatch: { reads: number; probe: MergeProbe | null } = { reads: 0, probe: null };

export class MergedVotes<Vote = unknown> extends Set<Vote> {
  readonly #surplus: number;

  static {
    // Test runners compare constructors, and a certificate equals the plain set of its members.
    this.prototype.constructor = Set;
  }

  constructor(members: Iterable<Vote>, surplus: number) {
    super();
    for (const member of members) nativeAdd.call(this, member);
    this.#surplus = surplus;
  }

  get [SURPLUS](): number {
    return this.#surplus;
  }

  override get size(): number {
    return this.#read("size").length;
  }

  override [Symbol.iterator]() {
    return this.#read("members").values();
  }

  override values() {
    return this[Symbol.iterator]();
  }

  override keys() {
    return this[Symbol.iterator]();
  }

  override entries() {
    return Array.from(this, (vote): [Vote, Vote] => [vote, vote]).values();
  }

  override forEach(visit: (vote: Vote, key: Vote, set: Set<Vote>) => void, self?: unknown): void {
    for (const vote of this) visit.call(self, vote, vote, this);
  }

  #read(read: "size" | "members"): readonly Vote[] {
    mergeWatch.reads++;
    const members = [...super.values()];
    const { probe } = mergeWatch;
    const copies = probe?.copiesFor(this, read) ?? 0;
    if (probe === null || copies === 0) return members;

    const further = Array.from(
      { length: copies },
      (_, at) => probe.members[Math.min(at, probe.members.length - 1)],
    );
    return members.flatMap((member) => {
      const equals = further.filter((vote) => equal(member, vote));
      if (equals.length > 0) probe.repeated.push(member);
      return [member, ...equals.map(() => member)];
    });
  }
}

const nativeAdd: (this: Set<unknown>, member: unknown) => unknown = Reflect.get(
  Set.prototype,
  "add",
);

/** How many more votes than members a set may stand for; 0 for an ordinary set. */
export const surplusOf = (votes: ReadonlySet<unknown>): number =>
  (votes as Partial<MergedVotes>)[SURPLUS] ?? 0;

/** Marks a set as standing for `surplus` further votes, each of which equals some member. */
export const withSurplus = <Vote>(votes: ReadonlySet<Vote>, surplus: number): ReadonlySet<Vote> =>
  surplus > 0 && votes.size > 0 ? new MergedVotes(votes, surplus) : votes;

/** The members of a set, for a reader that is known not to count them. */
export const distinctIn = <Vote>(votes: ReadonlySet<Vote>): Iterable<Vote> =>
  surplusOf(votes) > 0 ? (Set.prototype.values.call(votes) as Iterable<Vote>) : votes;

/** Whether a member of a set may stand for several votes. */
export const mayBeMerged = (votes: ReadonlySet<unknown>, vote: unknown): boolean =>
  surplusOf(votes) > 0 || mergeWatch.probe?.repeated.some((member) => equal(member, vote)) === true;
