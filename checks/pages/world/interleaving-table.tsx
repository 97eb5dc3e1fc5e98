/**
 * Draws what the requests, connections or hosts of a run do, side by side. It is a list in the order
 * of time, so that a narrow screen can indent the rows where a wide one has columns.
 */
import { useState } from "preact/hooks";
import type { Interleaving, InterleavingRow } from "../../reports/world/page-data.ts";
import { StepLink } from "./step-link.tsx";

/** More columns than this would be too narrow for a statement, so the rows are indented instead. */
const MAX_COLUMNS = 6;
/** With more columns than this, a row's text extends into the next column, to wrap less often. */
const MAX_APART = 3;

export const InterleavingTable = ({ columns, rows }: Interleaving) => {
  const [showsStartUp, showStartUp] = useState(false);
  const startUp = rows.filter(({ fold }) => fold === "start-up").length;
  const draw = (row: InterleavingRow) => <Row row={row} owner={columns[row.column ?? -1]?.title} />;

  return (
    <section
      class={columns.length > MAX_COLUMNS ? "interleaving" : "interleaving abreast"}
      style={{
        "--columns": Math.max(1, columns.length),
        "--span": columns.length > MAX_APART ? 2 : 1,
      }}
      aria-label="the order of events"
    >
      {startUp > 0 && (
        <label class="faint">
          <input type="checkbox" onChange={(event) => showStartUp(event.currentTarget.checked)} />
          {` Show start-up and handshakes (${startUp} more)`}
        </label>
      )}
      <header>
        {columns.map(({ title, detail }) => (
          <p>
            <b>{title}</b> <small>{detail}</small>
          </p>
        ))}
      </header>
      <ol>
        {stretchesOf(rows.filter(({ fold }) => showsStartUp || fold !== "start-up")).map(
          (stretch) =>
            stretch.length === 1 ? (
              draw(stretch[0]!)
            ) : (
              <li>
                <details>
                  <summary>{`${stretch.length} more, until ${stretch.at(-1)!.time}`}</summary>
                  <ol>{stretch.map(draw)}</ol>
                </details>
              </li>
            ),
        )}
      </ol>
    </section>
  );
};

/** Groups consecutive uneventful rows. Every other row is a group of its own. */
const stretchesOf = (rows: readonly InterleavingRow[]): readonly InterleavingRow[][] => {
  const stretches: InterleavingRow[][] = [];
  for (const [at, row] of rows.entries())
    if (row.fold === "uneventful" && rows[at - 1]?.fold === row.fold) stretches.at(-1)!.push(row);
    else stretches.push([row]);
  return stretches;
};

const Row = ({
  row,
  owner,
}: {
  readonly row: InterleavingRow;
  readonly owner: string | undefined;
}) => (
  <li class="happening">
    <StepLink step={row.step} time={row.time} />
    <div
      class={owner ? "owned" : undefined}
      style={{ "--column": row.column ?? 0 }}
      data-fault={row.isFault}
    >
      {owner && <b>{owner}</b>}
      {row.fullText === null ? (
        <code>{row.text}</code>
      ) : (
        <details>
          <summary>
            <code>{row.text}</code>
          </summary>
          <code>{row.fullText}</code>
        </details>
      )}
      {row.remarks.map(({ kind, text }) => (
        <span data-kind={kind}>{text}</span>
      ))}
      {row.source && <small>{row.source}</small>}
    </div>
  </li>
);
