/** Shows the instructions for the current part of a guided tour, with links back and forward. */
import { useEffect, useRef } from "preact/hooks";
import type { PositionView } from "../../reports/explore/document.ts";
import { startsWith } from "./branches.ts";
import { stopHash, type Visit } from "./place.ts";
import { TOURS } from "./tours/index.ts";

interface Props {
  readonly visit: Visit;
  /** The position after the URL's moves; null until the worker has computed it. */
  readonly position: PositionView | null;
  readonly moves: readonly string[];
  readonly startAgain: () => void;
}

const LOST = "This run has ended short of the goal. Press Undo, and try another step.";
const LEFT = "You have left the position that this part is about. Play on, or press Start again.";

export const TourText = ({ visit: { tour, number, stop }, position, moves, startAgain }: Props) => {
  const opening = stop.moves ?? [];
  // The texts name nodes and values, which other moves may have changed.
  const hasLeft = !startsWith(moves, opening) && !startsWith(opening, moves);
  const isWon = position?.isOver === true && !hasLeft;
  const isLost = !isWon && position?.moves.length === 0 && !hasLeft;
  const lost = stop.lost ?? (stop.won && LOST);
  const outcome = hasLeft ? LEFT : isWon ? stop.won : isLost ? lost : undefined;
  const awaitsMove = lost !== undefined && outcome === undefined;
  const { length } = tour.stops;
  const nextTour = TOURS[TOURS.indexOf(tour) + 1];
  const section = useRef<HTMLElement>(null);

  // Scroll to the outcome when the game ends: on a phone, the move buttons are far below this text.
  useEffect(() => {
    if (isWon || isLost) section.current!.scrollIntoView({ block: "nearest" });
  }, [isWon, isLost]);

  return (
    <section ref={section} class="tour" aria-label={tour.title}>
      <p>
        <b>{`Part ${number} of ${length}${number === length ? ": a challenge" : ""}.`}</b>{" "}
        {outcome === undefined ? stop.text : <strong class={isWon ? "won" : ""}>{outcome}</strong>}
      </p>
      <span>
        {awaitsMove && (
          <button
            type="button"
            class="primary"
            onClick={() => document.querySelector<HTMLElement>(".your-moves")?.focus()}
          >
            Your next step ↓
          </button>
        )}
        {(hasLeft || moves.length !== opening.length) && (
          <button type="button" onClick={startAgain}>
            Start again
          </button>
        )}
        {number > 1 && <a href={stopHash(tour, number - 1)}>Back</a>}
        {number < length ? (
          <a class={awaitsMove ? "" : "primary"} href={stopHash(tour, number + 1)}>
            Next
          </a>
        ) : (
          nextTour && <a href={stopHash(nextTour, 1)}>Next tour</a>
        )}
      </span>
    </section>
  );
};
