/** Shows a verdict for each history, and the calls that cannot be ordered on a time axis. */
import type {
  HistoriesPage as Page,
  HistoryView,
} from "../../checks/reports/render/page-document.ts";
import { Again } from "../parts/again.tsx";
import { Head } from "../parts/head.tsx";
import { Calls, TimeAxis } from "./time-axis.tsx";
import "./histories.css";

export const HistoriesPage = ({ page }: { readonly page: Page }) => (
  <>
    <Head title={page.title} bounds={page.bounds} />
    <main class="histories">
      {page.histories.map((view, at) => (
        <History key={at} view={view} />
      ))}
      <Again command={page.command} />
    </main>
  </>
);

const History = ({ view }: { readonly view: HistoryView }) => {
  const { file, tone, verdict, details, remarks, conflict } = view;
  return (
    <section aria-label={file}>
      <p>
        <code>{file}</code> <strong class={`tone ${tone}`}>{verdict}</strong>{" "}
        <span class="faint">{details.join("; ")}</span>
      </p>
      {remarks.map((remark) => (
        <p key={remark} class="faint">
          {remark}
        </p>
      ))}
      {conflict === null ? null : (
        <>
          <p>{conflict.sentence}</p>
          <TimeAxis axis={conflict.axis} name={file} />
          <Calls axis={conflict.axis} name={file} />
        </>
      )}
    </section>
  );
};
