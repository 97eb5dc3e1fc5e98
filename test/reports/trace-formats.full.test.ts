/** Exports every counterexample of the catalogue to ITF and ShiViz, and checks both. */
import { describe, expect, it } from "vitest";
import type { Counterexample } from "../../checks/index.ts";
import { instanceOf } from "../../checks/model/instance.ts";
import { toJson } from "../../checks/model/schema/to-json.ts";
import { itfText } from "../../checks/reports/trace/itf.ts";
import { shivizText } from "../../checks/reports/trace/shiviz.ts";
import { changedBy } from "../../checks/semantics/explanation/step-effects.ts";
import { violations, found } from "../semantics/explanation/violations.ts";
import { faultsOf, valueOf } from "./itf-grammar.ts";
import { DEFAULT_PARSER, parsed, readLog } from "./shiviz-log.ts";
import { expectCausalClocks } from "./shiviz-oracle.ts";

/** Returns the local states of a trace before the first step and after each. */
const statesOf = ({ initial, steps }: Counterexample): readonly Counterexample["initial"][] => {
  const now = { ...initial };
  return [
    { ...now },
    ...steps.map((step) => {
      for (const { node, state } of changedBy(step)) now[node] = state;
      return { ...now };
    }),
  ];
};

describe("ITF and ShiViz agree with the trace", () => {
  it.each(violations)("%s", async (_, model, choice) => {
    const { counterexample: trace } = await found(model, choice);
    const instance = instanceOf(model, choice);

    const itf = JSON.parse(itfText(instance, trace, "a trace"));
    expect(faultsOf(itf)).toEqual([]);
    const locals = itf.states.map(({ nodes }: { nodes: unknown }) => toJson(valueOf(nodes)));
    expect(locals).toEqual(
      statesOf(trace).map((states) => toJson(new Map(Object.entries(states)))),
    );

    const text = shivizText(instance, trace, "ends");
    const log = readLog(text);
    expect(parsed(DEFAULT_PARSER, text)).toEqual(
      log.map((entry) => expect.objectContaining(entry)),
    );
    expectCausalClocks(instance, trace, log);
  });
});
