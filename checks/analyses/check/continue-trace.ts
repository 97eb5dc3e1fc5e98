/** Starts a search from the last state of a trace, for the option `from`. */
import { equal, type Model } from "../../../models/language/protocol.ts";
import { UsageError, catchError } from "../../base/errors.ts";
import { picked } from "../../base/values.ts";
import { declaredName } from "../../model/instance/for-each.ts";
import { isWitnessKind } from "../../model/kinds.ts";
import type { CheckOptions, RunOrigin } from "../../results/check-options.ts";
import { bits } from "../../engine/memos/environment.ts";
import { readsHistory } from "../../model/properties/checked-property.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import { endOf } from "../../semantics/traces/replay.ts";
import { Impossible, type GlobalState } from "../../semantics/interpreter/world.ts";
import type { Start } from "../../engine/states/starts.ts";
import type { Tables } from "../../engine/states/tables.ts";
import { disabledReductionsIn, type PlainPath } from "../../semantics/traces/counterexample.ts";
import { UnreducedRun } from "../../semantics/traces/unreduced.ts";
import { instanceWithout } from "../../model/instance.ts";
import type { CheckQuestion } from "./options.ts";

/**
 * If the option `from` is a scripted run, returns the options with that run's scenario, bug,
 * parameters and properties, and with its steps so far as a plain trace. Returns any other options
 * unchanged.
 * @throws UsageError if the options contradict the run, or if the run may have violated a property
 * that is to be checked, since a search from its end would miss that.
 */
export const withOriginOfRun = <T extends CheckOptions>(model: Model, options: T): T => {
  const { from, seek } = options;
  const origin = from?.origin;
  if (from === undefined || origin === undefined) return options;

  if (origin.model.name !== model.name)
    throw new UsageError(`from: the run is of ${origin.model.name}, not of ${model.name}`);
  for (const name of ["scenario", "bug", "parameters"] as const)
    if (options[name] !== undefined && !equal(options[name], origin[name]))
      throw new UsageError(
        `from: the run was started with another ${name} option; leave it out here`,
      );

  // By default, check only what the run has checked in its own states.
  const properties = options.properties ?? (seek === undefined ? origin.properties : undefined);
  if (seek === undefined) assertHeldInRun(model, origin, properties);

  const { counterexample } = from;
  return {
    ...options,
    ...picked(origin, "scenario", "bug", "parameters"),
    ...(properties && { properties }),
    from: { counterexample },
  };
};

/** @throws UsageError unless a run has checked the selected properties, and has violated none. */
const assertHeldInRun = (model: Model, origin: RunOrigin, selected?: readonly string[]): void => {
  const isAmong = (chosen: readonly string[] | undefined, name: string): boolean =>
    chosen?.some((chosenName) => chosenName === name || chosenName === declaredName(model, name)) ??
    true;
  const violated = origin.violated.find((name) => isAmong(selected, name));
  if (violated !== undefined)
    throw new UsageError(
      `from: the run has already violated ${violated}; select others with the option "properties"`,
    );

  const unchecked = selected?.find((name) => {
    const kind = model.properties[declaredName(model, name)]?.kind;
    return kind !== undefined && !isWitnessKind(kind) && !isAmong(origin.properties, name);
  });
  if (unchecked !== undefined)
    throw new UsageError(
      `from: the run has not checked ${unchecked}; add it to the option "properties" of startRun`,
    );
};

/**
 * Turns the last state of a trace into an initial state, and keeps the path that leads to it.
 * Returns undefined if the check continues no trace.
 * @throws UsageError naming the first step that is not enabled.
 */
export const startAtEndOf = (question: CheckQuestion, tables: Tables): Start | undefined => {
  const { instance, envelopes } = tables;
  const recorded = question.options.from?.counterexample;
  if (recorded === undefined) return undefined;
  if (instance.inRounds)
    throw new UsageError("--from: cannot continue a trace of a synchronous model");

  const keepsHistory = readsHistory(instance, question.properties);
  const interpreter = new Interpreter(instance, keepsHistory, envelopes);
  const { without = [] } = recorded;
  // If the trace was found with a reduction that this search lacks, it is replayed with that
  // reduction and then translated to unreduced steps.
  const reduced = disabledReductionsIn(instance).without?.some(
    (reduction) => !without.includes(reduction),
  )
    ? new Interpreter(instanceWithout(instance, without), keepsHistory)
    : null;

  const path = endOf(reduced ?? interpreter, recorded);
  const run = reduced === null ? path : replayUnreduced(reduced, interpreter, path);
  return startAfter(run, path, tables);
};

/** Returns the start of a search that continues `run`, which has replayed the given path. */
export const startAfter = (
  run: Pick<PlainPath, "actions"> & { readonly world: GlobalState },
  { outcomes, traitors }: Pick<Start, "outcomes" | "traitors">,
  tables: Tables,
): Start => ({
  columns: columnsOf(tables, run.world),
  outcomes,
  traitors,
  past: run.actions,
});

const replayUnreduced = (
  reduced: Interpreter,
  plain: Interpreter,
  path: PlainPath,
): UnreducedRun => {
  const run = new UnreducedRun(reduced, plain, path);
  const result = catchError(Impossible, () => run.advance());
  if (!(result instanceof Impossible)) return run;
  throw new UsageError(
    `--from: the trace is impossible without the scenario's reductions: ${result.message}`,
  );
};

/**
 * Converts a state of the interpreter to the engine's vector of ids. The state's messages must
 * already be interned in the same tables.
 */
export const columnsOf = (
  { instance, cells, steps, coalitions, environment, history, envelopes }: Tables,
  { states, up, inboxes, left, cut, paused, history: historyValue, traitors, known }: GlobalState,
): readonly number[] => {
  const coalition = coalitions.findIndex((set) => [...set].join() === traitors.join());
  const hasStabilised = left[instance.budgets.ofStabilising] === 0;
  const nodes = instance.nodes.map(({ index }) => {
    if (traitors.includes(index)) return cells[index]!.intern(0, 0, false, coalition);
    const inbox = cells[index]!.inboxes.intern(inboxes[index]!);
    const local = steps.internState(index, states[index]);
    return cells[index]!.intern(local, inbox, up[index]!, coalition, hasStabilised);
  });

  const down = bits(up.flatMap((isUp, node) => (isUp ? [] : [node])));
  const environmentColumn = environment.intern({
    left,
    down,
    paused: bits([...paused]),
    cut: bits([...cut]),
    known: [],
  });
  const learnt = [...known.values()].map((signed) => envelopes.internKnown(0, signed, 0));

  return [
    ...nodes,
    environment.learn(environmentColumn, learnt),
    historyValue === undefined ? 0 : history.intern(historyValue),
  ];
};
