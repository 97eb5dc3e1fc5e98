/**
 * Lets the search choose the lies of a run. A *liar* runs the real code, and each of its messages to a
 * correct node may be preceded by changed copies, as in ByzzFuzz (Winter et al., OOPSLA 2023). A
 * rejected lie costs one call of `receive`, so a run tries hundreds.
 *
 * The lies travel in the packet of the true message, and arrive in its step. So they add no delay or
 * step that a later choice would count, and shrinking can remove them without shifting the faults.
 */
import type { Random } from "../../../base/random.ts";
import type { ChoicePoint } from "../../kernel/choices.ts";
import type { Run } from "../../kernel/interfaces.ts";
import { tally } from "../../kernel/marks.ts";
import type { ObservedNode } from "../../world/consensus-state.ts";
import type { ContractSettings } from "../settings.ts";
import { drawEdits } from "./draw.ts";
import { LiarKnowledge } from "./knowledge.ts";
import { editsText, type Lie, lieOf } from "./lie.ts";
import { OwnSignatures } from "./own-signatures.ts";

/** The tally of the lies that a correct node has received. */
export const RECEIVED_LIE = "received lie";
/** The tally of the runs in which a liar's messages have shown an integer. */
export const VISIBLE_INTEGER = "visible integer";
/** The tally of the runs in which they have had a field of encoded data. */
export const ENCODED_FIELD = "encoded field";

/** Each message makes this many choices, whether or not they are lies. */
export const LIES_PER_MESSAGE = 3;
/**
 * The most lies on one link in an election timeout. If each lie got an answer, and each answer new
 * lies, messages would otherwise multiply without any fault of the code.
 */
const LIES_PER_TIMEOUT = 60;
/** A drawn edit may change nothing, as `zero` does to a 0. */
const DRAW_ATTEMPTS = 4;

const NO_LIES: readonly never[] = [];

/** The identities of the liars. */
export const liarsIn = ({ liars }: ContractSettings): readonly string[] =>
  Array.from({ length: liars }, (_, at) => `n${at + 1}`);

export class Liars {
  readonly #run: Run;
  readonly #ids: readonly string[];
  readonly #timeout: number;
  readonly #knowledge = new LiarKnowledge();
  readonly #signatures: OwnSignatures;
  /** The number of lies for each link and period. */
  readonly #told = new Map<string, { count: number }>();
  /** The message about which the search is choosing. */
  #truth: unknown;

  constructor(run: Run, settings: ContractSettings) {
    this.#run = run;
    this.#signatures = new OwnSignatures(run);
    this.#ids = liarsIn(settings);
    this.#timeout = settings.electionTimeout;
  }

  /** Records that a node has sent or received a message. All Byzantine nodes share what they see. */
  notice({ isByzantine }: ObservedNode, message: unknown): void {
    if (isByzantine && this.#ids.length > 0 && this.#run.choices.isOpen)
      this.#knowledge.learn(message);
  }

  /** Records a true message that a node sends. */
  noticeSent(sender: ObservedNode, message: unknown): void {
    this.notice(sender, message);
    if (this.#ids.length > 0) this.#signatures.notice(sender, message);
  }

  /** Returns the changed copies that precede a message. */
  chooseLies(from: ObservedNode, to: ObservedNode, truth: unknown): readonly unknown[] {
    const { choices, now, log } = this.#run;
    if (!this.#ids.includes(from.id) || to.isByzantine || !choices.isOpen) return NO_LIES;

    this.#truth = truth;
    const point = this.#pointOf(from, to);
    const period = `${point.name} ${Math.floor(now / this.#timeout)}`;
    const told = this.#told.getOrInsertComputed(period, () => ({ count: 0 }));
    const lies: unknown[] = [];
    for (let slot = 0; slot < LIES_PER_MESSAGE; slot++) {
      const value = told.count < LIES_PER_TIMEOUT ? choices.choose(point) : choices.skip(point);
      if (value === null) continue;

      const { message, describe } = this.#lieOf(value)!;
      if (log !== null)
        choices.taken.at(-1)!.text = `${from.name} lies to ${to.name}: ${describe()}`;
      told.count++;
      lies.push(message);
    }
    return lies;
  }

  /** Call it at the end of a run. */
  finish(): void {
    this.#signatures.finish();
    if (this.#knowledge.hasSeenInteger) tally(this.#run, VISIBLE_INTEGER);
    if (this.#knowledge.hasSeenEncodedField) tally(this.#run, ENCODED_FIELD);
  }

  #pointOf(from: ObservedNode, to: ObservedNode): ChoicePoint {
    return this.#run.choices.point(`lie ${from.name}>${to.name}`, {
      kind: "outcome",
      menu: () => [],
      allows: (value) => this.#lieOf(value) !== null,
      draw: (random) => this.#draw(random),
    });
  }

  #lieOf(value: string): Lie | null {
    return lieOf(value, this.#truth, this.#knowledge);
  }

  #draw(random: Random): string | null {
    for (let attempt = 0; attempt < DRAW_ATTEMPTS; attempt++) {
      const value = editsText(drawEdits(random, this.#truth, this.#knowledge));
      if (this.#lieOf(value) !== null) return value;
    }
    return null;
  }
}
