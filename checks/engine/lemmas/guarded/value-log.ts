/** Records for which inputs each expression has had each of its values, so that trials can aim at them. */
import { areEqual } from "../../../base/collections.ts";
import { fmix32 } from "../../../base/random.ts";
import type { SyntaxNode } from "../../../model/functions/syntax/tree.ts";
import type { Bdd } from "./bdd.ts";
import { type Guarded, guardedCases, isScalarValue } from "./values.ts";

/** Guards that together select some inputs. Their conjunction is never built, since it may be large. */
export type TrialTarget = readonly Bdd[];

interface Evaluation {
  /** The path conditions of the callers, and of the expression within its function. */
  readonly outer: Bdd;
  readonly path: Bdd;
  readonly value: Guarded;
}

/** A call of one of the model's functions, whose arguments are no objects. */
export interface HelperCall extends Pick<Evaluation, "outer" | "path"> {
  readonly callee: Function;
  readonly given: readonly Guarded[];
  readonly result: Guarded;
}

/** The most calls of one helper that are kept. */
const MAX_HELPER_CALLS = 64;
/** An expression in a loop or a helper keeps a reservoir sample of this many evaluations. */
const MAX_EVALUATIONS = 8;

export class ValueLog {
  readonly #samples = new Map<SyntaxNode, { count: number; readonly kept: Evaluation[] }>();
  readonly #calls = new Map<Function, HelperCall[]>();

  get helperCalls(): readonly HelperCall[] {
    return [...this.#calls.values()].flat();
  }

  /** Keeps a call if Node can repeat it, which needs arguments without an identity. */
  addCall(call: HelperCall): void {
    const isScalar = (argument: Guarded): boolean =>
      guardedCases(argument).every(
        ([, value]) => isScalarValue(value) && typeof value !== "symbol",
      );
    if (!call.given.every(isScalar)) return;

    const known = this.#calls.getOrInsertComputed(call.callee, () => []);
    const isNew = known.every(({ given }) => !areEqual(given, call.given));
    if (isNew && known.length < MAX_HELPER_CALLS) known.push(call);
  }

  add(node: SyntaxNode, outer: Bdd, path: Bdd, value: Guarded): void {
    const sample =
      this.#samples.get(node) ??
      this.#samples.getOrInsertComputed(node, () => ({ count: 0, kept: [] }));
    const count = ++sample.count;
    const at = count <= MAX_EVALUATIONS ? count - 1 : fmix32(count) % count;
    if (at < MAX_EVALUATIONS) sample.kept[at] = { outer, path, value };
  }

  /** For each expression, a target for each value that it has had. */
  targets(): readonly (readonly TrialTarget[])[] {
    return Array.from(this.#samples.values(), ({ kept }) =>
      kept.flatMap(({ outer, path, value }) =>
        guardedCases(value).map(([guard]) => [outer, path, guard]),
      ),
    );
  }
}
