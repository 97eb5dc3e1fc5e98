/** Exports every counterexample of the catalogue to ITF and ShiViz, and checks both. */
import { describe, expect, it } from "vitest";
import { predecessorsOf } from "../../checks/semantics/explanation/causality.ts";
import { circumstancesOf } from "../../checks/semantics/explanation/circumstances.ts";
import { pastOf } from "../../checks/semantics/explanation/causal-past.ts";
import type { Counterexample } from "../../checks/index.ts";
import { instanceOf, type Instance } from "../../checks/model/instance.ts";
import { changedBy } from "../../checks/semantics/explanation/step-effects.ts";
import { itfText } from "../../checks/reports/trace/itf/itf.ts";
import { shivizText } from "../../checks/reports/trace/shiviz/shiviz.ts";
import { toJson } from "../../checks/model/schema/to-json.ts";
import { violations, found } from "../semantics/explanation/violations.ts";
import { faultsOf, valueOf } from "./itf-grammar.ts";
import { DEFAULT_PARSER, isWithin, parsed, readLog, type LogEvent } from "./shiviz-log.ts";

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

/**
 * Returns each step's event in the ShiViz log; there is none if a node does nothing in a
 * synchronous round.
 */
const eventsOfSteps = (
  { steps }: Counterexample,
  log: readonly LogEvent[],
): readonly (LogEvent | undefined)[] =>
  steps.map(({ node }, at) =>
    log.find(
      ({ event, host }) => event.startsWith(`step ${at + 1}: `) && host === (node ?? "network"),
    ),
  );

/** Returns the causal past of each step, treating the network's steps as sequential. */
const pastsOf = (instance: Instance, trace: Counterexample): readonly (readonly number[])[] => {
  const { steps } = trace;
  const predecessors = predecessorsOf(trace, circumstancesOf(instance, steps));
  const inOrder = predecessors.map((some, index) =>
    steps[index]!.node === null
      ? [
          ...some,
          ...[...steps.keys()]
            .filter((at) => at < index && steps[at]!.node === null)
            .map((at) => at + 1),
        ]
      : some,
  );
  return steps.map((_, index) => pastOf([index + 1], inOrder));
};

describe("ITF and ShiViz agree with the trace", () => {
  it.each(violations)(
    "%s",
    async (_, model, choice) => {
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
      expect(parsed(DEFAULT_PARSER, text)).toEqual(log.map((one) => expect.objectContaining(one)));
      const events = eventsOfSteps(trace, log);
      const pasts = pastsOf(instance, trace).flatMap((past, at) => {
        const event = events[at];
        return event === undefined
          ? []
          : [[event, past.flatMap((step) => events[step - 1] ?? [])] as const];
      });
      const shown = events.flatMap((event) => event ?? []);
      for (const [event, past] of pasts)
        expect(shown.filter(({ clock }) => isWithin(clock, event.clock))).toEqual(past);
    },
    60_000,
  );
});
