/** A copy of the sources in a temporary folder, in which mistakes can be made. */
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mistaken, type Mutant } from "./mutant.ts";

/** Not copied. A test that used `dist` would not see the mutant, so it had better fail. */
const LEFT_OUT = new Set([".git", "node_modules", "dist", "out", "coverage"]);

export class Workshop {
  readonly folder = fs.mkdtempSync(join(tmpdir(), "strategos-mutants-"));

  /** @param root of the repository. */
  fill(root: string): void {
    for (const name of fs.readdirSync(root).filter((one) => !LEFT_OUT.has(one)))
      fs.cpSync(join(root, name), join(this.folder, name), { recursive: true });
    fs.symlinkSync(join(root, "node_modules"), join(this.folder, "node_modules"), "junction");
  }

  /** Whether the engine's text is still that which a mutant changes. @throws StaleMutant */
  assertFits(mutant: Mutant): void {
    mistaken(mutant, this.#read(mutant));
  }

  /** Does something while the mistake of a mutant is there. */
  async withMistake<T>(mutant: Mutant, act: () => Promise<T>): Promise<T> {
    const sound = this.#read(mutant);
    fs.writeFileSync(join(this.folder, mutant.file), mistaken(mutant, sound));
    try {
      return await act();
    } finally {
      fs.writeFileSync(join(this.folder, mutant.file), sound);
    }
  }

  remove(): void {
    // What was writing there has just been ended, and may be about to write once more.
    fs.rmSync(this.folder, { recursive: true, force: true, maxRetries: 9, retryDelay: 50 });
  }

  #read({ file }: Mutant): string {
    return fs.readFileSync(join(this.folder, file), "utf8");
  }
}
