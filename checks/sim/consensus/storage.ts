/** Implements `node.storage` and `node.asyncStorage`, which are two views of the same values. */
import { type DiskFault, faultsOf } from "../kernel/faults.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { hold } from "../kernel/lifecycle.ts";
import { copyData } from "./copy.ts";
import type { AsyncNodeStorage, NodeStorage } from "./options.ts";
import type { SlowCalls } from "./slow-calls.ts";

const writeFailures = new WeakSet<object>();

/** Whether an error is that of a write which the search has made fail, or is caused by one. */
export const isWriteFailure = (error: unknown): boolean =>
  [error, Object(error).cause].some((candidate) => writeFailures.has(candidate));

export class NodeStore {
  readonly #process: Incarnation;
  readonly #values: Map<string, unknown>;

  /** @param values the node's values, which outlive the process. */
  constructor(process: Incarnation, values: Map<string, unknown>) {
    this.#process = process;
    this.#values = values;
  }

  /**
   * A stepped program has finished its step before its `write` lines are performed. It cannot learn of
   * a failure in time, so those writes never fail.
   */
  instant(isProgram: boolean): NodeStorage {
    const process = this.#process;
    const mayFail = process.run.compatibility.hasFullContract && !isProgram;
    const assumption = { kind: isProgram ? "instant-program-writes" : "instant-storage" } as const;
    return {
      get: (key: unknown) => this.#read(String(key)) as never,
      set: (key: unknown, value) => {
        // The `catch` and `finally` blocks of a crashed process still run, and must have no effect.
        if (!process.isAlive) return;

        process.run.assume(assumption, "pass");
        this.#offerCrash();
        const fault = mayFail ? this.#chooseFault() : null;
        if (fault !== null && "delay" in fault) hold(process.machine, fault.delay, null);
        this.#write(String(key), copyData(value), fault);
      },
      keys: () => this.#keys(),
    };
  }

  slow(calls: SlowCalls): AsyncNodeStorage {
    const process = this.#process;
    return {
      get: (name: unknown) => {
        const key = String(name);
        const call = { kind: "disk", label: `reads ${key}`, key } as const;
        return calls.perform(call, () => this.#read(key) as never);
      },
      set: (name: unknown, value) => {
        const key = String(name);
        const copy = copyData(value);
        const fault = process.isAlive ? this.#chooseFault() : null;
        const stall = fault !== null && "delay" in fault ? fault.delay : 0;
        return calls.perform({ kind: "disk", label: `writes ${key}`, key, stall }, () => {
          this.#write(key, copy, fault);
          // A crash in an earlier step loses the write. A crash here keeps it, unknown to the code.
          this.#offerCrash();
        });
      },
      keys: () => calls.perform({ kind: "disk", label: "lists its keys" }, () => this.#keys()),
    };
  }

  #read(key: string): unknown {
    return copyData(this.#values.get(key));
  }

  #keys(): string[] {
    return [...this.#values.keys()].toSorted();
  }

  #offerCrash(): void {
    faultsOf(this.#process.run).injectMidStep(this.#process);
  }

  #chooseFault(): DiskFault | null {
    const { run, machine } = this.#process;
    const faults = faultsOf(run);
    if (!faults.budgets.covers("diskError", machine.name))
      run.assume({ kind: "reliable-storage" }, "pass");
    return faults.chooseDiskFault(machine);
  }

  /** A caller cannot know whether a failed write has taken effect: after `EIO` it has. */
  #write(key: string, value: unknown, fault: DiskFault | null): void {
    const code = fault !== null && "code" in fault ? fault.code : null;
    if (code !== "ENOSPC") {
      this.#process.note(`stores ${key}`);
      if (value === undefined) this.#values.delete(key);
      else this.#values.set(key, value);
    }
    if (code === null) return;

    const error = Object.assign(new Error(`${code}: cannot store ${key}`), { code });
    writeFailures.add(error);
    throw error;
  }
}
