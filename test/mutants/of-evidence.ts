/** Mutants of the ledger, and of the confirmations that methods enter in it. */
import type { Mutant } from "./mutant.ts";

const inCheck = (file: string, test: string) =>
  ({
    class: "unsound verdict",
    file: `checks/analyses/check/${file}.ts`,
    tests: [`${test}.test.ts`],
  }) as const;

export const EVIDENCE: readonly Mutant[] = [
  {
    name: "default-event-cap-is-kept",
    ...inCheck("event-cap/lift", "test/analyses/check/event-cap.full"),
    find: "withoutDefaultEventCap(capped.instance)",
    replace: "capped.instance",
  },
  {
    name: "unconfirmed-evidence-counts",
    ...inCheck("evidence/ledger", "test/analyses/check/ledger"),
    find: "if (instead.length < unconfirmed.length)",
    replace: "if (false)",
  },
  {
    name: "unsupported-evidence-counts",
    ...inCheck("evidence/ledger", "test/analyses/check/ledger"),
    find: 'trustOf(technique) === "never"',
    replace: "false",
  },
  {
    name: "scenario-assumptions-are-lost",
    ...inCheck("evidence/ledger", "test/analyses/check/ledger"),
    find: "(obligation.assumes ?? [])",
    replace: "[]",
  },
  {
    name: "open-obligations-pass",
    ...inCheck("evidence/verdict", "test/analyses/check/ledger"),
    find: "open.length === 0 &&",
    replace: "",
  },
  {
    name: "blind-property-passes",
    ...inCheck("evidence/obligations", "test/analyses/check/every-method"),
    find: "...blindProperties(instance, properties)",
    replace: "...[]",
  },
  {
    name: "recounted-votes-use-a-budget",
    ...inCheck("soundness", "test/engine/reductions/recounted-votes"),
    find: "await confirmUsage(findings, search.tables, search)",
    replace: "[]",
  },
  {
    name: "recounted-votes-fire-a-rule",
    ...inCheck("confirm-usage", "test/engine/reductions/recounted-votes"),
    find: "search === null ? [] : firedRules(reduced)",
    replace: "[]",
  },
  {
    name: "recounted-votes-use-a-budget-of-lemmas",
    ...inCheck("lemmas/listed-check", "test/engine/reductions/recounted-votes"),
    find: "await confirmUsage(this.#task, tables, null)",
    replace: "[]",
  },
  {
    name: "abandoned-witness-is-not-named",
    ...inCheck("fallback", "test/engine/reductions/recounted-votes"),
    find: "missed.length > 0",
    replace: "false",
  },
  {
    name: "sampled-symmetry-is-not-assumed",
    ...inCheck("decide", "test/engine/reductions/fastest-symmetry.full"),
    find: "assumes: assumptionsOfSymmetry(tables)",
    replace: "assumes: []",
  },
  {
    name: "pass-ignores-obsolete-messages",
    ...inCheck("confirm-obsolete", "test/analyses/check/holding-assumptions"),
    find: '{ technique, answer: "no-run", assumes }',
    replace: '{ technique, answer: "no-run" }',
  },
  {
    name: "run-ignores-obsolete-messages",
    ...inCheck("confirm-obsolete", "test/analyses/check/holding-assumptions"),
    find: "assumes: obsoleteAssumedByRun(property, search)",
    replace: "assumes: []",
  },
  {
    name: "composition-does-not-assume-its-recursion",
    ...inCheck("composition", "test/analyses/check/every-method"),
    find: "(isKnown ? OF_CATALOGUE : [ORDER])",
    replace: "OF_CATALOGUE",
  },
  {
    name: "connections-are-not-verified",
    ...inCheck("connections", "test/semantics/network/connections"),
    find: "if (!claimsAbsence(first))",
    replace: "if (true)",
  },
  {
    name: "time-unit-is-not-verified",
    ...inCheck("time/dense-time", "test/analyses/check/dense-time.full"),
    find: "scenario.discrete === true || timing.isLast === true",
    replace: "true",
  },
  {
    name: "timer-limits-are-not-verified",
    ...inCheck("time/verify-time", "test/analyses/check/dense-time.full"),
    find: "  if (timers.length === 0)",
    replace: "  if (true)",
  },
  {
    name: "omitted-faults-are-not-named",
    ...inCheck("caveats", "test/models/language/file-crashes.full"),
    find: "assumes: assumptionsOfFaults(tables)",
    replace: "assumes: []",
  },
  {
    name: "partial-order-confirms-every-vacuity",
    ...inCheck("search", "test/analyses/check/every-method"),
    find: "defers && messages.deadMessages.size === 0",
    replace: "true",
  },
  {
    name: "merged-evidence-loses-its-assumptions",
    ...inCheck("evidence/ledger", "test/analyses/check/ledger"),
    find: "{ ...found, obligation }",
    replace: "{ ...found, obligation, assumes: [] }",
  },
  {
    name: "any-technique-covers-all-rounds",
    ...inCheck("evidence/techniques", "test/analyses/check/ledger"),
    find: "coversAllRounds && ",
    replace: "",
  },
];
