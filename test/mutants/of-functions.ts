/** Mutants that misjudge a model's functions: their helpers, side effects and use of order. */
import type { Mutant } from "./mutant.ts";

const EFFECTS = "test/model/functions/side-effects.test.ts";
const ORDER = "test/model/functions/list-order.test.ts";

const inFile = (file: string, test: string) =>
  ({ class: "unsound verdict", file: `checks/${file}.ts`, tests: [test] }) as const;
const inSyntax = (file: string, test: string) => inFile(`model/functions/syntax/${file}`, test);
const inGoals = (file: string) =>
  inFile(`engine/lemmas/goals/${file}`, "test/engine/lemmas/goals.full.test.ts");

export const FUNCTIONS: readonly Mutant[] = [
  {
    name: "a-helper-is-not-followed",
    ...inSyntax("side-effects", EFFECTS),
    find: "for (const part of parts) reached.add(part);",
    replace: "void parts;",
  },
  {
    name: "a-table-of-helpers-is-not-followed",
    ...inSyntax("side-effects", EFFECTS),
    find: "[...members, ...fieldsOf(value)]",
    replace: "fieldsOf(value)",
  },
  {
    name: "an-unreadable-helper-is-pure",
    ...inSyntax("side-effects", EFFECTS),
    find: "if (source === null) return UNREADABLE;",
    replace: "if (source === null) return INERT;",
  },
  {
    name: "a-quantifier-may-change-outer-variables",
    ...inSyntax("side-effects", EFFECTS),
    find: " || !LOOPING.has(memberNameOf(call.callee))",
    replace: "",
  },
  {
    name: "an-alias-is-a-new-object",
    ...inSyntax("side-effects", EFFECTS),
    find: " && this.#isFresh(init)",
    replace: "",
  },
  {
    name: "any-counter-is-of-coverage",
    ...inSyntax("instrumentation", EFFECTS),
    find: ' && "path" in coverage && positions in coverage',
    replace: "",
  },
  {
    name: "an-index-ignores-the-order",
    ...inSyntax("list-order", ORDER),
    find: 'item, { kind: "index" }, ',
    replace: "item, INTEGER, ",
  },
  {
    name: "an-index-fits-any-list",
    ...inSyntax("list-order", ORDER),
    find: " && key.list === list",
    replace: "",
  },
  {
    name: "a-loop-may-skip-the-first-node",
    ...inSyntax("list-order", ORDER),
    find: ' || literalOf(start) !== "0"',
    replace: "",
  },
  {
    name: "a-loop-may-change-its-index",
    ...inSyntax("list-order", ORDER),
    find: 'if (before.kind === "index") refuse();',
    replace: "",
  },
  {
    name: "for-each-may-leave-an-inner-loop",
    ...inSyntax("list-order", ORDER),
    find: "this.#loops.at(-1)!.node !== around",
    replace: "false",
  },
  {
    name: "iterations-always-commute",
    ...inSyntax("list-order", ORDER),
    find: "if ((uses.get(used) ?? use) !== use) refuse();",
    replace: "",
  },
  {
    name: "a-callback-is-skipped-despite-its-effects",
    ...inGoals("quantifiers"),
    find: "if (hasSideEffects(test))",
    replace: "if (false)",
  },
  {
    name: "skipped-calls-need-no-assumption",
    ...inGoals("quantifiers"),
    find: 'findSideEffects(predicate, sources) !== "none"',
    replace: "false",
  },
  {
    name: "multisets-need-no-symmetry",
    ...inGoals("predicate-goals"),
    find: "ignoresListOrder(this.#context.sources, this.#predicate, lists)",
    replace: "true",
  },
  {
    name: "multisets-hide-a-throw",
    ...inGoals("predicate-goals"),
    find: "(inputs, withoutShortCircuits)",
    replace: "(inputs)",
  },
  {
    name: "a-multiset-goal-needs-one-more-node",
    ...inGoals("multiset-table"),
    find: "atLeast(count, ",
    replace: "atLeast(count + 1, ",
  },
];
