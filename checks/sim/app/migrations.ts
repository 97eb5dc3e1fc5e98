/** Implements the option `migrate` of `w.app`, whose steps are SQL files or commands. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { shownPath } from "../../base/host/paths.ts";
import { orNull } from "../../base/values.ts";
import type { Run } from "../kernel/interfaces.ts";
import type { Migration, MigrationTarget } from "../postgres/migration.ts";
import { type MigratorEvent, MigratorRelay, replayMigrator } from "./migrator-relay.ts";
import { type MigratorContext, runMigrator, USE_SQL_FILES } from "./migrator.ts";
import type { MigrationStep } from "./native-migrators.ts";
import { sqlOfPrismaSchema } from "./prisma-schema.ts";

/** For each migration command of a search: its traffic to the database, and its refused actions. */
export type MigratorRecordings = Record<
  string,
  { readonly events: readonly MigratorEvent[]; readonly refusals: readonly string[] }
>;

const bySearch = new WeakMap<object, MigratorRecordings>();

/** A worker process gets these recordings with its job, so a search runs each migrator only once. */
export const migratorRecordingsOf = (search: object): MigratorRecordings =>
  bySearch.getOrInsertComputed(search, () => ({}));

/** The output of each search's failed migrator. A later run, which repeats the failure, shows it. */
const failedOutputs = new WeakMap<object, { readonly key: string; readonly text: string }>();

/** Matches a refused connection, other than to the web servers that tools ask for their updates. */
const OTHER_SERVER = /^connect to (?!.*:443$)/;

/** Matches the files that undo a migration, such as `1/down.sql` and `1.undo.users.sql`. */
const DOWN_FILE = /(?:^|[/._-])down\.sql$|\d\.undo\./i;
/** Matches the part of a file that undoes it, as dbmate, goose and node-pg-migrate mark it. */
const DOWN_PART = /^--\s*(?:migrate:down|\+goose down|down migration)\b[^]*/im;

/**
 * Returns the migration for one step of `migrate`.
 * @param key identifies the step within the world.
 */
export const migrationOf = (
  run: Run,
  key: string,
  { step, replaces }: MigrationStep,
  context: MigratorContext,
): Migration => {
  const recordings = migratorRecordingsOf(run.search);
  if (replaces !== undefined) run.assume({ kind: "replaced-migrator", step, replaces });
  run.onEnd.push(() => {
    const failed = failedOutputs.get(run.search);
    if (failed?.key === key) run.log?.print("migrator", 0, failed.text);
    for (const action of recordings[key]?.refusals ?? [])
      run.assume({
        kind: OTHER_SERVER.test(action) ? "unreached-server" : "restricted-migrator",
        step,
        action,
      });
  });

  const runCommand = async (target: MigrationTarget): Promise<void> => {
    // Only on its own server can the simulator undo whatever a migrator's SQL does.
    if (target.server.kind !== "temporary")
      throw new Error(
        `a command needs an installed PostgreSQL, and no URL of a server: ${USE_SQL_FILES}`,
      );
    if (recordings[key] !== undefined) return replayMigrator(target, recordings[key].events);

    const earlier = Object.values(recordings).flatMap(({ events }) => events);
    const relay = new MigratorRelay(target, earlier.length);
    const print = (text: string): void => void failedOutputs.set(run.search, { key, text });
    recordings[key] = {
      refusals: await run.runAbortably((signal) =>
        runMigrator(step, context, relay, print, signal),
      ),
      events: relay.events,
    };
  };

  return (target) => {
    const path = resolve(context.cwd, step);
    const kind = migrationKindOf(step, context.cwd);
    if (kind === "folder") return naming(`migrate: ${step}`, loadFolder(target, path));
    return naming(
      `migrate: ${step}`,
      kind === "file" ? loadFile(target, path) : runCommand(target),
    );
  };
};

export const migrationKindOf = (step: string, cwd: string): "folder" | "file" | "command" => {
  if (orNull(() => statSync(resolve(cwd, step)).isDirectory())) return "folder";
  return /^\S+\.(?:sql|prisma)$/i.test(step) ? "file" : "command";
};

/** Prefixes the message of a failure with the step or file in which it occurred. */
const naming = (place: string, work: Promise<void>): Promise<void> =>
  work.catch((error: unknown) => {
    throw new Error(`${place}: ${(error as Error).message}`, { cause: error });
  });

const loadFile = async (target: MigrationTarget, file: string): Promise<void> =>
  target.load(
    file.endsWith(".prisma")
      ? await sqlOfPrismaSchema(file)
      : readFileSync(file, "utf8").replace(DOWN_PART, ""),
  );

/** The SQL files that a folder of migrations applies, in their order. */
export const migrationFilesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.sql$/i.test(name) && !DOWN_FILE.test(name))
    .toSorted((left, right) => left.localeCompare(right, "en", { numeric: true }));

const loadFolder = async (target: MigrationTarget, folder: string): Promise<void> => {
  const names = migrationFilesIn(folder);
  if (names.length === 0)
    throw new Error(
      `${shownPath(folder)} has no SQL files: give the command that runs the migrations`,
    );
  for (const name of names) await naming(name, loadFile(target, join(folder, name)));
};
