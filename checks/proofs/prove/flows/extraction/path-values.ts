/**
 * Relates the opaque values of an execution path to the concrete values of a trial input, on which
 * JavaScript repeats the path.
 */
import { withoutCopyNumber } from "../../../../../models/language/counted-votes.ts";
import { alternativesOf } from "../../../../../models/language/one-of.ts";
import {
  type Context,
  equal,
  type OpaqueVotes,
  OpaqueVotesId,
  type Outcome,
} from "../../../../../models/language/protocol.ts";
import type { Term } from "../../../../base/linear.ts";
import { type Fields, isCompound } from "../../../../base/values.ts";
import { isPlainObject } from "../../../../model/schema/shape.ts";
import { LazyField, OpaqueList, OpaqueNode, OpaqueNumber } from "../../symbolic/opaque.ts";
import type { KnownVote } from "../automaton.ts";
import { type Cast, UnnamedLeader } from "./cast.ts";
import { nativeIdOf } from "./native-context.ts";
import { SymbolicChoice } from "./path-oracle.ts";
import { PathVotes } from "./symbolic-votes.ts";

/** Returns the result of a native call, such as `atLeast`, on a set with unknown members. */
export type AnswerCall = (
  name: keyof OpaqueVotes,
  votes: PathVotes,
  given: readonly unknown[],
) => unknown;

/** The methods of the native stand-in for a set with unknown members. They pass each call on. */
class StandInMethods implements Required<OpaqueVotes> {
  readonly #votes: PathVotes;
  readonly #answer: AnswerCall;

  constructor(votes: PathVotes, answer: AnswerCall) {
    this.#votes = votes;
    this.#answer = answer;
  }

  add(...given: readonly unknown[]): ReadonlySet<unknown> {
    return this.#answer("add", this.#votes, given) as ReadonlySet<unknown>;
  }

  dropVotes(...given: readonly unknown[]): ReadonlySet<unknown> {
    return this.#answer("dropVotes", this.#votes, given) as ReadonlySet<unknown>;
  }

  contentsOf(): ReadonlySet<unknown> {
    return this.#answer("contentsOf", this.#votes, []) as ReadonlySet<unknown>;
  }

  atLeast(...given: readonly unknown[]): boolean {
    return this.#answer("atLeast", this.#votes, given) === true;
  }

  atLeastVoters(...given: readonly unknown[]): boolean {
    return this.#answer("atLeastVoters", this.#votes, given) === true;
  }

  hasVoted(...given: readonly unknown[]): boolean {
    return this.#answer("hasVoted", this.#votes, given) === true;
  }

  highest(...given: readonly unknown[]): unknown {
    return this.#answer("highest", this.#votes, given);
  }
}

export abstract class PathValues {
  /** The context of the native call; null if no native call takes the path. */
  abstract readonly context: Context | null;
  readonly #cast: Cast;
  readonly #answer: AnswerCall;
  readonly #standIns = new WeakMap<PathVotes, ReadonlySet<unknown>>();

  constructor(cast: Cast, answer: AnswerCall) {
    this.#cast = cast;
    this.#answer = answer;
  }

  abstract numberOf(term: Term): number;

  protected abstract leaderOf(leader: UnnamedLeader): unknown;

  /** Copies a value, with a concrete value in place of each opaque one. */
  readonly concrete = (value: unknown): unknown => {
    if (!isCompound(value)) return value;
    if (value instanceof LazyField) return this.concrete(value.peek());
    if (value instanceof OpaqueNumber) return this.numberOf(value.term);
    if (value instanceof UnnamedLeader) return this.leaderOf(value);
    if (value instanceof OpaqueNode) return value.id;
    if (value instanceof PathVotes)
      return value.set ? this.#standInOf(value) : new Set(value.known.map(this.memberOf));
    if (Array.isArray(value)) return value.map(this.concrete);
    if (value instanceof Set) return new Set(Array.from(value, this.concrete));
    if (value instanceof Map)
      return new Map(Array.from(value, ([key, item]) => [key, this.concrete(item)]));
    if (!isPlainObject(value)) return value;

    const record: Record<string, unknown> = {};
    for (const name in value) record[name] = this.concrete(value[name]);
    return record;
  };

