/**
 * Maps EDN values to JSON, so that unequal values stay unequal.
 *
 * A literal that JSON lacks becomes the JSON value that looks like it: `:a` becomes `"a"`, `1.0`
 * becomes `1`, and a set becomes a sorted list. If the history also has that value itself, the
 * literal keeps its own spelling: `":a"`, `"1.0"`, `{"#set": [...]}`. Finding those takes a survey,
 * an extra pass that is made only after a sign that it may be needed.
 */
import { isCompound } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import { sortedJson } from "../linearizability/values.ts";
import { Reread } from "./event.ts";

type Scalar = string | number;

/** Longer strings are not remembered, so a longer literal always keeps its spelling. */
const LONGEST = 100;

export class Spellings {
  /** Whether this pass only collects the values that JSON has, for the next one. */
  isSurveying = false;
  /** Whether sets and lists are the same, as in the reads of a set that grows by `add`. */
  areSetsLists = false;
  #wasSurveyed = false;
  #hasSets = false;
  /** What in the current record calls for a survey. */
  #sign: "scalar" | "set" | null = null;
  /** The JSON scalars in use, and whether each stands for a literal. */
  readonly #taken = new Map<Scalar, boolean>();
  readonly #ofLiteral = new Map<string, Scalar>();
  readonly #lists = new Set<string>();
  readonly #keys = new Map<Json, string>();
  readonly #takenKeys = new Set<string>();

  /** Notes a value that stands for itself. Numbers need to be noted only in a survey. */
  plain(value: Scalar): void {
    if (typeof value === "string" && value.length > LONGEST) return;
    const isLiteral = this.#taken.get(value);
    if (isLiteral === undefined) this.#taken.set(value, false);
    else if (isLiteral) this.#sign ??= "scalar";
  }

  /** @param text the literal in EDN, the same for equal ones. */
  literal(text: string, lookalike: Scalar): Scalar {
    if (this.isSurveying) return lookalike;
    const known = this.#ofLiteral.get(text);
    if (known !== undefined) return known;
    if (typeof lookalike === "number" && !this.#wasSurveyed) {
      this.#sign ??= "scalar";
      return lookalike;
    }
    let value = this.#taken.has(lookalike) || text.length > LONGEST ? text : lookalike;
    while (this.#taken.has(value)) value = `${value}'`;
    this.#taken.set(value, true);
    this.#ofLiteral.set(text, value);
    return value;
  }

  /** A value as a key, which is a string. Of two with the same text, the later is marked. */
  keyOf(value: Json): string {
    const identity = isCompound(value) ? `\0${sortedJson(value)}` : value;
    let key = this.#keys.get(identity);
    if (key !== undefined) return key;
    key = typeof value === "string" ? value : sortedJson(value);
    if (this.#takenKeys.has(key)) key = sortedJson(value);
    while (this.#takenKeys.has(key)) key += "'";
    this.#keys.set(identity, key);
    this.#takenKeys.add(key);
    return key;
  }

  /** Notes a list in a survey. */
  list(items: readonly Json[]): void {
    if (this.#hasSets && !this.areSetsLists) this.#lists.add(sortedJson(items));
  }

  set(items: readonly Json[]): Json {
    const sorted = items.every((item) => typeof item === "number")
      ? items.toSorted((one, other) => one - other)
      : items
          .map((item) => ({ item, text: sortedJson(item) }))
          .toSorted((one, other) => (one.text < other.text ? -1 : 1))
          .map(({ item }) => item);
    if (this.areSetsLists) return sorted;
    if (!this.#hasSets) this.#sign = "set";
    return !this.isSurveying && this.#lists.has(sortedJson(sorted)) ? { "#set": sorted } : sorted;
  }

  /**
   * @param isChecked whether the record's values matter.
   * @throws Reread if they call for a survey
   */
  endRecord(isChecked: boolean): void {
    const sign = this.#sign;
    this.#sign = null;
    if (sign === null || (!isChecked && sign === "set")) return;
    this.#hasSets ||= sign === "set";
    this.isSurveying = true;
    this.#taken.clear();
    this.#ofLiteral.clear();
    throw new Reread();
  }

  endSurvey(): void {
    this.isSurveying = false;
    this.#wasSurveyed = true;
  }
}
