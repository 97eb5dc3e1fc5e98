/**
 * The changes that a lie can make to one field. They move, repeat and remove what the liar has seen,
 * and change numbers. None computes a text or a hash, so none can forge a correct node's signature.
 */
import { types } from "node:util";
import { openBranch } from "./message-parts.ts";

/** Protobuf's JSON writes a 64-bit integer as a text. */
export const isInteger = (value: unknown): value is number | bigint | string =>
  Number.isInteger(value) ||
  typeof value === "bigint" ||
  (typeof value === "string" && /^-?\d{1,20}$/.test(value));

export interface ChangedField {
  /** Undefined if the message lacks the field. */
  readonly value: unknown;
  /** Returns up to `count` other values that the liar has seen in such a field, the latest first. */
  readonly others: (count: number) => readonly unknown[];
}

/**
 * Returns the field's new value, or undefined to remove it. A change that does not apply returns the
 * old value.
 * @param position counts from 1: an element of the list, or one of the `others`.
 */
type Change = (field: ChangedField, position: number) => unknown;

/** A missing field counts as 0 if it has been an integer in another message. */
const ofInteger =
  (change: (old: bigint) => bigint): Change =>
  ({ value, others }) => {
    const sample = value ?? others(1)[0];
    if (!isInteger(sample)) return value;
    const changed = change(isInteger(value) ? BigInt(value) : 0n);
    if (typeof sample === "bigint") return changed;
    return typeof sample === "string" ? `${changed}` : Number(changed);
  };

export const listElementsOf = (value: unknown): readonly unknown[] => {
  const parts = openBranch(value)?.parts;
  return Array.isArray(parts) ? parts : [];
};

const ofList =
  (change: (elements: readonly unknown[], element: unknown) => readonly unknown[]): Change =>
  ({ value }, position) => {
    const elements = listElementsOf(value);
    if (position > elements.length) return value;
    return openBranch(value)!.close(change(elements, elements[position - 1]));
  };

const emptied = (value: unknown): unknown => {
  const branch = openBranch(value);
  if (branch !== null) return branch.close(Array.isArray(branch.parts) ? [] : {});
  if (types.isUint8Array(value)) return value.subarray(0, 0);
  return typeof value === "string" ? "" : value;
};

const retyped = (value: unknown): unknown => {
  if (value === undefined) return value;
  if (typeof value === "string") return isInteger(value) ? Number(value) : 1;
  if (typeof value === "object") return Array.isArray(value) ? {} : [];
  return `${value as number}`;
};

/** Replay tokens name these changes, so keep each as it is. */
export const CHANGES = {
  next: ofInteger((old) => old + 1n),
  previous: ofInteger((old) => old - 1n),
  ahead: ofInteger((old) => old + 10n),
  zero: ofInteger(() => 0n),
  negative: ofInteger(() => -1n),
  huge: ofInteger(() => BigInt(Number.MAX_SAFE_INTEGER)),
  flipped: ({ value }) => (typeof value === "boolean" ? !value : value),
  repeated: ofList((elements, element) => [...elements, element]),
  filled: ofList((elements, element) => elements.map(() => element)),
  seen: ({ value, others }, position) => others(position)[position - 1] ?? value,
  empty: ({ value }) => emptied(value),
  missing: () => undefined,
  null: () => null,
  retyped: ({ value }) => retyped(value),
} satisfies Record<string, Change>;

export type ChangeName = keyof typeof CHANGES;
