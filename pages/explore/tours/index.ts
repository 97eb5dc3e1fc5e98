/** The tours, in the order in which the page offers them. */
import { generals } from "./generals.ts";
import type { Tour } from "./tour.ts";

export const TOURS: readonly Tour[] = [generals];
