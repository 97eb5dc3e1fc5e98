/**
 * Replay tokens: a seed, then each deviation, as in `1; disk a #4=5; before b #2=pause 110`. A
 * token of a later format would start with its version, as in `v2; `.
 */
import { UsageError } from "../../base/errors.ts";
import type { Deviation, Schedule } from "../kernel/choices.ts";

export const deviationToken = ({ site, index, value }: Deviation): string =>
  `${site} #${index}=${value}`;

export const tokenOf = ({ seed, deviations }: Schedule): string =>
  [seed, ...deviations.map(deviationToken)].join("; ");

/** @throws UsageError if the token is malformed. */
export const scheduleOf = (token: string): Schedule => {
  const [seed = "", ...parts] = token.split(";").map((part) => part.trim().replaceAll(/\s+/g, " "));
  if (!/^\d+$/.test(seed) || Number(seed) >= 2 ** 32)
    throw new UsageError(`replay: a token starts with its seed, as in "1; disk a #4=5"`);
  return { seed: Number(seed), deviations: parts.filter((part) => part !== "").map(deviationOf) };
};

const deviationOf = (part: string): Deviation => {
  const [, site, index, value] = /^(\S+ .+?) ?#([1-9]\d*) ?= ?(.+)$/.exec(part) ?? [];
  if (site === undefined || value === undefined)
    throw new UsageError(`replay: "${part}" is no deviation: expected one like "disk a #4=5"`);
  return { site, index: Number(index), value };
};
