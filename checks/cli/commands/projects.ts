/** Declares `init`, `merge` and `worker`, the commands for setting up projects and running CI. */
import {
  type DeclaredCommand,
  flag,
  option,
  withHelpNote,
  textOption,
} from "../options/declaration.ts";
import * as shared from "../options/shared.ts";
import { choice } from "../options/values.ts";

const init = {
  description: "add a starter model or world, an adapter or a CI workflow to the current project",
  operands: {
    "[NAME]":
      "the name of the files, in kebab-case (default: lock, shop, tickets, raft, races, the model's, or strategos)",
  },
  options: {
    recipe: textOption(
      "--recipe <RECIPE>",
      "copy a recipe, such as saga, as a TypeScript model (see strategos list recipes)",
    ),
    sim: flag(
      "--sim",
      "write a world for the simulator: a service class with a race to find and fix",
    ),
    postgres: flag(
      "--postgres",
      "write an HTTP service on PostgreSQL with a race, and a test that finds it",
    ),
    consensus: flag(
      "--consensus",
      "write a test for your Raft, Paxos or PBFT, around a stand-in to replace",
    ),
    bft: flag("--bft", "with --consensus: test a BFT protocol against a node that lies"),
    python: flag("--python", "with --consensus: write the stand-in and its adapter in Python"),
    go: flag("--go", "with --consensus: write the stand-in and its adapter in Go"),
    library: option(
      "--library <NAME>",
      "with --go: connect the Raft of etcd or hashicorp, or none (default: the one in go.mod)",
      choice(["etcd", "hashicorp", "none"] as const),
    ),
    app: flag("--app", "write a test that looks for races in this project's own HTTP service"),
    adapter: textOption(
      "--adapter <MODEL>",
      "write an adapter for conform, typed by this model, and its test",
    ),
    ci: flag("--ci", "write a GitHub workflow that runs the project's models, worlds and tests"),
    ts: flag("--ts", "write TypeScript (default if there is a tsconfig.json)"),
    js: flag("--js", "write JavaScript (default otherwise)"),
    ...shared.formats(),
  },
  examples: [
    "init",
    "init --recipe saga",
    "init --sim",
    "init --postgres",
    "init --consensus",
    "init --consensus --go",
    "init --consensus --bft",
    "init --app",
    "init --adapter models/lock.ts",
    "init --ci",
  ],
} satisfies DeclaredCommand;

const merge = {
  description: "combine JSON reports of check --all, such as the shards of a CI run",
  operands: { "<FILE...>": "reports from check --all with --json or --output-file" },
  options: {
    ...shared.formats(...shared.SUITE_FORMATS),
    verbose: shared.verbose,
    outputFile: withHelpNote(shared.outputFile, ", by default as JSON"),
    force: shared.force,
  },
  note: `
The files must be either all shards of one run, in any order, or runs without --shard. The exit
status is the same as for an unsharded check --all.
`,
  examples: ["merge shards/*.json --format markdown"],
} satisfies DeclaredCommand;

const worker = {
  description: "run the jobs that check --all, bounds and simulate hand to a queue",
  operands: { "[MODULE...]": "the paths of the modules whose models and worlds it may load" },
  options: {
    queue: {
      ...withHelpNote(shared.queue, "; it needs JetStream"),
      configure: (option) => option.makeOptionMandatory(),
    },
    jobs: shared.jobs,
  },
  note: `
It serves the catalogue and the given modules, and no other code. Start it in the same folder of the
same checkout as the command that has --queue: it refuses jobs for other sources. Ctrl-C hands its
jobs back (see docs/scale/many-machines.md).

Workers and commands with --queue read their credentials from the environment:
  NATS_CREDS                 a credentials file, with a JWT and its seed
  NATS_NKEY                  a file with an NKey seed
  NATS_TOKEN                 a token
  NATS_USER, NATS_PASSWORD   a user and the password
  NATS_CA                    a file with the certificate of the server's authority; requires TLS
  NATS_CERT, NATS_KEY        files with a client certificate and its key
`,
  examples: ["worker --queue nats://localhost models/*.ts"],
} satisfies DeclaredCommand;

export const projectsCommands = { init, merge, worker };
