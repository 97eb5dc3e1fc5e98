/** Logs do not pass while an invariant, a field or a named event is left unchecked. */
import { expect, it } from "vitest";
import "../../checks/vitest.ts";
import { validate } from "../../checks/validate/validate.ts";
import commit from "../../models/commit/two-phase-commit.ts";
import { strategos, temporaryFolder, write } from "../cli/strategos.ts";

const BEGIN = { node: "coordinator", on: "Begin" };
const UNREAD = `${JSON.stringify(BEGIN)}\nnode=participant1 on=Commit\n`;

it("a skipped line that names an event ends validate with 3, until it is accepted", async () => {
  const args = ["validate", "two-phase-commit", write(temporaryFolder(), "run.log", UNREAD)];
  expect(await strategos(args)).toMatchObject({
    status: 3,
    out: expect.stringMatching(/--accepts\s+skipped-events/),
  });
  expect(await strategos([...args, "--accepts", "skipped-events"])).toMatchObject({
    status: 0,
    out: expect.stringMatching(/not covered[^]*could\s+not\s+be\s+read/),
  });
});

it("an open caveat fails the matcher, negated or not, until it is accepted", async () => {
  await expect(expect(UNREAD).toBeExplainedBy(commit)).rejects.toThrow("could not be read");
  await expect(expect(UNREAD).not.toBeExplainedBy(commit)).rejects.toThrow("could not be read");
  await expect(UNREAD).toBeExplainedBy(commit, { accepts: ["skipped-events"] });
});

it("a field that is undefined in every line is open", async () => {
  const { verdict, refused } = await validate(commit, [{ ...BEGIN, state: { phase: undefined } }]);
  expect([verdict, refused]).toMatchObject(["explained", [{ kind: "unset-field" }]]);
});

it("an unknown name in accepts is an error", async () => {
  await expect(validate(commit, [BEGIN], { accepts: ["unset-fields"] })).rejects.toThrow(
    'did you mean "unset-field"',
  );
});
