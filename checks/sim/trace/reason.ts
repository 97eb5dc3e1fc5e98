/** Says what violates a property, where its name alone does not. */
import type { CheckHistoryResult } from "../../histories/linearizability/history.ts";
import type { Run } from "../kernel/run.ts";

export const reasonOf = (
  { uncaught }: Run,
  _property: string | null,
  _history: CheckHistoryResult | null,
): string | null =>
  uncaught === null ? null : `${uncaught.host} throws ${String(uncaught.error)}`;
