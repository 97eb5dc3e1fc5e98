/** Gives the opaque values of an execution path concrete values, at one sample of its rounds. */
import { alternativesOf } from "../../../../../models/language/one-of.ts";
import {
  type Context,
  equal,
  type NodeId,
  type Outcome,
} from "../../../../../models/language/protocol.ts";
import { distinctBy, getOrCreate, range } from "../../../../base/collections.ts";
import type { Term } from "../../../../base/linear.ts";
import { type Fields, isCompound } from "../../../../base/values.ts";
import { isPlainObject } from "../../../../model/schema/shape.ts";
import type { KnownVote, Party } from "../../flows/automaton.ts";
import { type Cast, UnnamedLeader } from "../../flows/extraction/cast.ts";
import { nativeContextOf, nativeIdOf } from "../../flows/extraction/native-replay.ts";
import { SymbolicChoice } from "../../flows/extraction/path-oracle.ts";
import { termOf } from "../../symbolic/execution.ts";
import { LazyField, OpaqueList, OpaqueNode, OpaqueNumber } from "../../symbolic/opaque.ts";
import { ROUND_BOUND } from "../rounds/round-path.ts";
import { type RoundSample, valueIn } from "../rounds/samples.ts";
import type { FoldedOracle, VoteCall } from "./folded-oracle.ts";
import { FoldedVotes } from "./folded-votes.ts";

/** The thresholds that a path leaves open get multiples of this, so that a mix-up shows. */
const UNREACHED = 10_000;

const CONTEXTS = new WeakMap<Cast, Map<string, Context>>();

export class ConcretePath {
  /** Null if no native call takes the path, as when it gives one round two leaders. */
  readonly context: Context | null;
  readonly #oracle: FoldedOracle;
  readonly #values: Map<string, number>;
  readonly #standInOf: (votes: FoldedVotes) => unknown;

  /** @param standInOf returns the native value for a set of votes with unknown members. */
  constructor(
    oracle: FoldedOracle,
    { values }: RoundSample,
    standInOf: (votes: FoldedVotes) => unknown,
  ) {
    this.#oracle = oracle;
    this.#values = new Map(values);
    this.#standInOf = standInOf;
    this.context = this.#chooseThresholds() && this.#hasOneLeaderEach() ? this.#contextOf() : null;
  }

  numberOf(term: Term): number {
    return valueIn(this.#values, term);
  }

  /** Copies a value, with a concrete value in place of each opaque one. */
  readonly concrete = (value: unknown): unknown => {
    if (!isCompound(value)) return value;
    if (value instanceof LazyField) return this.concrete(value.peek());
    if (value instanceof OpaqueNumber) return this.numberOf(value.term);
    if (value instanceof UnnamedLeader) return this.#leaderOf(value);
    if (value instanceof OpaqueNode) return value.id;
    if (value instanceof FoldedVotes)
      return value.earlier.set ? this.#standInOf(value) : new Set(value.known.map(this.#memberOf));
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
    if (!isCompound(opaque)) return opaque === native || Object.is(opaque, native);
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
    if (opaque instanceof FoldedVotes) return this.#matchesVotes(opaque, native);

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

  #matchesVotes(votes: FoldedVotes, native: unknown): boolean {
    if (votes.earlier.set) return native === this.#standInOf(votes);
    if (!(native instanceof Set)) return false;
    const members = Array.from(native, (member: unknown) =>
      typeof member === "string" ? { by: member } : member,
    );
    const known = votes.known.map(({ by, contents }) =>
      votes.isAnonymous ? contents : { ...contents, by: nativeIdOf(this.#oracle.cast, by) },
    );
    return this.#covers(known, members);
  }

  readonly #memberOf = ({ by, contents }: KnownVote): unknown => {
    const id = nativeIdOf(this.#oracle.cast, by);
    return Object.keys(contents).length === 0 ? id : this.concrete({ ...contents, by: id });
  };

  #isUnnamed(role: string, id: unknown): boolean {
    const { cast } = this.#oracle;
    return (
      this.#nodesOf(role).includes(id) &&
      ![...cast.named.keys()].some((name) => nativeIdOf(cast, name) === id)
    );
  }

  #nodesOf(role: string): readonly unknown[] {
    return (this.context!.nodes as Fields)[role] as readonly unknown[];
  }

  #integerOf(value: unknown): number {
    return this.numberOf(termOf(value)!);
  }

