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
import { LASTING_FAULTS, type LastingFault } from "../../results/constants.ts";
import type { WorldDefaults } from "../world/world.ts";
import type { ConsensusOptions } from "./options.ts";

const DEFAULTS = {
  contract: "log",
  spares: 0,
  liars: 0,
  links: "unreliable",
  storage: "log",
  progress: "all",
  lastingFaults: ["crash", "partition"],
  goroutines: false,
  supervised: false,
  atMostOnce: false,
  retries: false,
  exclusiveLeader: false,
} as const;

export type ContractSettings = ConsensusOptions &
  Required<Pick<ConsensusOptions, keyof typeof DEFAULTS | "nodes" | "twins">> & {
    /** How many identities are liars, twins or both. */
    readonly byzantine: number;
  };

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
  accepts: BOUND,
};

const RULES: Readonly<Record<keyof ConsensusOptions, Rule>> = {
  start: FUNCTION,
  program: [
    'a command such as ["python3", "node.py"]',
    (value) => isListOf(value, isText) && Boolean((value as string[])[0]),
  ],
  go: ['a main package such as "."', (value) => isText(value) && /^[^-]/.test(String(value))],
  goroutines: BOOLEAN,
  contract: oneOf(["log", "election"]),
  nodes: whole(1),
  spares: whole(0),
  minVoters: whole(1),
  liars: whole(0),
  twins: whole(0),
  electionTimeout: [
    `the implementation's timeout in ms, at least ${MIN_TIMEOUT}`,
    (value) => isPositive(value) && Number(value) >= MIN_TIMEOUT,
  ],
  clients: oneOf(["leader", "any", "all"]),
  links: oneOf(["unreliable", "ordered", "reliable", "tcp"]),
  storage: oneOf(["log", "state", "none"]),
  progress: oneOf(["all", "some", "none"]),
  tolerance: whole(0),
  lastingFaults: [
    `a list with some of ${LASTING_FAULTS.join(", ")}`,
    (value) => isListOf(value, (fault) => LASTING_FAULTS.includes(fault as LastingFault)),
  ],
  supervised: BOOLEAN,
  atMostOnce: BOOLEAN,
  retries: BOOLEAN,
  exclusiveLeader: BOOLEAN,
  host: TABLE,
  setup: FUNCTION,
  ...WORLD_RULES,
};

/** @throws UsageError for an unknown option or an invalid value. */
export const contractSettingsOf = (options: ConsensusOptions): ContractSettings => {
  const given = enforceOptionRules(options, "consensus", RULES, ["electionTimeout"]);
  const { liars = 0, twins = liars } = given;
  const byzantine = Math.max(liars, twins);
  const settings = { ...DEFAULTS, nodes: byzantine > 0 ? 4 : 3, ...given, twins, byzantine };
  const { start, program, go, nodes, spares, links, tolerance = 0 } = settings;

  if ([start, program, go].filter((option) => option !== undefined).length !== 1)
    throw new UsageError("consensus needs exactly one of the options start, program and go");
  if (settings.goroutines && go === undefined)
    throw optionError("goroutines", "it changes how a program is built, so it needs the option go");
  if (nodes + spares + twins > MAX_HOSTS)
    throw optionError("nodes", `at most ${MAX_HOSTS} are supported, including spares and twins`);
  if (nodes + spares < 2)
    throw optionError("nodes", "a single node needs `spares`, or no two nodes can disagree");
  if (tolerance >= nodes)
    throw optionError("tolerance", "it must be below `nodes`, or no node is left to serve");

  const kind = liars === byzantine ? "liars" : "twins";
  if (byzantine > 0 && byzantine > nodes - 2)
    throw optionError(kind, "at least two nodes must be correct, or none can disagree");
  if (byzantine > 0 && links === "tcp")
    throw optionError(kind, "only node.send and node.call support them, and sockets do not");
  return settings;
};

/** Picks the options that every world has, such as `duration`. */
export const worldDefaultsIn = (settings: ContractSettings): WorldDefaults =>
  Object.fromEntries(Object.entries(settings).filter(([name]) => name in WORLD_RULES));
