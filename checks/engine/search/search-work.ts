/**
 * Measures what a search has cost, so that a verification after it may cost as much. The measure is
 * counted, and not timed, so a verdict has the same assumptions on every machine.
 */
import { RULE_COST } from "../memos/work-meter.ts";
import type { Tables } from "../states/tables.ts";

/** The work of a search in the units of the work meter: its transitions and its rule calls. */
export const workOfSearch = (transitions: number, { steps }: Tables): number =>
  transitions + RULE_COST * steps.size;

/** The number of calls of a model's functions that cost as much as a search. */
export const callsWorthSearch = (transitions: number, tables: Tables): number =>
  workOfSearch(transitions, tables) / RULE_COST;
