/**
 * A path is the engine's form of a run: an initial state, and the actions taken from it. Actions
 * have a fixed order, so a path can also be written as their indices, for `replay --path`.
 */
import { hasStoreFaults } from "../../model/faults/store.ts";
import type { Instance } from "../../model/instance.ts";
import type { Relaxation } from "../../results/trace.ts";
import type { Action } from "../../semantics/actions.ts";
import type { Interned } from "../../semantics/network/envelopes.ts";
import { type PlainPath, timingIn } from "../../semantics/traces/counterexample.ts";
import { pathTextOf } from "../../semantics/traces/path-text.ts";
import type { Start } from "./starts.ts";
import { mayDifferFromRevision1 } from "../../model/faults/store-revision.ts";

export interface Path extends Pick<Start, "outcomes" | "columns" | "traitors"> {
  /** The index of the path's initial state. */
  readonly initial: number;
  readonly actions: readonly Action[];
  /**
   * The index of each action among the actions enabled in its source state. Null if the path
   * continues a given trace (`--from`), since that trace's actions have no indices, or if its lies
   * were marked afterwards.
   */
  readonly numbers: readonly number[] | null;
}

/** An action, and its index among the enabled actions of its source state. */
export interface NumberedAction {
  readonly action: Action;
  readonly number: number;
}

/**
 * Builds a path from an initial state and the actions taken from there.
 * @param initial the index of that state among all initial states.
 */
export const pathFrom = (
  { outcomes, columns, traitors, past }: Start,
  initial: number,
  taken: readonly NumberedAction[],
): Path => ({
  outcomes,
  columns,
  traitors,
  initial,
  actions: [...past, ...taken.map(({ action }) => action)],
  numbers: past.length > 0 ? null : taken.map(({ number }) => number),
});

/** Returns a path extended by more actions. */
export const extendEnginePath = (path: Path, taken: readonly NumberedAction[]): Path => ({
  ...path,
  actions: [...path.actions, ...taken.map(({ action }) => action)],
  numbers: path.numbers && [...path.numbers, ...taken.map(({ number }) => number)],
});

/**
 * The prefix of a `replay --path` argument if earlier releases numbered the scenario's actions
 * differently: `v2.` since a store's faults are outcomes, and `v3.` since revision 2 of the store.
 */
const pathPrefixOf = (instance: Instance): string => {
  if (mayDifferFromRevision1(instance)) return "v3.";
  return hasStoreFaults(instance.budgets) ? "v2." : "";
};

/** Formats each relaxed default as a prefix, such as `no-half-open:` or `turn-order+b+a:`. */
const relaxationsText = ({ relaxed }: Instance): string =>
  relaxed.map(({ kind, roles = [] }) => `${[kind, ...roles].join("+")}:`).join("");

/** Splits the relaxed defaults off a `replay --path` argument. `instanceOf` validates them. */
export const splitRelaxations = (
  argument: string,
): { readonly relaxed: readonly Relaxation[]; readonly path: string } => {
  const parts = argument.split(":");
  const relaxed = parts.slice(0, -1).map((part) => {
    const [kind, ...roles] = part.split("+");
    return { kind: kind as Relaxation["kind"], ...(roles.length > 0 && { roles }) };
  });
  return { relaxed, path: parts.at(-1)! };
};

/**
 * Formats a run of an asynchronous model for `replay --path`, with its lies spelled out. Returns null
 * if the scenario's time settings are overridden, which a path cannot say.
 */
export const spelledPathOf = (interned: Interned, run: PlainPath): string | null =>
  timingIn(interned.instance).timing === undefined
    ? relaxationsText(interned.instance) + pathTextOf(interned, run)
    : null;

/** Formats a path for `replay --path`, such as `0.2.1`; null if its actions have no indices. */
export const pathArgument = (
  instance: Instance,
  { initial, numbers }: Pick<Path, "initial" | "numbers">,
): string | null =>
  numbers && relaxationsText(instance) + pathPrefixOf(instance) + [initial, ...numbers].join(".");
