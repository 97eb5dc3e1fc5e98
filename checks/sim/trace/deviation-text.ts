/** Describes a deviation in words. */
import type { Deviation } from "../kernel/choices.ts";

export const deviationText = ({ site, index, value }: Deviation): string =>
  `${site} #${index}: ${value}`;
