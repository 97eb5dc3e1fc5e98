/**
 * Checks `alwaysPossible` (AG EF goal in CTL) by backward reachability from the goal states, over
 * all actions except faults. A state that is never reached violates the property.
 */
import { FAULT, UNFAIR } from "../store/entries.ts";
import { View } from "../evaluation/view.ts";
import type { Claim } from "../../model/properties/claims.ts";
import type { Search } from "../search/search.ts";
import { Limited } from "./limited.ts";
import { reasonOf, type Answer } from "./answer.ts";
import { sweep, type IsOver } from "./sweeps.ts";
import type { FoundStates } from "../search/found.ts";

const GOOD = 1;
/** Marks a state that may reach the goal beyond the scenario's bounds or a limit. */
const OPEN = 2;

export const judgePossible = async (
  { found, tables }: Search,
  { name, property }: Claim,
  isOver: IsOver,
): Promise<Answer> => {
  const asked = {
    name: `property ${name}`,
    holds: (...seen: readonly object[]) => property.holds(...seen),
  };
  const view = new View(tables, property.observation, [asked]);
  const marks = new Uint8Array(found.size).fill(OPEN, found.expanded);
  for (let row = 0; row < found.expanded; row++) marks[row] = found.holding(view, row) * GOOD;
  for (const row of found.outside) marks[row] = OPEN;
  const spread = (mark: number): Promise<void> =>
    sweep(
      found,
      "down",
      {
        isAsked: (row) => marks[row] === 0,
        visit: (row, { to, flags, begin, end }) => {
          for (let at = begin; at < end; at++) {
            // A successor that a search limit kept from being stored counts as unexplored.
            if (isFault(flags[at]!) || (to[at]! < 0 ? OPEN : marks[to[at]!]) !== mark) continue;
            marks[row] = mark;
            return true;
          }
          return false;
        },
      },
      isOver,
    );
  await spread(GOOD);
  // States outside the bounds are marked as truncated, so they never violate the property.
  if (!marks.includes(0)) return { status: "holds" };
  const limited = new Limited(tables, false);
  let cut = -1;
  for (let row = marks.indexOf(0); row >= 0; row = marks.indexOf(0, row + 1))
    if (limited.in(found.columns(row)).length > 0) {
      marks[row] = OPEN;
      if (cut < 0) cut = row;
    }
  // Needed even if no state is marked truncated: a search limit leaves edges to unstored states.
  await spread(OPEN);
  const row = marks.indexOf(0);
  if (row < 0) return { status: "undecided", reason: reasonOf(found, limited, cut) };
  expectTrap(found, row, (one) => found.holding(view, one) === 1);
  return { status: "violated", row };
};

const isFault = (flags: number): boolean => (flags & (FAULT | UNFAIR)) === FAULT;

/**
 * Confirms by forward DFS that the goal is unreachable from a state. The replay in the interpreter
 * can confirm that only for small subgraphs.
 * @throws Error if the DFS reaches the goal or an unexplored state, which is an engine bug.
 */
const expectTrap = (found: FoundStates, first: number, isGoal: (row: number) => boolean): void => {
  const isSeen = new Uint8Array(found.size).fill(1, first, first + 1);
  const stack = [first];
  for (let row = stack.pop(); row !== undefined; row = stack.pop()) {
    if (row < 0 || row >= found.expanded || found.isOutside(row) || isGoal(row))
      throw new Error("a state reported as unable to reach the goal may reach it");
    const { to, flags, begin, end } = found.edges(row);
    for (let at = begin; at < end; at++) {
      if (isFault(flags[at]!) || isSeen[to[at]!] === 1) continue;
      isSeen[to[at]!] = 1;
      stack.push(to[at]!);
    }
  }
};
