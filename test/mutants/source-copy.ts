/** A temporary copy of the sources, to which mutants are applied. */
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { applyMutant, type Mutant } from "./mutant.ts";

/**
 * Folders that are not copied. A test that uses `dist` would miss the mutant, so it should fail.
 */
const LEFT_OUT = new Set([".git", "node_modules", "dist", "out", "coverage"]);

/** The examples and the site have packages of their own, which would take a minute to copy. */
const isSource = (path: string): boolean => basename(path) !== "node_modules";

export class SourceCopy {
  readonly folder = fs.mkdtempSync(join(tmpdir(), "strategos-mutants-"));

  /** @param root the repository root. */
  fill(root: string): void {
    for (const name of fs.readdirSync(root).filter((entry) => !LEFT_OUT.has(entry)))
      fs.cpSync(join(root, name), join(this.folder, name), { recursive: true, filter: isSource });
    fs.symlinkSync(join(root, "node_modules"), join(this.folder, "node_modules"), "junction");
  }

  /** Asserts that a mutant still applies to the engine's source. @throws StaleMutant */
  assertApplies(mutant: Mutant): void {
    applyMutant(mutant, this.#read(mutant));
  }

  /** Runs `act` with a mutant applied, then restores the file. */
  async withMutant<T>(mutant: Mutant, act: () => Promise<T>): Promise<T> {
    const sound = this.#read(mutant);
    fs.writeFileSync(join(this.folder, mutant.file), applyMutant(mutant, sound));
    try {
      return await act();
    } finally {
      fs.writeFileSync(join(this.folder, mutant.file), sound);
    }
  }

  remove(): void {
    // Retry, since a child process that was just killed may still write to the folder.
    fs.rmSync(this.folder, { recursive: true, force: true, maxRetries: 9, retryDelay: 50 });
  }

  #read({ file }: Mutant): string {
    return fs.readFileSync(join(this.folder, file), "utf8");
  }
}
