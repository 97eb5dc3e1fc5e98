/** An anomaly that was found, with the words that tell it. */
import type { Name } from "./history.ts";
import type { AnomalyName } from "./levels.ts";

export interface Finding {
  readonly name: AnomalyName;
  /** Positions in the history; `why` calls them T1, T2 and so on. */
  readonly transactions: readonly number[];
  readonly why: readonly string[];
}

const SHOWN = 8;

/** `[1, 2, 3]`; of a long list only the end, where reads differ. */
export const listText = (elements: readonly Name[]): string =>
  elements.length > SHOWN
    ? `[..., ${elements.slice(-SHOWN).join(", ")}]`
    : `[${elements.join(", ")}]`;
