/** Validates the options of `consensus`, and fills in their defaults. */
import { optionError, UsageError } from "../../base/errors.ts";
import {
  BOOLEAN,
  enforceOptionRules,
  FUNCTION,
  isListOf,
  isPositive,
  isText,
  oneOf,
  type Rule,
  TABLE,
  TEXT,
  whole,
} from "../../base/options.ts";
import { isRecord } from "../../base/values.ts";
import type { WorldDefaults } from "../world/world.ts";
import type { ConsensusOptions } from "./options.ts";

const DEFAULTS = {
  contract: "log",
  spares: 0,
  twins: 0,
  links: "unreliable",
  storage: "log",
  progress: "all",
  atMostOnce: false,
  exclusiveLeader: false,
} as const;

export type ContractSettings = ConsensusOptions &
  Required<Pick<ConsensusOptions, keyof typeof DEFAULTS | "nodes">>;

/** A message takes 1 ms by default, so a shorter timeout would leave no time for an election. */
const MIN_TIMEOUT = 10;
const MAX_HOSTS = 32;

/** The search validates the bounds of a world. */
const BOUND: Rule = ["a bound", () => true];

const WORLD_RULES: Readonly<Record<keyof WorldDefaults, Rule>> = {
  name: TEXT,
  startDate: TEXT,
  faults: ["budgets, as in { crash: 1 }", isRecord],
  duration: BOUND,
  settle: BOUND,
  delays: BOUND,
  outages: BOUND,
  drift: BOUND,
  steps: BOUND,
};

const RULES: Readonly<Record<keyof ConsensusOptions, Rule>> = {
  start: FUNCTION,
  program: [
    'a command such as ["python3", "node.py"]',
    (value) => isListOf(value, isText) && Boolean((value as string[])[0]),
  ],
  contract: oneOf(["log", "election"]),
  nodes: whole(2),
  spares: whole(0),
  twins: whole(0),
  electionTimeout: [
    `the implementation's timeout in ms, at least ${MIN_TIMEOUT}`,
    (value) => isPositive(value) && Number(value) >= MIN_TIMEOUT,
  ],
  clients: oneOf(["leader", "any", "all"]),
  links: oneOf(["unreliable", "ordered", "reliable", "tcp"]),
  storage: oneOf(["log", "state", "none"]),
  progress: oneOf(["all", "some", "none"]),
  atMostOnce: BOOLEAN,
  exclusiveLeader: BOOLEAN,
  host: TABLE,
  setup: FUNCTION,
  ...WORLD_RULES,
};

/** @throws UsageError for an unknown option or an invalid value. */
export const contractSettingsOf = (options: ConsensusOptions): ContractSettings => {
  const given = enforceOptionRules(options, "consensus", RULES, ["electionTimeout"]);
  const settings = { ...DEFAULTS, nodes: given.twins ? 4 : 3, ...given };
  const { start, program, nodes, spares, twins, links } = settings;

  if ((start === undefined) === (program === undefined))
    throw new UsageError("consensus needs either the option start or the option program");
  if (nodes + spares + twins > MAX_HOSTS)
    throw optionError("nodes", `at most ${MAX_HOSTS} are supported, including spares and twins`);
  if (twins > nodes - 2)
    throw optionError("twins", "at least two nodes must be correct, or none can disagree");
  if (twins > 0 && links === "tcp")
    throw optionError("twins", "only node.send and node.call reach a twin, and sockets do not");
  return settings;
};

/** Picks the options that every world has, such as `duration`. */
export const worldDefaultsIn = (settings: ContractSettings): WorldDefaults =>
  Object.fromEntries(Object.entries(settings).filter(([name]) => name in WORLD_RULES));
