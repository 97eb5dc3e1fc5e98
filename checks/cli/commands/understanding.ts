/** Declares the commands that help to understand a result, such as `explore` and `replay`. */
import {
  countOption,
  type DeclaredCommand,
  type DeclaredOption,
  flag,
  withHelpNote,
  option,
  textOption,
} from "../options/declaration.ts";
import * as shared from "../options/shared.ts";
import { size, wholeNumber } from "../options/values.ts";

const open: DeclaredOption<boolean> = flag("--no-open", "print the address, and start no browser");

const explore = {
  description: "play a model in the browser, step by step, against the checker",
  operands: { "[MODEL]": `${shared.MODEL}; or an address copied from the playground` },
  options: {
    ...shared.configuration,
    model: textOption("--model <MODEL>", "with an address: the file of your own model"),
    property: textOption(
      shared.property.usage,
      'make it the goal to violate this property, or to meet this "sometimes" property',
    ),
    port: withHelpNote(shared.port, "(default: any that is free)"),
    open,
    ...shared.outFolderOptions("explore.html, instead of serving it"),
    outputFile: withHelpNote(shared.outputFile, ", instead of serving it; - for standard output"),
  },
  note: `
Without a model, the page opens on its tours. The file of a model is watched: when it is saved, the
page shows the same run under the changed rules. The server listens on 127.0.0.1 until Ctrl-C.
`,
  examples: [
    "explore",
    "explore two-phase-commit --scenario coordinator-crashes",
    "explore my-model.ts --output-file my-model.html",
  ],
} satisfies DeclaredCommand;

/**
 * The options that `replay` accepts only together with `--path`. A trace file or a playground link
 * already records their values.
 */
export const PATH_REPLAY_OPTIONS = {
  ...shared.configuration,
  mutant: shared.mutant,
  fault: shared.modelFault,
  property: shared.property,
};

const replay = {
  description: "replay a counterexample, and report whether the violation still occurs",
  operands: {
    "<FILE>":
      "a trace.json from --out, or the --json output of check or simulate; a link; with --path, a model",
  },
  options: {
    model: textOption(
      "--model <MODEL>",
      "replay on this model or world instead of the recorded one",
    ),
    path: textOption("--path <P>", "replay these action indices, such as 4.0.2, instead of a file"),
    ...PATH_REPLAY_OPTIONS,
    timeout: shared.searchTimeout,
    ...shared.outFolderOptions(`${shared.TRACE_FILES}, .test.ts`),
    ...shared.formats(),
    verbose: shared.verbose,
  },
  note: `
Instead of a file, --path takes the indices that a report prints: first the initial state, then each
action's position among the enabled actions. Scenario, bug and parameters then come from the model
and the options, not from a file.

A link from the page of explore, in quotes, is replayed like a path. If it is of your own model, name
the file with --model.

The trace of a world is replayed by its token, with the recorded faults and properties.

Exit status: 0 if the trace still violates its property; 1 if it does not, or the model has changed
and no longer allows it; 2 if it is not a trace of the model. With --path or a link: 0 if the run
ends in a violation or a witness, otherwise 1. In all cases 3 if the search for the goal of an
alwaysPossible gave up: at its size limit, at --timeout or after Ctrl-C.
`,
  examples: ["replay trace/trace.json", "replay oral-messages --path 4.0.0.0.0.0.0.0.1"],
} satisfies DeclaredCommand;

const witness = {
  description: 'find a shortest trace that satisfies a "sometimes" property',
  operands: { "<MODEL>": shared.MODEL, "<PROPERTY>": 'a "sometimes" property of the model' },
  options: {
    ...shared.configuration,
    ...shared.limits,
    ...shared.outFolderOptions(shared.TRACE_FILES),
    ...shared.formats(),
    verbose: shared.verbose,
  },
  note: `
Exit status: 0 if a trace is found, 1 if none exists within the bounds, 3 if a limit stopped the
search.
`,
  examples: ["witness two-phase-commit commits"],
} satisfies DeclaredCommand;

const scenes = {
  description: "show why no decision rule tolerates the traitors, or why the model's does",
  operands: { "<MODEL>": shared.MODEL },
  options: {
    ...shared.parameters,
    ...shared.limits,
    ...shared.pageOutputOptions("scenes"),
    verbose: shared.verbose,
  },
  note: `
Searches for an indistinguishability argument: a chain of runs that nodes cannot tell apart, which
shows that no decision rule works. If the model's rule works and the model has scenes.vote, lists
the traitors' strategies case by case instead.

Exit status: 0 for either outcome, 1 if fewer than two nodes are loyal, 3 if the state space is too
large to explore.
`,
  examples: [
    "scenes oral-messages --nodes 3 --traitors 1",
    "scenes oral-messages --nodes 4 --traitors 1",
  ],
} satisfies DeclaredCommand;

const synthesize = {
  description: "ask a solver for an algorithm of a few rounds, or prove that none exists",
  operands: { "<PROBLEM>": "generals (with traitors) or two-generals (with lost messages)" },
  options: {
    nodes: shared.nodes(size, ", the commander included (default: 3)"),
    traitors: { ...shared.traitors, help: "the number of traitors (default: 1)" },
    rounds: countOption(
      "--rounds <R>",
      "allow at most R rounds (default: traitors + 1; 3 for two-generals)",
    ),
    losses: option(
      "--losses <K>",
      "for two-generals, lose at most K messages (default: any number)",
      wholeNumber(0),
    ),
    timeout: shared.searchTimeout,
    ...shared.outFolderOptions(
      "synthesize.json with the tables, and synthesize.smt2 with the queries",
    ),
    ...shared.formats(),
    verbose: shared.verbose,
  },
  note: `
Covers every deterministic algorithm in which each node sends each other one bit a round. One that
is found has the fewest rounds, and is verified by the model checker. Needs the package z3-solver.
The limits are 7 nodes, 5 rounds, and 5,000 runs (choices of inputs and faults).

Exit status: 0 for either answer; 3 if it is unknown, at --timeout or after Ctrl-C.
`,
  examples: [
    "synthesize generals --nodes 3 --traitors 1 --rounds 3",
    "synthesize generals --nodes 4 --traitors 1",
    "synthesize two-generals --losses 1",
  ],
} satisfies DeclaredCommand;

export const understandingCommands = { explore, replay, witness, scenes, synthesize };
