/** Makes the drawing of a position show the fields and the messages that a tour talks about. */
import type { PositionView } from "../../reports/explore/document.ts";
import { stateMarksOf } from "../../reports/trace/stage/marks.ts";
import { type Flight, ORDINARY_FLIGHT } from "../../semantics/explanation/in-flight.ts";
import { widthOf } from "../stage/boxes.ts";
import type { Cast, Moment } from "../stage/moment.ts";
import { situationsOf } from "../trace/situations.ts";
import type { Stop, Tour } from "./tours/tour.ts";

export const stagedInTour = ({ stage }: Tour, position: PositionView): PositionView => {
  if (stage === undefined) return position;
  const { view } = position;
  const { steps, traitors } = view.trace;
  const { node: drawnOf = () => null, payload: payloadOf = ({ payload }) => payload } = stage;

  const marks = situationsOf(view).map(({ states }, number) => {
    const entries = Object.entries(states).flatMap(([id, state]) => {
      const sent = steps.slice(0, number).flatMap(({ node, sends }) => (node === id ? sends : []));
      const shown = traitors.includes(id) ? null : drawnOf(state, sent);
      return shown === null ? [] : [[id, stateMarksOf(shown, { arrays: {} })] as const];
    });
    return { ...view.ownView?.marks[number], ...Object.fromEntries(entries) };
  });
  const flights = view.flights.map((flight) => ({ ...flight, payload: payloadOf(flight) }));

  // A click on a drawn message finds its move by comparing their payloads.
  const moves = position.moves.map(({ message, ...move }) => ({
    ...move,
    ...(message && { message: { ...message, payload: payloadOf(message) } }),
  }));
  const trace = stage.hidesPartners
    ? { ...view.trace, steps: steps.map((step) => ({ ...step, partners: [] })) }
    : view.trace;
  return {
    ...position,
    view: { ...view, trace, flights, ownView: { ...view.ownView, marks } },
    moves,
  };
};

/**
 * Keeps the messages that a text is about in flight until they are delivered. A trace leaves out
 * those that go to a traitor, and drops those that their receiver will always refuse.
 */
export const withMessagesOf = ({ inFlight = [] }: Stop, position: PositionView): PositionView => {
  const { view } = position;
  const kept = view.trace.steps.flatMap(({ node, sends }, at) =>
    sends
      .filter(({ to, tag }) => inFlight.includes(`${tag} from ${node} to ${to}`))
      .map((sent): Flight => {
        const origin = { from: node!, sent: at + 1, since: at + 1 };
        return { ...sent, ...origin, ...ORDINARY_FLIGHT, ended: null, fate: "pending" };
      }),
  );

  const isSame = (a: Flight, b: Flight): boolean =>
    a.sent === b.sent && a.to === b.to && a.tag === b.tag;
  const hasArrived = ({ fate, to }: Flight): boolean =>
    fate === "delivered" && !view.trace.traitors.includes(to);
  const flights = [
    ...view.flights.filter(
      (flight) => hasArrived(flight) || !kept.some((keptFlight) => isSame(keptFlight, flight)),
    ),
    ...kept.filter(
      (keptFlight) =>
        !view.flights.some((flight) => hasArrived(flight) && isSame(keptFlight, flight)),
    ),
  ];
  return { ...position, view: { ...view, flights } };
};

/** The pixels for a label and its value on the narrowest card of a tour. */
const ROW_WIDTH = 118;

/** Pins the fields that a text mentions to their cards, each with the rows that it needs. */
export const withFacts = (cast: Cast, { nodes }: Moment, facts: Stop["shows"] = {}): Cast => ({
  ...cast,
  nodes: cast.nodes.map((node) => {
    const pins = Object.entries(facts[node.id] ?? {})
      .filter(([label]) => label !== cast.logs?.label)
      .filter(([label]) => nodes.get(node.id)!.marks.some((mark) => mark.label === label))
      .map(([label, text]) => [label, widthOf(`${label} ${text}`) > ROW_WIDTH ? 2 : 1] as const);
    const pinned = new Map(pins);
    return { ...node, labels: [...new Set([...node.labels, ...pinned.keys()])], pinned };
  }),
});
