/** A temporary user project with the package installed. */
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { inject } from "vitest";
import { root, temporaryFolder } from "../cli/strategos.ts";
import { ended, start } from "../support/processes.ts";

export interface Printed {
  /** The command's stdout and stderr, interleaved. */
  readonly text: string;
  readonly status: number;
}

export class Project {
  readonly folder: string = temporaryFolder();
  readonly #programs = join(this.folder, "node_modules/.bin");

  /** @param isEmpty if set, nothing is installed. */
  constructor({ isEmpty = false } = {}) {
    if (isEmpty) return;
    mkdirSync(this.#programs, { recursive: true });
    symlinkSync(inject("installed"), join(this.folder, "node_modules/strategos"));
    for (const name of ["fast-check", "ts-pattern", "vitest"])
      symlinkSync(join(root, "node_modules", name), join(this.folder, "node_modules", name));
    this.write("package.json", '{ "type": "module" }\n');
    this.#install("strategos", join(inject("installed"), "dist/checks/cli/main.js"));
    this.#install("tsc", join(root, "node_modules/typescript/bin/tsc"));
    // Use a very long timeout, since the machine may be under load.
    this.#install("vitest", join(root, "node_modules/vitest/vitest.mjs"), "--testTimeout=600000");
  }

  write(name: string, text: string): void {
    const file = join(this.folder, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }

  read(name: string): string {
    return readFileSync(join(this.folder, name), "utf8");
  }

  /** Runs commands in one shell, so that `$?` behaves as for a reader who types them. */
  async run(commands: readonly string[]): Promise<readonly Printed[]> {
    const script = commands.map((command) => `${command}\n${PRINT_STATUS}`);
    const text = await this.#shell([NPX, ...script].join("\n"));
    return [...text.matchAll(/([^]*?)\0(\d+)\0\n/g)].map(([, printed = "", status]) => ({
      text: printed,
      status: Number(status),
    }));
  }

  #install(name: string, module: string, ...options: readonly string[]): void {
    const file = join(this.#programs, name);
    writeFileSync(
      file,
      `#!/bin/sh\nexec "${process.execPath}" "${module}" "$@" ${options.join(" ")}\n`,
    );
    chmodSync(file, 0o755);
  }

  async #shell(script: string): Promise<string> {
    const path = [this.#programs, process.env["PATH"]].join(delimiter);
    const shell = start("sh", ["-c", `exec 2>&1\n${script}`], {
      cwd: this.folder,
      env: {
        ...process.env,
        PATH: path,
        NO_COLOR: "1",
        FORCE_COLOR: undefined,
        STRATEGOS_TRIAL_SECONDS: "60",
      },
      stdio: ["ignore", "pipe", "inherit"],
    });
    return (await ended(shell)).out;
  }
}

/** Stubs `npx`, so that it runs the local programs and never contacts a registry. */
const NPX = 'npx() { "$@"; }';
const PRINT_STATUS = "status=$?; printf '\\0%s\\0\\n' $status; (exit $status)";
