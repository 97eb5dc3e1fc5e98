/** What a check by lemmas has established so far, and the result that follows from it. */
import { memoryLimitOf } from "../../../engine/search/limits.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import type { Assumption } from "../../../results/assumptions.ts";
import type { CheckReport, Counterexample } from "../../../results/report.ts";
import type { Ledger } from "../evidence/ledger.ts";
import { type Confirmation, type Evidence, NO_EVIDENCE, openLedger } from "../evidence/ledger.ts";
import { type Obligation, isPropertyObligation } from "../evidence/obligations.ts";
import type { Technique } from "../evidence/techniques.ts";
import { openObligations } from "../evidence/verdict.ts";
import { type InstanceResult, isCompleteWithoutViolation, resultOfLedger } from "../result.ts";
import type { CheckTask } from "../task.ts";
import type { PassNotes } from "./pass-notes.ts";

interface RealRuns {
  readonly hasMoved: boolean;
  /** The budgets that some run has used. */
  readonly spent: { has(pool: number): boolean };
  /** The reductions with which the runs were taken, and the confirmations that they are real. */
  readonly reductions: readonly Technique[];
  readonly confirmations: readonly Confirmation[];
}

export class LemmaFindings {
  /** The properties that no run violates or meets, by a checked proof for every coalition. */
  readonly proved = new Set<CheckedProperty>();
  /** The properties that a real run violates or meets. */
  readonly settled = new Set<CheckedProperty>();
  /** Why the method has given up on a property. */
  readonly reasons = new Map<CheckedProperty, string>();
  /** Whether the proofs of all coalitions have ended. They also show that no rule fails. */
  hasEndedProofs = false;
  /** Whether graphs that forget less might refute the candidates for which no run was found. */
  mayGainFromPrecision = false;
  /** What the local graphs and the goals of those proofs assume. */
  readonly assumptions: Assumption[] = [];
  readonly confirmations: Confirmation[] = [];
  /** Says what the real runs have done so far; null until the first is taken. */
  runs: (() => RealRuns) | null = null;
  violation: { readonly property: string; readonly counterexample: Counterexample } | null = null;
  /** Why the check cannot pass, even if every property is proved. */
  obstacle: string | null = null;
  /** Why symbolic graphs were given up, if these are the findings of listed ones. */
  earlierObstacle: string | null = null;
  /** How a real call of a rule has contradicted the symbolic graphs; null if none has. */
  disagreement: string | null = null;
  stopped: CheckReport["stopped"] = null;
  sampled: Pick<CheckReport, "sampled"> = {};
  /** The warnings and notes that a pass or a vacuous verdict must carry. */
  notes: PassNotes = { warnings: [] };
  localStates = 0;
  /** The number of times that the limits were polled. It is the same on every machine. */
  work = 0;

  isOpen = (property: CheckedProperty): boolean =>
    !this.proved.has(property) && !this.settled.has(property) && !this.reasons.has(property);

  resultOf(task: CheckTask): InstanceResult {
    const { stopped, violation } = this;
    const ledger = this.#ledgerOf(task);
    const obstacle = this.obstacle ?? this.disagreement ?? doubtOfVacuity(ledger);
    const result = resultOfLedger(ledger, task, {
      states: this.localStates,
      generated: this.work,
      seconds: task.deadline.elapsedSeconds,
      stopped,
      memoryLimit: memoryLimitOf(task.limits, stopped),
      // A local graph has edges that no run takes, so it cannot show which rules fire.
      rules: [],
      ...violation,
      ...(this.proved.size > 0 && this.sampled),
    });

    if (isCompleteWithoutViolation(result)) return { ...result, ...this.notes };
    const skipped = [this.earlierObstacle, obstacle].filter((reason) => reason !== null);
    return skipped.length === 0 || violation !== null
      ? result
      : { ...result, skipped: skipped.join("; with its votes listed, ") };
  }

  #ledgerOf(task: CheckTask): Ledger {
    const runs = this.runs?.();
    if (runs === undefined) return openLedger(task);

    const propertyOf = (obligation: Obligation): CheckedProperty | undefined =>
      task.properties.find(
        ({ name }) => isPropertyObligation(obligation) && name === obligation.name,
      );
    const hasRun = (obligation: Obligation): boolean => {
      const property = propertyOf(obligation);
      if (property !== undefined) return this.settled.has(property);
      if (obligation.kind === "budget") return runs.spent.has(obligation.pool!);
      return obligation.kind === "activity" && runs.hasMoved;
    };
    const proofOf = (obligation: Obligation): Evidence => {
      const property = propertyOf(obligation);
      const isProved =
        property === undefined
          ? obligation.kind === "validity" &&
            this.hasEndedProofs &&
            (this.obstacle ?? this.stopped) === null
          : this.proved.has(property);
      if (isProved) return { answer: "no-run", assumes: this.assumptions };

      const reason = property && this.reasons.get(property);
      return reason === undefined ? NO_EVIDENCE : { answer: "open", details: { reason } };
    };

    return openLedger(task)
      .record(["lemmas", ...runs.reductions], (obligation) =>
        hasRun(obligation) ? { answer: "run" } : NO_EVIDENCE,
      )
      .record(["lemmas"], proofOf)
      .confirm(...this.confirmations, ...runs.confirmations);
  }
}

/** If the proofs have ended, says which run is still missing to rule out a vacuous verdict. */
const doubtOfVacuity = (ledger: Ledger): string | null => {
  const open = openObligations(ledger);
  if (open.some(({ kind }) => kind === "validity")) return null;

  const unused = open.find(({ kind }) => kind === "budget");
  if (unused !== undefined) return `no run was found that uses ${unused.name}`;
  return open.some(({ kind }) => kind === "activity") ? "no run was found that takes a step" : null;
};
