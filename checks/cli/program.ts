/**
 * All commands and their options. Implementations are imported when a command runs, which keeps
 * `--help` fast.
 */
import { Command } from "commander";
import { addBounds } from "./commands/bounds.ts";
import { addCheck } from "./commands/check.ts";
import { addCluster } from "./commands/cluster.ts";
import { addCompare } from "./commands/compare.ts";
import { addConform } from "./commands/conform.ts";
import { addExplore } from "./commands/explore.ts";
import { addGallery } from "./commands/gallery.ts";
import { addInit } from "./commands/init.ts";
import { addLinearize } from "./commands/linearize.ts";
import { addList } from "./commands/list.ts";
import { addMerge } from "./commands/merge.ts";
import { addNode } from "./commands/node.ts";
import { addReplay } from "./commands/replay.ts";
import { addScenes } from "./commands/scenes.ts";
import { addServe } from "./commands/serve.ts";
import { addSimulate } from "./commands/simulate.ts";
import { addSplitBrain } from "./commands/split-brain.ts";
import { addTest } from "./commands/test.ts";
import { addTransactions } from "./commands/transactions.ts";
import { addValidate } from "./commands/validate.ts";
import { addWitness } from "./commands/witness.ts";
import { addWorker } from "./commands/worker.ts";
import { exampleText } from "./options/shared.ts";

/** The commands by purpose, under their headings and in the order of `--help`. */
const GROUPS = {
  "Checking a model:": [addCheck, addSimulate, addBounds],
  "Understanding a result:": [addExplore, addReplay, addWitness, addScenes],
  "Real code and recorded histories:": [
    addConform,
    addValidate,
    addTest,
    addLinearize,
    addTransactions,
  ],
  "Running a protocol:": [addCluster, addServe, addNode],
  "The catalogue:": [addList, addGallery, addCompare, addSplitBrain],
  "Projects and CI:": [addInit, addMerge, addWorker],
};

/** @param done receives the exit status of the command. */
export const programOf = (version: string, done: (status: number) => void): Command => {
  const program = new Command("strategos")
    .description("A model checker and test harness for distributed protocols.")
    .version(version)
    .showSuggestionAfterError(false)
    .configureOutput({ outputError: () => {} })
    .exitOverride()
    .addHelpText("after", exampleText("strategos check two-phase-commit", statuses));
  for (const [heading, commands] of Object.entries(GROUPS)) {
    program.commandsGroup(heading);
    for (const add of commands) add(program, done);
  }
  // The implicit `help` command joins a group only if it is enabled explicitly.
  program.commandsGroup("Help:").helpCommand("help [COMMAND]", "show the options of a command");
  return program;
};

const statuses = `
Exit status:
  0  the result is as expected
  1  the result is unexpected, or the check is vacuous
  2  wrong usage, unreadable input, or an invalid model
  3  a limit stopped the search before it finished`;
