/**
 * The encoding that proves: an over-approximation of the reachable states, by counter abstraction.
 *
 * A *configuration* says how many nodes are in each location of the threshold automaton. Instead of
 * unrolling steps, the formula states what must be true of the last configuration of any run:
 *
 * - The counts add up to the number of loyal nodes, and determine how many have sent each message.
 * - Each occupied location has a path from an initial location whose guards these messages satisfy.
 * - The first sender of a message needed only messages that were first sent earlier. For example,
 *   if nodes send Echo only after t + 1 Echoes, then t traitors cannot make any node send it.
 *
 * Invariant: the last state of every run is a solution, so `unsat` is a proof. A solution need not
 * be reachable, since the counts forget which votes each node has received.
 */
import { cached } from "../../../base/collections.ts";
import { minus, plus, type Term } from "../../../base/linear.ts";
import { and, eq, FALSE, type Formula, ge, gt, or, TRUE } from "../../solver/formula.ts";
import {
  type Automaton,
  type Channel,
  type Location,
  type Move,
  depthOf,
  hasSentOn,
} from "../automaton.ts";
import { flowsOf } from "./flows.ts";
import type { Goal, Occupants, StateFormula } from "./goals.ts";
import { Guards, type Senders } from "./guards.ts";
import { atomsAfter } from "./invariants.ts";
import { isFaultCount, passes, passesAll, type VoteCounts } from "./terms.ts";

/**
 * Counts the senders of one message. `locations` are the states of the threshold automaton in which
 * a node has already sent the message. `name` is the solver variable for the total number of nodes
 * in those states.
 */
interface SenderSet {
  readonly name: string;
  readonly locations: readonly Location[];
}

/**
 * Names the solver variable for the number of nodes in a location.
 * @param when is empty for the last state of the run, and "then_" for an earlier state.
 */
const nodesIn = ({ index }: Location, when = ""): string => `${when}at_${index}`;
const allIn = (locations: readonly Location[], when = ""): Term =>
  plus(...locations.map((location) => nodesIn(location, when)));

/**
 * How closely the solver's formula approximates the reachable states. Later levels give fewer false
 * violations, and are slower to solve.
 * - `monotone`: a transition that needs, say, t + 1 votes is allowed if that many were sent.
 * - `precise`: one set of received votes must satisfy all conditions of the transition, including
 * those such as "fewer than 2t + 1".
 * - `flows`: in addition, the numbers of nodes that take each transition must add up.
 */
export type Precision = "monotone" | "precise" | "flows";

/**
 * Lists the precisions with which to attempt a proof, cheapest first. The cheapest, `monotone`,
 * largely ignores conditions such as "fewer than t + 1 votes", which a node can usually meet by not
 * receiving votes yet. It is skipped where such conditions matter: in synchronous models, and if a
 * condition adds up the votes for several values.
 */
export const precisionsFor = ({ family, moves }: Automaton): readonly Precision[] => {
  const addsValues = moves.some(({ tests }) => tests.some(({ atom }) => atom.votes.length > 1));
  return [
    ...(addsValues || family.instance.inRounds ? [] : (["monotone"] as const)),
    "precise",
    "flows",
  ];
};

export class Configurations {
  /**
   * A formula that every reachable global state satisfies. Its variables include the number of
   * nodes in each state of the threshold automaton, the total n, and the tolerated and actual
   * numbers of faulty nodes, t and f.
   */
  readonly #reachable: Formula;
  readonly #automaton: Automaton;
  readonly #guards: Guards;
  readonly #senderSets = new Map<Channel, SenderSet>();
  readonly #incoming: ReadonlyMap<Location, readonly Move[]>;
  readonly #isCyclic: boolean;
  #quiescent: Formula | undefined;

  /**
   * Builds `#reachable`, the formula that the node counts of every reachable state satisfy.
   * Messages that have been sent in exactly the same locations of the automaton have equally many
   * senders, so they share one solver variable, `sent_N`.
   */
  constructor(automaton: Automaton, precision: Precision) {
    const { family, locations, channels, moves } = automaton;
    const { inRounds } = family.instance;
    this.#automaton = automaton;
    this.#incoming = Map.groupBy(moves, ({ to }) => to);
    this.#isCyclic = depthOf(automaton) === Infinity;

    const distinct = new Map<string, SenderSet>();
    for (const channel of channels) {
      const senderLocations = locations.filter((location) => hasSentOn(location, channel));
      const create = () => ({ name: `sent_${distinct.size}`, locations: senderLocations });
      this.#senderSets.set(
        channel,
        distinct.getOrInsertComputed(senderLocations.map(({ index }) => index).join(), create),
      );
    }