  /** Whether a result of the interpreter stands for a result of JavaScript. */
  matches(opaque: unknown, native: unknown): boolean {
    if (opaque === native) return true;
    if (!isCompound(opaque)) return Object.is(opaque, native);
    if (opaque instanceof LazyField) return this.matches(opaque.peek(), native);
    if (opaque instanceof SymbolicChoice)
      return this.matches(
        outcomesIn(opaque),
        alternativesOf(native as Outcome<object> | null).map(({ outcome }) => outcome),
      );
    if (opaque instanceof OpaqueNode && !opaque.isNamed && !(opaque instanceof UnnamedLeader))
      return this.#isUnnamed(opaque.role, native);
    if (opaque instanceof OpaqueList) {
      const items = opaque.entries.map(({ value }) => value);
      return (Array.isArray(native) || native instanceof Set) && this.#covers(items, [...native]);
    }
    if (opaque instanceof PathVotes) return this.#matchesVotes(opaque, native);

    if (Array.isArray(opaque))
      return (
        Array.isArray(native) &&
        opaque.length === native.length &&
        opaque.every((item, at) => this.matches(item, native[at]))
      );
    if (isPlainObject(opaque))
      return (
        isCompound(native) &&
        Object.keys(opaque).every((name) =>
          this.matches(opaque[name], Reflect.get(native, name)),
        ) &&
        Object.entries(native).every(([name, field]) => name in opaque || field === undefined)
      );
    return equal(this.concrete(opaque), native);
  }

  #covers(items: readonly unknown[], natives: readonly unknown[]): boolean {
    return (
      natives.every((native) => items.some((item) => this.matches(item, native))) &&
      items.every((item) => natives.some((native) => this.matches(item, native)))
    );
  }

  #matchesVotes(votes: PathVotes, native: unknown): boolean {
    if (votes.set) return native === this.#standInOf(votes);
    if (!(native instanceof Set)) return false;
    const members = Array.from(native, (member: unknown) =>
      typeof member === "string" ? { by: member } : withoutCopyNumber(member as Fields),
    );
    const known = votes.known.map(({ by, contents }) =>
      votes.isAnonymous ? contents : { ...contents, by: nativeIdOf(this.#cast, by) },
    );
    return this.#covers(known, members);
  }

  protected readonly memberOf = ({ by, contents }: KnownVote): unknown => {
    const id = nativeIdOf(this.#cast, by);
    return Object.keys(contents).length === 0 ? id : this.concrete({ ...contents, by: id });
  };

  #isUnnamed(role: string, id: unknown): boolean {
    const cast = this.#cast;
    return (
      this.nodesOf(role).includes(id) &&
      ![...cast.named.keys()].some((name) => nativeIdOf(cast, name) === id)
    );
  }

  protected nodesOf(role: string): readonly unknown[] {
    return (this.context!.nodes as Fields)[role] as readonly unknown[];
  }

  /** Whether a native call of a function on votes has the arguments of the interpreted call. */
  matchesArguments(opaque: readonly unknown[], native: readonly unknown[]): boolean {
    return native.every((value, at) =>
      typeof value === "function"
        ? typeof opaque[at] === "function"
        : this.matches(opaque[at], value),
    );
  }

  #standInOf(votes: PathVotes): ReadonlySet<unknown> {
    return this.#standIns.getOrInsertComputed(votes, () => {
      const methods = new StandInMethods(votes, this.#answer);
      const has = (node: unknown): boolean => methods.hasVoted(node);
      // The member keeps the stand-in from being equal to `empty`.
      return Object.assign(new Set(["unknown votes"]), { [OpaqueVotesId]: methods, has });
    });
  }
}

const outcomesIn = (result: unknown): readonly unknown[] => {
  if (result instanceof SymbolicChoice)
    return result.outcomes.flatMap(([, inner]) => outcomesIn(inner));
  return result === null ? [] : [result];
};
