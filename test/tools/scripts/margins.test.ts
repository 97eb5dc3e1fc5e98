import { expect, it } from "vitest";
import { editorTextOf, storedMutantsOf } from "../../../checks/cli/playground/margins.ts";
import { isStale, SHOWPIECES } from "../../../tools/scripts/margins.ts";

it.for([...SHOWPIECES.keys()])("the margin of %s belongs to its present text", (name) => {
  expect(isStale(name), `run npm run docs -- ${name}`).toBe(false);
});

it("has no marks for another text", () => {
  expect(storedMutantsOf("paxos", `\n${editorTextOf("paxos")}`)).toEqual([]);
});
