/**
 * Bounds the copies of a message that a search distinguishes. If a node forwards whatever it
 * receives, a traitor that repeats itself can make it send any number of copies, so a turn would
 * have endlessly many results. Those with `max` or more copies therefore count as one.
 *
 * That is exact if no receiver is affected by copy number `max`. The receiver's state is then the
 * same before the next copy, which has no effect either.
 *
 * Repetition also has endlessly many results if each copy changes an unbounded field, such as a
 * counter of type `S.Int`. A traitor sends at most `max` copies of such a message.
 */
import { equal } from "../../../models/language/protocol.ts";
import { cached } from "../../base/collections.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { unboundedFieldsOf } from "../../model/schema/domain.ts";
import { messageEvent, NONE } from "../../semantics/network/events.ts";
import type { StepMemo } from "../memos/steps.ts";

const DEFAULT_MAX_COPIES = 2;

/**
 * What has happened in some turn of a search:
 * - `merged`: results with different numbers of copies have counted as one;
 * - `last-copy`: copy number `max`, or a later copy, has affected its receiver;
 * - `cut`: a further copy would have changed an unbounded field of its receiver.
 */
type Finding = "merged" | "last-copy" | "cut";

export class Copies {
  readonly max: number;
  readonly findings = new Set<Finding>();
  readonly #steps: StepMemo;
  readonly #unboundedFields = cached(({ shape }: Node) => unboundedFieldsOf(shape));

  constructor({ turnLimits }: Instance, steps: StepMemo) {
    this.max = turnLimits?.copies ?? DEFAULT_MAX_COPIES;
    this.#steps = steps;
  }

  /** Whether the bound may have hidden a run from the search so far. */
  get mayHideRuns(): boolean {
    const { findings } = this;
    return findings.has("cut") || (findings.has("merged") && findings.has("last-copy"));
  }

  /**
   * Returns whether the bound rules out a step on a traitor's message, and records it as a finding.
   * @param said the messages that the node has already read in this turn.
   */
  cuts(node: Node, said: readonly number[], envelope: number, step: number): boolean {
    const fields = this.#unboundedFields(node);
    if (fields.length === 0 || said.filter((other) => other === envelope).length < this.max)
      return false;

    const steps = this.#steps;
    const before = steps.state(node.index, steps.before(step));
    const after = steps.state(node.index, steps.after(step));
    const isCut = fields.some(
      (name) => !equal(Reflect.get(before, name), Reflect.get(after, name)),
    );
    if (isCut) this.findings.add("cut");
    return isCut;
  }

  /** Removes the copies of each message beyond the first `max`. */
  capped(sends: readonly number[]): readonly number[] {
    if (sends.length <= this.max) return sends;
    const sorted = sends.toSorted((a, b) => a - b);
    return sorted.filter((envelope, at) => sorted[at - this.max] !== envelope);
  }

  /** Call this before a loyal node in the state `local` reads a loyal node's message. */
  noteRead({ index }: Node, local: number, envelope: number, earlierCopies: number): void {
    if (earlierCopies + 1 < this.max) return;
    const steps = this.#steps;
    const step = steps.step(index, local, messageEvent(envelope));
    if (step !== NONE && (steps.after(step) !== local || steps.sends(step).length > 0))
      this.findings.add("last-copy");
  }
}
