/** Records what the hosts of a run print, and when they crash, for a check of their logs. */
import { isUsageError } from "../../base/errors.ts";
import type { LineStamp } from "../../results/log.ts";
import type { Incarnation, Machine, Run } from "../kernel/interfaces.ts";
import { marksOf, MEMBERSHIP_REQUEST } from "../kernel/marks.ts";
import { stateLoggersOf } from "./state-loggers.ts";
import type { CheckedLogs, LogCheck, LoggedLine } from "./world.ts";

interface HostLog {
  readonly machine: Machine;
  readonly lines: LoggedLine[];
  readonly stamps: LineStamp[];
  /**
   * For each printed line, the index of the event that completed it, in the simulator's record of
   * the run's events (`run.log`). It is -1 if the run keeps no such record.
   */
  readonly entries: number[];
  /** The start of a line whose end has not been printed. */
  partial: string;
}

export class HostLogs {
  isDeclared = false;
  /** The property that checks the logs; null if it is not declared, or not selected. */
  property: { readonly name: string; readonly check: LogCheck } | null = null;
  /** Null until the logs are checked. The check is skipped if the run has already failed. */
  result: CheckedLogs | null = null;
  readonly #run: Run;
  readonly #logs = new Map<string, HostLog>();
  #count = 0;

  constructor(run: Run) {
    this.#run = run;
  }

  /**
   * If the check of the hosts' output has rejected a line, the index of the event that printed it,
   * in the simulator's record of the run's events.
   */
  get failingEntry(): number | undefined {
    const at = this.result?.at;
    return at ? this.#logs.get(at.host)?.entries[at.line - 1] : undefined;
  }

  hasPrinted(host: string): boolean {
    return this.#logs.get(host)?.lines.some((line) => typeof line === "string") === true;
  }

  /** Sets the property that checks the logs, and starts to collect what hosts print. */
  select(name: string, check: LogCheck): void {
    this.property = { name, check };
    this.#run.onPrint = (machine, text) => {
      const log = this.#logOf(machine);
      const lines = (log.partial + text).split("\n");
      log.partial = lines.pop()!;
      for (const line of lines) this.#add(log, line);
    };
  }

  /**
   * Called when a host's process starts. Adds a `Restart` marker to the host's log unless this is
   * its first start, and arranges for a `Crash` marker when the process dies.
   */
  watch(incarnation: Incarnation): void {
    if (this.property === null) return;

    const log = this.#logOf(incarnation.machine);
    if (incarnation.number > 0) this.#add(log, { fault: "Restart" });
    incarnation.onDeath.add(() => {
      this.#endLine(log);
      this.#add(log, { fault: "Crash" });
    });
  }

  /** Lets `logRaft` print the states that the latest step has changed. */
  logStates(): void {
    if (this.property !== null) for (const log of stateLoggersOf(this.#run)) log();
  }

  /** Checks the logs of the finished run. Returns the name of the violated property, or null. */
  async check(): Promise<string | null> {
    if (this.property === null) return null;
    const { name, check } = this.property;
    for (const log of this.#logs.values()) this.#endLine(log);

    try {
      const logs = [...this.#logs].map(([host, { lines, stamps }]) => ({ host, lines, stamps }));
      this.result = await check.run(logs);
      for (const text of this.result.assumptions ?? [])
        this.#run.assume({ kind: "external", text }, "pass");
    } catch (error) {
      if (!isUsageError(error)) throw error;
      this.#run.report(`the logs of "${name}": ${error.message}`, null, null);
    }
    return this.result?.verdict === "no" ? name : null;
  }

  #logOf(machine: Machine): HostLog {
    const empty = () => ({ machine, lines: [], stamps: [], entries: [], partial: "" });
    return this.#logs.getOrInsertComputed(machine.name, empty);
  }

  #endLine(log: HostLog): void {
    if (log.partial !== "") this.#add(log, log.partial);
    log.partial = "";
  }

  #add({ lines, stamps, entries }: HostLog, line: LoggedLine): void {
    const clocks: Record<string, number> = {};
    // Calling `machine.monotonic()` would count as a clock read by the host, and change the search.
    for (const [host, { machine }] of this.#logs)
      clocks[host] = machine.clockBase + this.#run.now * machine.clockRate;

    lines.push(line);
    const stamp = { order: this.#count++, clocks };
    const isRequested = marksOf(this.#run).counts.has(MEMBERSHIP_REQUEST);
    stamps.push(isRequested ? { ...stamp, followsMembershipRequest: true } : stamp);
    entries.push((this.#run.log?.entries.length ?? 0) - 1);
  }
}
