/**
 * Builds the playground again whenever a file of the model is saved. Each build runs in a child
 * process, since Node never unloads a module.
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { savedOf, sourcesOf } from "../../io/modules/module-files.ts";
import { sanitize } from "../../reports/render/terminal.ts";
import type { PageServer } from "./server.ts";

export interface Watched {
  readonly file: string;
  /** The options of `explore` that choose what is played. */
  readonly options: readonly string[];
  /** The model's files, as the served page has them. */
  readonly sources: ReadonlyMap<string, string>;
}

/** Ends when the signal is aborted. */
export const rebuildOnSave = async (
  watched: Watched,
  server: PageServer,
  signal: AbortSignal,
): Promise<void> => {
  let building = new AbortController();
  for (let { sources } = watched; (await savedOf(sources, signal)) !== null;) {
    sources = sourcesOf(watched.file);
    building.abort();
    building = new AbortController();
    void rebuild(watched, server, building.signal);
  }
  building.abort();
};

const rebuild = async (
  { file, options }: Watched,
  server: PageServer,
  signal: AbortSignal,
): Promise<void> => {
  const [, program = ""] = process.argv;
  const args = [...process.execArgv, program, "explore", "--out", "-", ...options, "--", file];
  const limits = { signal, maxBuffer: Infinity, killSignal: "SIGKILL" } as const;
  try {
    server.fail(`${sanitize(file)} has changed, and is loading…`);
    const { stdout } = await promisify(execFile)(process.execPath, args, limits);
    // The model may have printed something first.
    server.replace(stdout.slice(stdout.indexOf("<!doctype html>")));
    process.stderr.write(`${sanitize(file)} changed\n`);
  } catch (error) {
    if (signal.aborted) return;
    const { stderr = "" } = error as { readonly stderr?: string };
    process.stderr.write(stderr);
    server.fail(stderr.trim().split("\n").map(sanitize).join("\n") || "The build failed.");
  }
};
