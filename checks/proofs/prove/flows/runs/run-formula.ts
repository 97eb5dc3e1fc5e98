/**
 * Encodes the runs in which each seat takes one path through the first levels of the automaton
 * (bounded model checking). Unlike flows, a solution says who leads, who hears whom, and in which
 * order.
 */
import { cached, range } from "../../../../base/collections.ts";
import { type Linear, minus, plus, type Term, variablesOf } from "../../../../base/linear.ts";
import {
  and,
  eq,
  FALSE,
  foldFormula,
  type Formula,
  ge,
  gt,
  isFlag,
  isTrue,
  or,
  type Solution,
} from "../../../solver/formula.ts";
import type { FlowAutomaton, FlowStep, Party, VoteValue } from "../automaton.ts";
import type { FlowGoal } from "../encoding/flow-goals.ts";
import { Circuit } from "./circuit.ts";
import { isRestartStep, type GraphLevel, type Unfolding, type Vertex } from "./levels.ts";
import { type Seat, Seating, type SeatingPlan, type Share } from "./seating.ts";
import { type SeatPath, Traffic } from "./traffic.ts";
import { handles, type Peer, type PeerReceipt, SeatTurn } from "./turn.ts";

export interface PlannedTurn {
  readonly seat: Seat;
  readonly step: FlowStep;
  /** If a message causes the step, it comes last. */
  readonly receipts: readonly PeerReceipt[];
  /** The members of that message's `mixedCertificate`, each with how often it occurs. */
  readonly members: readonly (readonly [VoteValue, Term])[];
  /** Holds in the solutions that have this very turn. */
  readonly isChosen: Formula;
}

interface EncodedPath extends SeatPath {
  readonly visits: (vertex: Vertex) => Formula;
  /** For each vertex, whether the path ends there. */
  readonly ends: readonly (readonly [Vertex, Formula])[];
}

export class RunFormula {
  readonly formula: Formula;
  readonly seating: Seating;
  readonly #paths: ReadonlyMap<Seat, EncodedPath>;

  constructor(
    automaton: FlowAutomaton,
    unfoldingOf: (party: Party) => Unfolding,
    goal: FlowGoal,
    { plan, depth }: { readonly plan: SeatingPlan; readonly depth: number },
  ) {
    const circuit = new Circuit();
    const levelsOf = (party: Party) =>
      range(Math.min(depth, unfoldingOf(party).depth)).map((at) => unfoldingOf(party).levelAt(at));
    const leaders = automaton.parties
      .flatMap(levelsOf)
      .flatMap(({ moves, stores }) => [...moves, ...stores])
      .flatMap(({ step }) => step.leaders);
    this.seating = new Seating(circuit, automaton, plan, (party) =>
      leaders.reduce(
        (most, one) => (one.party === party ? Math.max(most, one.round + 1) : most),
        0,
      ),
    );
    this.#paths = new Map(
      this.seating.seats.map((seat) => [
        seat,
        this.#encodePath(automaton, seat, levelsOf(seat.party)),
      ]),
    );

