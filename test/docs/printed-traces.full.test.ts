/** Tests the printed form of the counterexamples that the protocol pages show, with line numbers. */
import { describe, expect, it } from "vitest";
import type { CheckOptions } from "../../checks/index.ts";
import {
  plainTraceText,
  type TraceLayout,
} from "../../checks/reports/trace/counterexample-text.ts";
import { catalogue } from "../../models/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import { strategosHere as strategos } from "../cli/strategos.ts";
import { violations } from "../semantics/explanation/violations.ts";
import { cachedCheck } from "../support/cached-check.ts";

const printed = async (
  model: Model,
  choice: CheckOptions,
  layout?: TraceLayout,
): Promise<string> => {
  const { property, counterexample } = await cachedCheck(model, choice);
  const captions = { title: "counterexample", end: `violates ${property}` };
  return plainTraceText(counterexample!, captions, model.vocabulary.synchronous === true, layout);
};

describe("the counterexample", () => {
  it.for(violations)("of %s fits in 100 columns", async ([, model, choice]) => {
    const lines = (await printed(model, choice)).split("\n");
    expect(lines.filter(({ length }) => length > 100)).toEqual([]);
  });

  it.each([
    ["three-phase-commit", "network-falls-apart"],
    ["oral-messages", "three-generals-one-traitor"],
  ])("of %s, %s, is rendered by check as for its page", async (name, scenario) => {
    const { status, out } = await strategos(["check", name, "--scenario", scenario]);
    const text = out.slice(
      out.indexOf("\ncounterexample: ") + 1,
      out.indexOf("\n\nEXPECTED FAILURE"),
    );
    expect(status).toBe(0);
    const model = catalogue.find((entry) => entry.name === name)!;
    expect(text).toBe(await printed(model, { scenario }, { verbose: false, hasEnding: true }));
  });
});
