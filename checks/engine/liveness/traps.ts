/**
 * Judges `alwaysPossible`: finds the states from which no steps but faults lead to a good one. They
 * are a trap, since whoever is in it stays there.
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
/** The states that follow are beyond the bounds. */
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
            // A state that was not stored is beyond a limit.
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
  // Rows outside the bounds are open, and are not judged themselves.
  if (!marks.includes(0)) return { status: "holds" };
  const limited = new Limited(tables, false);
  let cut = -1;
  for (let row = marks.indexOf(0); row >= 0; row = marks.indexOf(0, row + 1))
    if (limited.in(found.columns(row)).length > 0) {
      marks[row] = OPEN;
      if (cut < 0) cut = row;
    }
  // Also without an open row: a search budget leaves edges to states that were not stored.
  await spread(OPEN);
  const row = marks.indexOf(0);
  if (row < 0) return { status: "undecided", reason: reasonOf(found, limited, cut) };
  expectTrap(found, row, (one) => found.holding(view, one) === 1);
  return { status: "violated", row };
};

const isFault = (flags: number): boolean => (flags & (FAULT | UNFAIR)) === FAULT;

/**
 * Confirms a trap by a forward search, which the plain interpreter can only do for small ones.
 * @throws Error if it reaches the goal or an unexplored state: that is an engine bug.
 */
const expectTrap = (found: FoundStates, first: number, isGoal: (row: number) => boolean): void => {
  const isSeen = new Uint8Array(found.size).fill(1, first, first + 1);
  const stack = [first];
  for (let row = stack.pop(); row !== undefined; row = stack.pop()) {
    if (row < 0 || row >= found.expanded || found.isOutside(row) || isGoal(row))
      throw new Error("a trap of the state graph is not closed");
    const { to, flags, begin, end } = found.edges(row);
    for (let at = begin; at < end; at++) {
      if (isFault(flags[at]!) || isSeen[to[at]!] === 1) continue;
      isSeen[to[at]!] = 1;
      stack.push(to[at]!);
    }
  }
};
