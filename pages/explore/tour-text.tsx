/** The text of a tour's stop, and the way to the next. */
import { useEffect, useRef } from "preact/hooks";
import { stopHash, type Visit } from "./place.ts";
import { TOURS } from "./tours/index.ts";

interface Props {
  readonly visit: Visit;
  readonly isWon: boolean;
}

export const TourText = ({ visit: { tour, number, stop }, isWon }: Props) => {
  const { length } = tour.stops;
  const nextTour = TOURS[TOURS.indexOf(tour) + 1];
  const section = useRef<HTMLElement>(null);
  // On a phone, the winning move is far below this text.
  useEffect(() => {
    if (isWon) section.current!.scrollIntoView({ block: "nearest" });
  }, [isWon]);
  return (
    <section ref={section} class="tour" aria-label={tour.title}>
      <p>
        <b>{number === length ? "Challenge." : `${number} of ${length}.`}</b>{" "}
        {isWon && stop.won !== undefined ? <strong class="won">{stop.won}</strong> : stop.text}
      </p>
      <span>
        {number > 1 && <a href={stopHash(tour, number - 1)}>Back</a>}
        {number < length ? (
          <a class="primary" href={stopHash(tour, number + 1)}>
            Next
          </a>
        ) : (
          nextTour && <a href={stopHash(nextTour, 1)}>Next tour</a>
        )}
      </span>
    </section>
  );
};
