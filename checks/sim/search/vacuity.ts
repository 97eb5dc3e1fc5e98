/** What qualifies a search without a violation: its vacuity, warnings and assumptions. */
import { shownPath } from "../../base/host/paths.ts";
import { isOurs } from "../../base/host/stack.ts";
import { grouped } from "../../base/text.ts";
import { WORLD_FAULTS, type WorldFault } from "../../results/constants.ts";
import { Timer } from "../builtins/timers.ts";
import { RunBudgets } from "../kernel/budgets.ts";
import type { Run } from "../kernel/run.ts";
import { hasLoaded } from "../modules/registry.ts";
import { filesIn } from "../trace/places.ts";
import type { RunCounts } from "./counts.ts";
import type { RunResult } from "./play.ts";
import type { Settings } from "./settings.ts";

/** The faults that the settings give a budget above 0. */
export const budgetedFaults = ({ faults }: Settings, { stage }: RunResult): WorldFault[] => {
  const budgets = new RunBudgets(faults);
  return WORLD_FAULTS.filter(
    (fault) =>
      faults[fault] !== undefined && stage.hosts.some(({ name }) => budgets.covers(fault, name)),
  );
};

export const vacuityOf = (totals: RunCounts, baseline: RunResult, settings: Settings): string[] => {
  const { hosts, properties, history, logs } = baseline.stage;
  if (hosts.length === 0) return ["the world has no host"];
  const { witnesses } = properties;
  const reasons: string[] = [];
  if (totals.busy === 0)
    reasons.push("nothing happened: no host set a timer, sent a message or awaited its disk");
  else if (totals.finished.size === 0 && baseline.run.choices.isOpen && witnesses.length === 0)
    reasons.push("every host waits for something that never happens");
  for (const { name } of hosts)
    if (!totals.started.has(name))
      reasons.push(`${name} never started: its \`start\` is after the \`duration\``);
  for (const name of witnesses) if (!totals.met.has(name)) reasons.push(`no run met "${name}"`);
  const noteUnchecked = (why: string, property: { readonly name: string } | null): void => {
    if (property !== null) reasons.push(`${why}, so "${property.name}" had nothing to check`);
  };
  if (totals.responses === 0)
    noteUnchecked("no recorded call returned a value or a lock", history.property);
  if (totals.exercising === 0) noteUnchecked("no printed line made a rule fire", logs.property);
  for (const fault of budgetedFaults(settings, baseline))
    if (fault !== "restart" && !totals.faults.has(fault))
      reasons.push(`the fault ${fault} never occurred`);
  return reasons;
};

/** The default duration is meant to reach every timer, so it names those that it cannot. */
const unreachedTimers = ({ run }: RunResult): readonly string[] => {
  const texts = run.queue.pending.flatMap(({ task, isCancelled, incarnation }) => {
    if (isCancelled || incarnation === null || incarnation.machine.incarnation !== incarnation)
      return [];
    if (!(task instanceof Timer) || !task.hasRef() || task._idleTimeout <= run.now) return [];
    const timer = `${incarnation.machine.name}'s timer of ${grouped(task._idleTimeout)} ms`;
    return [`the fault-free run ends before ${timer} fires: a longer \`duration\` reaches it`];
  });
  return [...new Set(texts)].toSorted();
};

/** Warnings of the runs, and about hosts that were cut short or blocked in all of them. */
export const warningsOf = (
  totals: RunCounts,
  baseline: RunResult,
  settings: Settings,
  isComplete: boolean,
): readonly string[] => {
  const unfinished = [...totals.started].filter((name) => !totals.finished.has(name));
  const why = baseline.run.choices.isOpen ? "was left waiting" : "had not returned at the end";
  return [
    ...[...totals.warnings].map(([text, place]) => (place === null ? text : `${place}: ${text}`)),
    ...(isComplete ? unfinished.map((name) => `the function of ${name} ${why} in every run`) : []),
    ...(isComplete && settings.duration === null ? unreachedTimers(baseline) : []),
  ];
};

// Finds modules that hosts run although they did not load them with `host.import`. All hosts and all
// their incarnations share such a module, so a lock or a cache in it would hide a race, or survive
// a crash.

/** Formatting a stack trace takes about as long as a step, and the first steps show most modules. */
const MAX_ENTRIES = 300;

/**
 * The assumptions about the modules in the stack traces of a traced run.
 * @param worldFile its own state is the world's, which hosts are meant to share.
 */
export const sharedModulesIn = ({ log, machines }: Run, worldFile: string): readonly string[] => {
  const entries = log?.entries.slice(0, MAX_ENTRIES) ?? [];
  const isModule = (file: string) => file.startsWith("/") && file !== worldFile && !isOurs(file);
  const files = new Set<string>();
  for (const { origin } of entries) {
    const host = entries[origin?.cause ?? -1]?.host;
    const machine = machines.get(host?.toLowerCase() ?? "");
    if (origin === null || !machine?.main || machine.incarnation === null) continue;
    for (const file of filesIn(origin.stack).filter(isModule))
      if (!hasLoaded(machine.incarnation, file))
        files.add(/^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? shownPath(file));
  }
  return [...files].map(
    (file) => `${file} keeps no state: hosts share it, since it was not loaded with host.import`,
  );
};
