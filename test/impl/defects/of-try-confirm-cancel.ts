import type { Defect } from "./defect.ts";

export const DEFECTS: readonly Defect[] = [
  {
    name: "decision-is-kept-in-memory",
    find: `records: [phase]`,
    replace: `records: phase === "confirming" ? [] : [phase]`,
    scenario: "one-branch",
    shows: { node: "manager", event: "Reserved from branch", after: 2, differs: ["durable.phase"] },
  },
  {
    name: "one-answer-may-be-missing",
    find: `return this.#missing.size === 0 ?`,
    replace: `return this.#missing.size <= 1 ?`,
    scenario: "two-branches",
    hiddenIn: "one-branch",
    shows: {
      node: "manager",
      event: "Reserved from branch2",
      after: 2,
      differs: ["state.phase", "state.done", "sends", "durable.phase"],
    },
  },
  {
    name: "refusal-is-ignored",
    find: `if (kind === "refused") return this.tryTimeout();`,
    replace: ``,
    scenario: "one-branch",
    shows: {
      node: "manager",
      event: "Refused from branch",
      after: 2,
      differs: ["state.phase", "sends", "durable.phase"],
    },
  },
  {
    name: "retry-calls-all-branches",
    find: `const to = [...this.#missing];`,
    replace: `const to = [...this.#amounts.keys()];`,
    scenario: "two-branches",
    hiddenIn: "one-branch",
    shows: { node: "manager", event: "Retry", after: 4, differs: ["sends"] },
  },
  {
    name: "late-try-reserves",
    find: `if (this.#fence.has(transaction)) return NOTHING;`,
    replace: `if (this.#fence.get(transaction)?.amount) return NOTHING;`,
    scenario: "one-branch",
    shows: { node: "branch", event: "Try from manager", after: 3, differs: ["sends"] },
  },
  {
    name: "repeated-confirm-is-not-answered",
    find: `return row?.status === "committed" ? reply(from, "done", transaction) : NOTHING;`,
    replace: `return NOTHING;`,
    scenario: "one-branch",
    shows: { node: "branch", event: "Confirm from manager", after: 4, differs: ["sends"] },
  },
  {
    name: "reserves-more-than-is-available",
    find: ` && amount <= this.available`,
    replace: ``,
    scenario: "one-branch",
    shows: { node: "branch", event: "Try from manager", after: 1, differs: ["state.available"] },
  },
  {
    name: "money-stays-reserved",
    find: `if (old !== undefined) this.#sums[old.status] -= old.amount;`,
    replace: ``,
    scenario: "one-branch",
    shows: {
      node: "branch",
      event: "Cancel from manager",
      after: 3,
      differs: ["state.available", "state.reserved", "durable.available", "durable.reserved"],
    },
  },
];
