/** Schemas of the JSON documents of `linearize`, `transactions` and `test`. */
import { Schema as S } from "../../../models/language/schema.ts";
import { optional, Texts } from "../../results/fields.ts";
import { historyReportFields } from "../../results/linearize-report.ts";
import { testReportFields } from "../../results/test-report.ts";
import { transactionsReportFields } from "../../results/transactions-report.ts";
import { documentOf, ValidateDocument } from "./documents.ts";

/** JSON output of `linearize`, and the file that its `--out` writes. */
export const LinearizeDocument = documentOf({
  version: S.Literal(1),
  histories: S.Array(S.Struct(historyReportFields)),
  unreadable: optional(
    Texts,
    "Files that could not be read, if there are any. The reasons go to standard error.",
  ),
});

/** JSON output of `transactions`. */
export const TransactionsDocument = documentOf({
  version: S.Literal(1),
  histories: S.Array(S.Struct({ file: S.String, ...transactionsReportFields })),
  unreadable: optional(Texts, "The files that are no valid history."),
});

/** JSON output of `test`, and the report in the folder of a run. */
export const TestDocument = documentOf({
  ...testReportFields,
  validation: optional(
    ValidateDocument,
    "With --model: the result as `validate` gives it for the logs of the nodes.",
  ),
});
