import { expect, it } from "vitest";
import { editorTextOf, storedMutantsOf } from "../../../checks/cli/playground/margins.ts";
import { isStale, SHOWPIECES } from "../../../tools/scripts/margins.ts";
import { NO_HARM } from "../../../tools/scripts/slip-findings.ts";

it.for(SHOWPIECES)("the margin of %s belongs to its present text", (name) => {
  expect(isStale(name), `run npm run docs -- ${name}`).toBe(false);
});

it("has no marks for another text", () => {
  expect(storedMutantsOf("paxos", `\n${editorTextOf("paxos")}`)).toEqual([]);
});

it.for(SHOWPIECES)("the margin of %s has a reason for each harmless slip", (name) => {
  const unexplained = storedMutantsOf(name, editorTextOf(name)).filter(
    ({ finding }) => finding === NO_HARM,
  );
  expect(unexplained.map((slip) => slip.name)).toEqual([]);
});
