/**
 * Routes messages orthogonally, as wires are routed in a channel. An arrow leaves its sender, runs
 * down a *track* between two lanes while the message is in flight, and crosses to the receiver at a
 * height that is reserved for it. Symbols lie only on lanes, so no arrow meets a bystander's symbol.
 * An arrow that ends in a folded row has no label, and slants straight from its send to its receipt.
 */
import { listed } from "../../../base/text.ts";
import { shortMessageText } from "../../../reports/trace/message-text.ts";
import type { TraceView } from "../../../reports/trace/page-data.ts";
import { reuseRemark, votersText } from "../../../reports/trace/quorum-text.ts";
import type { Flight } from "../../../semantics/explanation/in-flight.ts";
import type { Block } from "../folding/blocks.ts";
import { arrowLabelOf } from "./label.ts";

export interface Route {
  readonly flight: Flight;
  /** The row in which the arrow ends. A message that stays in flight ends where it was sent. */
  readonly row: number;
  /** The index of the sender's lane. */
  readonly lane: number;
  /** The side on which the arrow leaves the sender's lane: -1 for left, and 1 for right. */
  readonly side: number;
  /** The index of the track, counted outwards from the sender's lane. */
  readonly track: number;
  /** The text of the label; empty if the step receives too many messages to label them all. */
  readonly text: string;
  /** A second line for the label, about a quorum or reused signatures; usually empty. */
  readonly remark: string;
  /** Whether this is one of the votes that a step counts at once. They share one label. */
  readonly isVote: boolean;
}

/**
 * If more messages than this end in one step, their arrows get no labels. Traitors' lies keep their
 * labels unless the lies alone exceed this number.
 */
const MAX_LABELLED = 8;

/** @param folded the blocks of steps whose rows are folded. */
export const routesOf = (view: TraceView, folded: readonly Block[]): readonly Route[] => {
  const { trace } = view;
  const blocks = new Map(folded.flatMap((block) => block.steps.map((step) => [step, block])));
  // Folded rows show neither the messages that stay in flight nor those within a stretch.
  const isFoldedAway = ({ sent, since, ended }: Flight): boolean => {
    const block = blocks.get(ended ?? (since || 1));
    if (block === undefined) return false;
    return ended === null || (block.steps.length > 1 && block === blocks.get(sent ?? 0));
  };
  const flights = view.flights.filter(
    (flight) => !isSpareVote(flight, view) && !isFoldedAway(flight),
  );
  const nodes = Object.keys(trace.initial);
  const reused = flights.filter(({ usedIn }) => usedIn !== undefined);
  const routes = flights.map((flight) => {
    const { from, to, ended, since, lie } = flight;
    const lane = nodes.indexOf(from);
    const loopSide = lane > 0 && lane === nodes.length - 1 ? -1 : 1;
    const rivals = flights.filter((other) => other.ended === ended && (other.lie || !lie));
    return {
      flight,
      row: ended ?? since ?? 0,
      lane,
      side: Math.sign(nodes.indexOf(to) - lane) || loopSide,
      track: 0,
      text: ended !== null && rivals.length > MAX_LABELLED ? "" : arrowLabelOf(flight, flights),
      remark: trace.traitors.includes(flight.from)
        ? signaturesRemark(flight, reused)
        : reuseRemark(flight),
      isVote: false,
      ...quorumLabelOf(flight, view),
    };
  });

  const tracks = assignTracks(routes.filter(({ row }) => !blocks.has(row)));
  return routes.map((route) => ({ ...route, track: tracks.get(bundleOf(route)) ?? 0 }));
};

/**
 * Whether a message is a vote that no step counts on the way to a violated invariant. All-to-all
 * voting leaves many of these, and their arrows would bury the quorums.
 */
const isSpareVote = ({ to, tag, ended }: Flight, { trace, tallies = [] }: TraceView): boolean =>
  ended === null &&
  trace.why?.kind === "always" &&
  tallies.some((tally) => tally.node === to && tally.tag === tag);

/**
 * Says where a traitor got the signatures in its message. A certificate prints equal votes only
 * once, so its label alone looks like a single vote.
 */
const signaturesRemark = ({ ended, fate }: Flight, reused: readonly Flight[]): string => {
  if (fate !== "delivered") return "";
  const sources = reused
    .filter(({ usedIn }) => usedIn!.includes(ended!))
    .map(({ from, sent }) => (sent ? `${from} (step ${sent})` : from));
  return sources.length === 0 ? "" : `with signatures from ${listed([...new Set(sources)])}`;
};

/** Labels a message that completes a quorum. Votes that arrive at once read `3 × Echo`. */
const quorumLabelOf = ({ to, ended, fate }: Flight, { trace, steps }: TraceView) => {
  const index = (ended ?? 0) - 1;
  const step = trace.steps[index];
  const quorum = steps[index]?.quorum;
  if (quorum === undefined || fate !== "delivered" || to !== step?.node) return null;

  const remark = votersText(quorum, to, trace.traitors);
  if (quorum.vote === null) return { remark };
  const text = `${quorum.voters.length} × ${shortMessageText(quorum.vote)}`;
  return { text: step.lie ? `${text} (with a lie)` : text, remark, isVote: true };
};

/** The messages that one step sends to one side form a bundle, and share a track. */
const bundleOf = ({ lane, side, flight }: Route): string => [lane, side, flight.sent].join();

/**
 * Colours the bundles' intervals of rows greedily, so that concurrent bundles get different tracks.
 * Those that end first lie innermost: a message that overtakes another visibly crosses its track.
 */
const assignTracks = (routes: readonly Route[]): ReadonlyMap<string, number> => {
  const byEnd = (a: Route, b: Route): number => a.row - b.row;
  const longest = new Map(routes.toSorted(byEnd).map((route) => [bundleOf(route), route]));
  const endsBySide = new Map<string, number[]>();
  const tracks = new Map<string, number>();

  for (const route of [...longest.values()].toSorted(byEnd)) {
    const { sent } = route.flight;
    if (sent === null) continue;
    const ends = endsBySide.getOrInsertComputed([route.lane, route.side].join(), () => []);
    const free = ends.findIndex((end) => end < sent);
    const track = free === -1 ? ends.length : free;
    ends[track] = route.row;
    tracks.set(bundleOf(route), track);
  }
  return tracks;
};
