/** An isolation anomaly that was found, with its explanation. */
import type { Name } from "./history.ts";
import type { AnomalyName } from "./levels.ts";

export interface Finding {
  readonly name: AnomalyName;
  /** Indices of the transactions involved, which `why` calls T1, T2 and so on. */
  readonly transactions: readonly number[];
  readonly why: readonly string[];
}

const SHOWN = 8;

/** Formats a list as `[1, 2, 3]`. Shows only the tail of a long list, where reads differ. */
export const listText = (elements: readonly Name[]): string =>
  elements.length > SHOWN
    ? `[..., ${elements.slice(-SHOWN).join(", ")}]`
    : `[${elements.join(", ")}]`;
