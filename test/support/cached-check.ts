/**
 * Memoises `check` on catalogue models across test processes, since many tests inspect the same
 * reports. Reports are cached as files in the shared temporary folder. A process that needs a
 * report which another process is computing works ahead on a later one instead of waiting.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { inject } from "vitest";
import { check, type CheckOptions, type CheckReport } from "../../checks/index.ts";
import { catalogue } from "../../models/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import { isInThisRun, isNightly } from "./tiers.ts";

const PAUSE_MS = 20;

/**
 * Returns a cached check report. Throws for a nightly scenario or bug outside `--mode nightly`:
 * tests must filter those with `isInThisRun`.
 */
export const cachedCheck = async (
  model: Model,
  options: CheckOptions = {},
): Promise<CheckReport> => {
  if (isNightly(model, options) && !isInThisRun(model, options))
    throw new Error(`${model.name} ${options.bug ?? options.scenario} runs only nightly`);
  const file = fileOf(model, options);
  while (!existsSync(file))
    if (!(await tryCompute(model, options)) && !(await workAhead(model, options)))
      await setTimeout(PAUSE_MS);
  return JSON.parse(readFileSync(file, "utf8"));
};

const fileOf = (model: Model, options: CheckOptions): string => {
  const home = options.bug === undefined ? {} : { scenario: model.bugs[options.bug]!.in };
  const key = Object.entries({ ...home, ...options }).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const name = createHash("sha256")
    .update(JSON.stringify([model.name, key]))
    .digest("hex");
  return join(inject("folders"), `${name}.json`);
};

/** Computes and caches a report. Returns false if it exists or another process is computing it. */
const tryCompute = async (model: Model, options: CheckOptions): Promise<boolean> => {
  const file = fileOf(model, options);
  const lock = `${file}.asked`;
  if (existsSync(file) || !tryLock(lock)) return false;
  try {
    writeFileSync(`${file}.draft`, JSON.stringify(await check(model, options)));
    // Publish by atomic rename, since other processes may read the file at any time.
    renameSync(`${file}.draft`, file);
    return true;
  } finally {
    rmSync(lock);
  }
};

const tryLock = (lock: string): boolean => {
  try {
    writeFileSync(lock, "", { flag: "wx" });
    return true;
  } catch {
    return false;
  }
};

/**
 * While another process computes the requested report, caches the next one that the catalogue tests
 * will need: for a bug if the request is for a bug, else for a scenario. Returns false if none is
 * left.
 */
const workAhead = async (model: Model, { bug }: CheckOptions): Promise<boolean> => {
  for (const later of catalogue.slice(catalogue.indexOf(model))) {
    const options: readonly CheckOptions[] =
      bug === undefined
        ? Object.keys(later.scenarios).map((scenario) => ({ scenario }))
        : Object.keys(later.bugs).map((name) => ({ bug: name }));
    for (const one of options)
      if (isInThisRun(later, one) && (await tryCompute(later, one))) return true;
  }
  return false;
};
