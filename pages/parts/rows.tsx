/** Texts beside their labels. A text without a label continues the one above. */
import type { Row } from "../../checks/reports/harness/run-summary.ts";

export const Rows = ({ rows }: { readonly rows: readonly Row[] }) => (
  <dl>
    {rows.map(([label, text]) => (
      <>
        {label !== "" && <dt class="faint">{label}</dt>}
        <dd>{text}</dd>
      </>
    ))}
  </dl>
);
