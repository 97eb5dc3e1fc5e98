/** Parses and prints the playground's URL fragment, which selects a game and perhaps a tour. */
import {
  linkFieldsOf,
  fragmentOf,
  isLink,
  parsePlayLink,
  type PlayLink,
} from "../../analyses/play/link.ts";
import type { ExplorePage } from "../../reports/explore/document.ts";
import { TOURS } from "./tours/index.ts";
import type { Stop, Tour } from "./tours/tour.ts";

/** Everything that the playground's URL selects. */
export interface Place {
  /** The model, its scenario and the moves played so far. */
  readonly link: PlayLink;
  /** The reader's progress in a guided tour; null in free play. */
  readonly visit: Visit | null;
}

/** The page ("stop") of a guided tour that the reader has open. */
export interface Visit {
  readonly tour: Tour;
  /** The position of `stop` within the tour, counted from 1. */
  readonly number: number;
  readonly stop: Stop;
}

/** The link that opens a model of the catalogue in a scenario that is quick to search. */
export const openingLink = ({ models, module }: ExplorePage, model: string): PlayLink => {
  const listed = module === null ? models.find(({ name }) => name === model) : undefined;
  return { model, ...(listed && { scenario: listed.quickScenario }), moves: [] };
};

/**
 * Whether a fragment leaves the game for the page to choose, as `#tour=paxos` and `#model=raft` do.
 * A link that the page has written also has a version, and there no scenario means the first.
 */
export const isShortHash = (hash: string): boolean =>
  !isLink(hash) || linkFieldsOf(hash).size === 1;

/**
 * Parses a URL fragment. If it names neither a game nor a tour, the result is the game of the page's
 * `start`, or else the first tour.
 *
 * @throws UsageError if the link has an unsupported format version.
 */
export const placeOf = (hash: string, page: ExplorePage): Place => {
  const { start, module } = page;
  const fields = linkFieldsOf(hash);
  if (isLink(hash) && isShortHash(hash))
    return { link: openingLink(page, fields.get("model")!), visit: null };

  const namedTour =
    module === null ? TOURS.find(({ name }) => name === fields.get("tour")) : undefined;
  if (namedTour === undefined && (isLink(hash) || isLink(start ?? "")))
    return { link: parsePlayLink(isLink(hash) ? hash : start!), visit: null };
  const tour = namedTour ?? TOURS[0]!;
  const requestedStop = Number(fields.get("stop"));
  const number = tour.stops[requestedStop - 1] === undefined ? 1 : requestedStop;
  const stop = tour.stops[number - 1]!;
  const link = parsePlayLink(
    isLink(hash) ? hash : fragmentOf({ ...stop.setting, moves: stop.moves ?? [] }),
  );
  return { link, visit: { tour, number, stop } };
};

export const stopHash = ({ name }: Tour, number: number): string => `#tour=${name}&stop=${number}`;

export const hashOf = ({ link, visit }: Place): string =>
  fragmentOf(link) + (visit === null ? "" : stopHash(visit.tour, visit.number).replace("#", "&"));
