/** Records for which inputs each expression has had each of its values, so that trials can aim at them. */
import { getOrCreate } from "../../../base/collections.ts";
import { fmix32 } from "../../../base/random.ts";
import type { SyntaxNode } from "../../../model/functions/syntax/tree.ts";
import type { Bdd } from "./bdd.ts";
import { type Guarded, guardedCases } from "./values.ts";

/** Guards that together select some inputs. Their conjunction is never built, since it may be large. */
export type TrialTarget = readonly Bdd[];

interface Evaluation {
  /** The path conditions of the callers, and of the expression within its function. */
  readonly outer: Bdd;
  readonly path: Bdd;
  readonly value: Guarded;
}

/** An expression in a loop or a helper keeps a reservoir sample of this many evaluations. */
const MAX_EVALUATIONS = 8;

export class ValueLog {
  readonly #samples = new Map<SyntaxNode, { count: number; readonly kept: Evaluation[] }>();

  add(node: SyntaxNode, outer: Bdd, path: Bdd, value: Guarded): void {
    const sample =
      this.#samples.get(node) ?? getOrCreate(this.#samples, node, () => ({ count: 0, kept: [] }));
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
