/**
 * Migrates stored traces in which the network duplicates a call of a store. Earlier releases did
 * not mark one copy as surplus, so a trace does not say which copy a step takes. The caller is given
 * the reply that it received first, and ignores the other.
 */
import { SURPLUS } from "../../../models/language/store-names.ts";
import type { Instance } from "../../model/instance.ts";
import { isStore } from "../../model/faults/store.ts";
import type { Recorded, RecordedStep } from "./recorded.ts";

/** The most assignments of copies to steps that are followed at once. */
const MAX_CANDIDATES = 64;

interface StepKinds<S> {
  /** Returns the same step on the surplus copy; null if it concerns no message of a store. */
  readonly onSurplus: (step: S) => S | null;
  readonly isReply: (step: S) => boolean;
}

/**
 * Decides whether each step takes the original message or its surplus copy. If a step is possible
 * with neither, that step and all later steps are returned unchanged.
 */
export const assignCopies = <S>(
  steps: readonly S[],
  { onSurplus, isReply }: StepKinds<S>,
  canHappen: (steps: readonly S[]) => boolean,
): readonly S[] => {
  if (canHappen(steps)) return steps;

  let candidates: readonly (readonly S[])[] = [[]];
  for (const [at, step] of steps.entries()) {
    const prefixes = candidates;
    const extendedBy = (next: S | null) =>
      next === null ? [] : prefixes.map((prefix) => [...prefix, next]).filter(canHappen);
    const plain = extendedBy(step);
    const marked = isReply(step) && plain.length > 0 ? [] : extendedBy(onSurplus(step));
    candidates = [...plain, ...marked].slice(0, MAX_CANDIDATES);
    if (candidates.length === 0) return [...prefixes[0]!, ...steps.slice(at)];
  }
  return candidates[0]!;
};

export const migrateDuplicates = <T extends Recorded>(
  { model }: Instance,
  trace: T,
  canHappen: (trace: Recorded) => boolean,
): T => {
  const isOfStore = ({ node, from }: RecordedStep): boolean =>
    typeof from === "string" && (isStore(model, from) || isStore(model, node ?? ""));
  const isUnmarked = trace.steps.every(({ message }) => message?.restarts !== SURPLUS);
  if (!isUnmarked || !trace.steps.some((step) => step.action === "duplicate" && isOfStore(step)))
    return trace;

  const kinds: StepKinds<RecordedStep> = {
    onSurplus: (step) =>
      isOfStore(step) && step.message
        ? { ...step, message: { ...step.message, restarts: SURPLUS } }
        : null,
    isReply: ({ action, node }) => action === "deliver" && !isStore(model, node ?? ""),
  };
  const steps = assignCopies(trace.steps, kinds, (prefix) =>
    canHappen({ ...trace, steps: prefix }),
  );
  return { ...trace, steps };
};
