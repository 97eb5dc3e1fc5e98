/** Turns the symbolic call of a rule into a *step*: what the edges of all local states are read from. */
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import type { Node } from "../../../model/instance.ts";
import { ALWAYS, type Bdd, NEVER } from "../guarded/bdd.ts";
import type { GuardedFailure } from "../guarded/run.ts";
import { type GuardedCase, guardedCases, type Guarded, GuardedRecord } from "../guarded/values.ts";
import type { GateCircuit, Wire } from "./circuit.ts";
import { FIRST_LEVELS } from "./digits.ts";
import { whereFits } from "./fits.ts";
import { type NewVote, NextState } from "./next-state.ts";
import { type CallSetting, following, type SymbolicCall, type RuleTrigger } from "./rule-calls.ts";
import { Selector } from "./selector.ts";
import { followSends, type SendSetting } from "./sends.ts";
import { followSignatures } from "./signing.ts";
import { type Guesses, voterOfVote } from "./state-layout.ts";
import { asStored, evaluatorOutsideRules, followObsolete, type StateSummary } from "./summaries.ts";
import { isSignedShape } from "../../../model/schema/shape.ts";

export interface SymbolicStep {
  readonly name: string;
  readonly trigger: RuleTrigger;
  readonly call: VerifiedCall;
  /** The inputs for which the rule returns an outcome, and does not fail. */
  readonly enabled: Bdd;
  readonly failures: readonly GuardedFailure[];
  readonly failing: Bdd;
  readonly next: NextState;
  /** For each kept digit, the inputs for which the step changes it. */
  readonly changes: readonly Bdd[];
  /** The new values of the parts of a local state: its kept digits, and then its summaries. */
  readonly moves: readonly { readonly part: number; readonly values: Selector<number> }[];
  /** The values that summaries must have before the step. */
  readonly conditions: SymbolicStep["moves"];
  readonly emissions: readonly Selector<readonly Wire[]>[];
  /** The unsigned votes of its own that the node stores, each as its index in `next.added`'s places. */
  readonly ownVotes: readonly {
    readonly vote: NewVote;
    readonly places: Selector<number | null>;
  }[];
}

export interface StepSetting extends CallSetting, Pick<SendSetting, "audiences" | "messageAt"> {
  readonly guesses: Guesses;
  readonly circuit: GateCircuit;
  readonly summaries: readonly StateSummary[];
}

/** A rule's symbolic call, with the state after it, which has been tested against its schema. */
export interface VerifiedCall extends SymbolicCall {
  readonly outcomes: readonly GuardedCase<GuardedRecord>[];
  readonly isTaken: Bdd;
  /** The inputs for which the rule returns an outcome, and that satisfy all constraints. */
  readonly possible: Bdd;
  readonly after: Guarded;
  readonly next: NextState;
}

/** Validates the state after a call. @throws GuessRevised, UnfollowedCode */
export const verifyCall = (
  { instance, bdd, node, layout }: CallSetting,
  guesses: Guesses,
  call: SymbolicCall,
): VerifiedCall =>
  following(call.name, call.evaluator.run, () => {
    const { run } = call.evaluator;
    const context = { run, ids: instance.setting.everyone };
    const outcomes = guardedCases(call.result).filter(
      (one): one is GuardedCase<GuardedRecord> => one[1] instanceof GuardedRecord,
    );
    const isTaken = bdd.unless(bdd.any(outcomes.map(([guard]) => guard)), run.thrown);
    const after = run.merge(outcomes.map(([guard, outcome]) => [guard, outcome.fieldOf("state")]));
    if (bdd.any([run.thrown, ...guardedCases(call.result).map(([guard]) => guard)]) !== ALWAYS)
      giveUp("its result is not known for every input");
    const fits = whereFits(context, node.shape, after);
    run.fail("leave the schema of its state", bdd.unless(isTaken, fits));

    const possible = bdd.all([isTaken, fits, call.constraint, ...layout.state.constraints]);
    const next = new NextState(context, layout.state, after);
    next.verify(guesses, possible);
    return { ...call, outcomes, isTaken: bdd.and(isTaken, fits), possible, after, next };
  });

/** @throws GuessRevised, UnfollowedCode */
export const symbolicStepOf = (setting: StepSetting, call: VerifiedCall): SymbolicStep =>
  following(call.name, call.evaluator.run, () => {
    const { bdd, layout, node } = setting;
    const { name, trigger, evaluator, isTaken, possible, next } = call;
    const isStart = trigger.kind === "start";
    const emissions = emissionsOf(setting, call);
    const { conditions, moves: ofSummaries } = summaryChangesOf(setting, call);

    const changes = layout.state.kept.map((digit) => {
      const old = layout.unchanged.guardsOf(digit);
      return isStart
        ? ALWAYS
        : bdd.any(next.guardsOf(digit).map((guard, at) => bdd.unless(guard, old[at]!)));
    });
    const moves = layout.state.kept.flatMap((digit, part) => {
      if (!bdd.intersects(possible, changes[part]!)) return [];
      return [
        {
          part,
          values: new Selector(
            bdd,
            next.guardsOf(digit).map((guard, value) => [guard, value] as const),
          ),
        },
      ];
    });
    const ownVotes = next.added
      .filter((vote) => isOwnUnsignedVote(node, vote))
      .map((vote) => {
        const cases = vote.places.map(([is], at): GuardedCase<number | null> => [
          bdd.and(vote.guard, is),
          at,
        ]);
        return { vote, places: withDefault(setting, cases, null) };
      });

    const { run } = evaluator;
    const { thrown } = run;
    const selectors = [
      ...[...moves, ...ofSummaries, ...conditions].map(({ values }) => values),
      ...emissions,
      ...ownVotes.map(({ places }) => places),
    ];
    const constrained = (guard: Bdd, others: readonly Bdd[]): Bdd =>
      bdd.all([guard, call.constraint, ...constraintsOn(setting, [guard, ...others])]);
    const ofConditions = conditions.map(({ values }) => values.root);
    return {
      name,
      trigger,
      call,
      enabled: constrained(
        bdd.unless(isTaken, thrown),
        selectors.map(({ root }) => root),
      ),
      failures: run.failures,
      failing: constrained(thrown, ofConditions),
      next,
      changes,
      moves: [...moves, ...ofSummaries],
      conditions,
      emissions,
      ownVotes,
    };
  });

