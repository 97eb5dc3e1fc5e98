/**
 * Evaluates the model's other functions of a state, before and after a step: observations, and the
 * predicates of `obsolete`.
 *
 * An observation that reads a forgotten field becomes a *summary*: a further kept part of the state,
 * as in predicate abstraction. A step is then possible only with forgotten values that fit it.
 */
import type { Observed } from "../../../../models/language/protocol.ts";
import { attempt, catchError, InvalidModel } from "../../../base/errors.ts";
import { giveUp, UnsupportedOperation } from "../../../model/functions/syntax/unsupported.ts";
import type { Node } from "../../../model/instance.ts";
import { guardedContext } from "../../../model/misspelt-reads.ts";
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
  NOT_THERE,
} from "../guarded/values.ts";
import { FIRST_LEVELS } from "./digits.ts";
import type { MessageLayout } from "./event-layout.ts";
import type { CallSetting } from "./rule-calls.ts";
import { GuessRevised, type Guesses } from "./state-layout.ts";

const MAX_SUMMARY_VALUES = 64;

/** Outside a rule, `contentsOf` always merges equal votes. */
export const evaluatorOutsideRules = (
  run: GuardedRun,
  { sources }: CallSetting,
): GuardedEvaluator => new GuardedEvaluator(run, sources, false);

const unknownField = (name: string) => ({
  enumerable: true,
  get: () => giveUp(`it reads ${name}, which changes without a rule`),
});

/** The context of an observation. Its further fields are there, so that a copy cannot hide a read. */
const observingContextOf = ({ context }: Node): Guarded =>
  new GuardedRecord(
    Object.defineProperties(guardedContext({ ...context, timely: false }), {
      up: unknownField("up"),
      inboxEmpty: unknownField("inboxEmpty"),
    }),
  );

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
    return this.#indices.getOrInsertComputed(seen.text, () => this.values.push(seen.value) - 1);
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
        run.under(guard, () => evaluator.call(this.observe, [state, observingContextOf(node)])),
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
  const { bdd, node, layout } = setting;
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

    const evaluator = evaluatorOutsideRules(new GuardedRun(bdd, FIRST_LEVELS.choice), setting);
    const result = catchError(UnsupportedOperation, () =>
      evaluator.call(observe, [new GuardedRecord(watched), observingContextOf(node)]),
    );
    return readsForgotten &&
      !(result instanceof UnsupportedOperation) &&
      !guesses.unfollowed.has(observe)
      ? [new StateSummary(observe)]
      : [];
  });
};

/**
 * Returns a state as the next call gets it. The checker stores it in between, which sorts its sets, maps
 * and fields by their schemas, and drops the fields that are undefined.
 * @param old what the same place had before the step. Elsewhere, its schema may give it another order.
 */
export const asStored = (run: GuardedRun, value: Guarded, old?: Guarded): Guarded => {
  const olds = guardedCases(old).map(([, one]) => one);
  // Several records belong to different members of a union, whose fields have different schemas.
  const [oldRecord, another] = olds.filter((oldValue) => oldValue instanceof GuardedRecord);
  const storedField = (record: GuardedRecord, name: string): Guarded => {
    const field = asStored(
      run,
      record.fieldOf(name),
      another ? undefined : oldRecord?.fieldOf(name),
    );
    return run.select(
      run.where(field, (definite) => definite === undefined),
      NOT_THERE,
      field,
    );
  };

  return run.merge(
    guardedCases(value).map(([guard, one]): GuardedCase<Guarded> => {
      if (olds.includes(one)) return [guard, one];
      if (one instanceof GuardedRecord) {
        const fields = Object.keys(one.fields).map((name) => [name, storedField(one, name)]);
        const record = new GuardedRecord(Object.fromEntries(fields) as object);
        return [guard, Object.assign(record, { isOrdered: false })];
      }
      // A certificate that is passed on keeps its schema, and so its order.
      if (!(one instanceof GuardedList) || typeof one.certificate?.source === "number")
        return [guard, one];

      const isArray = one.kind === "array";
      const entries = one.entries.map(([has, { key, value: item, rank }]): GuardedEntry => [
        has,
        {
          key: asStored(run, key),
          value: asStored(run, item),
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
};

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
