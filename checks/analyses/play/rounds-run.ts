/**
 * A played run of a synchronous model: each move is the turn of a loyal node, with what the traitors
 * tell it. Turns in which nothing can happen are taken without a move.
 */
import { equal } from "../../../models/language/protocol.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { settles, type Snapshot } from "../../model/properties/evaluate.ts";
import type { Counterexample } from "../../results/trace.ts";
import type { Said, Strategy } from "../../semantics/adversary/strategy.ts";
import { MAX_ROUNDS, RoundRun } from "../../semantics/rounds/run.ts";
import { counterexampleOf } from "../../semantics/traces/replayer.ts";
import { strategyReplayer } from "../../semantics/traces/round-counterexample.ts";
import { enabledIn, joined, type Move, part, partsOf, type Run } from "./moves.ts";
import type { Begin } from "./opening.ts";
import { choicesOf, offersIn, sayName, type Offer } from "./turn-offers.ts";

export const roundsRuns =
  (instance: Instance, properties: readonly CheckedProperty[]): Begin =>
  (start) =>
    new RoundsRun(instance, properties, { ...start, said: [] }, 0);

export class RoundsRun implements Run {
  readonly isOutside: boolean;
  /** Has run up to the next move. */
  readonly run: RoundRun;
  readonly #properties: readonly CheckedProperty[];
  /** The number of turns up to the last move. */
  readonly #played: number;
  readonly #offers: ReadonlyMap<string, Offer>;

  constructor(
    instance: Instance,
    properties: readonly CheckedProperty[],
    strategy: Strategy,
    played: number,
  ) {
    this.#properties = properties;
    this.#played = played;
    let run = new RoundRun(instance, strategy).run(played);
    let offers = offersIn(run);
    for (let left = MAX_ROUNDS * instance.nodes.length; left > 0 && !run.hasEnded; left--) {
      const all = [...offers.values()];
      if (all.some(({ isAccepted }) => isAccepted)) break;
      const truths = all.filter(({ isTrue }) => isTrue).map(({ said }) => said);
      const next = new RoundRun(instance, told(run, truths)).run(run.turns.length + 1);
      const { heard, sends, before, after } = next.turns.at(-1)!;
      if (heard.length > truths.length || sends.length > 0 || !equal(before, after)) break;
      [run, offers] = [next, offersIn(next)];
    }
    [this.run, this.#offers] = [run, offers];
    this.isOutside = isOutside(run.snapshot);
  }

  get moves(): readonly Move[] {
    const { next, instance } = this.run;
    if (next === null || this.isOutside) return [];
    const node = instance.nodes[next.node]!.id;
    return [{ head: part("turn", node), kind: "turn", node, choices: choicesOf(this.#offers) }];
  }

  get trace(): Counterexample {
    const { instance, strategy } = this.run;
    return strategyReplayer(instance).traceOf({ strategy, turns: this.#played });
  }

  after(name: string): Run {
    const [head, ...parts] = partsOf(name);
    enabledIn(new Map(this.moves.map((move) => [move.head, move])), head);
    const said = [...new Set(parts)].map((one) => enabledIn(this.#offers, one).said);
    const { instance, turns } = this.run;
    return new RoundsRun(instance, this.#properties, told(this.run, said), turns.length + 1);
  }

  ending(property: CheckedProperty): Counterexample | null {
    const { instance, strategy, snapshot, turns } = this.run;
    if (!settles(snapshot, property)) return null;
    // Only a property of the final state needs the idle turns after the last move.
    const isFinal = property.definition.kind === "atQuiescence";
    return counterexampleOf(
      strategyReplayer(instance),
      { strategy, turns: isFinal ? turns.length : this.#played },
      { property, properties: this.#properties, minimal: false },
    );
  }

  nextIn({ steps, traitors }: Counterexample): string | null {
    const step = steps[this.run.turns.length];
    if (step === undefined) return null;
    const said = step.reads.flatMap(({ from, message }) =>
      message !== null && traitors.includes(from) ? [sayName({ ...message, from })] : [],
    );
    return joined([part("turn", step.node!), ...said]);
  }
}

const told = ({ strategy }: RoundRun, said: readonly Said[]): Strategy => ({
  ...strategy,
  said: [...strategy.said, ...said],
});

const isOutside = (snapshot: Snapshot): boolean => {
  const { within } = snapshot.instance.scenario;
  if (within === undefined) return false;
  const definition = { ...within, kind: "always" } as const;
  return settles(snapshot, { name: "within", definition, outOfReach: false, decides: true });
};
