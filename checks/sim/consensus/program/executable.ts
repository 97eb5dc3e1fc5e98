/** What a search starts as its stepped program: the user's command, or a Go package that it builds. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { keepToOneCore } from "../../../base/host/single-core.ts";
import { quoted } from "../../../base/text.ts";
import type { Run } from "../../kernel/interfaces.ts";
import type { ContractSettings } from "../settings.ts";
import { BlockingProcess } from "./blocking-process.ts";
import { buildGoProgram } from "./go/build.ts";

export class Executable {
  readonly #settings: ContractSettings;
  readonly #cwd: string;
  #command: readonly string[] | undefined;
  #buildFolder: string | null = null;
  #releaseCore: (() => void) | null = null;

  /** @param cwd the folder in which the program is built and started. */
  constructor(settings: ContractSettings, cwd: string) {
    this.#settings = settings;
    this.#cwd = cwd;
    this.#command = settings.program;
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

  /** Starts a new process. The first call builds a Go program. */
  async start(run: Run): Promise<BlockingProcess> {
    this.#command ??= [await run.runAbortably((signal) => this.#build(signal))];
    this.#releaseCore ??= keepToOneCore();
    return BlockingProcess.start(this.#command, this.#cwd);
  }

  /** Call it once the processes have ended. */
  dispose(): void {
    this.#releaseCore?.();
    this.#releaseCore = null;
    if (this.#buildFolder !== null) rmSync(this.#buildFolder, { recursive: true, force: true });
    this.#buildFolder = null;
    this.#command = this.#settings.program;
  }

  #build(signal: AbortSignal): Promise<string> {
    const { go, goroutines } = this.#settings;
    this.dispose();
    const out = (this.#buildFolder = mkdtempSync(join(tmpdir(), "strategos-go-")));
    return buildGoProgram({ target: go!, hasGoroutines: goroutines, cwd: this.#cwd, out, signal });
  }
}
