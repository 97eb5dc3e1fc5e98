/** What a check by lemmas has established so far, and the result that follows from it. */
import { memoryLimitOf } from "../../../engine/search/limits.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import type { CheckReport, Counterexample, PropertyReport } from "../../../results/report.ts";
import { assuming } from "../caveats.ts";
import { type InstanceResult, unexploredResult } from "../result.ts";
import { missedWitnesses, propertyReport, unviolatedVerdict } from "../statuses.ts";
import type { CheckTask } from "../task.ts";
import type { PassNotes } from "./pass-notes.ts";

export class LemmaFindings {
  /** The properties that no run violates or meets, by a checked proof for every coalition. */
  readonly proved = new Set<CheckedProperty>();
  /** The properties that a real run violates or meets. */
  readonly settled = new Set<CheckedProperty>();
  /** Why the method has given up on a property. */
  readonly reasons = new Map<CheckedProperty, string>();
  readonly assumptions = new Set<string>();
  violation: { readonly property: string; readonly counterexample: Counterexample } | null = null;
  /** Why the check cannot pass, even if every property is proved. */
  obstacle: string | null = null;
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
    const { instance, properties, limits, deadline } = task;
    const { obstacle, stopped, violation, proved, settled } = this;
    const isDecided =
      obstacle === null &&
      stopped === null &&
      properties.every((one) => !one.decides || proved.has(one) || settled.has(one));
    const vacuity = missedWitnesses(properties, (property) => !proved.has(property));

    const result: InstanceResult = {
      ...unexploredResult(instance, properties),
      properties: properties.map((property) => this.#reportOf(property)),
      states: this.localStates,
      generated: this.work,
      seconds: deadline.elapsedSeconds,
      stopped,
      memoryLimit: memoryLimitOf(limits, stopped),
      // A local graph has edges that no run takes, so it cannot show which rules fire.
      rules: [],
      ...(obstacle !== null && violation === null && { skipped: obstacle }),
      ...(violation !== null
        ? { verdict: "violated", ...violation }
        : isDecided && { verdict: unviolatedVerdict(null, vacuity), vacuity, ...this.notes }),
      ...(proved.size > 0 && this.sampled),
    };
    return [...this.assumptions].reduce(assuming, result);
  }

  #reportOf(property: CheckedProperty): PropertyReport {
    // The runs that were found need not be the shortest, so they have no depth.
    if (this.settled.has(property)) return { ...propertyReport(property, 0, false), depth: null };
    const report = propertyReport(property, null, this.proved.has(property));
    const reason = this.reasons.get(property);
    return reason === undefined ? report : { ...report, reason };
  }
}