    const guards = new Guards(
      automaton,
      cached((channel) => this.#sendersOf(channel)),
    );
    this.#guards = guards;

    const reaches = this.#paths((move) =>
      precision === "monotone" ? guards.monotone(move, () => TRUE) : guards.precise(move),
    );
    const senderSets = [...distinct.values()];
    this.#reachable = and(
      this.#population(""),
      isFaultCount(family, this.#count(this.#crashed)),
      senderSets.map(({ name, locations: senderLocations }) => eq(name, allIn(senderLocations))),
      locations.map((location) => or(ge(0, nodesIn(location)), reaches(location))),
      inRounds ? this.#lockStep() : senderSets.map((senderSet) => this.#firstSender(senderSet)),
      precision === "flows" && !inRounds ? flowsOf(automaton, guards, nodesIn) : [],
    );
  }

  /**
   * Builds a formula that is satisfiable if some run ends in one of the goals. The converse need
   * not hold.
   */
  reaching(goals: readonly Goal[]): Formula {
    const ends = goals.map(({ kind, target, due, needsQuiescence, splits }) =>
      and(
        target((among) => this.#count(among)),
        splits.map((parts) => this.#split(parts, needsQuiescence)),
        needsQuiescence ? (this.#quiescent ??= this.#quiescence()) : [],
        due === null ? [] : this.#earlier(due),
        kind === "eventually" ? this.#initially(target) : [],
      ),
    );
    return and(this.#reachable, or(ends));
  }

  /** Divides the nodes of one location among the branches of an observation that counts votes. */
  #split(parts: readonly Occupants[], needsQuiescence: boolean): Formula {
    const { location, up } = parts[0]!;
    const arePossible = parts.map(({ branch }) => {
      const { name, tests } = branch!;
      const holds = (counts: VoteCounts) =>
        and(passesAll(this.#automaton.family, tests, counts), this.#keepsVotes(location, counts));
      return or(
        ge(0, name),
        this.#guards.endsWith(location, needsQuiescence && up, `${name}_`, holds),
      );
    });
    return and(eq(this.#count(parts), this.#count([{ location, up }])), arePossible);
  }

  /** Builds the condition that a node still has the votes that led it to a location, unless cleared. */
  #keepsVotes(location: Location, counts: VoteCounts): Formula {
    return this.#paths((move) =>
      and(
        atomsAfter(move, true)
          .filter(({ votes }) => votes.every(({ field }) => !location.cleared.includes(field!)))
          .map((atom) => passes(this.#automaton.family, { atom, isMet: true }, counts)),
      ),
    )(location);
  }

  get #crashed(): readonly Occupants[] {
    const { family, locations } = this.#automaton;
    return family.mayCrash ? locations.map((location) => ({ location, up: false })) : [];
  }

  #count(among: readonly Occupants[], when = ""): Term {
    const counts = among.map(({ location, up, branch }) => {
      if (branch !== undefined) return branch.name;
      const crashed = this.#automaton.family.mayCrash ? `${when}down_${location.index}` : 0;
      return up ? minus(nodesIn(location, when), crashed) : crashed;
    });
    return plus(...counts);
  }

  #population(when: string): Formula {
    const { family, locations } = this.#automaton;
    const loyal = Map.groupBy(locations, ({ role }) => role);
    return and(
      family.roles.map((role) => eq(role.size, plus(role.traitors, allIn(loyal.get(role)!, when)))),
      this.#crashed.map(({ location }) => ge(this.#count([{ location, up: true }], when), 0)),
    );
  }

  #sendersOf(channel: Channel): Senders {
    const { name, locations } = this.#senderSets.get(channel)!;
    const mayHaveCrashedSending = ({ location }: Occupants): boolean =>
      this.#automaton.family.crashes === "crash-mid-step" &&
      locations.includes(location) &&
      (this.#incoming.get(location) ?? []).some(({ from }) => !locations.includes(from));
    return {
      all: name,
      sure: minus(name, this.#count(this.#crashed.filter(mayHaveCrashedSending))),
    };
  }

  /**
   * Returns a function that gives, for a state (location) of the threshold automaton, the formula
   * "a node can get here". The formula holds if some path from an initial state satisfies `guardOf`
   * on each transition.
   */
  #paths(guardOf: (move: Move) => Formula): (location: Location) => Formula {
    const known = new Map<string, Formula>();
    const guard = cached(guardOf);
    const within = (location: Location, steps: number): Formula => {
      if (location.start !== null) return TRUE;
      if (steps === 0) return FALSE;
      return known.getOrInsertComputed(`${location.index} ${steps}`, () => {
        const bySource = Map.groupBy(this.#incoming.get(location) ?? [], ({ from }) => from);
        return or(
          [...bySource].map(([from, moves]) => and(within(from, steps - 1), or(moves.map(guard)))),
        );
      });
    };
    return (location) =>
      within(location, this.#isCyclic ? this.#automaton.locations.length : Infinity);
  }

  /** Returns the locations from which a location can be reached, including that location itself. */
  readonly #ancestorsOf = cached((location: Location): ReadonlySet<Location> => {
    const found = new Set([location]);
    for (const ancestor of found)
      for (const { from } of this.#incoming.get(ancestor) ?? []) found.add(from);
    return found;
  });

  #descendantsOf(location: Location): readonly Location[] {
    return this.#automaton.locations.filter((later) => this.#ancestorsOf(later).has(location));
  }

  /**
   * Builds the constraint that a message cannot cause itself. For example, if nodes send Echo only
   * after t + 1 Echoes, then t traitors cannot get any node to send it. So a message's first sender
   * may rely only on messages that were first sent earlier. The variables `first_...` give that
   * order.
   */
  #firstSender({ name, locations }: SenderSet): Formula {
    const isSent = (channel: Channel): Formula =>
      gt(`first_${name}`, `first_${this.#senderSets.get(channel)!.name}`);
    const reaches = this.#paths((move) =>
      locations.includes(move.from) ? FALSE : this.#guards.monotone(move, isSent),
    );
    return or(
      ge(0, name),
      locations.map((location) =>
        and(reaches(location), gt(allIn(this.#descendantsOf(location)), 0)),
      ),
    );
  }

  /**
   * Requires that the running nodes of a synchronous model are at most one round apart, and that
   * none is part-way through reading a round's messages. Properties are only evaluated in such
   * states.
   */
  #lockStep(): readonly Formula[] {
    return this.#automaton.locations.map((location) => {
      const isCurrent = and(
        ge(plus("round", 1), location.round),
        location.turn === "done" ? [] : ge(location.round, "round"),
      );
      return or(ge(0, nodesIn(location)), location.turn === "during" ? [] : isCurrent);
    });
  }

  #quiescence(): Formula {
    const byCondition = Map.groupBy(this.#automaton.locations, (location) =>
      this.#guards.quiescentAt(location),
    );
    return and(
      [...byCondition].map(([isQuiescent, locations]) =>
        or(ge(0, this.#count(locations.map((location) => ({ location, up: true })))), isQuiescent),
      ),
    );
  }

  #initially(holds: StateFormula): Formula {
    const later = this.#automaton.locations.filter(({ start }) => start === null);
    const changed = [...later.map((location) => ({ location, up: true })), ...this.#crashed];
    return this.#earlier((count) => and(ge(0, count(changed)), holds(count)));
  }

  /**
   * Builds the constraint that `due` held at some earlier point of the run. A second set of
   * variables, `then_...`, counts the nodes in each state of the automaton at that point. The final
   * counts must be consistent with nodes moving on from there along the automaton's transitions.
   */
  #earlier(due: StateFormula): Formula {
    const { locations } = this.#automaton;
    const ordered = locations.flatMap((location) => [
      ge(allIn([...this.#ancestorsOf(location)], "then_"), nodesIn(location)),
      ge(allIn(this.#descendantsOf(location)), nodesIn(location, "then_")),
    ]);
    return and(
      this.#population("then_"),
      ge(this.#count(this.#crashed), this.#count(this.#crashed, "then_")),
      ordered,
      due((among) => this.#count(among, "then_")),
    );
  }
}
