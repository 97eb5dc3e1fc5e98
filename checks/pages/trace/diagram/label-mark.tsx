/** Draws a label or a note of the sequence diagram, on a background that hides the lines behind it. */
import { LABEL_LINE_HEIGHT, textWidth } from "./label.ts";
import type { PlacedLabel } from "./placed-labels.ts";

/** The pixels from the top of a line to its baseline. */
const ASCENT = 10;

export const LabelMark = ({ label }: { readonly label: PlacedLabel }) => {
  const { lines, kind, isPast, left, y, width, height } = label;
  const top = y - height / 2;
  return (
    <g class={`label ${kind}${isPast ? "" : " unrelated"}`}>
      <rect x={left - 2} y={top - 1} width={width + 4} height={height + 2} rx={3} />
      {lines.map((line, index) => (
        <text x={left} y={top + ASCENT + index * LABEL_LINE_HEIGHT} textLength={textWidth(line)}>
          {line}
        </text>
      ))}
    </g>
  );
};
