/**
 * Prepares an isolation anomaly, usually a cycle of dependencies between transactions, for the
 * terminal and for HTML. Long cycles and long transactions are shortened.
 */
import { counted } from "../../base/text.ts";
import type { Anomaly, Dependency } from "../../results/transactions-report.ts";
import { sanitizeDeep } from "../render/sanitize-report.ts";
import { firstFew } from "../render/terminal.ts";

export interface TransactionView {
  /** The label by which explanations refer to the transaction: `T1`, `T2` and so on. */
  readonly name: string;
  readonly operation: number;
  readonly steps: readonly string[];
}

/** A transaction in a dependency cycle, with its edge to the next transaction. */
export interface CycleLink extends TransactionView {
  readonly edge: Dependency & { readonly why: string };
  /** A note on the transactions that a shortened cycle omits at this point; usually null. */
  readonly gap: string | null;
}

export interface AnomalyView extends Pick<Anomaly, "name" | "title"> {
  /** The transactions of the dependency cycle, in order; empty if the anomaly is not a cycle. */
  readonly cycle: readonly CycleLink[];
  /** The transactions that are involved in the anomaly, but are not part of its cycle. */
  readonly others: readonly TransactionView[];
  /** The sentences of the explanation that are not about an edge of the cycle. */
  readonly why: readonly string[];
}

/** A cycle of more than `MAX_LINKS` transactions shows the first `HEAD` and the last `TAIL`. */
const MAX_LINKS = 10;
const HEAD = 4;
const TAIL = 2;
const MAX_STEPS = 10;

export const anomalyViewOf = (anomaly: Anomaly): AnomalyView => {
  const { name, title, transactions, why, cycle: edges = [] } = anomaly;
  const hidden = edges.length > MAX_LINKS ? edges.length - HEAD - TAIL : 0;
  const viewAt = (index: number): TransactionView => {
    const { operation, steps } = transactions[index]!;
    return { name: `T${index + 1}`, operation, steps: shortenSteps(steps) };
  };

  const gap = `${counted(hidden, "more transaction")}, T${HEAD + 1} to T${HEAD + hidden}`;
  const cycle = edges.flatMap((edge, index) =>
    index >= HEAD && index < HEAD + hidden
      ? []
      : {
          ...viewAt(index),
          edge: { ...edge, why: why[index]! },
          gap: hidden && index === HEAD - 1 ? gap : null,
        },
  );

  const mentioned = new Set(cycle.flatMap(({ edge }) => edge.evidence ?? []));
  const others = transactions.flatMap((_, index) =>
    index >= edges.length && (hidden === 0 || mentioned.has(index)) ? viewAt(index) : [],
  );
  return sanitizeDeep({ name, title, cycle, others, why: why.slice(edges.length) });
};

const shortenSteps = (steps: readonly string[]): readonly string[] =>
  steps.length <= MAX_STEPS
    ? steps
    : firstFew(steps, MAX_STEPS - 2, (more) => `and ${counted(more, "more step")}`);
