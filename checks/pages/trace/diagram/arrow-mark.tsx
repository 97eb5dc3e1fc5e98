/** Draws one message as an arrow. */
import type { Point } from "../../stage/boxes.ts";
import type { Arrow } from "./arrows.ts";
import { arrowLabelOf, isCutShort } from "./label.ts";

/** SVG markers for arrowheads, shared by all arrows. */
export const Arrowheads = () => (
  <>
    {(["plain", "lie", "hollow", "delayed", "now"] as const).map((kind) => (
      <marker
        id={`head-${kind}`}
        class={`head ${kind}`}
        viewBox="0 0 10 10"
        refX="9"
        refY="5"
        markerWidth="8"
        markerHeight="8"
        markerUnits="userSpaceOnUse"
        orient="auto-start-reverse"
      >
        <path d="M 0.5 0.8 L 9.5 5 L 0.5 9.2 z" />
      </marker>
    ))}
  </>
);

interface Props {
  readonly arrow: Arrow;
  readonly isNow?: boolean;
}

export const ArrowMark = ({
  arrow: { flight, points, isPast, isOfTraitor, isDelayed },
  isNow = false,
}: Props) => {
  const { fate, lie } = flight;
  const tip = points.at(-1)!;
  const hasHead = fate === "delivered" || fate === "discarded";
  const head =
    lie || isOfTraitor
      ? "lie"
      : fate === "discarded"
        ? "hollow"
        : isDelayed
          ? "delayed"
          : isNow
            ? "now"
            : "plain";
  const classes = [
    "arrow",
    fate,
    lie && "lie",
    isOfTraitor && "of-traitor",
    isDelayed && "delayed",
    !isPast && "aside",
    isNow && "now",
  ];

  return (
    <g class={classes.filter(Boolean).join(" ")}>
      <path d={roundedPathOf(points)} marker-end={hasHead ? `url(#head-${head})` : undefined} />
      {isOfTraitor ? <circle class="origin" cx={points[0]!.x} cy={points[0]!.y} r={3} /> : null}
      {isCutShort(flight) || fate === "silence" ? <Cross {...tip} /> : null}
      {fate === "pending" ? <circle cx={tip.x} cy={tip.y} r={2.5} /> : null}
      <title>{`${arrowLabelOf(flight)}: ${flight.from} to ${flight.to}`}</title>
    </g>
  );
};

const CORNER_RADIUS = 8;

/** Rounded corners distinguish a line that turns from two lines that cross. */
const roundedPathOf = (points: readonly Point[]): string =>
  points
    .map((point, index) => {
      const before = points[index - 1];
      const after = points[index + 1];
      const corner = `${point.x} ${point.y}`;
      if (before === undefined) return `M ${corner}`;
      if (after === undefined) return `L ${corner}`;
      return `L ${curveEndOf(point, before)} Q ${corner} ${curveEndOf(point, after)}`;
    })
    .join(" ");

const curveEndOf = ({ x, y }: Point, towards: Point): string => {
  const share = Math.min(0.5, CORNER_RADIUS / Math.hypot(towards.x - x, towards.y - y));
  return `${x + (towards.x - x) * share} ${y + (towards.y - y) * share}`;
};

export const Cross = ({ x, y }: { readonly x: number; readonly y: number }) => (
  <path class="cross" d={`M ${x - 5} ${y - 5} l 10 10 m 0 -10 l -10 10`} />
);
