/** A space-time diagram of messages, beside a table with the time and the body of each. */
import type { MessageDiagram, MessageRow } from "../../checks/reports/harness/message-diagram.ts";
import { Cross, Heads } from "../trace/diagram/arrow-mark.tsx";

/** The height of a row, which run.css repeats, and the gap between lanes, in pixels. */
const [ROW, LANE] = [22, 52];

/** Below more rows than this, the names of the lanes are repeated. */
const SCREENFUL = 20;

const xOf = (lane: number): number => (lane + 0.5) * LANE;

export const Messages = ({ diagram }: { readonly diagram: MessageDiagram }) => {
  const { caption, lanes, rows } = diagram;
  return (
    <>
      <p>{caption}. Time runs downwards.</p>
      <div class="messages" tabIndex={0} role="region" aria-label="message diagram">
        <table>
          <thead>
            <Lanes lanes={lanes} />
          </thead>
          <tbody>
            {rows.map((row, at) => (
              <tr class={"fault" in row ? "of-fault" : row.call === null ? "" : "of-call"}>
                <td class="faint">{(row.time / 1000).toFixed(3)} s</td>
                <td class="arrows">
                  {at === 0 && <Arrows diagram={diagram} />}
                  {"from" in row && <span class="unseen">{routeText(row, lanes)}</span>}
                </td>
                <td>
                  {"call" in row && row.call !== null && <span class="call-name">{row.call}</span>}{" "}
                  {"fault" in row ? row.fault : row.text}
                </td>
              </tr>
            ))}
          </tbody>
          {rows.length > SCREENFUL && (
            <tfoot>
              <Lanes lanes={lanes} />
            </tfoot>
          )}
        </table>
      </div>
    </>
  );
};

const Lanes = ({ lanes }: Pick<MessageDiagram, "lanes">) => (
  <tr>
    <th scope="col">sent</th>
    <th scope="col">
      {lanes.map((lane) => (
        <span style={{ width: LANE }} title={lane}>
          {lane}
        </span>
      ))}
    </th>
    <th scope="col">message</th>
  </tr>
);

const routeText = ({ from, arrows }: MessageRow, lanes: readonly string[]): string =>
  arrows
    .map(
      ({ to, receivedAt }) =>
        `${lanes[from]} to ${lanes[to]}${receivedAt === null ? ", lost" : ""}`,
    )
    .join("; ");

const Arrows = ({ diagram: { lanes, rows } }: { readonly diagram: MessageDiagram }) => {
  const height = rows.length * ROW;
  /** A message arrives just above the first row that is not earlier. */
  const arrivalOf = (sent: number, time: number): number => {
    const next = rows.findIndex((row, at) => at > sent && row.time >= time);
    return (next === -1 ? rows.length : next) * ROW - ROW / 4;
  };
  return (
    <svg class="diagram" width={lanes.length * LANE} height={height} aria-hidden="true">
      <defs>
        <Heads />
      </defs>
      {lanes.map((_, lane) => (
        <line class="lane" x1={xOf(lane)} x2={xOf(lane)} y2={height} />
      ))}
      {rows.map(
        (row, at) =>
          "from" in row &&
          row.arrows.map(({ to, receivedAt }) => (
            <Arrow
              row={row}
              to={to}
              top={(at + 0.5) * ROW}
              bottom={receivedAt === null ? null : arrivalOf(at, receivedAt)}
            />
          )),
      )}
    </svg>
  );
};

interface ArrowProps {
  readonly row: MessageRow;
  readonly to: number;
  /** The heights of sending and of arrival; `bottom` is null for a lost message. */
  readonly top: number;
  readonly bottom: number | null;
}

const Arrow = ({ row: { from, call }, to, top, bottom }: ArrowProps) => {
  const [start, side] = [xOf(from), from < to ? -1 : 1];
  const [x, y] = [xOf(to) + side * (bottom === null ? 12 : 2), bottom ?? top];
  const course = from === to ? `C ${start + 30} ${top - 8} ${start + 30} ${y + 4}` : "L";
  const kind = call === null ? "plain" : "now";
  return (
    <g class={`arrow ${bottom === null ? "lost" : kind}`}>
      <path
        d={`M ${start} ${top} ${course} ${x} ${y}`}
        marker-end={bottom === null ? undefined : `url(#head-${kind})`}
      />
      <circle cx={start} cy={top} r={2.5} />
      {bottom === null && <Cross x={x} y={y} />}
    </g>
  );
};
