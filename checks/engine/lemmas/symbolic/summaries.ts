/**
 * Evaluates the model's other functions of a state, before and after a step: observations, and the
 * predicates of `obsolete`.
 *
 * An observation that reads a forgotten field becomes a *summary*: a further kept part of the state,
 * as in predicate abstraction. A step is then possible only with forgotten values that fit it.
 */
import type { Observed } from "../../../../models/language/protocol.ts";
import { getOrCreate } from "../../../base/collections.ts";
import { attempt, catchError, InvalidModel } from "../../../base/errors.ts";
import { UnsupportedOperation } from "../../../model/functions/syntax/unsupported.ts";
import { type ObserveFunction, runObservationWithKey } from "../../../model/observed.ts";
import { ALWAYS, type Bdd, NEVER } from "../guarded/bdd.ts";
import { expand } from "../guarded/equality.ts";
import { GuardedEvaluator } from "../guarded/evaluator.ts";
import { mixedCertificateOf } from "../guarded/language.ts";
import { GuardedRun } from "../guarded/run.ts";
import {
  type GuardedCase,
  guardedCases,
  type Guarded,
  type GuardedEntry,
  GuardedList,
  GuardedRecord,
  lift,
} from "../guarded/values.ts";
import { FIRST_LEVELS } from "./digits.ts";
import type { MessageLayout } from "./event-layout.ts";
import type { CallSetting } from "./rule-calls.ts";
import { GuessRevised, type Guesses } from "./state-layout.ts";

const MAX_SUMMARY_VALUES = 64;

export class StateSummary {
  readonly observe: ObserveFunction;
  readonly values: Observed[] = [];
  readonly #indices = new Map<string, number>();

  constructor(observe: ObserveFunction) {
    this.observe = observe;
  }

  /** Returns the index of what `observe` returns; undefined if that is no observable value. */
  indexOf(observe: () => unknown): number | undefined {
    const seen = attempt(() => runObservationWithKey(observe, { rule: "observation" }));
    if (seen instanceof InvalidModel) return undefined;
    return getOrCreate(this.#indices, seen.text, () => this.values.push(seen.value) - 1);
  }

  /**
   * For each index into `values`, the inputs for which a state has that value.
   * @throws GuessRevised if the observation cannot be followed, and so must do without a summary.
   */
  casesFor(
    evaluator: GuardedEvaluator,
    { node }: CallSetting,
    guesses: Guesses,
    state: Guarded,
    guard: Bdd,
  ): readonly GuardedCase<number>[] {
    const { run } = evaluator;
    const observed = catchError(UnsupportedOperation, () =>
      expand(
        run,
        run.under(guard, () => evaluator.call(this.observe, [state, lift(node.context)])),
      ),
    );
    if (observed instanceof UnsupportedOperation || observed.length > MAX_SUMMARY_VALUES) {
      guesses.unfollowed.add(this.observe);
      throw new GuessRevised();
    }

    const guards: Bdd[] = [];
    for (const [is, real] of observed) {
      const index = this.indexOf(() => real);
      if (index === undefined)
        run.fail("observe a value that cannot be compared", run.bdd.and(guard, is));
      else guards[index] = run.bdd.or(guards[index] ?? NEVER, is);
    }
    return guards.flatMap((is, index) => [[is, index] as const]);
  }
}

/** Returns a summary for each observation that reads a forgotten field, and can be followed. */
export const summariesOf = (
  setting: CallSetting,
  observations: readonly ObserveFunction[],
  guesses: Guesses,
): readonly StateSummary[] => {
  const { instance, bdd, sources, node, layout } = setting;
  const { encoding, forgottenFields } = layout.state;
  const { fields } = encoding.value as GuardedRecord;
  return observations.flatMap((observe) => {
    let readsForgotten = false;
    const watched = { ...fields };
    for (const name of forgottenFields)
      Object.defineProperty(watched, name, {
        enumerable: true,
        get: () => ((readsForgotten = true), fields[name]),
      });

    const evaluator = new GuardedEvaluator(
      new GuardedRun(bdd, FIRST_LEVELS.choice),
      sources,
      instance.signatures.keepsCounts,
    );
    const result = catchError(UnsupportedOperation, () =>
      evaluator.call(observe, [new GuardedRecord(watched), lift(node.context)]),
    );
    return readsForgotten &&
      !(result instanceof UnsupportedOperation) &&
      !guesses.unfollowed.has(observe)
      ? [new StateSummary(observe)]
      : [];
  });
};

/**
 * Returns a state as the next call gets it. The checker stores it in between, which sorts the sets,
 * maps and fields that the step has built.
 * @param given the objects that the step got, and which are sorted already.
 */
export const asStored = (run: GuardedRun, value: Guarded, given: ReadonlySet<object>): Guarded =>
  run.merge(
    guardedCases(value).map(([guard, one]): GuardedCase<Guarded> => {
      if (one instanceof GuardedRecord && !given.has(one)) {
        const fields = Object.keys(one.fields).map((name) => [
          name,
          asStored(run, one.fieldOf(name), given),
        ]);
        return [
          guard,
          Object.assign(new GuardedRecord(Object.fromEntries(fields) as object), {
            isOrdered: false,
          }),
        ];
      }
      if (!(one instanceof GuardedList) || given.has(one)) return [guard, one];

      const isArray = one.kind === "array";
      const entries = one.entries.map(([has, { key, value: item, rank }]): GuardedEntry => [
        has,
        {
          key: asStored(run, key, given),
          value: asStored(run, item, given),
          rank: isArray ? rank : undefined,
        },
      ]);
      return [
        guard,
        one.certificate === null
          ? new GuardedList(one.kind, entries, isArray && one.isOrdered)
          : mixedCertificateOf(entries, one.certificate),
      ];
    }),
  );

/**
 * Records as failures the inputs for which a step contradicts `obsolete`, which a search rejects too:
 * a rule accepts an obsolete message, or a message stops being obsolete.
 */
export const followObsolete = (
  evaluator: GuardedEvaluator,
  { instance, node, layout }: CallSetting,
  step: { readonly received: MessageLayout | null; readonly after: Guarded; readonly isTaken: Bdd },
): void => {
  const { run } = evaluator;
  const { bdd } = run;
  const before = layout.state.encoding.value;
  const declared = { ...instance.model.obsolete, ...instance.bug?.obsolete }[node.role];
  const whereObsolete = ({ type, event }: MessageLayout, state: Guarded, guard: Bdd): Bdd => {
    const predicate = typeof declared === "function" ? declared : declared![type.tag];
    return bdd.and(
      guard,
      run.where(
        run.under(guard, () => evaluator.call(predicate, [state, event, lift(node.context)])),
      ),
    );
  };

  const { received, after, isTaken } = step;
  if (received?.type.obsolete)
    run.fail(
      "accept a message that is declared obsolete",
      bdd.and(isTaken, whereObsolete(received, before, ALWAYS)),
    );
  for (const message of layout.inFlight) {
    const wasObsolete = whereObsolete(message, before, bdd.and(isTaken, message.constraint));
    run.fail(
      `make an obsolete ${message.type.tag} matter again`,
      bdd.unless(wasObsolete, whereObsolete(message, after, wasObsolete)),
    );
  }
};
