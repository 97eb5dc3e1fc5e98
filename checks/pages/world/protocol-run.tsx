/** Draws a run in its protocol's terms: the timeline of marks and faults, and the nodes at its end. */
import type { ClusterTable, TimelineRow } from "../../reports/world/page-data.ts";
import { StepLink } from "./step-link.tsx";

export const MarkTimeline = ({ rows }: { readonly rows: readonly TimelineRow[] }) => (
  <section class="interleaving marked" aria-label="the timeline">
    <ol>
      {rows.map(({ step, time, kind, text }) => (
        <li class="happening">
          <StepLink step={step} time={time} />
          <div data-fault={kind === "fault"} data-kind={kind}>
            <code>{text}</code>
          </div>
        </li>
      ))}
    </ol>
  </section>
);

export const FinalNodes = ({ heads, rows }: ClusterTable) => (
  <section class="final-nodes" aria-label="the nodes at the end" tabIndex={0}>
    <table>
      <thead>
        <tr>
          {["at the end", ...heads].map((head) => (
            <th scope="col">{head}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ label, cells, isDivergent }) => (
          <tr data-divergent={isDivergent}>
            <th scope="row">{isDivergent ? `≠ ${label}` : label}</th>
            {cells.map((cell) => (
              <td>{cell}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  </section>
);
