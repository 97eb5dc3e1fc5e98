/**
 * Lets a message count only at its recipients. If all promises of round 1 go to its leader, then a
 * node that counts them either leads round 1, or has only those of traitors. So such a step splits
 * into *cases*, and at most one node takes the cases of a round's leader.
 *
 * Invariant: whenever a node takes a step, one of the step's cases describes it.
 */
import { cached } from "../../../../base/collections.ts";
import { plus, type Term } from "../../../../base/linear.ts";
import type {
  FlowAutomaton,
  FlowOutput,
  FlowSend,
  FlowStep,
  LeaderLookup,
  MessageEvent,
} from "../automaton.ts";
import type { Counters } from "./counters.ts";

/** Names the leader of a round among the nodes of a party. */
type Leader = string;

/** Stands in a list of leaders for a node that need not be a leader. */
const ANYONE = "anyone";

export interface StepCase extends Pick<FlowStep, "from" | "to"> {
  readonly step: FlowStep;
  /** The leaders that the node is known to be. */
  readonly leads: readonly Leader[];
  /** Whether the node is none of the leaders to which the step's messages and votes were sent. */
  readonly isBystander: boolean;
}

const leaderName = ({ party, round }: Omit<LeaderLookup, "leader">): Leader =>
  `${party.name} ${round}`;

const leadersAt = ({ leaders }: FlowStep, node: string): readonly Leader[] =>
  leaders.filter(({ leader }) => leader === node).map(leaderName);

/**
 * Returns the case of a step in which the node leads only the rounds that `leaderOf` has confirmed.
 */
export const plainCaseOf = (step: FlowStep): StepCase => ({
  step,
  from: step.from,
  to: step.to,
  leads: leadersAt(step, "self"),
  isBystander: false,
});

export class Recipients {
  readonly #automaton: FlowAutomaton;
  readonly #sends: ReadonlyMap<FlowOutput, readonly (FlowSend & { readonly step: FlowStep })[]>;
  /** The outputs of the votes that nodes add to their own sets without a message. */
  readonly #ownVotes: ReadonlySet<FlowOutput>;

  constructor(automaton: FlowAutomaton) {
    const { steps, outputOf } = automaton;
    this.#automaton = automaton;
    this.#sends = Map.groupBy(
      steps.flatMap((step) => step.sends.map((send) => ({ ...send, step }))),
      ({ step, message }) => outputOf(step.to.party, message),
    );
    this.#ownVotes = new Set(
      steps.flatMap(({ to, added }) => added.map(({ value }) => outputOf(to.party, value))),
    );
  }

  casesOf(step: FlowStep): readonly StepCase[] {
    const plain = plainCaseOf(step);
    const directed = this.#inputsOf(step).filter(this.#isDirected);
    const leaders = [...new Set(directed.flatMap(this.#audienceOf))];
    if (directed.length === 0 || leaders.some((leader) => plain.leads.includes(leader)))
      return [plain];

    const asked = new Set(step.leaders.map(leaderName));
    return [
      { ...plain, isBystander: true },
      ...leaders
        .filter((leader) => !asked.has(leader))
        .map((leader) => ({ ...plain, leads: [...plain.leads, leader] })),
    ];
  }

  /** Like `Counters.emittersOf`, but omits the messages that other nodes send only to leaders. */
  heardByBystander(counters: Counters, outputs: readonly FlowOutput[]): Term {
    const unheard = outputs.filter(
      (output) => this.#ownVotes.has(output) || this.#isDirected(output),
    );
    const hearsItself = unheard.some(this.#staysWithBystander);
    return plus(
      counters.emittersOf(outputs.filter((output) => !unheard.includes(output))),
      Number(hearsItself),
    );
  }

  /** Lists the outputs from which a step's message, and the votes that it needs, can stem. */
  #inputsOf({ from, event, tests }: FlowStep): readonly FlowOutput[] {
    const { outputOf, sourcesAt } = this.#automaton;
    const counted = tests.flatMap(({ isMet, values }) => (isMet ? values : []));
    return [
      ...(event.kind === "message" ? [outputOf(event.from.party, event.message)] : []),
      ...counted.flatMap((value) => sourcesAt(from!, value)),
    ];
  }

  /** Whether an output is a message that goes only to leaders or to its own sender. */
  readonly #isDirected = (output: FlowOutput): boolean =>
    this.#sends.has(output) && !this.#audienceOf(output).includes(ANYONE);

  /** Lists the leaders that get a message, and `ANYONE` if a loyal node besides them and its sender may. */
  readonly #audienceOf = cached((output: FlowOutput): readonly Leader[] => {
    const audience = this.#sends.get(output)!.flatMap(({ step, message, to }) =>
      to.flatMap((node) => {
        if (typeof node === "number") return leaderName({ party: message.receiver, round: node });
        const leaders = leadersAt(step, node);
        if (leaders.length > 0 || node === "self") return leaders;
        return node === "sender" && step.event.kind === "message"
          ? this.#loyalSendersOf(step.event)
          : ANYONE;
      }),
    );
    return [...new Set(audience)];
  });

  readonly #loyalSendersOf = cached(({ from, message }: MessageEvent): readonly Leader[] => {
    const sends = this.#sends.get(this.#automaton.outputOf(from.party, message)) ?? [];
    return [...new Set(sends.map(({ step }) => leadersAt(step, "self")[0] ?? ANYONE))];
  });

  readonly #staysWithBystander = cached(
    (output: FlowOutput): boolean =>
      this.#ownVotes.has(output) ||
      this.#sends
        .get(output)!
        .some(({ step, to }) => to.includes("self") && leadersAt(step, "self").length === 0),
  );
}

const kindsOf = ({ event, sends }: FlowStep): readonly string[] => {
  if (sends.length > 0 || event.kind === "start")
    return ["any", ...sends.map(({ message }) => `sends ${message.type.tag}`)];
  return ["any", `runs ${(event.kind === "input" ? event.input : event.message.type).name}`];
};

/**
 * Lists groups of cases that only one node takes. Only a node's first step of a group can be counted,
 * so each leader has a group for each kind of step.
 */
export const leadersCasesOf = (cases: readonly StepCase[]): readonly (readonly StepCase[])[] => {
  const led = cases.flatMap((stepCase) =>
    stepCase.leads.flatMap((leader) =>
      kindsOf(stepCase.step).map((kind) => ({
        stepCase,
        key: `${leader} ${kind}`,
      })),
    ),
  );
  return [...Map.groupBy(led, ({ key }) => key).values()].map((group) =>
    group.map(({ stepCase }) => stepCase),
  );
};
