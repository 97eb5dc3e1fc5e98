/** Assembles the report of a search. */
import { NO_UNCAUGHT_ERROR } from "../../results/constants.ts";
import type { WorldReport } from "../../results/world-report.ts";
import { type Schedule, tokenOf } from "../kernel/choices.ts";
import { counterexampleOf } from "../trace/counterexample.ts";
import { deviationText } from "../trace/deviation-text.ts";
import { reasonOf } from "../trace/reason.ts";
import type { Played, Subject } from "./play.ts";
import { scheduleIn, type Tally } from "./tally.ts";
import { budgetedFaults, warningsOf } from "./vacuity.ts";

export interface Searched {
  readonly subject: Subject;
  /** The calm run, or the replayed one. */
  readonly calm: Played;
  readonly tally: Tally;
  readonly search: Omit<WorldReport["search"], "runs" | "random">;
  /** Applies only if nothing was found. */
  readonly vacuity: readonly string[];
  /** The traced run of a violation, and its schedule before shrinking. */
  readonly violation: { readonly traced: Played; readonly found: Schedule } | null;
}

export const reportOf = (searched: Searched, seconds: number): WorldReport => {
  const { subject, calm, tally, search, violation } = searched;
  const { settings, menus, world } = subject;
  const { found } = tally;
  const vacuity = found === null ? searched.vacuity : [];
  const traced = violation?.traced ?? null;
  const { selected } = calm.stage.properties;
  const witnesses = selected.filter(({ kind }) => kind === "sometimes");
  return {
    version: 1,
    world: world.name,
    verdict: verdictOf(searched),
    property: traced?.property ?? null,
    properties: [...selected, { name: NO_UNCAUGHT_ERROR, kind: "always" }].map(
      ({ name, kind }) => ({
        name,
        kind,
        status: statusOf(name, kind, searched),
      }),
    ),
    hosts: calm.stage.hosts.map(({ name }) => name),
    bounds: {
      faults: JSON.parse(JSON.stringify(settings.faults)),
      duration: settings.duration,
      settle: settings.settle,
      ...menus,
      drift: settings.drift,
    },
    search: { ...search, runs: tally.runs, random: tally.random },
    coverage: {
      steps: tally.steps,
      simulatedSeconds: Math.round(tally.time) / 1000,
      faults: budgetedFaults(settings, calm).map((fault) => ({
        fault,
        times: tally.faults.get(fault) ?? 0,
      })),
      witnesses: witnesses.map(({ name }) => ({ property: name, runs: tally.met.get(name) ?? 0 })),
      ...(calm.stage.logs.property !== null && {
        logs: {
          lines: tally.lines,
          rules: [...tally.rules].map(([rule, times]) => ({ rule, times })),
        },
      }),
    },
    seconds,
    stopped: found?.kind === "stop" ? found.stopped : null,
    vacuity,
    warnings: warningsOf(tally, calm, settings, found === null && search.replayed === null),
    assumptions: [...tally.assumptions],
    schedule: violation && {
      token: tokenOf(scheduleIn(violation.traced)),
      deviations: violation.traced.run.choices.taken.map(deviationText),
      before: violation.found.deviations.length,
    },
    reason: traced && reasonOf(traced.recording!, traced.property!, traced.history),
    counterexample: traced && counterexampleOf(traced.recording!, traced.property!, traced.history),
    problem: found?.kind === "problem" ? found.problem : null,
  };
};

const verdictOf = ({ tally: { found }, vacuity, search }: Searched): WorldReport["verdict"] => {
  if (found !== null) return VERDICTS[found.kind];
  if (vacuity.length > 0) return "vacuous";
  return (search.complete ?? 0) > 0 ? "holds-within-bounds" : "nothing-found";
};

const VERDICTS = {
  violation: "violated",
  problem: "invalid-model",
  stop: "budget-exceeded",
} as const;

const statusOf = (
  name: string,
  kind: string,
  { tally, violation, search }: Searched,
): WorldReport["properties"][number]["status"] => {
  if (name === violation?.traced.property) return "violated";
  if (kind === "sometimes" && tally.met.has(name)) return "met";
  if (tally.found !== null || (kind === "sometimes" && search.replayed !== null)) return "unknown";
  return kind === "sometimes" ? "not-met" : "holds";
};
