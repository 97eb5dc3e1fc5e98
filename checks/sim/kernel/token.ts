/**
 * Replay tokens: the text form of a schedule, which reports print and users keep in their tests.
 *
 * A token is a version, a seed and the deviations, as in `v6; 1; disk a #4=5; before b #2=pause 110`:
 * with seed 1, the fourth disk call of host `a` takes 5 ms, and `b` pauses for 110 ms before its
 * second event. Version 1 has no prefix. A seed alone is the fault-free run of version 4.
 * With `w.races`, the requests follow the seed, as in `v6; 1; race pay+cancel`.
 * A run that goes on past its first failure, to show a second, has `past 1` there, from version 4.
 * A prolonged run then has its end in ms, as in `v6; 1; until 160000`.
 */
import { optionError } from "../../base/errors.ts";
import { nonEmptyTexts } from "../../base/text.ts";
import type { Deviation, RunSchedule } from "./choices.ts";
import { SEED_TOKEN_VERSION, type TokenVersion } from "./compatibility.ts";
import { parseTrial } from "./trial.ts";

const VERSIONS = new Map<string, TokenVersion>([
  ["v1", 1],
  ["v2", 2],
  ["v3", 3],
  ["v4", 4],
  ["v5", 5],
  ["v6", 6],
]);

export const deviationToken = ({ site, index, value }: Deviation): string =>
  `${site} #${index}=${value}`;

export const tokenOf = ({ seed, deviations, version, trial, past, until }: RunSchedule): string => {
  const extent = nonEmptyTexts([!!past && `past ${past}`, !!until && `until ${until}`]);
  const isSeedAlone = deviations.length + extent.length === 0 && version <= SEED_TOKEN_VERSION;
  const prefix = version > 1 && !isSeedAlone ? [`v${version}`] : [];
  const scope = [...(trial ? [trial.key] : []), ...extent];
  return [...prefix, seed, ...scope, ...deviations.map(deviationToken)].join("; ");
};

/**
 * Parses a replay token.
 * @throws UsageError if the token is malformed.
 */
export const parseReplayToken = (token: string): RunSchedule => {
  const words = token.split(";").map((part) => part.trim().replaceAll(/\s+/g, " "));
  const prefix = /^v\d+$/i.test(words[0]!) ? words.shift()!.toLowerCase() : null;
  if (prefix !== null && !VERSIONS.has(prefix))
    throw optionError("replay", `a token that starts with ${prefix} needs a later Strategos`);

  const [seed = "", ...parts] = words;
  if (!/^\d+$/.test(seed) || Number(seed) >= 2 ** 32)
    throw optionError(
      "replay",
      `a token starts with its seed, after any version, as in "v6; 1; disk a #4=5"`,
    );

  const trial = parseTrial(parts[0] ?? "", Number(seed));
  if (trial !== null) parts.shift();
  const take = (word: "past" | "until") =>
    new RegExp(`^${word} \\d+$`).test(parts[0] ?? "") && {
      [word]: Number(parts.shift()!.split(" ")[1]),
    };
  const extent = { ...take("past"), ...take("until") };
  const deviations = parts.filter((part) => part !== "").map(parseDeviation);
  const named = VERSIONS.get(prefix ?? "v1")!;
  const version =
    deviations.length === 0 && named < SEED_TOKEN_VERSION ? SEED_TOKEN_VERSION : named;
  return { seed: Number(seed), deviations, version, ...(trial && { trial }), ...extent };
};

const parseDeviation = (part: string): Deviation => {
  const [, site, index, value] = /^(\S+ .+?) ?#([1-9]\d*) ?= ?(.+)$/.exec(part) ?? [];
  if (site === undefined || value === undefined)
    throw optionError("replay", `"${part}" is no deviation: expected one like "disk a #4=5"`);
  return { site, index: Number(index), value };
};
