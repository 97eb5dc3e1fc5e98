/**
 * Narrows the search for a run to a *slice* of the automaton: the steps that agree with one solution
 * of the flows. For example, a solution may have prepares for a in round 0, a decision for b in round
 * 1, and one for a in round 2. Its slice lacks all other votes, and the steps that count them. The
 * solver then only has to choose the traitors, the proposals and the order of steps.
 *
 * Invariant: slices only suggest runs. A run may lie in none of them, so they prove nothing.
 */
import { cached } from "../../../../base/collections.ts";
import { plus, valueOfTerm } from "../../../../base/linear.ts";
import { and, type Formula, ge, isTrue, or, type Solution } from "../../../solver/formula.ts";
import {
  type CertifiedStatement,
  type FlowAutomaton,
  type FlowStep,
  isMove,
} from "../automaton.ts";
import { encodeFlows, type FlowEncoding } from "../encoding/flow-formula.ts";
import type { FlowGoal } from "../encoding/flow-goals.ts";
import { groupsBefore } from "../encoding/graph.ts";
import { arrivingVoteOf } from "./levels.ts";

const MAX_SLICES = 2;

/**
 * Yields a few slices, each for a different minimal set of votes with which flows reach the goal.
 * @param solve solves a formula at the size of the wanted run.
 */
export async function* slicesOf(
  automaton: FlowAutomaton,
  goal: FlowGoal,
  solve: (formula: Formula) => Promise<Solution | null>,
): AsyncGenerator<readonly FlowStep[]> {
  const encode = (steps: readonly FlowStep[]) => new Slice(automaton, goal, steps);
  const whole = encode(withoutFutureCertificates(automaton));

  const exclusions: Formula[] = [];
  while (exclusions.length < MAX_SLICES) {
    let slice = whole;
    let values = await solve(and(whole.flows.formula, exclusions));
    if (values === null) return;

    while (values !== null) {
      slice = encode(slice.stepsAllowedBy(values));
      values = await solve(and(slice.flows.formula, slice.omitsVoteOf(slice)));
    }
    yield withoutUnsignedReports(automaton, slice.steps);
    exclusions.push(whole.omitsVoteOf(slice));
  }
}

class Slice {
  readonly steps: readonly FlowStep[];
  readonly flows: FlowEncoding;
  /** The counters that a smaller slice may omit. */
  readonly #votes: FlowEncoding["counters"];

  constructor(automaton: FlowAutomaton, goal: FlowGoal, steps: readonly FlowStep[]) {
    const { taken: reachable } = groupsBefore(steps, [], "some");
    this.steps = steps.filter(({ from }) => reachable.has(from));
    this.flows = encodeFlows({ ...automaton, steps: this.steps }, goal, false);
    this.#votes = this.flows.counters.filter((counter) => !counter.steps.some(isOverlooked));
  }

  /** Builds the condition that these flows lack one of the votes that a slice can cast. */
  omitsVoteOf(slice: Slice): Formula {
    const kept = new Set(slice.steps);
    const cast = this.#votes.filter(({ steps }) => steps.some((step) => kept.has(step)));
    return or(cast.map(({ total }) => ge(0, total)));
  }

  /** Lists the steps that neither cast nor need a vote which a solution omits. */
  stepsAllowedBy(values: Solution): readonly FlowStep[] {
    const { counters, guards } = this.flows;
    const omitted = this.#votes.filter(({ total }) => valueOfTerm(plus(total), values) === 0);
    const counts = new Map(
      counters.map((counter) => [counter.name, omitted.includes(counter) ? 0 : values("n")]),
    );
    const holds = cached((condition: Formula) =>
      isTrue(condition, (name) => counts.get(name) ?? values(name)),
    );

    const removed = new Set([
      ...omitted.flatMap(({ steps }) => steps),
      ...guards.filter(({ conditions }) => !conditions.every(holds)).map(({ step }) => step),
    ]);
    return this.steps.filter((step) => !removed.has(step));
  }
}

/**
 * Whether a real run may need a step that a solution of the flows can skip. Slices keep its votes.
 */
const isOverlooked = (step: FlowStep): boolean => {
  // Flows skip timeouts by letting a traitor make every proposal. In a run, a loyal leader waits for
  // the votes that nodes send when they time out.
  if (step.event.kind === "input") return step.event.input.kind === "timer";

  // A node that meets a threshold and still stores the vote may be collecting for a larger quorum.
  // Flows let it reach that quorum directly. In a run, it acts on the smaller threshold first.
  return arrivingVoteOf(step)?.isStored === true && step.tests.some(({ isMet }) => isMet);
};

/**
 * Removes the steps that only store a *report*, which is a vote that carries a certificate, if none
 * of the given steps signs the certified statement. For example, if no loyal node of a slice
 * prepares b, a leader need not store view changes with a certificate for b.
 */
const withoutUnsignedReports = (
  { parties, outputOf }: FlowAutomaton,
  steps: readonly FlowStep[],
): readonly FlowStep[] => {
  const emitted = new Set(steps.flatMap(({ outputs }) => outputs));
  const isSigned = ({ statement }: CertifiedStatement): boolean =>
    parties.some((party) => emitted.has(outputOf(party, statement)));
  return steps.filter(
    (step) => isMove(step) || step.added.every(({ value }) => value.certificates.every(isSigned)),
  );
};

/**
 * Removes the steps that rely on a certificate for a statement which nodes only sign in or after
 * such a step, as a vote in round 1 with a certificate of round 2. Few runs have them.
 */
const withoutFutureCertificates = ({ steps, outputOf }: FlowAutomaton): readonly FlowStep[] => {
  const moves = steps.filter((step) => step.from === null || isMove(step));
  const emissions = Map.groupBy(
    moves.flatMap((step) => step.outputs.map((output) => ({ step, output }))),
    ({ output }) => output,
  );
  const groups = Array.from(emissions.values(), (group) => group.map(({ step }) => step));
  const { taken } = groupsBefore(moves, groups, "some");
  // Each output has a bit, and the bits of the outputs that a node may have emitted before it.
  const order = new Map(
    Array.from(emissions.keys(), (output, at) => {
      const earlier = groups[at]!.reduce((bits, { from }) => bits | taken.get(from)!, 0n);
      return [output, { bit: 1n << BigInt(at), earlier }];
    }),
  );

  return steps.filter(({ event, tests, outputs, to }) => {
    const isFuture = ({ statement }: CertifiedStatement): boolean => {
      const signature = order.get(outputOf(to.party, statement));
      return outputs.some((output) => {
        const { bit, earlier } = order.get(output)!;
        return (
          signature &&
          ((signature.earlier | signature.bit) & bit) !== 0n &&
          (earlier & signature.bit) === 0n
        );
      });
    };
    if (event.kind === "message" && event.message.certificates.some(isFuture)) return false;
    return !tests.some(
      ({ isMet, values }) =>
        isMet &&
        values.length > 0 &&
        values.every(({ certificates }) => certificates.some(isFuture)),
    );
  });
};
