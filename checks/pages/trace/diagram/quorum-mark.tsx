/** Draws a step that acts on a quorum: a bar at which the votes end, with their number in it. */
import { QUORUM_RADIUS } from "./rows.ts";
import "./quorums.css";

interface Props {
  readonly x: number;
  /** The heights of the first and the last vote. */
  readonly top: number;
  readonly bottom: number;
  readonly count: number;
}

export const QuorumMark = ({ x, top, bottom, count }: Props) => (
  <g class="quorum">
    <rect
      class="acts"
      x={x - QUORUM_RADIUS}
      y={top - QUORUM_RADIUS}
      width={2 * QUORUM_RADIUS}
      height={bottom - top + 2 * QUORUM_RADIUS}
      rx={QUORUM_RADIUS}
    />
    <text x={x} y={(top + bottom) / 2 + 4}>
      {count}
    </text>
  </g>
);
