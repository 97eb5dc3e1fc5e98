/** Memoises whether a node keeps a run going after a quiet round (`semantics/rounds/waiting.ts`). */
import type { Forgery } from "../../semantics/adversary/forgeries.ts";
import { forgeriesBy } from "../../semantics/adversary/signing.ts";
import { minRounds } from "../../semantics/rounds/run.ts";
import { actsLater, nextListeningRound } from "../../semantics/rounds/waiting.ts";
import type { MemoSources } from "../memos/sources.ts";
import { charge } from "../memos/work-meter.ts";
import type { TurnContext } from "./inbox-reader.ts";

/**
 * What a loyal node would do after a quiet round, in its present state:
 * - `acts`: its rule `Round` has an effect in a later round, so the run goes on;
 * - `listens`: only a traitor's message has one, so the run goes on if the traitors choose to wait;
 * - `rests`: nothing has one.
 */
export type Prospect = "acts" | "listens" | "rests";

export class RoundLookahead {
  readonly #sources: MemoSources;
  readonly #acts = new Map<string, boolean>();
  readonly #forgeries = new Map<string, readonly Forgery[]>();
  readonly #listens = new Map<readonly Forgery[], Map<string, boolean>>();

  constructor(sources: MemoSources) {
    this.#sources = sources;
  }

  /** Whether a run with these traitors goes on after this round, even if it is quiet. */
  isTooEarly({ traitors, round }: Pick<TurnContext, "traitors" | "round">): boolean {
    return traitors.size > 0 && round + 1 < minRounds(this.#sources.instance);
  }

  /** @param turn its `known` must include the signatures that become usable only in later rounds. */
  of(turn: TurnContext, local: number): Prospect {
    const { instance, steps } = this.#sources;
    const { node, round, traitors } = turn;
    const state = steps.state(node.index, local);
    const key = `${node.index} ${local} ${round}`;
    if (this.#acts.getOrInsertComputed(key, () => actsLater(node, state, round))) return "acts";
    if (traitors.size === 0) return "rests";

    const forgeries = this.#forgeriesIn(turn);
    const memo = this.#listens.getOrInsertComputed(forgeries, () => new Map());
    const listensTo = (traitor: number): boolean =>
      memo.getOrInsertComputed(`${key} ${traitor}`, () => {
        charge(forgeries.length);
        return (
          nextListeningRound(node, state, round, instance.nodes[traitor]!, forgeries) < Infinity
        );
      });
    return [...traitors].some(listensTo) ? "listens" : "rests";
  }

  #forgeriesIn({ node, traitors, known }: TurnContext): readonly Forgery[] {
    const { instance, envelopes } = this.#sources;
    return this.#forgeries.getOrInsertComputed(
      [node.index, ...traitors, "", ...known].join(),
      () => {
        const collected = known.map((signature) => envelopes.known(signature));
        return forgeriesBy(traitors, collected, instance, node);
      },
    );
  }
}