  /** An `UnnamedLeader` of the induction has the index of its lookup in place of a round. */
  #leaderOf({ role, round: lookup }: UnnamedLeader): unknown {
    const nodes = this.#nodesOf(role);
    return nodes[this.#integerOf(this.#oracle.leaders[lookup]!.round) % nodes.length];
  }

  /**
   * In a native call, a set built from `empty` is a real set. Gives the thresholds values with which
   * its tests have the path's results, and returns whether there are any.
   */
  #chooseThresholds(): boolean {
    const { cast, calls } = this.#oracle;
    const values = this.#values;
    let unreached = 0;
    for (const name of cast.family.sized) values.set(name, (unreached += UNREACHED));

    const real = calls.filter(({ votes }) => votes.earlier.set === null);
    if (real.length === 0) return true;

    // The path allows for each of several highest reports, and for merged votes in a certificate.
    const isAmbiguous = ({ name, votes }: VoteCall): boolean =>
      votes.known.length > 1 && (name === "highest" || name === "contentsOf");
    if (real.some(isAmbiguous)) return false;

    const tests = real
      .filter(({ name }) => name === "atLeast" || name === "atLeastVoters")
      .map((call) => ({ needed: call.given[0], count: this.#countIn(call), isMet: call.result }));
    for (const { needed, count, isMet } of tests) {
      if (!(needed instanceof OpaqueNumber) || isMet !== true) continue;
      const { name, shift } = cast.thresholdOf(needed);
      values.set(name!, Math.min(values.get(name!)!, count - shift));
    }
    return tests.every(({ needed, count, isMet }) => count >= this.#integerOf(needed) === isMet);
  }

  #countIn({ name, selection }: VoteCall): number {
    const votes = selection!.known.map((vote) =>
      name === "atLeast" ? this.#memberOf(vote) : vote.by,
    );
    return votes.filter((vote, at) => votes.findIndex((other) => equal(other, vote)) === at).length;
  }

  #hasOneLeaderEach(): boolean {
    const { leaders } = this.#oracle;
    if (leaders.length < 2) return true;
    const roundOf = ({ party, round }: (typeof leaders)[number]) =>
      `${party.name} ${this.#integerOf(round)}`;
    return (
      distinctBy(leaders, roundOf).length ===
      distinctBy(leaders, (lookup) => `${roundOf(lookup)} ${lookup.leader}`).length
    );
  }

  #contextOf(): Context {
    const { cast, rounds, leaders } = this.#oracle;
    const { constants, sized } = cast.family;
    const bound = this.numberOf(ROUND_BOUND.term);
    let key = String(bound);
    for (const name of sized) key += ` ${this.#values.get(name)}`;
    for (const { party, round, leader } of leaders)
      key += ` ${party.name} ${this.#integerOf(round)} ${leader}`;

    const known = getOrCreate(CONTEXTS, cast, () => new Map<string, Context>());
    return getOrCreate(known, key, () =>
      nativeContextOf(cast, (party) => this.#idsOf(party), {
        ...constants,
        ...Object.fromEntries(Array.from(sized, (name) => [name, this.#values.get(name)])),
        [rounds.variables.fields.parameter]: bound,
      }),
    );
  }

  /** Lists nodes in an order in which `leaderOf` finds the leaders of the path. */
  #idsOf(party: Party): readonly NodeId[] {
    const { cast, leaders } = this.#oracle;
    const schedule = new Map(
      leaders
        .filter((lookup) => lookup.party === party)
        .map(({ round, leader }) => [this.#integerOf(round), leader]),
    );
    const named = [...cast.named.keys()].filter((name) => cast.named.get(name) === party);
    const followers = named.filter((name) => ![...schedule.values()].includes(name));

    let count = schedule.size + followers.length + 2;
    const seatsAt = () => new Map(Array.from(schedule, ([round, name]) => [round % count, name]));
    while (seatsAt().size < schedule.size) count++;
    const seats = seatsAt();
    return range(count).map(
      (at) => ((seats.has(at) ? seats.get(at) : followers.pop()) ?? `${party.name}${at}`) as NodeId,
    );
  }
}

const outcomesIn = (result: unknown): readonly unknown[] => {
  if (result instanceof SymbolicChoice)
    return result.outcomes.flatMap(([, inner]) => outcomesIn(inner));
  return result === null ? [] : [result];
};