/** No signature shows that a node has cast such a vote, so storing it emits an atom. */
const isOwnUnsignedVote = ({ id }: Node, { collection, places }: NewVote): boolean =>
  places.length > 0 &&
  !isSignedShape(collection.vote) &&
  places.every(([, { slot, index }]) => voterOfVote(collection, slot.block.values[index]) === id);

/** Leaving a constraint out is sound, and spares the edges of other rules a gate for its signatures. */
const constraintsOn = ({ bdd, layout }: CallSetting, guards: readonly Bdd[]): readonly Bdd[] => {
  const { constraints } = layout.state;
  if (constraints.length === 0) return [];
  const blockOf = (level: number): unknown => layout.blockAt.get(level) ?? level;
  const read = new Set(
    [...bdd.support(guards)].filter((level) => level >= FIRST_LEVELS.forgotten).map(blockOf),
  );
  return constraints.filter((constraint) =>
    [...bdd.support([constraint])].some((level) => read.has(blockOf(level))),
  );
};

const withDefault = <T>(
  { bdd }: CallSetting,
  cases: readonly GuardedCase<T>[],
  otherwise: T,
): Selector<T> =>
  new Selector(bdd, [[bdd.not(bdd.any(cases.map(([guard]) => guard))), otherwise], ...cases]);

const emissionsOf = (setting: StepSetting, call: VerifiedCall): SymbolicStep["emissions"] => {
  const { instance, bdd, node, layout, circuit } = setting;
  const { trigger, evaluator, outcomes, isTaken, possible, after } = call;
  const emissions: Selector<readonly Wire[]>[] = [];
  const emit: SendSetting["emit"] = (all) => {
    const cases = all.filter(
      ([guard, names]) => names.length > 0 && bdd.intersects(guard, possible),
    );
    const wires = cases.map(([guard, names]): GuardedCase<readonly Wire[]> => [
      guard,
      names.map((name) => circuit.emitted(node.index, name)),
    ]);
    if (wires.length > 0) emissions.push(withDefault(setting, wires, []));
  };

  const inputs =
    trigger.kind === "start"
      ? []
      : [layout.state, ...(trigger.kind === "message" ? [trigger.message] : [])];
  const held = inputs.map((input) => layout.held.get(input)!);
  const sending = {
    ...setting,
    run: evaluator.run,
    ids: instance.setting.everyone,
    held,
    possible,
    emit,
  };
  const { failures } = evaluator.run;
  const earlier = failures.length;
  followSignatures(sending, node.shape, after, ALWAYS);
  for (const [guard, outcome] of outcomes) followSends(sending, outcome.fieldOf("sends"), guard);
  for (const failure of failures.splice(earlier))
    failures.push({ ...failure, guard: bdd.and(failure.guard, isTaken) });
  return emissions;
};

const summaryChangesOf = (
  setting: StepSetting,
  call: VerifiedCall,
): Pick<SymbolicStep, "conditions" | "moves"> => {
  const { bdd, layout, guesses, summaries } = setting;
  const { trigger, isTaken, possible } = call;
  const { run } = call.evaluator;
  const isStart = trigger.kind === "start";
  if (summaries.length + layout.inFlight.length === 0) return { conditions: [], moves: [] };

  const evaluator = evaluatorOutsideRules(run, setting);
  const after = asStored(run, call.after, layout.state.encoding.value);
  if (!isStart)
    followObsolete(evaluator, setting, {
      received: trigger.kind === "message" ? trigger.message : null,
      after,
      isTaken,
    });

  const changed = summaries.flatMap((summary, at) => {
    // The observation does not fail before the step, since the step that led there would have failed.
    const { length } = run.failures;
    const before = isStart
      ? []
      : summary.casesFor(evaluator, setting, guesses, layout.state.encoding.value, ALWAYS);
    const wasInvalid = bdd.any(run.failures.splice(length).map(({ guard }) => guard));
    const valid = before.map(([guard, index]): GuardedCase<number> => [
      bdd.unless(guard, wasInvalid),
      index,
    ]);
    const later = summary.casesFor(evaluator, setting, guesses, after, isTaken);
    const fails = run.failures
      .splice(length)
      .map((failure) => ({ ...failure, guard: bdd.unless(failure.guard, wasInvalid) }));
    run.failures.push(...fails);

    const same = bdd.any(
      later.map(([guard, index]) =>
        bdd.and(guard, valid.find(([, old]) => old === index)?.[0] ?? NEVER),
      ),
    );
    const isKept = !bdd.intersects(bdd.unless(possible, wasInvalid), bdd.not(same));
    return isKept ? [] : [{ part: layout.state.kept.length + at, valid, later }];
  });
  return {
    conditions: isStart
      ? []
      : changed.map(({ part, valid }) => ({ part, values: new Selector(bdd, valid) })),
    moves: changed.map(({ part, later }) => ({ part, values: new Selector(bdd, later) })),
  };
};
