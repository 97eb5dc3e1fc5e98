/**
 * The sequence diagram. Rendered once for each trace; highlights of the current step are separate
 * layers.
 */
import { memo } from "preact/compat";
import { ArrowMark, Arrowheads } from "./arrow-mark.tsx";
import { CallMarks } from "./call-marks.tsx";
import type { Diagram } from "./geometry.ts";
import { LabelMark } from "./label-mark.tsx";
import { RowMarks } from "./row-marks.tsx";
import { SpanMark, Hatch } from "./span-mark.tsx";

interface Props {
  readonly diagram: Diagram;
  /** The accessible name of the diagram. */
  readonly title: string;
}

export const DiagramPicture = memo(({ diagram, title }: Props) => {
  const { lanes, rows, arrows, spans, loop, width, height } = diagram;
  return (
    <svg class="diagram" width={width} height={height} role="img" aria-label={title}>
      <defs>
        <Arrowheads />
        <Hatch />
      </defs>
      {spans.map((span) => (
        <SpanMark span={span} />
      ))}
      {lanes.map(({ node, x, isTraitor }) => (
        <line
          key={node}
          class={isTraitor ? "lane traitor" : "lane"}
          x1={x}
          x2={x}
          y1={0}
          y2={height}
        />
      ))}
      {spans.map((span) =>
        span.kind === "down" ? (
          <line class="lane down" x1={span.x} x2={span.x} y1={span.top} y2={span.bottom} />
        ) : null,
      )}
      <CallMarks places={diagram} />
      {loop === null ? null : (
        <path
          class="loop"
          d={`M 11 ${loop.bottom - 4} H 4 V ${loop.top + 6} H 9 m -4 -4 l 4 4 l -4 4`}
        />
      )}
      {arrows.map((arrow) => (
        <ArrowMark arrow={arrow} />
      ))}
      {rows.map((row) => (
        <RowMarks key={row.number} row={row} diagram={diagram} />
      ))}
    </svg>
  );
});

/** The headings and labels. They lie above all arrows, so that no line strikes through a text. */
export const DiagramLabels = memo(
  ({ diagram: { labels, rows, width, height } }: Pick<Props, "diagram">) => (
    <svg class="diagram over" width={width} height={height} aria-hidden="true">
      {rows.map(({ number, heading, top }) =>
        heading === null ? null : (
          <g key={number} class="round">
            <line x1={0} x2={width} y1={top + 4} y2={top + 4} />
            <text x={4} y={top + 17}>
              {heading}
            </text>
          </g>
        ),
      )}
      {labels.map((label) => (
        <LabelMark label={label} />
      ))}
    </svg>
  ),
);
