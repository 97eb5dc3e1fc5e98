/** Reduces the drawing of a position to the fields that a guided tour talks about. */
import type { PositionView } from "../../reports/explore/document.ts";
import { stateMarksOf } from "../../reports/trace/stage/marks.ts";
import { situationsOf } from "../trace/situations.ts";
import type { Tour } from "./tours/tour.ts";

export const stagedInTour = ({ stage }: Tour, position: PositionView): PositionView => {
  if (stage === undefined) return position;
  const { view } = position;

  const marks = situationsOf(view).map(({ states }) =>
    Object.fromEntries(
      Object.entries(states)
        .filter(([id]) => !view.trace.traitors.includes(id))
        .map(([id, state]) => [id, stateMarksOf(stage.node(state), { arrays: {} })]),
    ),
  );
  const flights = view.flights.map((flight) => ({ ...flight, payload: stage.payload(flight) }));

  // A click on a drawn message finds its move by comparing their payloads.
  const moves = position.moves.map(({ message, ...move }) => ({
    ...move,
    ...(message && { message: { ...message, payload: stage.payload(message) } }),
  }));
  return { ...position, view: { ...view, flights, ownView: { marks } }, moves };
};
