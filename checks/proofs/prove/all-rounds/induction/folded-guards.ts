/**
 * States what must have been emitted before a node takes an edge of the automaton over round
 * classes. Outputs are counted only in the two exact rounds, so a guard about other rounds is
 * always true.
 */
import { cached } from "../../../../base/collections.ts";
import { plus, type Term, times } from "../../../../base/linear.ts";
import { and, type Formula, ge, not, or, TRUE } from "../../../solver/formula.ts";
import {
  type CertifiedStatement,
  type FlowEvent,
  type FlowOutput,
  isOneVote,
  type Threshold,
} from "../../flows/automaton.ts";
import { mayBetray, meetsThreshold, traitorsOfParties } from "../../flows/parties.ts";
import type { FoldedAutomaton, FoldedEdge, MetCount, SourcedVote } from "../folded-automaton.ts";
import { hasExactRound, isExactData, roundsWithin } from "../rounds/classes.ts";

/** Counts the loyal nodes that have emitted any of `outputs`, or all their emissions of them. */
export interface OutputCounter {
  readonly index: number;
  readonly outputs: readonly FlowOutput[];
  readonly unit: "nodes" | "emissions";
}

type Reading = (counter: OutputCounter) => Term;

/** A condition on counters, which stays true as they grow. Equal conditions are the same object. */
export interface CounterCondition {
  readonly index: number;
  readonly counters: readonly OutputCounter[];
  readonly formulaWith: (valueOf: Reading) => Formula;
}

type Condition = CounterCondition["formulaWith"];

const ALWAYS: Condition = () => TRUE;

export class FoldedGuards {
  readonly #automaton: FoldedAutomaton;
  readonly #counters = new Map<string, OutputCounter>();
  readonly #conditions = new Map<string, CounterCondition>();
  readonly #ofVotes = new Map<readonly SourcedVote[], Map<string, readonly CounterCondition[]>>();
  /** Numbers the outputs that some edge emits. */
  readonly #emitted = new Map<FlowOutput, number>();
  readonly #belowThresholds = new Map<string, string>();
  readonly #repeated = new Set<FlowOutput>();

  constructor(automaton: FoldedAutomaton) {
    this.#automaton = automaton;
    for (const { step } of automaton.edges) {
      for (const output of step.outputs)
        this.#emitted.getOrInsertComputed(output, () => this.#emitted.size);
      for (const output of step.repeated) this.#repeated.add(output);
    }
  }

