/** Collects the environment variables whose values may have reached the report of a world. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { readEnvFile } from "../../base/host/env-file.ts";
import { ancestorsOf, isFile } from "../../base/host/paths.ts";
import { orNull } from "../../base/values.ts";
import { ProjectVolume } from "../disk/project-volume.ts";
import type { Run } from "../kernel/interfaces.ts";
import { processEnvironments } from "../modules/process.ts";

export type EnvVariable = readonly [name: string, value: string];

/** Package managers export fields of package.json, such as a script `start:auth`, as variables. */
const PACKAGE_FIELD = /^npm_(?:package|lifecycle)_/;

/**
 * Lists the variables of these runs' hosts, of their projects' `.env` files, and of the real process.
 * The files count even if no host has loaded them into `process.env`, since a migrator or a
 * configuration library may have read them.
 */
export const envVariablesOf = (runs: readonly Run[]): readonly EnvVariable[] => {
  const machines = runs.flatMap((run) => [...run.machines.values()]);
  const folders = machines.flatMap(({ disk }) =>
    disk instanceof ProjectVolume
      ? ancestorsOf(disk.cwd).filter((path) => disk.isCopyOf(path))
      : [],
  );
  const environments = [
    ...machines.map(({ env }) => env),
    ...runs.flatMap((run) => run.extension(processEnvironments)),
    ...[...new Set(folders)].flatMap(readEnvFilesIn),
    process.env,
  ];
  const variables = environments
    .flatMap((env) => Object.entries(env))
    .filter(([name]) => !PACKAGE_FIELD.test(name))
    .filter((entry): entry is [string, string] => typeof entry[1] === "string");
  // Most variables occur once for each host and run.
  return [...new Map(variables.map((variable) => [variable.join("="), variable])).values()];
};

const readEnvFilesIn = (folder: string) =>
  (orNull(() => readdirSync(folder)) ?? [])
    .filter((name) => /^\.env\b|\.env$/i.test(name) && !/example|sample|template/i.test(name))
    .map((name) => join(folder, name))
    .filter(isFile)
    .map((file) => orNull(() => readEnvFile(file)) ?? {});
