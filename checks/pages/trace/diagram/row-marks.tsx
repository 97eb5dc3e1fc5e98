/** Draws the symbol of one step in the sequence diagram: a dot, a clock, a fault icon or a line. */
import type { Step } from "../../../results/trace.ts";
import type { Diagram } from "./geometry.ts";
import { GUTTER } from "./lanes.ts";
import { xOf } from "./places.ts";
import { QuorumMark } from "./quorum-mark.tsx";
import type { StackedRow } from "./rows.ts";
import { type FaultGlyph, symbolOf } from "./symbols.ts";

interface Props {
  readonly row: StackedRow;
  readonly diagram: Diagram;
}

export const RowMarks = ({ row, diagram }: Props) => {
  const { step, y, isPast, number, votes, crossings, block } = row;
  if (step === null || (row.isIdle && block.summary !== null)) return null;
  if (block.summary?.isStretch)
    return step.node === null ? null : (
      <circle class="acts stretch" cx={xOf(step.node, diagram)} cy={y} r={4} />
    );
  return (
    <g class={isPast ? "marks" : "marks aside"}>
      {block.summary === null && (
        <text class="step-number" x={GUTTER - 2} y={y + 4}>
          {number}
        </text>
      )}
      {step.duration === undefined ? null : (
        <rect
          class="elapse"
          x={leftOf(diagram)}
          y={y - 9}
          width={diagram.width - leftOf(diagram) - 4}
          height={18}
          rx={4}
        />
      )}
      {votes === 0 ? null : (
        <QuorumMark
          x={xOf(step.node, diagram)}
          top={Math.min(y, ...crossings.flatMap(({ heights }) => heights))}
          bottom={y}
          count={votes}
        />
      )}
      <Mark step={step} row={row} diagram={diagram} />
    </g>
  );
};

/** The left end of a symbol that crosses all lanes. Only unfolded rows have a number before it. */
const leftOf = ({ isFolded }: Diagram): number => (isFolded ? 0 : GUTTER) + 4;

const Mark = ({ step, row: { y, isIdle, block }, diagram }: Props & { readonly step: Step }) => {
  const symbol = symbolOf(step);
  const x = xOf(step.node, diagram);
  const ends = [step, ...step.partners].map(({ node }) => xOf(node, diagram));
  const hasVotes = block.steps
    .map((number) => diagram.rows[number]!)
    .some((other) => other.votes > 0 && other.step?.node === step.node);
  const between = { x1: Math.min(...ends), x2: Math.max(...ends) };

  switch (symbol.shape) {
    case "none":
      return null;
    case "dot":
      return hasVotes ? null : <circle class="acts" cx={x} cy={y} r={isIdle ? 2.5 : 5} />;
    case "square":
      return <rect class="acts" x={x - 5} y={y - 5} width={10} height={10} rx={2} />;
    case "clock":
      return (
        <g class="sign">
          <circle class="clock" cx={x} cy={y} r={6} />
          <path d={`M ${x} ${y - 4} v 4 l 3 2`} />
        </g>
      );
    case "fault":
      return (
        <g class="fault">
          <circle cx={x} cy={y} r={8} />
          <path d={GLYPHS[symbol.glyph]} transform={`translate(${x} ${y})`} />
        </g>
      );
    case "joint":
      return (
        <g class="joint">
          <line {...between} y1={y - 2} y2={y - 2} />
          <line {...between} y1={y + 2} y2={y + 2} />
          {ends.map((end) => (
            <rect x={end - 6} y={y - 6} width={12} height={12} />
          ))}
        </g>
      );
    case "break":
      return (
        <g class="cut">
          <line {...between} y1={y} y2={y} />
          {ends.map((end) => (
            <path d={GLYPHS.cross} transform={`translate(${end} ${y}) scale(1.4)`} />
          ))}
        </g>
      );
    case "cut":
    case "heal":
      return (
        <g class={`cut ${step.action}`}>
          <line x1={leftOf(diagram)} x2={diagram.width - 4} y1={y} y2={y} />
        </g>
      );
  }
};

/** Fault icons as SVG paths, since not every font has these symbols. */
const GLYPHS: Readonly<Record<FaultGlyph, string>> = {
  cross: "M -3.5 -3.5 l 7 7 m 0 -7 l -7 7",
  bolt: "M 1 -5 l -4 6 h 5 l -3 5",
  triangle: "M -4 3 h 8 l -4 -7 z",
  question: "M -2.5 -2 c 0 -4 5 -4 5 -0.5 c 0 2 -2.5 1.5 -2.5 4 m 0 2 v 0.5",
  bars: "M -2 -3.5 v 7 m 4 0 v -7",
  hands: "M 0 -4.5 v 4.5 l 3.5 2",
  plus: "M -4 0 h 8 m -4 -4 v 8",
};
