/**
 * Each document is described twice: by the type that programs use, with its comments, and by the
 * schema that files are read with. Here the compiler compares the two, field by field. Nothing is
 * run.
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
import type { BoundsReport } from "../../checks/results/bounds-report.ts";
import type { CheckAllReport } from "../../checks/results/check-all-report.ts";
import type { ConformResult } from "../../checks/results/conform-report.ts";
import type { CheckReport, Json } from "../../checks/results/report.ts";
import type { ScenesReport } from "../../checks/results/scenes-report.ts";
import type { SimulateReport } from "../../checks/results/simulate-report.ts";
import type { WitnessReport } from "../../checks/results/witness-report.ts";
import type { TransactionsReport } from "../../checks/histories/transactions/judge.ts";
import type { ComparedProtocol } from "../../checks/analyses/compare/compare.ts";
import type { DividedElection } from "../../checks/analyses/compare/split-brain.ts";

/** Two such functions have one type only where A and B are equal to the last field. */
type Same<A, B> =
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters
  (<T>() => T extends Plain<A> ? 1 : 2) extends <T>() => T extends Plain<B> ? 1 : 2 ? true : false;

/** One record, whether it was written as one or put together. Values of models have no end. */
type Plain<T> = [Json] extends [T]
  ? Json
  : T extends object
    ? { [Key in keyof T]: Plain<T[Key]> }
    : T;

/** Fields that a file has beside the report in it. */
type OfFiles = "$schema" | "module";

export const compared: {
  readonly check: Same<Omit<CheckReport, OfFiles>, Omit<typeof CheckDocument.Type, OfFiles>>;
  readonly witness: Same<WitnessReport, Omit<typeof WitnessDocument.Type, OfFiles>>;
  readonly all: Same<CheckAllReport, typeof AllDocument.Type>;
  readonly bounds: Same<BoundsReport, Omit<typeof BoundsDocument.Type, OfFiles>>;
  readonly scenes: Same<ScenesReport, Omit<typeof ScenesDocument.Type, OfFiles>>;
  readonly conform: Same<ConformResult, (typeof ConformDocument.Type)["results"][number]>;
  readonly simulate: Same<SimulateReport, Omit<typeof SimulateDocument.Type, OfFiles>>;
  readonly splitBrain: Same<DividedElection, (typeof SplitBrainDocument.Type)["elections"][number]>;
  readonly transactions: Same<
    TransactionsReport,
    Omit<(typeof TransactionsDocument.Type)["histories"][number], "file">
  >;
  readonly compare: Same<ComparedProtocol, (typeof CompareDocument.Type)["protocols"][number]>;
  /** One field more, even one that may be absent, is a difference. */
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
  control: false,
};
