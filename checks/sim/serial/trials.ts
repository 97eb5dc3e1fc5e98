/** Validates the arguments of `w.races`, and lists the trials (pairs and retries) to search. */
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import {
  BOOLEAN,
  enforceOptionRules,
  isFunction,
  isListOf,
  isText,
  isWhole,
  NAME_LIST,
  type Rule,
  whole,
} from "../../base/options.ts";
import { isRecord } from "../../base/values.ts";
import { createTrial, type RaceTrial } from "../kernel/trial.ts";
import type { RaceOptions } from "./options.ts";

/** The name of the property that `w.races` declares. */
export const RACES_PROPERTY = "serializable";

/**
 * How often each serial order is run: at first, and in total before a race is reported. The further
 * runs expose random values that were equal by chance. The nth run has the seed n.
 */
export const SERIAL_REPEATS = [2, 4] as const;

export const DEFAULT_QUIET = 3_000;

/** The name of a request must not contain the punctuation of replay tokens. */
const NAME = /^[^\s;+#=]+(?: [^\s;+#=]+)*$/;

const isPair = (value: unknown): boolean =>
  isListOf(value, isText) && (value as unknown[]).length === 2;

const RULES: Readonly<Record<keyof RaceOptions, Rule>> = {
  pairs: ['pairs of names, as in [["pay", "cancel"]]', (value) => isListOf(value, isPair)],
  retries: NAME_LIST,
  bodies: BOOLEAN,
  ignore: NAME_LIST,
  conflicts: ["a list of statuses", (value) => isListOf(value, (code) => isWhole(code, 100))],
  quiet: whole(1),
};

export type RaceSettings = Required<Omit<RaceOptions, "bodies">> & Pick<RaceOptions, "bodies">;

/** @throws UsageError for an invalid request or option. */
export const raceSettingsOf = (requests: unknown, options: RaceOptions): RaceSettings => {
  if (!isRecord(requests) || !Object.values(requests).every(isFunction))
    throw new UsageError('w.races: expected requests like { pay: (client) => client.post("/") }');
  const names = Object.keys(requests);
  const invalid = names.find((name) => !NAME.test(name));
  if (invalid !== undefined)
    throw new UsageError(`w.races: "${invalid}" is no name: expected words without ; + # or =`);

  const settings = {
    pairs: names.flatMap((name, at) => names.slice(at).map((other) => [name, other] as const)),
    retries: [],
    ignore: [],
    conflicts: [409, 412, 423, 429],
    quiet: DEFAULT_QUIET,
    ...enforceOptionRules(options, "w.races", RULES),
  };
  const used = [...settings.pairs.flat(), ...settings.retries];
  if (used.length === 0) throw new UsageError("w.races: there is no request to try");
  assertRequests(used, names);
  return settings;
};

export const assertRequests = (used: readonly string[], names: readonly string[]): void => {
  const unknown = used.find((name) => !names.includes(name));
  if (unknown !== undefined) throw new UsageError(unknownName("request", unknown, names));
};

export const trialsOf = ({ pairs, retries }: RaceSettings): readonly RaceTrial[] => {
  const trials = [
    ...pairs.map((pair) => createTrial("race", pair)),
    ...retries.map((name) => createTrial("retry", [name])),
  ];
  return [...new Map(trials.map((trial) => [trial.key, trial])).values()];
};

/** Describes a pair or a retry as the subject of a sentence. */
export const trialText = ({ kind, names }: RaceTrial): string =>
  kind === "race" ? `${names.join(" and ")} at once` : `${names[0]} and its retry`;
