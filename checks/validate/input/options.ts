/**
 * Checks the options of `validate`, and log mappings, at run time: callers may not be type-checked.
 */
import {
  BOOLEAN,
  FUNCTION,
  isListOf,
  isPositive,
  isText,
  NAME_LIST,
  type Rule,
  SECONDS,
  SIGNAL,
  enforceOptionRules,
  whole,
} from "../../base/options.ts";
import { isRecord } from "../../base/values.ts";
import { validateAccepts } from "../../results/accepts-option.ts";
import { LOG_ACCEPTS } from "../../results/log-caveats.ts";
import type { LogMapping, LogOptions } from "../../results/log.ts";
import type { ValidateOptions } from "../../results/validate-report.ts";

type Rules<Options> = Readonly<Record<keyof Options, Rule>>;

const NAME: Rule = ["a name", isText];
const OBJECT: Rule = ["an object", isRecord];

const isDuration = (value: unknown): boolean => Number.isFinite(value) && Number(value) >= 0;

const LOG_RULES: Rules<LogOptions> = {
  scenario: NAME,
  parameters: OBJECT,
  nodes: [
    "a list of names",
    (value) => isListOf(value, (name) => isText(name) || Number.isFinite(name)),
  ],
  unlogged: NAME_LIST,
  maxUnlogged: whole(1),
  unit: ["a positive number of milliseconds", (value) => isDuration(value) && value !== 0],
  jitter: ["a number of milliseconds", isDuration],
};

const MAPPING_RULES: Rules<LogMapping> = {
  ...LOG_RULES,
  ordered: BOOLEAN,
  unchecked: ["a list of texts", (value) => isListOf(value, isText)],
  durable: LOG_RULES.parameters,
  node: FUNCTION,
  names: FUNCTION,
  seq: FUNCTION,
  at: FUNCTION,
  lamport: FUNCTION,
  vector: FUNCTION,
  steps: FUNCTION,
  view: FUNCTION,
  shown: FUNCTION,
};

const OPTION_RULES: Rules<ValidateOptions> = {
  ...LOG_RULES,
  mapping: OBJECT,
  bug: NAME,
  accepts: NAME_LIST,
  properties: NAME_LIST,
  window: whole(1),
  maxStates: whole(1),
  maxMemory: ["a positive number of MiB", isPositive],
  timeout: SECONDS,
  signal: SIGNAL,
  follow: SIGNAL,
  onLines: FUNCTION,
};

/**
 * Checks the fields of a log mapping. Unknown fields are errors, since a misspelt `view` or `seq`
 * would silently weaken the validation.
 * @throws UsageError
 */
export const validateMapping = (mapping: LogMapping): void =>
  void enforceOptionRules(mapping, "a mapping", MAPPING_RULES);

/**
 * Checks the options of `validate`, including the mapping.
 * @throws UsageError
 */
export const validateOptions = (options: ValidateOptions): void => {
  enforceOptionRules(options, "validate", OPTION_RULES);
  validateAccepts(options.accepts, LOG_ACCEPTS);
  if (options.mapping !== undefined) validateMapping(options.mapping);
};
