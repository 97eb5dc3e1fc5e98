/** A model whose scenarios make one phase of an analysis endless, though each of its calls is quick. */
import {
  always,
  become,
  int,
  Schema as S,
  vocabulary,
  within,
} from "../../models/language/protocol.ts";

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ nodes: int(1, 60), ways: int(1, 2) }),
  roles: { node: { state: S.Struct({ bit: int(0, 1) }), timers: { Flip: {} } } },
});

const bits = observe({ node: ({ bit }) => bit });

/** @param mayStart decides every combination of initial states. */
export const endless = (mayStart: () => boolean = () => true) =>
  model({
    name: "endless",
    source: "a test",
    population: ({ nodes }) => ({ node: nodes }),
    initial: {
      node: ({ parameters }) =>
        Array.from({ length: parameters.ways }, (_, bit) => become({ bit })),
    },
    initially: within(bits, mayStart),
    rules: { node: rules.node({ Flip: ({ bit }) => become({ bit: 1 - bit }) }) },
    properties: { binary: always(bits, ({ node }) => node.every((bit) => bit < 2)) },
    scenarios: {
      "many-starts": { parameters: { nodes: 60, ways: 2 } },
      "one-start": { parameters: { nodes: 60, ways: 1 } },
    },
  });
