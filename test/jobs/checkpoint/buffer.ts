/**
 * The source of a model whose buffer holds two items early in its only run, and never again. So a
 * resumed search does not meet the state that violates a capacity of 1. Checkpoints in
 * `format-1-programs` were written for this very text.
 * @param setup code at the top of the module.
 * @param capacity an expression in the property `fits`.
 */
export const buffer = (setup: string, capacity = "CAPACITY"): string => `${setup}
import { always, become, int, Schema as S, vocabulary } from "strategos/model";
const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: { one: { state: S.Struct({ step: int(0, 6) }), requests: { Next: {} } } },
});
const length = observe({ one: ({ step }) => [0, 1, 2, 1, 0, 1, 0][step] });
export default model({
  name: "buffer", source: "none", population: () => ({ one: 1 }),
  initial: { one: () => [become({ step: 0 })] },
  rules: { one: rules.one({ Next: ({ step }) => (step < 6 ? become({ step: step + 1 }) : null) }) },
  properties: { fits: always(length, ({ one }) => one[0] <= Number(${capacity})) },
  scenarios: { only: { parameters: {} } },
});
`;

export const NAMED = buffer("const CAPACITY = process.env.CAPACITY;");
export const DESTRUCTURED = buffer(`import { env } from "node:process"; const { CAPACITY } = env;`);
export const COMPUTED = buffer("", `process.env["capacity".toUpperCase()]`);
