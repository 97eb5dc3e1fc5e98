/** Shows for each history its verdict, the levels that it excludes, and its anomalies. */
import type {
  TransactionsPage as Page,
  TransactionsView,
} from "../../checks/reports/render/page-document.ts";
import { Again } from "../parts/again.tsx";
import { Head } from "../parts/head.tsx";
import { Anomaly } from "./anomaly.tsx";
import "./transactions.css";

export const TransactionsPage = ({ page }: { readonly page: Page }) => (
  <>
    <Head title={page.title} bounds={page.bounds} />
    <main class="transactions">
      {page.histories.map((view, at) => (
        <History key={at} view={view} />
      ))}
      <Again command={page.command} />
    </main>
  </>
);

const History = ({ view }: { readonly view: TransactionsView }) => {
  const { file, tone, verdict, counts, possible, excluded, notes, anomalies } = view;
  return (
    <section aria-label={file}>
      <p>
        <code>{file}</code> <strong class={`tone ${tone}`}>{verdict}</strong>{" "}
        <span class="faint">{counts}</span>
      </p>
      {notes.map((note) => (
        <p>Note: {note}.</p>
      ))}
      {anomalies.map((anomaly) => (
        <Anomaly key={anomaly.name} anomaly={anomaly} />
      ))}
      <dl>
        <Levels label="possible" levels={possible} />
        <Levels label="excluded" levels={excluded} />
      </dl>
    </section>
  );
};

const Levels = ({
  label,
  levels,
}: {
  readonly label: string;
  readonly levels: readonly string[];
}) =>
  levels.length === 0 ? null : (
    <>
      <dt class="faint">{label}</dt>
      <dd>
        {levels.map((level) => (
          <span>{level}</span>
        ))}
      </dd>
    </>
  );
