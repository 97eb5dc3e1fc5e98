/** The exported tests of the catalogue's counterexamples reproduce their violations. */
import { expect, it } from "vitest";
import { PropertyViolated } from "../../../checks/assertions/runs/errors.ts";
import { catchError } from "../../../checks/base/errors.ts";
import { catalogue } from "../../../models/index.ts";
import { cachedCheck } from "../../support/cached-check.ts";
import { exportedTest, runExported } from "./exported.ts";

/** Cheap counterexamples, each with a kind of step that its test must have. */
const CASES = [
  ["chang-roberts", { bug: "starts-after-it-passed-an-id-on" }, "initial:"],
  ["chang-roberts", { bug: "never-comes-to-rest" }, "run.forever(() =>"],
  ["dueling-proposers", { bug: "does-not-refuse" }, "run.forever();"],
  ["bully", { scenario: "late-answer" }, "run.suspect("],
  ["bully", { bug: "yields-to-a-lesser-winner" }, "run.restart("],
  ["bully-with-halt", { scenario: "network-is-cut" }, "run.partition("],
  ["two-generals", { bug: "too-few-messengers" }, "run.drop("],
  ["message-table", { bug: "memory-ends-with-a-restart" }, "crashAfterSending"],
  ["kafka-durability", { scenario: "two-losses" }, "run.losePower("],
  ["raft-leases", { bug: "has-no-margin" }, "run.drift("],
  ["raft-leases", { bug: "forgets-its-promise" }, "run.joint("],
  ["srikanth-toueg", { bug: "joins-a-traitor" }, "run.forge("],
  ["reliable-broadcast", { bug: "delivers-too-early" }, "traitors:"],
  ["hotstuff", { bug: "signer-counts-twice" }, "run.forge("],
] as const;

it.each(CASES)(
  "the test of %s %j has %s and fails at its last step",
  async (name, options, word) => {
    const model = catalogue.find((entry) => entry.name === name)!;
    const report = await cachedCheck(model, options);
    const text = exportedTest(model, report);
    expect(text).toContain(word);
    expect(catchError(PropertyViolated, () => runExported(text, model))).toMatchObject({
      property: report.property,
      counterexample: { length: report.counterexample?.length },
    });
    if ("bug" in options)
      expect(() => runExported(text.replace(/^ +bug: .*\n/m, ""), model)).not.toThrow();
  },
);
