/** Small models and log builders for the tests of `validate`. */
import { validateSources } from "../../checks/validate/validate.ts";
import type { ValidateOptions } from "../../checks/results/validate-report.ts";
import {
  always,
  alwaysStep,
  become,
  int,
  type Model,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";

/** A source that yields its lines in batches of 100. */
export const sourceOf = (name: string, lines: readonly unknown[]) => ({
  name,
  batches: Array.from({ length: Math.ceil(lines.length / 100) }, (_, batch) =>
    lines
      .slice(100 * batch, 100 * batch + 100)
      .map((value, at) => ({ number: 100 * batch + at + 1, value })),
  ),
});

/** Validates a file for each node, named like it. */
export const validateNodes = (
  model: Model,
  logs: Record<string, readonly object[]>,
  options: ValidateOptions = {},
) =>
  validateSources(
    model,
    Object.entries(logs).map(([node, lines]) =>
      sourceOf(
        node,
        lines.map((line) => ({ node, ...line })),
      ),
    ),
    options,
  );

const Value = int(0, 2);
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    writer: {
      state: S.Struct({ sent: Value, acked: Value }),
      durable: ["sent", "acked"],
      receives: { Stored: { value: Value } },
      requests: { Write: {}, Resend: {}, Skip: { by: int(1, 2) } },
    },
    store: {
      state: S.Struct({ value: Value, reads: Value }),
      durable: ["value"],
      receives: { Put: { value: Value } },
      timers: { Read: {} },
    },
  },
});

const values = observe({ writer: ({ acked }) => acked, store: ({ value }) => value });

/** A writer sends rising values to a store, which acknowledges each. */
export const register = model({
  name: "register",
  source: "a test",
  population: () => ({ writer: 1, store: 1 }),
  initial: {
    writer: () => [become({ sent: 0, acked: 0 })],
    store: () => [become({ value: 0, reads: 0 })],
  },
  rules: {
    writer: rules.writer({
      Write: (node, _, { nodes }) =>
        become({ ...node, sent: node.sent + 1 }, to(nodes.store, "Put", { value: node.sent + 1 })),
      Resend: (node, _, { nodes }) =>
        node.sent > node.acked ? become(node, to(nodes.store, "Put", { value: node.sent })) : null,
      Skip: (node, { by }) => become({ ...node, sent: node.sent + by }),
      Stored: (node, { value }) => (value > node.acked ? become({ ...node, acked: value }) : null),
    }),
    store: rules.store({
      Put: (node, { from, value }) =>
        value < node.value ? null : become({ ...node, value }, to(from, "Stored", { value })),
      Read: (node) => become({ ...node, reads: node.reads + 1 }),
    }),
  },
  properties: {
    stored: always(values, ({ writer, store }) => writer[0]! <= store[0]!),
    rising: alwaysStep(values, (before, after) => before.store[0]! <= after.store[0]!),
  },
  scenarios: {
    bag: { parameters: {} },
    set: { parameters: {}, network: "set" },
    fifo: { parameters: {}, network: "fifo" },
  },
  bugs: {
    "takes-old-values": {
      breaks: "rising",
      in: "bag",
      length: 4,
      rules: { store: { Put: (node, { value }) => become({ ...node, value }) } },
    },
  },
});

export const write = { on: "Write" };
export const put = (value: number, more = {}) => ({
  on: "Put",
  from: "writer",
  fields: { value },
  ...more,
});
export const stored = (value: number) => ({ on: "Stored", from: "store", fields: { value } });
export const restart = (value: number) => ({ on: "Restart", state: { value } });

/** Each value is written, stored and acknowledged. */
export const rounds = (count: number) => {
  const all = Array.from({ length: count }, (_, at) => at + 1);
  return {
    writer: all.flatMap((value): object[] => [write, stored(value)]),
    store: all.map((value): object => put(value, { state: { value } })),
  };
};
