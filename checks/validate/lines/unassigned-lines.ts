/**
 * Finds the lines that a mapping's `node` has skipped by accident, as when it looks up a host that
 * its table lacks. Such a line gets undefined instead of null, and has all the fields that the nodes'
 * lines have in common. A line of another logger lacks some of them.
 */
import { orNull } from "../../base/values.ts";
import { isPlainObject } from "../../model/schema/shape.ts";
import type { ParsedLine } from "../../results/log.ts";
import { embeddedIn, objectsOf } from "../input/embedded.ts";
import { callMapping, type LogSetup } from "./setup.ts";

/** Some lines of the logs: their number, and the `file:line` of the first. */
export interface LineTally {
  readonly first: string;
  count: number;
}

/** The number of different sets of field names that are remembered, which bounds the memory. */
const MAX_FORMS = 1_000;

export class UnassignedLines {
  readonly #mapping: LogSetup["mapping"];
  /** The fields that all lines of nodes have; undefined before the first such line. */
  #common: readonly string[] | undefined;
  /** The skipped lines, by the names of their fields. */
  readonly #forms = new Map<string, LineTally & { readonly names: readonly string[] }>();

  constructor({ mapping }: LogSetup) {
    this.#mapping = mapping;
  }

  seeAssigned(value: unknown): void {
    if (this.#mapping.node === undefined || !isPlainObject(value)) return;
    this.#common = (this.#common ?? Object.keys(value)).filter((name) => name in value);
  }

  seeSkipped(file: string, line: ParsedLine): void {
    if (this.#mapping.node === undefined) return;
    const names = [...objectsOf(line), ...embeddedIn(line, false).objects]
      .filter(isPlainObject)
      .filter(
        (object) => orNull(() => callMapping("node", () => this.#mapping.node!(object))) !== null,
      )
      .flatMap((object) => Object.keys(object));
    const form = names.join();
    if (this.#forms.size >= MAX_FORMS && !this.#forms.has(form)) return;
    const create = () => ({ names, first: `${file}:${line.number}`, count: 0 });
    this.#forms.getOrInsertComputed(form, create).count++;
  }

  /** The skipped lines that look like those of the nodes; null if there are none. */
  get tally(): LineTally | null {
    const common = this.#common ?? [];
    const alike = [...this.#forms.values()].filter(
      ({ names }) => common.length > 0 && common.every((name) => names.includes(name)),
    );
    const count = alike.reduce((sum, form) => sum + form.count, 0);
    return count === 0 ? null : { first: alike[0]!.first, count };
  }
}
