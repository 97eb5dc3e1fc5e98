/**
 * Declares the commands that check real code: `conform` for an implementation, `cover` for one in
 * another language, `validate` for its logs, and `test` for a running program under faults.
 */
import { LATENCY_DISTS, TOPOLOGY_NAMES, WORKLOAD_NAMES } from "../../harness/maelstrom/names.ts";
import { LOG_ACCEPTS } from "../../results/log-caveats.ts";
import { RUN_ACCEPTS } from "../../results/run-caveats.ts";
import {
  countOption,
  type DeclaredCommand,
  type DeclaredOption,
  flag,
  withHelpNote,
  option,
  textOption,
  underHeading,
} from "../options/declaration.ts";
import * as shared from "../options/shared.ts";
import {
  asTyped,
  commaList,
  choice,
  processFaults,
  size,
  time,
  wholeNumber,
} from "../options/values.ts";

const conform = {
  description: "check that an implementation behaves like its model",
  operands: { "<MODEL>": shared.MODEL },
  options: {
    impl: textOption(
      "--impl <PATH>",
      "a module that exports an adapter for your implementation (default: the bundled one)",
    ),
    scenario: { ...shared.scenario, help: "compare only this scenario (default: all)" },
    nightly: withHelpNote(shared.nightly, ", unless they set reduce"),
    ...shared.parameters,
    trace: textOption("--trace <FILE>", "run the counterexample of this file against it instead"),
    path: textOption("--path <P>", "run the counterexample with these action indices instead"),
    bug: withHelpNote(shared.bug, ", and run its counterexample instead"),
    runs: withHelpNote(shared.runs, "(default: compare all states instead)"),
    seed: withHelpNote(shared.seed, "(default: 1)"),
    steps: withHelpNote(shared.steps, "(default: 500; 100 for synchronous models)"),
    maxStates: shared.maxStates,
    maxMemory: shared.maxMemory,
    timeout: shared.searchTimeout,
    ...shared.outFolderOptions("conform.json, with the trace of each difference"),
    ...shared.formats(),
    verbose: withHelpNote(shared.verbose, "; here, the counts and time of each scenario"),
  },
  note: `
Limits apply to each scenario separately.

Exit status: 0 if the implementation conforms to its model, 1 if it differs, 3 if a limit stopped
the comparison. With a counterexample: 1 if the implementation reproduces the violation, 0 if it
departs from the run, 3 if it could not be tested.
`,
  examples: ["conform two-phase-commit"],
} satisfies DeclaredCommand;

const cover = {
  description: "write runs that cover a model, to test code in any language",
  operands: { "<MODEL>": shared.MODEL },
  options: {
    ...shared.configuration,
    property: shared.property,
    ...shared.limits,
    ...shared.outFolderOptions("cover.json, and a file cover.NNN.itf.json for each run"),
    ...shared.formats(),
    verbose: withHelpNote(shared.verbose, "; here, each covered target with its run"),
  },
  note: `
Checks the model, and then chooses a few runs that take every rule, outcome and branch of a rule,
and every fault of the scenario (see docs/code/other-languages.md). The report names those that no run
takes. The check may use half of --timeout.

Exit status: 0 if the runs cover all that the scenario reaches; 1 if the check is vacuous, or finds
a violation, which gives no runs; 3 if a limit stopped a search, so that the runs may miss something.
`,
  examples: ["cover two-phase-commit --out runs"],
} satisfies DeclaredCommand;

const validate = {
  description: "check that a model explains the logs of a running system",
  operands: { "<MODEL>": shared.MODEL, "<LOG...>": "files or folders with the logs of the nodes" },
  options: {
    ...shared.logs,
    nodes: shared.nodes(
      (text, name) => (/^-?[\d.]*$/.test(text) ? size : commaList)(text, name),
      ", or their names in the logs in the model's order, such as db1,db2,db3",
    ),
    bug: shared.bug,
    property: shared.property,
    accepts: shared.acceptedCaveats(LOG_ACCEPTS),
    maxUnlogged: countOption(
      "--max-unlogged <N>",
      "maximum unlogged steps of a node between two of its lines (default: 3)",
    ),
    unit: option(
      "--unit <TIME>",
      "how long a countdown of 1 lasts, such as 100ms, for lines that give their time in at",
      time("ms"),
    ),
    jitter: option(
      "--jitter <TIME>",
      "how far the time between two lines may be off, such as 20ms (default: a quarter of a unit)",
      time("ms", "of at least 0"),
    ),
    window: countOption(
      "--window <N>",
      "how many lines back the check may revise its explanation, a restart may undo, and a " +
        "message may have been sent (default: 10000)",
    ),
    follow: flag(
      "--follow",
      "keep reading as the logs grow, until a line fails, Ctrl-C or --timeout",
    ),
    encoding: shared.encoding,
    maxStates: countOption(
      "--max-rule-calls <K>",
      "stop after K rule calls in search of one more explained line (default: 1000000)",
    ),
    maxMemory: shared.maxMemory,
    timeout: shared.searchTimeout,
    ...shared.pageOutputOptions("validate"),
    verbose: withHelpNote(shared.verbose, "; here, how often the logs use each rule"),
  },
  note: `
A log has one JSON object for each input of a node (see docs/reference/logs.md):
  {"node":"server1","seq":7,"on":"Vote","from":"server2","state":{"term":2}}
A folder stands for its *.jsonl, *.ndjson and *.log files, and the folder of a run for its traces.
A file may be compressed with gzip, and - is standard input.

Exit status: 0 if a run of the model explains the logs; 1 if none does, that run violates an
invariant, or no rule fired; 2 if a log cannot be read; 3 if a limit left lines unexplained, or
an invariant, a field or a named event was not checked.
`,
  examples: ["validate two-phase-commit logs"],
} satisfies DeclaredCommand;

