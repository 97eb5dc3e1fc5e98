/** Finds the counterexamples to report for a search that has found a violation. */
import { replayerOf } from "../../engine/states/path-replayer.ts";
import { counterexampleOf } from "../../semantics/traces/replayer.ts";
import { Interrupted } from "../../base/errors.ts";
import type { Path } from "../../engine/states/path.ts";
import type { JudgedSearch } from "../../engine/search/judged-search.ts";
import type { Watching } from "../../engine/search/search.ts";
import { traceShape } from "../../semantics/explanation/shape.ts";
import type { Instance } from "../../model/instance.ts";
import { isViolation, type Claim } from "../../model/properties/claims.ts";
import { leastPaths } from "../../engine/shortest/least.ts";
import { MAX_COMPARED } from "../../engine/shortest/shortest-graph.ts";
import { findFewestLies } from "./fewest-lies.ts";
import type { FoundViolation, CounterexampleRequest } from "./found-violation.ts";

/** The maximum number of paths compared when looking for causally distinct counterexamples. */
const MAX_CANDIDATES = 2_000;

/** The property violated at the smallest BFS depth; ties go to the one declared first. */
const firstViolated = (claims: readonly Claim[], search: JudgedSearch): Claim | undefined => {
  const { settled } = search.judge;
  const depth = (claim: Claim): number => search.found.depthOf(settled.get(claim)!);
  return claims
    .filter((claim) => claim.decides && isViolation(claim) && settled.has(claim))
    .toSorted((a, b) => depth(a) - depth(b))[0];
};

/** Whether counterexamples are ranked by lie count. With `countsVotes`, no vote counts as a lie. */
export const hasCountedLies = ({ inRounds, traitors, scenario }: Instance): boolean =>
  inRounds || (traitors > 0 && scenario.countsVotes !== true);

/**
 * Finds the minimal counterexample of the first violated property and, on request, causally
 * distinct alternatives, which may require deepening the BFS. Returns null if nothing is violated.
 */
export const findCounterexamples = async (
  instance: Instance,
  claims: readonly Claim[],
  search: JudgedSearch,
  request: CounterexampleRequest,
): Promise<FoundViolation | null> => {
  const claim = firstViolated(claims, search);
  if (claim === undefined) return null;
  if (hasCountedLies(instance)) return findFewestLies(instance, claims, claim, search, request);
  const { count, watching } = request;
  const settled = search.judge.settled.get(claim)!;
  const replayer = replayerOf(search.tables, claims);
  // With `countsVotes`, the number of votes that traitors cast is not minimised.
  const minimal = !search.goesOn && instance.traitors === 0;
  const shown = { claim, claims, minimal };
  const shape = (path: Path): string => traceShape(instance, replayer.traceOf(path));
  const pathsTo = (depth: number): AsyncGenerator<Path> =>
    leastPaths(search, claim, depth, () => search.isOver(watching));
  const before = search.found.depthOf(settled);
  let found = await ofDifferentShape(pathsTo(before), shape, count);
  if (found.paths.length < count && !found.isCut && (await deepened(search, watching)))
    found = await ofDifferentShape(pathsTo(search.found.levels.length), shape, count);
  const isKnown = found.paths.length > 0;
  // If the search is too large to minimise, fall back to the BFS path to the violation.
  const paths = isKnown ? found.paths : [search.found.pathTo(settled.row, settled.after)];
  const [counterexample, ...others] = paths.map((path) => counterexampleOf(replayer, path, shown));
  const notLeast = found.isCut ? "limit" : isKnown ? null : "size";
  return { claim, counterexample: counterexample!, notLeast, others };
};

interface Found {
  readonly paths: readonly Path[];
  /** Whether a limit interrupted the enumeration of paths. */
  readonly isCut: boolean;
}

const ofDifferentShape = async (
  paths: AsyncIterable<Path>,
  shapeOf: (path: Path) => string,
  count: number,
): Promise<Found> => {
  const found = new Map<string, Path>();
  let left = MAX_CANDIDATES;
  let isCut = false;
  try {
    for await (const path of paths) {
      const shape = count === 1 ? "" : shapeOf(path);
      if (!found.has(shape)) found.set(shape, path);
      if (found.size === count || --left === 0) break;
    }
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
    isCut = true;
  }
  return { paths: [...found.values()], isCut };
};

/** Expands further BFS levels while the search stays small enough to enumerate shortest paths. */
const deepened = async (search: JudgedSearch, watching: Watching): Promise<boolean> => {
  if (search.tables.symmetry !== null) return false;
  const before = search.found.levels.length;
  while (search.generated * 2 < MAX_COMPARED && (await search.deepen(watching)));
  return search.found.levels.length > before && search.generated <= MAX_COMPARED;
};
