/** What a search starts as its stepped program: the user's command, or a Go package that it builds. */
import { keepToOneCore } from "../../../base/host/single-core.ts";
import {
  createTemporaryFolder,
  type TemporaryFolder,
} from "../../../base/host/temporary-folder.ts";
import { quoted } from "../../../base/text.ts";
import type { Run } from "../../kernel/interfaces.ts";
import type { ContractSettings } from "../settings.ts";
import { BlockingProcess } from "./blocking-process.ts";
import { buildGoProgram } from "./go/build.ts";
import { busyStacksIn } from "./go/stack-dump.ts";

/** The command of each search's Go program. Local workers are given it, and so build nothing. */
export const builtPrograms = new WeakMap<object, readonly string[]>();

export class Executable {
  readonly #settings: ContractSettings;
  readonly #cwd: string;
  #buildFolder: TemporaryFolder | null = null;
  #releaseCore: (() => void) | null = null;

  /** @param cwd the folder in which the program is built and started. */
  constructor(settings: ContractSettings, cwd: string) {
    this.#settings = settings;
    this.#cwd = cwd;
  }

  get name(): string {
    const { program, go } = this.#settings;
    return program
      ? `the program \`${program.map(quoted).join(" ")}\``
      : `the Go program \`${go}\``;
  }

  /** Says how to find what makes the program's output vary. */
  get determinismAdvice(): string {
    const { go, goroutines } = this.#settings;
    if (go === undefined)
      return 'Look for a real clock, unseeded random numbers, the order of a hash table, threads, or state that survives "reset"';
    return goroutines
      ? "Look for a global variable that a run changes, real I/O, or a large map whose keys are pointers"
      : "Look for a global variable that a run changes. If the code reads the clock, iterates over a map or uses math/rand/v2, set `goroutines: true`";
  }

  /** Ends a Go program that is in an endless loop, and returns the stacks of its busy goroutines. */
  stacksOfLoop(process: BlockingProcess): string {
    return this.#settings.go === undefined ? "" : busyStacksIn(process.quit());
  }

  /** Starts a new process. The first call of a search builds a Go program. */
  async start(run: Run): Promise<BlockingProcess> {
    const command =
      this.#settings.program ?? builtPrograms.get(run.search) ?? (await this.#build(run));
    this.#releaseCore ??= keepToOneCore();
    return BlockingProcess.start(command, this.#cwd);
  }

  /** Call it once the processes have ended. */
  dispose(): void {
    this.#releaseCore?.();
    this.#releaseCore = null;
    this.#buildFolder?.remove();
    this.#buildFolder = null;
  }

  async #build(run: Run): Promise<readonly string[]> {
    const { go, goroutines } = this.#settings;
    this.dispose();
    this.#buildFolder = createTemporaryFolder("strategos-go-");

    const place = { cwd: this.#cwd, out: this.#buildFolder.path };
    const command = await run.runAbortably((signal) =>
      buildGoProgram({ ...place, target: go!, hasGoroutines: goroutines, signal }),
    );
    builtPrograms.set(run.search, command);
    return command;
  }
}
