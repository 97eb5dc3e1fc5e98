/**
 * Undoes all steps of a phase that are outside the causal past of its last step. If that step is a
 * decision, the smallest quorum has then acted, and the other nodes know as little as they can.
 */
import { canForge } from "../../../semantics/adversary/forgeable.ts";
import {
  type BulkActor,
  type BulkRun,
  type Letter,
  LIE,
  type BulkPoint,
  type BulkStep,
} from "./run.ts";

interface PhaseRecord {
  /** The run before the phase. */
  readonly point: BulkPoint;
  readonly actors: readonly BulkActor[];
  readonly steps: readonly BulkStep[];
  readonly letters: readonly Letter[];
  /** The number of first steps that stay in any case. */
  readonly fixed: number;
}

export const rewind = (run: BulkRun, record: PhaseRecord): void => {
  const kept = causalPastOf(run, record);
  if (kept.length === record.steps.length) return;

  const { machine } = run.memos;
  const taken = new Set<BulkStep | null>();
  const read = new Set<Letter | null>();
  const isAvailable = ({ envelope }: Letter): boolean =>
    !run.traitors.has(machine.envelopes.sender(envelope)) || run.canForge(envelope);

  run.point = record.point;
  run.setActors(record.actors);
  for (const step of kept) {
    const { actor, action, letter, local } = step;
    if (run.isOver) break;
    if (local !== null) run.actors[actor!]!.local = local;
    else {
      const { world } = run.point.position;
      if (letter && (machine.arrivalOf(world, letter.envelope) !== "now" || !isAvailable(letter)))
        break;
      run.point = run.after(action);
    }
    if (actor !== null) run.actors[actor]!.steps++;
    taken.add(step);
    read.add(letter);
  }

  for (const letter of record.letters)
    if (letter.from !== LIE && taken.has(letter.cause) && !read.has(letter))
      run.actors[letter.to]!.inbox.push(letter);
  for (const actor of run.actors) actor.inbox = actor.inbox.filter((letter) => !read.has(letter));
};

/** A step of the environment, or a lie with loyal signatures, is taken to depend on all earlier steps. */
const causalPastOf = (run: BulkRun, { steps, fixed }: PhaseRecord): readonly BulkStep[] => {
  const { machine } = run.memos;
  const causes = new Set<BulkStep | null>([steps.at(-1)!]);
  const barriers = new Set<BulkStep | null>();
  const involved = new Set<number | null>();
  const kept: BulkStep[] = [];
  let keepsAll = false;
  for (let at = steps.length - 1; at >= 0; at--) {
    const step = steps[at]!;
    const { actor, letter } = step;
    keepsAll ||= at < fixed || actor === null || barriers.has(step);
    if (!keepsAll && !causes.has(step) && !involved.has(actor)) continue;

    kept.push(step);
    involved.add(actor);
    if (letter === null) continue;
    if (letter.from !== LIE) causes.add(letter.cause);
    else if (!canForge(machine, run.traitors, letter.envelope, () => false))
      barriers.add(letter.cause);
  }
  return kept.toReversed();
};