    const traffic = new Traffic(automaton.family, this.seating, this.#paths);
    for (const path of this.#paths.values()) traffic.requireMessages(path);
    this.#limitRestarts(automaton);
    circuit.require(this.#reaches(goal));
    this.formula = circuit.formula;
  }

  /** Lists the turns of a solution in their order. */
  turnsIn(values: Solution): readonly PlannedTurn[] {
    const holds = (formula: Formula): boolean => isTrue(formula, values);
    const turns = [...this.#paths.values()]
      .flatMap((path) => path.turns)
      .filter(({ happens }) => holds(happens));
    return turns
      .toSorted((one, other) => values(one.time) - values(other.time))
      .map((turn) => {
        const { seat } = turn;
        const { arcs, isTaken } = turn.moves.find((move) => holds(move.isTaken))!;
        const { step } = arcs.find(({ from }) => holds(this.#paths.get(seat)!.visits(from)))!;
        const isLast = (one: PeerReceipt) =>
          Number(handles(step, one) && holds(turn.isFrom(one.peer)));
        const receipts = turn.receipts
          .filter(({ happens }) => holds(happens))
          .toSorted((one, other) => isLast(one) - isLast(other));
        const members = new Map([...turn.members].filter(([, isMember]) => holds(isMember)));
        const isChosen = and(
          isTaken,
          receipts.map(({ happens }) => happens),
          [...members.values()],
        );
        const copies = Array.from(
          members.keys(),
          (value) => [value, turn.copies.get(value) ?? 1] as const,
        );
        return { seat, step, receipts, members: copies, isChosen };
      });
  }

  /** Returns the condition on n, t, f and the cohorts' sizes under which a solution's turns are a run. */
  sizesFor(values: Solution): Formula {
    const times = new Set(
      [...this.#paths.values()].flatMap(({ turns }) => turns.map(({ time }) => time)),
    );
    const isFixed = (name: string): boolean => isFlag(name) || times.has(name);
    const fix = (term: Linear): Linear =>
      plus(
        term,
        ...variablesOf(term)
          .filter(isFixed)
          .map((name) => ({ [name]: -term[name]!, "": term[name]! * values(name) })),
      );
    return foldFormula<Formula>(
      this.formula,
      (leaf) => {
        const term = fix(leaf.term);
        const quotients = leaf.quotients?.map((quotient) => ({
          ...quotient,
          top: fix(quotient.top),
        }));
        return quotients ? { ...leaf, term, quotients } : (leaf.isEquation ? eq : ge)(term, 0);
      },
      ({ op }, parts) => (op === "and" ? and(parts) : or(parts)),
    );
  }

  #encodePath({ family }: FlowAutomaton, seat: Seat, levels: readonly GraphLevel[]): EncodedPath {
    const { seating } = this;
    const { circuit } = seating;
    const peers: readonly Peer[] = [
      { seat, isSelf: true, size: 1 },
      ...seating.seats
        .filter((other) => other !== seat || seat.size !== 1)
        .map((other) => ({
          seat: other,
          isSelf: false,
          size: other === seat ? minus(seat.size, 1) : other.size,
        })),
    ];
    const entries = new Map<Vertex, Formula[]>();
    const exits = new Map<Vertex, Formula>();
    const visits = cached((vertex: Vertex) =>
      vertex.location === null ? seat.isLoyal : circuit.define(or(entries.get(vertex) ?? [])),
    );

    const turns: SeatTurn[] = [];
    for (const level of levels) {
      const previous = turns.at(-1);
      const turn = new SeatTurn({ family, seating, seat, peers, visits }, level, previous);
      circuit.require(
        previous ? gt(turn.time, previous.time) : circuit.iff(seat.isLoyal, turn.happens),
      );
      for (const vertex of level.vertices) exits.set(vertex, turn.happens);
      for (const { arcs, isTaken } of turn.moves)
        for (const { from, to } of arcs)
          entries.getOrInsertComputed(to, () => []).push(and(visits(from), isTaken));
      turns.push(turn);
    }
    const ends = [...entries.keys()].map(
      (vertex) => [vertex, and(visits(vertex), circuit.not(exits.get(vertex) ?? FALSE))] as const,
    );
    return { peers, turns, visits, ends };
  }

  #limitRestarts({ family }: FlowAutomaton): void {
    const restartsByPool = new Map<number, Share[]>();
    for (const [{ party, size }, { turns }] of this.#paths)
      for (const pool of [party.node.faults.crash, party.node.faults.restart])
        restartsByPool
          .getOrInsertComputed(pool, () => [])
          .push(...turns.map((turn): Share => [turn.takes(isRestartStep), size]));

    for (const [pool, restarts] of restartsByPool) {
      const count = this.seating.sum(restarts);
      const budget = family.instance.budgets.pools[pool]?.amount ?? 0;
      if (Number.isFinite(budget)) this.seating.circuit.require(ge(budget, count));
      if (family.mayCrash)
        this.seating.circuit.require(ge(family.crashParameter === undefined ? "f" : "c", count));
    }
  }

  #reaches(goal: FlowGoal): Formula {
    const count = (waysOf: (path: EncodedPath) => readonly Formula[]): Term =>
      this.seating.sum(Array.from(this.#paths, ([{ size }, path]) => [or(waysOf(path)), size]));
    return goal.target({
      nodesIn: (locations) => {
        const wanted = new Set(locations);
        return count(({ ends }) =>
          ends.flatMap(([{ location }, isEnd]) => (wanted.has(location!) ? [isEnd] : [])),
        );
      },
      takersOf: (steps) => {
        const wanted = new Set(steps);
        return count(({ turns, visits }) =>
          turns
            .flatMap(({ moves }) => moves)
            .map(({ arcs, isTaken }) =>
              and(
                isTaken,
                or(arcs.filter(({ step }) => wanted.has(step)).map(({ from }) => visits(from))),
              ),
            ),
        );
      },
    });
  }
}
