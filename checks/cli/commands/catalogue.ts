/** Declares the commands that list and compare the bundled protocol models, the "catalogue". */
import { type DeclaredCommand, withHelpNote } from "../options/declaration.ts";
import * as shared from "../options/shared.ts";

const timeout = withHelpNote(shared.searchTimeout, "; for each search");

const list = {
  description: "list the bundled models, find those of a topic, or describe one model",
  operands: { "[MODEL]": `${shared.MODEL}; any other word lists the models that match it` },
  options: shared.formats(),
  note: `
A word may be an abbreviation, a product or a problem, in English or Chinese: 2pc, zookeeper,
split-brain, 拜占庭. It is also looked up in each model's name, source and sentence.
`,
  examples: ["list two-phase-commit"],
} satisfies DeclaredCommand;

const gallery = {
  description: "list famous bugs, or show one with its counterexample and its fix",
  operands: { "[NAME]": "the bug to show" },
  options: { timeout, ...shared.pageOutputOptions("gallery") },
  examples: ["gallery figure-8"],
} satisfies DeclaredCommand;

const compare = {
  description: "compare agreement protocols by message cost and fault tolerance",
  operands: {
    "[MODEL...]": "protocols of the catalogue, or files (default: all of the catalogue)",
  },
  options: { timeout, ...shared.pageOutputOptions("compare") },
  note: `
Each protocol runs on three servers, or four if it tolerates Byzantine faults. After each step of a
shortest run to a decision, some servers crash permanently, or one is partitioned from the others.
With one MODEL, it shows that run, which servers can still decide after each step, and how a
partition or Byzantine servers break agreement. Comparing all protocols takes about 20 seconds.

A file exports, beside its model, the decisions of each node so far (docs/generated/comparison.md):
  export const agreement = { decided: { server: (node) => node.applied } };

"compare cap-register" shows CAP and BASE side by side: one register in two configurations.
`,
  examples: ["compare raft"],
} satisfies DeclaredCommand;

const splitBrain = {
  description: "check which leader elections allow two leaders in a network partition",
  operands: {
    "[MODEL...]": "elections of the catalogue, or files (default: all of the catalogue)",
  },
  options: {
    timeout,
    ...shared.pageOutputOptions("split-brain"),
    verbose: withHelpNote(shared.verbose, "; with one MODEL, a run for each size of the sides"),
  },
  note: `
Every partition of 3, 4 and 5 nodes is tried. It starts before the election, and never heals. "two"
means that two nodes lead at once: a split brain. With one MODEL, a shortest run is
shown. The catalogue's protocols are limited to two elections, if they can repeat them.

A file exports, beside its model, which nodes lead (docs/generated/split-brain.md):
  export const election = { leads: { server: (node) => node.phase === "leader" } };
`,
  examples: ["split-brain raft"],
} satisfies DeclaredCommand;

export const catalogueCommands = { list, gallery, compare, "split-brain": splitBrain };
