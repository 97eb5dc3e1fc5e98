/**
 * Withdraws the note that a property may be unable to fail, if a bug or another scenario of the
 * model violates it. Made-up states can miss a violation that needs many matching values, and a
 * real run cannot be wrong. A bug's `breaks` alone is no evidence, since the property may have been
 * edited since.
 */
import type { Model } from "../../../../models/language/protocol.ts";
import { Deadline } from "../../../base/deadline.ts";
import { UsageError } from "../../../base/errors.ts";
import { observingWork } from "../../../engine/memos/work-meter.ts";
import { isNamed } from "../../../model/instance/for-each.ts";
import type { CheckOptions } from "../../../results/check-options.ts";
import { isOwnPass, type ModelFindings } from "../../../results/model-findings.ts";
import type { CheckReport, Unexercised } from "../../../results/report.ts";
import type { InternalCheckOptions } from "../options.ts";

/** The limits of a check that is declared to violate the property, and of any other check. */
const DECLARED = { states: 1_000_000, work: 2 ** 26 };
const UNDECLARED = { states: 20_000, work: 2 ** 20 };

type Check = (model: Model, options: InternalCheckOptions) => Promise<CheckReport>;

interface Pass extends ModelFindings, Pick<CheckReport, "scenario" | "seconds"> {}

interface Candidate {
  readonly scenario: string;
  readonly bug?: string;
  /** Whether the model says that this check violates the property. */
  readonly isDeclared: boolean;
}

/** Returns a report without the notes that a real run refutes. The caller must renew `refused`. */
export const withoutFalsifiedNotes = async <Report extends Pass>(
  model: Model,
  report: Report,
  { timeout = Infinity, signal }: Pick<CheckOptions, "timeout" | "signal">,
  check: Check,
): Promise<Report> => {
  const { unexercised: notes = [], scenario: checked } = report;
  const isAccepted = model.scenarios[checked]?.accepts?.includes("always-true") === true;
  if (isAccepted || !isOwnPass(report) || !notes.some(isGuess)) return report;

  const deadline = new Deadline(timeout - report.seconds);
  const revised = async (note: Unexercised): Promise<readonly Unexercised[]> => {
    for (const candidate of candidatesFor(model, note.name, checked)) {
      if (deadline.isPast || signal?.aborted === true) break;

      const limits = {
        ...(timeout < Infinity && { timeout: deadline.remainingSeconds }),
        ...(signal && { signal }),
      };
      const verdict = await verdictOf(model, candidate, note.name, limits, check);
      const { scenario, isDeclared } = candidate;
      if (verdict === "violated")
        return scenario === checked ? [] : [{ ...note, kind: "true-here", of: scenario }];
      // `check --all` runs this check to its end, and fails unless it finds the violation.
      if (verdict === "budget-exceeded" && isDeclared) return [];
    }
    return [note];
  };

  const unexercised: Unexercised[] = [];
  for (const note of notes) unexercised.push(...(isGuess(note) ? await revised(note) : [note]));
  const result = { ...report, unexercised };
  if (unexercised.length === 0) Reflect.deleteProperty(result, "unexercised");
  return result;
};

/**
 * Whether an `always-true` note rests only on made-up states, so that a real run can refute it. A
 * note with a reason in `of` states a fact about the runs of its scenario.
 */
const isGuess = ({ kind, of }: Unexercised): boolean => kind === "always-true" && of === undefined;

/** Lists the bugs and the other scenarios, first those that are declared to violate the property. */
const candidatesFor = ({ bugs, scenarios }: Model, property: string, checked: string) => {
  const candidates: readonly Candidate[] = [
    ...Object.entries(bugs).map(([bug, { in: scenario, breaks }]) => ({
      scenario,
      bug,
      isDeclared: isNamed(breaks, property),
    })),
    ...Object.entries(scenarios)
      .filter(([scenario]) => scenario !== checked)
      .map(([scenario, { expect }]) => ({
        scenario,
        isDeclared: expect?.verdict === "violated" && isNamed(expect.property, property),
      })),
  ];
  return candidates
    .filter(({ scenario, isDeclared }) => isDeclared || scenarios[scenario]?.method === undefined)
    .toSorted((a, b) => Number(b.isDeclared) - Number(a.isDeclared));
};

/** Checks one property within a limit on states and work. Returns null if that is not possible. */
const verdictOf = async (
  model: Model,
  { isDeclared, ...selection }: Candidate,
  property: string,
  limits: Pick<CheckOptions, "timeout" | "signal">,
  check: Check,
): Promise<CheckReport["verdict"] | null> => {
  const allowed = isDeclared ? DECLARED : UNDECLARED;
  const limit = new AbortController();
  let work = 0;
  const onWork = (more: number): void => {
    work += more;
    if (work > allowed.work) limit.abort();
  };
  const isSearched = model.scenarios[selection.scenario]?.method === undefined;
  const options: InternalCheckOptions = {
    ...selection,
    ...limits,
    ...(isSearched && { maxStates: allowed.states }),
    properties: [property],
    signal: AbortSignal.any([limit.signal, ...(limits.signal ? [limits.signal] : [])]),
    anyLies: true,
    verdictOnly: true,
  };

  try {
    return (await observingWork(onWork, () => check(model, options))).verdict;
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
};
