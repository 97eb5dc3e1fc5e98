/** Mutants that each drop one soundness condition of partial-order reduction. */
import type { Mutant } from "./mutant.ts";

const tests = ["test/engine/reductions/partial-order.test.ts", "test/laws/reductions.full.test.ts"];

const mutant = (name: string, file: string, find: string, replace: string): Mutant => ({
  name,
  class: "unsound verdict",
  file: `checks/engine/reductions/partial-order/${file}.ts`,
  find,
  replace,
  tests,
});

export const PARTIAL_ORDER: readonly Mutant[] = [
  mutant("claims-are-not-verified", "claims", "return refuted.length === 0;", "return true;"),
  mutant("dead-messages-ignore-power-loss", "dead-messages", "[\n      afterPowerLoss,", "[\n"),
  mutant(
    "dead-messages-ignore-recorders",
    "dead-messages",
    "probe.recordsSame(step, NONE)",
    "true",
  ),
  mutant(
    "dead-messages-ignore-blocked-queues",
    "dead-messages",
    '.kind(envelope) !== "queue"',
    ".kind(envelope) !== null",
  ),
  mutant(
    "urgent-deliveries-skip-a-lossy-queue",
    "urgent-steps",
    "earlierInQueue(inbox, at, envelopes).length === 0",
    "true",
  ),
  mutant(
    "urgent-steps-cross-partitions",
    "urgent-steps",
    "gate >= 0 && !environment.isOpen(environmentId, gate)",
    "false",
  ),
  mutant(
    "urgent-steps-skip-recorders",
    "urgent-steps",
    "urgent.isRecorded && !this.#keepsHistory(historyId, step)",
    "false",
  ),
  mutant("eager-sends-ignore-limits", "urgent-steps", " && budget < 0", ""),
  mutant(
    "deliveries-may-be-visible",
    "commuting-deliveries",
    "probe.looksSame(envelopes.receiver(envelope), local, steps.after(step))",
    "true",
  ),
  mutant(
    "deliveries-may-change-sends",
    "commuting-deliveries",
    "areSameSends(",
    "((..._) => true)(",
  ),
  mutant(
    "deliveries-may-change-records",
    "commuting-deliveries",
    "probe.recordsSame(eventFirst, eventSecond)",
    "true",
  ),
  mutant(
    "deliveries-may-change-states",
    "commuting-deliveries",
    "this.#after(afterEvent, deliverySecond) === this.#after(afterDelivery, eventSecond)",
    "true",
  ),
  mutant("deliveries-commute-only-now", "commuting-deliveries", "afterEvent !== local", "false"),
  {
    ...mutant(
      "deliveries-commute-with-crashes",
      "",
      "(role) => `a ${role} can crash`;",
      "() => null!;",
    ),
    file: "checks/model/faults/soundness.ts",
  },
  mutant("state-constraint-is-invisible", "inference-state", "(within ? [within] : [])", "[]"),
  mutant(
    "inbox-is-invisible",
    "inference-state",
    "tables.observed.dependsOnInbox || probe.tables.observed.dependsOnInbox",
    "false",
  ),
  ...[
    mutant(
      "dead-messages-ignore-time",
      "dead-messages",
      "afterTime < 0 ? local : afterTime",
      "local",
    ),
    mutant("dead-messages-ignore-jumps", "dead-messages", "time.keepsInstants = true;", ""),
    mutant("dead-message-uncovers-a-due-one", "applicability", "delay === Infinity", "false"),
    mutant("trace-leaves-due-messages", "reduced-search", "initial, all)", "initial, actions)"),
    mutant(
      "dead-between-units",
      "../digitization/probes",
      "yield* skippedCalls(tables, shapes);",
      "",
    ),
    mutant("unrecorded-between-units", "../digitization/probes", "past < history.size", "false"),
  ].map((entry) => ({ ...entry, tests: ["test/engine/reductions/timed.test.ts"] })),
];
