/**
 * Compile-time check that each JSON report's public TypeScript type matches, field by field, the
 * schema that parses its files. Nothing is run.
 */
import type { BoundsDocument } from "../../checks/reports/documents/bounds-document.ts";
import type { AllDocument } from "../../checks/reports/documents/all-document.ts";
import type { ConformDocument } from "../../checks/reports/documents/conform-document.ts";
import type {
  CheckDocument,
  ScenesDocument,
  WitnessDocument,
} from "../../checks/reports/documents/documents.ts";
import type { SimulateDocument } from "../../checks/reports/documents/simulate-document.ts";
import type { CompareDocument } from "../../checks/reports/documents/compare-document.ts";
import type { SplitBrainDocument } from "../../checks/reports/documents/split-brain-document.ts";
import type { TransactionsDocument } from "../../checks/reports/documents/transactions-document.ts";
import type { ValidateDocument } from "../../checks/reports/documents/validate-document.ts";
import type { ValidateReport } from "../../checks/results/validate-report.ts";
import type { BoundsReport } from "../../checks/results/bounds-report.ts";
import type { CheckAllReport } from "../../checks/results/check-all-report.ts";
import type { ConformResult } from "../../checks/results/conform-report.ts";
import type { CheckReport, Json } from "../../checks/results/report.ts";
import type { ScenesReport } from "../../checks/results/scenes-report.ts";
import type { SimulateReport } from "../../checks/results/simulate-report.ts";
import type { WitnessReport } from "../../checks/results/witness-report.ts";
import type { TransactionsReport } from "../../checks/histories/transactions/check-transactions.ts";
import type { ComparedProtocol } from "../../checks/analyses/compare/compare.ts";
import type { PartitionedElection } from "../../checks/analyses/compare/split-brain.ts";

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

/** Fields that are added to a report by the command line. */
type OfFiles = "$schema" | "module" | "conclusion";

export const compared: {
  readonly check: Same<Omit<CheckReport, OfFiles>, Omit<typeof CheckDocument.Type, OfFiles>>;
  readonly witness: Same<WitnessReport, Omit<typeof WitnessDocument.Type, OfFiles>>;
  readonly all: Same<CheckAllReport, Omit<typeof AllDocument.Type, OfFiles>>;
  readonly bounds: Same<BoundsReport, Omit<typeof BoundsDocument.Type, OfFiles>>;
  readonly scenes: Same<ScenesReport, Omit<typeof ScenesDocument.Type, OfFiles>>;
  readonly conform: Same<ConformResult, (typeof ConformDocument.Type)["results"][number]>;
  readonly simulate: Same<SimulateReport, Omit<typeof SimulateDocument.Type, OfFiles>>;
  readonly splitBrain: Same<
    PartitionedElection,
    (typeof SplitBrainDocument.Type)["elections"][number]
  >;
  readonly transactions: Same<
    TransactionsReport,
    Omit<(typeof TransactionsDocument.Type)["histories"][number], "file">
  >;
  readonly compare: Same<ComparedProtocol, (typeof CompareDocument.Type)["protocols"][number]>;
  readonly validate: Same<ValidateReport, Omit<typeof ValidateDocument.Type, OfFiles>>;
  /** Negative control: even one extra optional field counts as a difference. */
  readonly control: Same<CheckReport, CheckReport & { readonly more?: string }>;
} = {
  check: true,
  witness: true,
  all: true,
  bounds: true,
  scenes: true,
  conform: true,
  simulate: true,
  splitBrain: true,
  transactions: true,
  compare: true,
  validate: true,
  control: false,
};