/**
 * Maelstrom's `--node-count`. It is a separate hidden option and not an alias of `--nodes`, since
 * Maelstrom accepts both together, and `--node-count` then wins.
 */
const nodeCount: DeclaredOption<number> = {
  ...option("--node-count <N>", "", wholeNumber(1)),
  configure: (option) => option.hideHelp(),
};

/**
 * Options that `strategos test` shares with `maelstrom test` have the same meaning in both tools.
 * Where the names differ, Maelstrom's name is accepted as a hidden alias.
 */
const test = {
  description: "run a program in any language under faults, and check what its clients saw",
  operands: { "[ARGS...]": "arguments for the program" },
  options: {
    ...underHeading("The program and its network:", {
      bin: textOption("--bin <FILE>", "the program that runs one node"),
      nodes: shared.nodes(asTyped, ", or their names, such as n1,n2 (default: 5, from n0)"),
      nodeCount,
      latency: option(
        "--latency <TIME>",
        "the mean delay of a message between servers; a bare number is in ms (default: 0)",
        time("ms", "of at least 0"),
      ),
      latencyDist: option(
        "--latency-dist <NAME>",
        `${LATENCY_DISTS.join(", ")} (default: constant)`,
        choice(LATENCY_DISTS),
      ),
    }),
    ...underHeading("The workload:", {
      workload: option(
        "-w, --workload <NAME>",
        `${WORKLOAD_NAMES.join(", ")} (default: lin-kv)`,
        choice(WORKLOAD_NAMES),
      ),
      topology: option(
        "--topology <NAME>",
        `for broadcast: ${TOPOLOGY_NAMES.join(", ")} (default: grid)`,
        choice(TOPOLOGY_NAMES),
      ),
      maxTxnLength: countOption(
        "--max-txn-length <N>",
        "the most steps of a transaction (default: 4)",
      ),
      consistency: withHelpNote(
        {
          ...shared.consistency((text, name) => commaList(text.toLowerCase(), name)),
          isRepeated: true,
        },
        ": for transactions, isolation levels separated by commas (default: strict-serializable)",
        "--consistency-models",
      ),
    }),
    ...shared.faultRunOptions(shared.faults("harness", processFaults("harness")), {
      rate: 50,
      concurrency: "2n",
    }),
    ...underHeading("The run:", {
      accepts: shared.acceptedCaveats([...RUN_ACCEPTS, ...LOG_ACCEPTS]),
    }),
    ...underHeading("The logs:", {
      model: textOption(
        "--model <MODEL>",
        "a model that must explain what the nodes print to standard error, as in validate",
      ),
      ...shared.logs,
    }),
    ...underHeading("Output:", {
      ...shared.runOutput,
      logNetSend: flag("--log-net-send", "show every message, lost ones included"),
      logNetRecv: flag("--log-net-recv", "show every message that is delivered"),
    }),
  },
  note: `
The program is a node: it reads and prints Maelstrom's messages as JSON lines, and logs to standard
error (see docs/code/harness.md). Put arguments that begin with a dash after --.

Exit status: 0 if nothing was found, 1 for a violation or a vacuous run, 2 if the program cannot
start or breaks the protocol, 3 if the run or its check did not finish, or left a caveat open.
`,
  examples: ["test -w lin-kv --bin ./my-node --nodes 5 --time-limit 20s --fault partition"],
} satisfies DeclaredCommand;

export const realCodeCommands = { conform, cover, validate, test };