  /** The counters that the guards so far read. */
  get counters(): readonly OutputCounter[] {
    return [...this.#counters.values()];
  }

  of({ from, step }: FoldedEdge): readonly CounterCondition[] {
    const ofCounts = step.counts.flatMap((count) => {
      const votes = this.#automaton.votesIn(from, count);
      const { set, known, threshold, missed, countsVoters } = count;
      const key = JSON.stringify([threshold, missed, countsVoters, set ? null : known]);
      return this.#ofVotes
        .getOrInsertComputed(votes, () => new Map())
        .getOrInsertComputed(key, () => this.#intern(this.#met(count, votes)));
    });
    return [...this.#arrival(step.event), ...ofCounts];
  }

  readonly #arrival = cached((event: FlowEvent): readonly CounterCondition[] => {
    if (event.kind !== "message") return [];
    const { message, from } = event;
    const source = this.#automaton.alphabet.outputOf(from.party, message);
    const isSent = this.#isEmitted({ source, isCounted: hasExactRound(message.payload) });
    return [isSent, ...message.certificates.map(this.#isGenuine)].flatMap((condition) =>
      this.#intern(condition),
    );
  });

  #isEmitted({ source, isCounted }: Pick<SourcedVote, "source" | "isCounted">): Condition {
    if (!isCounted || mayBetray(source.party)) return ALWAYS;
    return (valueOf) => ge(this.#count(valueOf, [source], "nodes"), 1);
  }

  readonly #isGenuine = ({ statement, needed }: CertifiedStatement): Condition => {
    const { family, parties, alphabet } = this.#automaton;
    if (roundsWithin(statement.contents).length > 1 || !isExactData(statement.contents))
      return ALWAYS;
    const signatures = parties.map((party) => alphabet.outputOf(party, statement));
    return (valueOf) =>
      meetsThreshold(
        family,
        plus(this.#count(valueOf, signatures, "nodes"), traitorsOfParties(parties)),
        needed,
      );
  };

  #met(
    { set, known, threshold, missed, countsVoters }: MetCount,
    votes: readonly SourcedVote[],
  ): Condition {
    if (set === null) return () => meetsThreshold(this.#automaton.family, known, threshold);
    if (!isOneVote(threshold))
      return this.#reach(votes, countsVoters, this.#isEnough(threshold, missed));
    const options = votes.map((vote) => [
      this.#isEmitted(vote),
      ...vote.value.certificates.map(this.#isGenuine),
    ]);
    return (valueOf) => or(options.map((all) => and(all.map((condition) => condition(valueOf)))));
  }

  #isEnough(threshold: Threshold, missed: Threshold | undefined): (votes: Term) => Formula {
    const { family } = this.#automaton;
    if (missed === undefined) return (votes) => meetsThreshold(family, votes, threshold);

    // The variable counts the votes that have failed to reach `missed`. All guards can share it,
    // since its largest value suits each of them.
    const further = this.#belowThresholds.getOrInsertComputed(
      JSON.stringify(missed),
      () => `below_${this.#belowThresholds.size}`,
    );
    return (votes) =>
      and(
        not(meetsThreshold(family, further, missed)),
        meetsThreshold(family, plus(votes, further), threshold),
      );
  }

  /** Bounds the number of votes from above, and requires that bound to be enough. */
  #reach(
    votes: readonly SourcedVote[],
    countsVoters: boolean,
    isEnough: (votes: Term) => Formula,
  ): Condition {
    const { hasDistinct } = this.#automaton;
    if (!votes.every(({ isCounted }) => isCounted)) return ALWAYS;
    const voters = sourcesOf(votes).map(({ party }) => party);
    const traitors = traitorsOfParties(voters);
    if (countsVoters || hasDistinct("nodes", votes))
      return (valueOf) => isEnough(plus(traitors, this.#count(valueOf, sourcesOf(votes), "nodes")));

    // A set holds a node's vote for one round only once. But if a vote's round class has many
    // rounds, the set may hold one such vote for each of them.
    const inexact = votes.filter(({ value }) => !isExactData(value.contents));
    const exact = Map.groupBy(
      votes.filter((vote) => !inexact.includes(vote)),
      ({ value }) => value,
    );
    const mayLieOften = voters.some(mayBetray) && !hasDistinct("traitors", votes);
    if (inexact.some(({ isCopy, source }) => mayLieOften || !isCopy || this.#repeated.has(source)))
      return ALWAYS;
    return (valueOf) => {
      const loyal = [
        ...Array.from(exact.values(), (group) => this.#count(valueOf, sourcesOf(group), "nodes")),
        ...inexact.map(({ source }) => this.#count(valueOf, [source], "emissions")),
      ];
      return isEnough(plus(times(mayLieOften ? exact.size : 1, traitors), ...loyal));
    };
  }

  #count(valueOf: Reading, sources: readonly FlowOutput[], unit: OutputCounter["unit"]): Term {
    const outputs = [...new Set(sources)].filter((output) => this.#emitted.has(output));
    if (outputs.length === 0) return 0;
    const key = [
      unit,
      ...outputs.map((output) => this.#emitted.get(output)!).toSorted((a, b) => a - b),
    ].join();
    return valueOf(
      this.#counters.getOrInsertComputed(key, () => ({
        index: this.#counters.size,
        outputs,
        unit,
      })),
    );
  }

  #intern(formulaWith: Condition): readonly CounterCondition[] {
    const counters: OutputCounter[] = [];
    const formula = formulaWith((counter) => {
      counters.push(counter);
      return `count_${counter.index}`;
    });
    if (formula === TRUE) return [];
    return [
      this.#conditions.getOrInsertComputed(JSON.stringify(formula), () => ({
        index: this.#conditions.size,
        counters,
        formulaWith,
      })),
    ];
  }
}

const sourcesOf = (votes: readonly SourcedVote[]): readonly FlowOutput[] =>
  votes.map(({ source }) => source);
