/** The page of one or more traces: counterexamples, witnesses or samples. */
import { useState } from "preact/hooks";
import type { TracePage as Page } from "../../reports/trace/page-data.ts";
import { StateDiagramList } from "../diagram/diagram-list.tsx";
import { Head } from "../parts/head.tsx";
import { Player } from "./player.tsx";
import { TraceSummary } from "./trace-summary.tsx";

export const TracePage = ({ page }: { readonly page: Page }) => {
  const { title, bounds, traces, excerpts } = page;
  const [shown, show] = useState(0);
  const view = traces[shown] ?? traces[0];

  return (
    <>
      <Head title={title} bounds={bounds} isFolded />
      {traces.length === 1 ? null : (
        <label class="choice">
          shown{" "}
          <select value={shown} onChange={(event) => show(Number(event.currentTarget.value))}>
            {traces.map(({ heading }, index) => (
              <option key={index} value={index}>{`${index + 1}. ${heading}`}</option>
            ))}
          </select>
        </label>
      )}
      <main>
        <TraceSummary status={page.status} view={view} excerpts={excerpts} />
        <Player key={shown} view={view} excerpts={excerpts} />
        {page.diagrams && <StateDiagramList view={page.diagrams} />}
      </main>
    </>
  );
};
