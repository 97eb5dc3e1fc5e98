/** Gives the opaque values of an execution path concrete values, at one sample of its rounds. */
import { type Context, equal, type NodeId } from "../../../../../models/language/protocol.ts";
import { distinctBy, range } from "../../../../base/collections.ts";
import type { Term } from "../../../../base/linear.ts";
import type { Party } from "../../flows/automaton.ts";
import type { Cast, UnnamedLeader } from "../../flows/extraction/cast.ts";
import { nativeContextOf, UNREACHED } from "../../flows/extraction/native-context.ts";
import { type AnswerCall, PathValues } from "../../flows/extraction/path-values.ts";
import { termOf } from "../../symbolic/execution.ts";
import { OpaqueNumber } from "../../symbolic/opaque.ts";
import { ROUND_BOUND } from "../rounds/round-path.ts";
import { type RoundSample, valueIn } from "../rounds/samples.ts";
import type { FoldedOracle, VoteCall } from "./folded-oracle.ts";

const CONTEXTS = new WeakMap<Cast, Map<string, Context>>();

export class ConcretePath extends PathValues {
  /** Null if no native call takes the path, as when it gives one round two leaders. */
  readonly context: Context | null;
  readonly #oracle: FoldedOracle;
  readonly #values: Map<string, number>;
  readonly #size: number;

  /** @param size the minimal number of nodes in a party that grows. */
  constructor(oracle: FoldedOracle, { values }: RoundSample, size: number, answer: AnswerCall) {
    super(oracle.cast, answer);
    this.#oracle = oracle;
    this.#values = new Map(values);
    this.#size = size;
    this.context = this.#chooseThresholds() && this.#hasOneLeaderEach() ? this.#contextOf() : null;
  }

  numberOf(term: Term): number {
    return valueIn(this.#values, term);
  }

  #integerOf(value: unknown): number {
    return this.numberOf(termOf(value)!);
  }

  /** An `UnnamedLeader` of the induction has the index of its lookup in place of a round. */
  protected leaderOf({ role, round: lookup }: UnnamedLeader): unknown {
    const nodes = this.nodesOf(role);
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
      name === "atLeast" ? this.memberOf(vote) : vote.by,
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
    let key = `${this.#size} ${bound}`;
    for (const name of sized) key += ` ${this.#values.get(name)}`;
    for (const { party, round, leader } of leaders)
      key += ` ${party.name} ${this.#integerOf(round)} ${leader}`;

    const known = CONTEXTS.getOrInsertComputed(cast, () => new Map<string, Context>());
    return known.getOrInsertComputed(key, () =>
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

    let count = Math.max(this.#size, schedule.size + followers.length + 2);
    const seatsAt = () => new Map(Array.from(schedule, ([round, name]) => [round % count, name]));
    while (seatsAt().size < schedule.size) count++;
    const seats = seatsAt();
    return range(count).map(
      (at) => ((seats.has(at) ? seats.get(at) : followers.pop()) ?? `${party.name}${at}`) as NodeId,
    );
  }
}
