/** A mark in the editor's margin shows what it promises. */
import { describe, expect, it } from "vitest";
import { editorTextOf, storedMutantsOf } from "../../../checks/cli/playground/margins.ts";
import { patched } from "../../../checks/reports/explore/patch.ts";
import { SHOWPIECES } from "../../../tools/scripts/margins.ts";
import { checkEditedText } from "../../support/edited.ts";

const HARM = /\b(?:could|would|may|prevents?)\b/;

describe.for(SHOWPIECES)("the margin of %s", (name) => {
  const text = editorTextOf(name);
  const filled = storedMutantsOf(name, text).filter(({ run }) => run !== undefined);

  it.for(filled)("plays the violation that it names for $name", async (slip) => {
    const { id, patch, finding } = slip;
    const run = slip.run!;
    const { ending, page } = await checkEditedText(name, patched(text, patch)!, {}, { id, run });
    expect(finding).toContain(`${run.property} is violated in ${run.scenario}`);
    expect(ending.status).toMatch(/^FAIL/);
    expect(page!.traces[0].trace.why!.property).toBe(run.property);
  });

  it("has a filled mark at each guard whose comment names a harm", () => {
    const lines = text.split("\n");
    const guards = [...text.matchAll(/((?:^ *\/\/.*\n)+) *if \(/gm)]
      .filter(([, comment]) => HARM.test(comment!))
      .map(({ 0: match, index }) => text.slice(0, index + match.length).split("\n").length);
    expect(guards).not.toEqual([]);

    const unmarked = guards.filter((guard) => !filled.some(({ line }) => line === guard));
    expect(unmarked.map((line) => lines[line - 1])).toEqual([]);
  });
});

it.for([
  ["raft", "term is not durable", "election-safety"],
  ["raft", "votedFor is not durable", "election-safety"],
  ["raft", "log is not durable", "leader-completeness"],
  ["raft", "advanceCommit.last: term === node.term is always true", "leader-completeness"],
  ["pbft-one-slot", "countPrepare: !isPrepared is always false", "agreement"],
  ["pbft-one-slot", "Commit: !atLeast(parameters.quorum, commits) is always false", "agreement"],
] as const)("shows in %s that if %s, %s is violated", ([model, change, property]) => {
  const slips = storedMutantsOf(model, editorTextOf(model));
  const slip = slips.find(({ name }) => name.endsWith(change))!;
  expect(slip.run?.property).toBe(property);
  // A click plays the first slip of its line.
  expect(slips.find(({ line }) => line === slip.line)!.finding).toMatch(/^(?!progress)/);
});
