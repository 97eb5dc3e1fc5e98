/** Small hand-written models for the tests of partial-order reduction. */
import { messageModelOf, type MessageSpec, type RuleSpec } from "../../laws/message-models.ts";

export type Rules = Record<string, Partial<RuleSpec>>;

/** Two nodes that take each timer once in all. A rule that is not given is never enabled. */
export const specWith = (
  rules: Rules,
  scenario: object = {},
  more: Partial<MessageSpec> = {},
): MessageSpec => {
  const blank = { guard: null, ignores: false, update: null, send: null };
  const ruleOf = (tag: string) => [tag, { ...blank, ...(rules[tag] ?? { guard: ["y", "<", 0] }) }];
  return {
    nodes: 2,
    traitors: 0,
    rules: Object.fromEntries(["A", "B", "M", "N", "O"].map(ruleOf)),
    recorded: null,
    durable: [],
    terminal: null,
    readsInbox: false,
    isConstrained: false,
    scenario: { limits: { A: 1, B: rules["B"] === undefined ? 0 : 1 }, ...scenario },
    ...more,
  };
};

export const modelWith = (...parts: Parameters<typeof specWith>) =>
  messageModelOf(specWith(...parts));
