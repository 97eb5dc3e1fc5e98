/**
 * The format of stored traces: the data that a replay needs, without anything derivable from the
 * model.
 */
import { picked } from "../../base/values.ts";
import type { CheckReport } from "../../results/report.ts";
import type { ActionKind } from "../../results/constants.ts";
import type { Counterexample, Json, Sent, Step } from "../../results/trace.ts";

/**
 * A recorded run with the scenario that it belongs to, as `replay` takes it. A `check` report with
 * a counterexample also has this type.
 * @category Traces
 */
export interface Trace {
  /** The name of the scenario in which the run was found. */
  readonly scenario: string;
  /** The name of the bug injected into the model; none by default. */
  readonly bug?: string | null;
  /** The values of the model's parameters in the run. */
  readonly parameters: Readonly<Record<string, Json>>;
  /** The fault budgets that override the scenario's; none by default. */
  readonly faults?: Readonly<Record<string, Json>> | undefined;
  /** The property that the last step violates. */
  readonly property: string | null;
  /**
   * For the run to an error of the model, the function that fails at its end, such as
   * `server.Vote`. `property` is then null.
   */
  readonly fails?: string;
  /** The properties that were checked; by default, all properties of the model. */
  readonly properties?: readonly { readonly name: string }[];
  /** The run's initial state and steps. */
  readonly counterexample: Recorded;
}

export interface Recorded {
  readonly traitors?: readonly string[];
  /** The scenario's reductions to disable during replay; none by default. */
  readonly without?: NonNullable<Counterexample["without"]>;
  readonly timing?: NonNullable<Counterexample["timing"]>;
  readonly relaxed?: NonNullable<Counterexample["relaxed"]>;
  readonly initial: Counterexample["initial"];
  /** Messages in flight before the first step; none by default. */
  readonly sent?: readonly (RecordedMessage & { readonly from: string; readonly to: string })[];
  readonly steps: readonly RecordedStep[];
  /**
   * For a lasso, the number of steps before the cycle that repeats forever. Absent for a finite
   * trace.
   */
  readonly loop?: number;
}

export interface RecordedStep {
  readonly action: ActionKind;
  readonly node?: string | null;
  readonly from?: string | null;
  readonly message?: RecordedMessage | null;
  /** For a traitor's message: false if an honest node would have sent the same message. */
  readonly lie?: boolean;
  /**
   * The node's state after a restart, or after a crash between file calls. Such a step has several
   * possible results, and replay uses this state to select the right result.
   */
  readonly state?: Json;
  /** The messages sent; recorded only for restarts and mid-step crashes. */
  readonly sends?: readonly Sent[];
  readonly unsent?: readonly Sent[] | null;
  readonly interrupted?: NonNullable<Step["interrupted"]>;
  readonly side?: readonly string[];
  readonly partners?: readonly { readonly node: string }[];
  readonly duration?: number;
  readonly drift?: number;
  readonly age?: number;
  readonly late?: number;
  /** The label of the outcome, if the step's rule chooses. */
  readonly outcome?: string;
  readonly storeFault?: NonNullable<Step["storeFault"]>;
  readonly round?: number | null;
  readonly reads?: readonly { readonly from: string; readonly message: RecordedMessage | null }[];
}

export interface RecordedMessage {
  readonly tag: string;
  /** The message's fields; none by default. */
  readonly payload?: Json;
  /**
   * For a request to the shared store or its reply, how often the client had restarted when it sent
   * the request; 0 by default.
   */
  readonly restarts?: number;
}

/** The fields that all reports of a violation have in common. */
export interface ReportedViolation extends Pick<
  CheckReport,
  | "model"
  | "scenario"
  | "bug"
  | "parameters"
  | "faults"
  | "property"
  | "counterexample"
  | "assumptions"
  | "fallbacks"
> {
  /** All properties that were checked. */
  readonly properties: readonly { readonly name: string }[];
  readonly others?: CheckReport["others"];
  readonly faultyStep?: CheckReport["faultyStep"];
}

/** Extracts the recorded trace from a report; null if it has no counterexample. */
export const recordedOf = (
  report: ReportedViolation,
  /**
   * The names of all the model's properties. If the report has checked all of them, the returned
   * trace omits its field `properties`.
   */
  declared: readonly string[],
): Trace | null => {
  const { scenario, bug, parameters, property, properties, counterexample } = report;
  if (counterexample === null || property === null) return null;

  const checked = new Set(properties.map(({ name }) => name));
  return {
    scenario,
    ...(bug !== null && { bug }),
    parameters,
    ...picked(report, "faults"),
    property,
    ...(!declared.every((name) => checked.has(name)) && {
      properties: properties.map(({ name }) => ({ name })),
    }),
    counterexample: recordedRunOf(counterexample),
  };
};

/** Returns the recorded run to an error in the function `rule` of a model. */
export const recordedFailureOf = (
  {
    scenario,
    bug,
    parameters,
    faults,
  }: Pick<CheckReport, "scenario" | "bug" | "parameters" | "faults">,
  rule: string,
  trace: Counterexample,
): Trace & { readonly fails: string } => ({
  scenario,
  ...(bug !== null && { bug }),
  parameters,
  ...(faults && { faults }),
  property: null,
  fails: rule,
  counterexample: recordedRunOf(trace),
});

/** Reduces a trace to what its replay needs. */
const recordedRunOf = (counterexample: Counterexample): Recorded => {
  const { traitors, initial, sent, steps, loop } = counterexample;
  return {
    ...(traitors.length > 0 && { traitors }),
    ...picked(counterexample, "without", "timing", "relaxed"),
    initial,
    ...(sent.length > 0 && { sent }),
    steps: steps.map((step) => recordedStep(step, traitors)),
    ...(loop !== undefined && { loop }),
  };
};

const recordedStep = (step: Step, traitors: readonly string[]): RecordedStep => {
  const { action, node, from, message, round, reads, state, sends, unsent, side, partners } = step;
  const received = reads.flatMap((read) =>
    read.message === null ? [] : [{ from: read.from, message: recordedMessage(read.message) }],
  );
  const { duration, interrupted } = step;
  const isRestart = action === "restart";
  const isTime = action === "elapse" || action === "drift";
  return {
    action,
    ...(round !== null && { round }),
    ...(node !== null && { node }),
    ...(from !== null && { from }),
    ...(message !== null && !isRestart && { message: recordedMessage(message) }),
    ...(action === "deliver" && traitors.includes(from!) && !step.lie && { lie: false }),
    ...((isRestart || interrupted !== undefined) && { state }),
    ...(interrupted && { interrupted }),
    ...((isRestart || unsent !== null) && sends.length > 0 && { sends }),
    ...(unsent !== null && { unsent }),
    ...(side.length > 0 && { side }),
    ...(action === "elapse" && { duration: duration! }),
    ...picked(step, "drift", "age", "late", "outcome", "storeFault"),
    ...(partners.length > 0 &&
      !isTime && { partners: partners.map((partner) => ({ node: partner.node })) }),
    ...(received.length > 0 && { reads: received }),
  };
};

const recordedMessage = (message: NonNullable<Step["message"]>): RecordedMessage => {
  const { payload, ...others } = message;
  return JSON.stringify(payload) === "{}" ? others : message;
};
