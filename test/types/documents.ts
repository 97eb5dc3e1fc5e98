/**
 * Compile-time check that the reports whose types are declared beside their analyses match, field by
 * field, the schemas of their JSON. The types of all other reports are derived. Nothing is run.
 */
import type { ComparedProtocol } from "../../checks/analyses/compare/compare.ts";
import type { PartitionedElection } from "../../checks/analyses/compare/split-brain.ts";
import type {
  CompareDocument,
  SplitBrainDocument,
} from "../../checks/reports/documents/compare-document.ts";
import type { CheckReport, Json } from "../../checks/results/report.ts";

/** Exact type equality: the two generic function types match only if A and B are identical. */
type Same<A, B> =
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters
  (<T>() => T extends Plain<A> ? 1 : 2) extends <T>() => T extends Plain<B> ? 1 : 2 ? true : false;

/** Recursively flattens intersections into plain records, stopping at the recursive `Json` type. */
type Plain<T> = [Json] extends [T]
  ? Json
  : T extends object
    ? { [Key in keyof T]: Plain<T[Key]> }
    : T;

export const compared: {
  readonly splitBrain: Same<
    PartitionedElection,
    (typeof SplitBrainDocument.Type)["elections"][number]
  >;
  readonly compare: Same<ComparedProtocol, (typeof CompareDocument.Type)["protocols"][number]>;
  /** Negative control: even one extra optional field counts as a difference. */
  readonly control: Same<CheckReport, CheckReport & { readonly more?: string }>;
} = {
  splitBrain: true,
  compare: true,
  control: false,
};
