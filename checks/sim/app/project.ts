/** Finds an application's files on the real disk. */
import { dirname, resolve } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { readEnvFile } from "../../base/host/env-file.ts";
import { orNull } from "../../base/values.ts";
import { within } from "../kernel/context.ts";
import { packageOf, resolveFile } from "../modules/resolve.ts";
import { translateMigrator } from "./native-migrators.ts";
import type { AppOptions } from "./options.ts";

const bySearch = new WeakMap<object, Map<string, ReturnType<typeof readProject>>>();

/**
 * Returns an application's entry file, working directory, environment and migrations. The disk is
 * read once for each search, so editing `envFile` meanwhile does not make the runs differ.
 * @param from the world's file.
 * @throws UsageError if a file is missing.
 */
export const locateApp = (
  search: object,
  entry: string,
  from: string,
  options: AppOptions<unknown>,
) => {
  const projects = bySearch.getOrInsertComputed(search, () => new Map());
  const key = JSON.stringify([entry, options.cwd, options.envFile, options.migrate]);
  const project: ReturnType<typeof readProject> = projects.getOrInsertComputed(key, () =>
    readProject(entry, from, options),
  );
  return { ...project, env: { ...project.env, ...options.env } };
};

const readProject = (entry: string, from: string, options: AppOptions<unknown>) =>
  within(null, () => {
    if (typeof entry !== "string")
      throw new UsageError('w.app: expected the path of an entry file, such as "../src/main.ts"');
    const file = resolveFile(resolve(dirname(from), entry), from, "import");
    if (typeof file !== "string")
      throw new UsageError(`w.app: there is no file ${entry}, relative to the world's file`);

    const cwd = resolve(dirname(from), options.cwd ?? packageOf(file).root);
    const { envFile } = options;
    const env = envFile === undefined ? {} : orNull(() => readEnvFile(resolve(cwd, envFile)));
    if (env === null) throw new UsageError(`envFile: there is no file ${envFile} in ${cwd}`);
    const steps = [options.migrate ?? []].flat().flatMap((step) => translateMigrator(step, cwd));
    return { file, cwd, steps, env };
  });
