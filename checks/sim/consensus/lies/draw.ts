/** Draws the edits of a random lie. */
import type { Random } from "../../../base/random.ts";
import { type ChangedField, type ChangeName, listElementsOf, isInteger } from "./changes.ts";
import type { LiarKnowledge } from "./knowledge.ts";
import { changedFieldOf, type FieldEdit } from "./lie.ts";
import { type FieldPath, nameAt, openBranch, partAt } from "./message-parts.ts";

/** The probability of going on from a branch to one of its parts. */
const DESCENT = 0.6;
/** The probability of taking a field that the record lacks, although similar records have had it. */
const ABSENT = 0.15;
/** The share of lies that also edit a value wherever it occurs, so that a certificate may fit it. */
const SECOND_EDIT = 0.3;
/** A lie takes one of this many other values of a field. */
const MAX_OTHERS = 8;

/** A change that is listed twice is twice as likely. Malformed fields are easily rejected, and so rarer. */
const MALFORMED = ["missing", "missing", "null", "retyped", "empty"] as const;
const PLAUSIBLE = {
  integer: ["next", "next", "previous", "previous", "seen", "ahead", "zero", "negative", "huge"],
  flag: ["flipped"],
  list: ["repeated", "filled", "empty", "seen"],
  other: ["seen"],
} as const satisfies Record<string, readonly ChangeName[]>;
const MALFORMED_SHARE = 0.35;

/** Returns no edit if the message has no fields. */
export const drawEdits = (
  random: Random,
  message: unknown,
  knowledge: LiarKnowledge,
): readonly FieldEdit[] => {
  const first = drawEdit(random, message, knowledge, random.next() < MALFORMED_SHARE);
  if (first === null) return [];
  if (random.next() >= SECOND_EDIT) return [first];
  const second = { ...drawEdit(random, message, knowledge, false)!, isEverywhere: true };
  return second.path.join() === first.path.join() ? [second] : [first, second];
};

const drawEdit = (
  random: Random,
  message: unknown,
  knowledge: LiarKnowledge,
  isMalformed: boolean,
): FieldEdit | null => {
  const drawn = drawField(random, message, knowledge);
  if (drawn.path.length === 0) return null;

  const field = changedFieldOf(drawn, knowledge);
  const change = random.pick<ChangeName>(isMalformed ? MALFORMED : PLAUSIBLE[typeOf(field)]);
  const position = 1 + Math.floor(random.next() ** 2 * positionsOf(change, field));
  return { path: drawn.path, change, position, isEverywhere: random.next() < 0.5 };
};

const typeOf = ({ value, others }: ChangedField): keyof typeof PLAUSIBLE => {
  if (isInteger(value ?? others(1)[0])) return "integer";
  if (typeof value === "boolean") return "flag";
  return listElementsOf(value).length > 0 ? "list" : "other";
};

const positionsOf = (change: ChangeName, { value, others }: ChangedField): number => {
  if (change === "seen") return others(MAX_OTHERS).length;
  return change === "repeated" || change === "filled" ? listElementsOf(value).length : 0;
};

/** Walks down from the top of a message, so that the fields of a large certificate do not crowd out the rest. */
const drawField = (random: Random, message: unknown, knowledge: LiarKnowledge) => {
  let field = { name: "", value: message, path: [] as FieldPath };
  do {
    const parts = openBranch(field.value)?.parts;
    if (parts === undefined) break;

    const mayBeAbsent = !Array.isArray(parts) && random.next() < ABSENT;
    const key = random.pick(
      mayBeAbsent ? [...knowledge.childrenOf(field.name)] : Object.keys(parts),
    );
    if (key === undefined) break;
    const name = nameAt(field.name, parts, key);
    field = { name, value: partAt(parts, key), path: [...field.path, key] };
  } while (random.next() < DESCENT);
  return field;
};
