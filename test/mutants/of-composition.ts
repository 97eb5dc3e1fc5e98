/** Mutants that make composition trust the states that it makes up. */
import type { Mutant } from "./mutant.ts";

const inComposition = (file: string) =>
  ({
    class: "unsound verdict",
    file: `checks/engine/composition/${file}.ts`,
    tests: [
      "test/engine/composition/made-up-states.test.ts",
      "test/engine/composition/compose.test.ts",
    ],
  }) as const;

export const COMPOSITION: readonly Mutant[] = [
  {
    name: "composition-trusts-a-placeholder",
    ...inComposition("made-up-fields"),
    find: "agreeIn(field, [state, ...starts.lieutenant])",
    replace: "false",
  },
  {
    name: "composition-takes-one-initial-state",
    ...inComposition("made-up-fields"),
    find: "agreeIn(field, initial)",
    replace: "true",
  },
  {
    name: "composition-trusts-the-shown-decision",
    ...inComposition("made-up-fields"),
    find: "agreeIn(field, [state, decided.at(-1)!])",
    replace: "true",
  },
  {
    name: "composition-ignores-earlier-rounds",
    ...inComposition("made-up-fields"),
    find: "agreeIn(field, undecided)",
    replace: "true",
  },
  {
    name: "composition-trusts-the-shown-order",
    ...inComposition("made-up-fields"),
    find: "if (!givesOrder)",
    replace: "if (false)",
  },
  {
    name: "composition-freezes-the-commander",
    ...inComposition("made-up-fields"),
    find: "[start.state, ...states]",
    replace: "[start.state]",
  },
  {
    name: "composition-samples-no-lies",
    ...inComposition("sample-runs"),
    find: "run < orders ? run : random.below(orders)",
    replace: "run % orders",
  },
  {
    name: "composition-empties-all-inboxes",
    ...inComposition("shown-values"),
    find: "readsInbox && !isFinal",
    replace: "false",
  },
  {
    name: "composition-ignores-identities",
    ...inComposition("shown-values"),
    find: ".size > 1",
    replace: ".size < 0",
  },
  {
    name: "composition-makes-up-the-history",
    ...inComposition("shown-values"),
    find: 'observation["history"] !== undefined',
    replace: "false",
  },
  {
    name: "composition-checks-steps-on-states",
    ...inComposition("shown-values"),
    find: 'scope !== "state" && scope !== "final"',
    replace: "false",
  },
  {
    name: "composition-checks-only-final-states",
    ...inComposition("last-round"),
    find: ' || propertyScope(this.property) === "state"',
    replace: "",
  },
  {
    name: "composition-tries-one-arrangement",
    ...inComposition("last-round"),
    find: "new Set(pending)",
    replace: "pending.slice(0, 1)",
  },
  {
    name: "composition-hides-its-limit",
    ...inComposition("last-round"),
    find: "this.isExhaustive = false;",
    replace: "",
  },
];
