/**
 * Decides which hosts and fields of the logged state a whole search has left uncompared. A field that is
 * undefined throughout one run, such as the leader before any election, may have a value in another.
 */
import { distinctBy } from "../../base/collections.ts";
import type { RefusedCaveat } from "../../results/caveats.ts";
import type { CheckedLogs } from "../world/world.ts";

/** The rules that the logs of a run have fired, the refusals for its unset fields, and its silent nodes. */
export interface LoggedRun {
  readonly rules: readonly string[];
  readonly unset: readonly RefusedCaveat[];
  readonly silent: readonly string[];
}

export const isUnsetField = ({ kind }: RefusedCaveat): boolean => kind === "unset-field";

export const loggedRunOf = ({ rules, refused = [], silent = [] }: CheckedLogs): LoggedRun => ({
  rules: rules.filter(({ times }) => times > 0).map(({ rule }) => rule),
  unset: refused.filter(isUnsetField),
  silent,
});

/** The nodes that have logged no step in any run. */
export const silentNodesOf = (runs: readonly LoggedRun[]): readonly string[] =>
  (runs[0]?.silent ?? []).filter((node) => runs.every(({ silent }) => silent.includes(node)));

/**
 * The refusals of the fields to which no run has given a value. A run without the refusal may have
 * set the field, or may just have no line that mentions it. So it settles the refusal only if it has
 * fired all the rules of a run that was refused.
 */
export const unsetFieldsOf = (runs: readonly LoggedRun[]): readonly RefusedCaveat[] => {
  const refusals = runs.flatMap(({ unset }) => unset);
  return distinctBy(refusals, ({ text }) => text).filter(({ text }) => {
    const isUnsetIn = ({ unset }: LoggedRun) => unset.some((refusal) => refusal.text === text);
    const refusing = runs.filter(isUnsetIn);
    const isSetIn = (run: LoggedRun): boolean =>
      !isUnsetIn(run) &&
      refusing.some(({ rules }) => rules.every((rule) => run.rules.includes(rule)));
    return !runs.some(isSetIn);
  });
};
