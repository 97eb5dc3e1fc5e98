/** Creates and changes guarded records. */
import { areEqual } from "../../../base/collections.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { ALWAYS, NEVER } from "./bdd.ts";
import { fieldNamesIn } from "./equality.ts";
import type { GuardedRun } from "./run.ts";
import {
  type GuardedCase,
  guardedCases,
  type Guarded,
  GuardedRecord,
  isScalarValue,
  NOT_THERE,
} from "./values.ts";

/** Returns a record that the interpreted code may change. */
export const newRecord = (run: GuardedRun): GuardedRecord => {
  const record = new GuardedRecord({});
  record.creation = run.create();
  return record;
};

/** Sets a field for the inputs that satisfy `when`, except where the value is `NOT_THERE`. */
export const setField = (
  run: GuardedRun,
  record: GuardedRecord,
  key: Guarded,
  value: Guarded,
  when = ALWAYS,
): void => {
  const { bdd } = run;
  const isSet = bdd.and(
    when,
    run.where(value, (definite) => definite !== NOT_THERE),
  );
  for (const [is, one] of guardedCases(key)) {
    if (!run.isPossible(bdd.and(isSet, is))) continue;
    const name = fieldNameOf(one);
    const old = record.fieldOf(name);
    // A field that some inputs have already would come at different places.
    if (old !== NOT_THERE && run.where(old, (field) => field === NOT_THERE) !== NEVER)
      record.isOrdered = false;
    record.fields[name] = run.select(bdd.and(isSet, is), value, old);
  }
};

export const fieldNameOf = (key: Guarded): string =>
  !isScalarValue(key) || typeof key === "symbol" || key === "__proto__"
    ? giveUp("it names a field by a value that is no text or number")
    : String(key);

/** Copies the fields of a value into a record, as `{ ...source }` does. */
export const spreadInto = (
  run: GuardedRun,
  record: GuardedRecord,
  source: Guarded,
  except: readonly string[] = [],
  when = ALWAYS,
): GuardedRecord => {
  const cases = guardedCases(source).flatMap(([guard, one]): GuardedCase<GuardedRecord>[] => {
    if (guard !== ALWAYS && !run.isPossible(guard)) return [];
    if (one instanceof GuardedRecord) return [[guard, one]];
    if (isScalarValue(one) && typeof one !== "string") return [[guard, new GuardedRecord({})]];
    return giveUp("it spreads a value that is no record into a record");
  });

  const lists = cases.map(([, one]) => fieldNamesIn(one));
  const names = [...new Set(lists.flat())];
  const keepsOrder = (list: readonly string[]): boolean =>
    areEqual(
      list,
      names.filter((name) => list.includes(name)),
    );
  if (!lists.every(keepsOrder) || cases.some(([, one]) => !one.isOrdered)) record.isOrdered = false;

  for (const name of names.filter((key) => !except.includes(key)))
    setField(
      run,
      record,
      name,
      run.merge(cases.map(([guard, one]) => [guard, one.fieldOf(name)])),
      when,
    );
  return record;
};
