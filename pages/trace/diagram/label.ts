/** Short labels for the message arrows of a space-time diagram. */
import type { Flight } from "../../../checks/semantics/explanation/flight.ts";
import { isRecord } from "../../../checks/base/records.ts";
import { print } from "../../../checks/model/schema/print.ts";

const MAX_LENGTH = 26;

/** The tag and the scalar fields of a message: `Report attack`. */
export const labelOf = ({ tag, payload, fate }: Flight): string => {
  if (fate === "silence") return "silence";
  const fields = isRecord(payload) ? Object.values(payload) : [];
  const single = fields.filter((value) => value === null || typeof value !== "object");
  const text = [tag, ...single.map(print)].join(" ");
  return text.length <= MAX_LENGTH ? text : `${text.slice(0, MAX_LENGTH - 1)}…`;
};
