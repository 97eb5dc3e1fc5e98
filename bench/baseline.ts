/**
 * Compiles the engine and the catalogue of an earlier git revision, to run today's cases on them.
 * The revision uses today's dependencies and compiler.
 */
import { cpSync, existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compile, run, succeeded } from "./command.ts";

/** The revision that the targets in `aims.ts` are relative to. */
export const DEFAULT_BASELINE = "8442776";

const SOURCES = ["checks", "models", "impl"];

/** Resolves a revision to its commit; null without git, or if the repository lacks the revision. */
export const commitOf = async (repository: string, revision: string): Promise<string | null> => {
  const args = ["rev-parse", "--verify", "--quiet", "--end-of-options", `${revision}^{commit}`];
  const { status, stdout } = await run("git", args, { cwd: repository });
  return status === 0 ? stdout.trim() : null;
};

/**
 * Returns a folder like `compiled`, but with the commit's engine and models. It lies beside
 * `compiled`, where it finds the same packages, and is kept for later runs.
 * @param compiled the folder of today's compiled benchmarks, with `bench` and `test` in it
 */
export const baselineFolder = async (
  repository: string,
  commit: string,
  compiled: string,
): Promise<string> => {
  const folder = `${compiled}-${commit.slice(0, 12)}`;
  if (!existsSync(folder)) await build(repository, commit, folder);
  for (const part of ["bench", "test"])
    cpSync(join(compiled, part), join(folder, part), { recursive: true });
  return folder;
};

const build = async (cwd: string, commit: string, folder: string): Promise<void> => {
  const sources = mkdtempSync(join(tmpdir(), "strategos-baseline-"));
  // Renamed at the end, so that an interrupted build is never taken for a complete one.
  const outDir = `${folder}-${process.pid}`;
  try {
    const archive = join(sources, "sources.tar");
    const paths = [...SOURCES, "package.json", "tsconfig.json"];
    succeeded("git", await run("git", ["archive", "-o", archive, commit, ...paths], { cwd }));
    succeeded("tar", await run("tar", ["-xf", archive], { cwd: sources }));
    const compilerOptions = { rootDir: ".", outDir, noEmit: false, noCheck: true, types: [] };
    const project = join(sources, "tsconfig.baseline.json");
    const settings = { extends: "./tsconfig.json", compilerOptions, include: SOURCES };
    writeFileSync(project, JSON.stringify(settings));
    await compile(project);
    renameSync(outDir, folder);
  } finally {
    for (const path of [sources, outDir]) rmSync(path, { recursive: true, force: true });
  }
};
