/**
 * The notes below a step's symbol, which say what the step changes in its nodes. They are not limited
 * to the fields that the property observes, since the cause often lies in another: a forgotten vote.
 */
import { isRecord } from "../../../base/values.ts";
import { isWitnessKind } from "../../../model/kinds.ts";
import { print } from "../../../model/schema/print.ts";
import { isList, sameJson } from "../../../model/schema/to-json.ts";
import { printShort } from "../../../model/schema/truncate.ts";
import { type ValueDifference, valueDifferences } from "../../../reports/trace/differences.ts";
import type { TraceView } from "../../../reports/trace/page-data.ts";
import { isFaultAction } from "../../../results/faults.ts";
import { isExcerptStep } from "../../../results/narrowing.ts";
import type { ArrayKinds, Json } from "../../../results/trace.ts";
import { changedBy, statesAlong } from "../../../semantics/explanation/step-effects.ts";

export interface StateNote {
  readonly node: string;
  /** Changed fields are `faulty` in a fault, and otherwise `observed` if the property reads them. */
  readonly kind: "observed" | "faulty" | "plain" | "witness";
  /** A text for each field, such as `votedFor: server1`. */
  readonly texts: readonly string[];
}

/** The most fields in one note. The step's panel has all changes. */
const MAX_FIELDS = 5;
/** Of a value with more characters than this, a note shows only the part that changes. */
const MAX_VALUE = 60;

/** Returns the notes of each step. */
export const stateNotesOf = (view: TraceView): readonly (readonly StateNote[])[] => {
  const { trace, finalValues = [] } = view;
  const states = statesAlong(trace);

  return trace.steps.map((step, index) =>
    changedBy(step).flatMap(({ node, state }) => {
      const before = isExcerptStep(step) ? step.before : states[index]![node];
      if (!isRecord(before) || !isRecord(state)) return [];

      const kinds = trace.arrays?.[node] ?? {};
      const observed = finalValues.find((value) => value.node === node)?.fields ?? [];
      const isFault = isFaultAction(step.action);
      const textsByKind = new Map<StateNote["kind"], string[]>();
      const changes = changedFields(before, state, kinds);
      // A restart preserves the durable fields, so only the `Restart` rule can have changed one.
      const hasRestartRule = step.action === "restart" && step.rule !== null && !step.interrupted;
      const durable = hasRestartRule ? (view.durable?.[node] ?? []) : [];
      for (const change of changes.filter(({ name }) => !durable.includes(name))) {
        const isObserved = observed.some(({ name }) => name === change.name);
        const kind = isFault ? "faulty" : isObserved ? "observed" : "plain";
        // A tally of counted votes holds only the node's own vote, which the quorum's label names.
        const isTally = view.tallies?.some(
          (tally) => tally.node === node && tally.field === change.name,
        );
        if (isTally && kind === "plain") continue;
        const texts = textsByKind.getOrInsertComputed(kind, (): string[] => []);
        // A long note is cut at its end, which must not hide a field that the property reads.
        texts.splice(
          isFault && isObserved ? 0 : texts.length,
          0,
          fieldText(change, kinds, isFault),
        );
      }

      const notes = [...textsByKind].map(([kind, texts]) => ({
        node,
        kind,
        texts: abridge(texts),
      }));
      const texts = recoveryTexts(changes, state, durable, kinds);
      return texts.length === 0 ? notes : [...notes, { node, kind: "faulty" as const, texts }];
    }),
  );
};

/**
 * Names the witnesses that a step meets for the first time, such as that Paxos chooses a value. A
 * counterexample has no such notes, since they would read as successes.
 */
export const witnessNotesAt = (
  { trace, isBad }: TraceView,
  number: number,
): readonly StateNote[] => {
  if (isBad) return [];
  const node = trace.steps[number - 1]?.node;
  const texts = (trace.why?.truths ?? [])
    .filter(({ kind, holds }) => isWitnessKind(kind) && holds.indexOf(true) === number)
    .map(({ property }) => `meets ${property}`);
  return node && texts.length > 0 ? [{ node, kind: "witness", texts: abridge(texts) }] : [];
};

interface FieldChange {
  readonly name: string;
  readonly before: Json;
  readonly after: Json;
}

type Fields = Readonly<Record<string, Json>>;

/** Sets and maps come last, since they mostly tally the messages that the arrows show anyway. */
const changedFields = (before: Fields, after: Fields, kinds: ArrayKinds): FieldChange[] => {
  const rankOf = (change: FieldChange): number =>
    Number(isList(change.after) && kinds[change.name] !== "list");
  return Object.keys({ ...before, ...after })
    .map((name) => ({ name, before: before[name] ?? null, after: after[name] ?? null }))
    .filter((change) => !sameJson(change.before, change.after))
    .toSorted((a, b) => rankOf(a) - rankOf(b));
};

/** Lists the durable fields that a `Restart` rule changes, and the others, which it may have read. */
const recoveryTexts = (
  changes: readonly FieldChange[],
  state: Fields,
  durable: readonly string[],
  kinds: ArrayKinds,
): readonly string[] => {
  const written = changes.filter(({ name }) => durable.includes(name));
  if (written.length === 0) return [];

  const kept = durable.filter(
    (field) => field in state && !written.some(({ name }) => name === field),
  );
  return [
    "its Restart rule sets",
    ...abridge([
      ...written.map((change) => fieldText(change, kinds, true)),
      ...kept.map((field) => `and keeps ${field}: ${valueText(state[field])}`),
    ]),
  ];
};

/** Prints a field's new value. After a fault, the old value precedes it, to show what was lost. */
const fieldText = (change: FieldChange, kinds: ArrayKinds, isFault: boolean): string => {
  const { name, before, after } = change;
  const values = (isFault ? [before, after] : [after]).map((value) =>
    print(kinds[name] === "map" && isList(value) ? new Map(value as [Json, Json][]) : value),
  );
  if (values.every(({ length }) => length <= MAX_VALUE)) return `${name}: ${values.join(" → ")}`;

  const differences = valueDifferences({ [name]: before }, { [name]: after }, kinds);
  return abridge(differences.map((part) => partText(part, isFault))).join(", ");
};

const partText = (part: ValueDifference, isFault: boolean): string => {
  const { path, before, after, added, removed } = part;
  const members = [
    ...added.map((member) => `+ ${valueText(member)}`),
    ...removed.map((member) => `− ${valueText(member)}`),
  ];
  const values = (isFault ? [before, after] : [after]).map(valueText);
  return `${path}: ${abridge(members).join(", ") || values.join(" → ")}`;
};

const valueText = (value: Json | undefined): string =>
  value === undefined ? "nothing" : printShort(value, MAX_VALUE);

const abridge = (texts: readonly string[]): readonly string[] =>
  texts.length <= MAX_FIELDS + 1
    ? texts
    : [...texts.slice(0, MAX_FIELDS), `… ${texts.length - MAX_FIELDS} more`];
