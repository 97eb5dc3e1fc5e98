/** Runs an application's migrator as a real command, which can reach only the scratch database. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { homedir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { ancestorsOf } from "../../base/host/paths.ts";
import { POSTGRES_PORT } from "../postgres/login.ts";
import { quoteComplaint, suggestRemedies } from "./diagnosis.ts";
import { createMigratorFolder } from "./migrator-folder.ts";
import { guardSource, type GuardSettings } from "./migrator-guard.ts";
import type { MigratorRelay } from "./migrator-relay.ts";
import { copyProject } from "./project-copy.ts";

/** Where an application's migrations run. */
export interface MigratorContext {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  /** The name of the database's host. */
  readonly host: string;
}

const TIME_LIMIT = 300_000;
const HEARTBEAT_INTERVAL = 250;

export const USE_SQL_FILES =
  'name a file or folder of SQL instead, as in migrate: "schema.sql", which `pg_dump` can write';

/** Starts the command from a Node process, so that the guard vets the command itself too. */
const LAUNCHER = `try {
  require("node:child_process").execSync(process.argv[1], { stdio: "inherit" });
} catch (error) {
  process.exitCode = error.status || 1;
}`;

/** Stands in for pnpm and yarn where they are not installed. It runs a script or a program. */
const SCRIPT_RUNNER = `#!/usr/bin/env node
  const [name, ...args] = process.argv.slice(/^(?:run|exec)$/.test(process.argv[2]) ? 3 : 2);
  const { scripts = {} } = require(process.cwd() + "/package.json");
  if (args[0] === "--") args.shift();
  const isScript = process.argv[2] !== "exec" && name in scripts;
  const command = isScript ? ["npm", ["run", name, "--", ...args]] : [name, args];
  process.exitCode = require("node:child_process").spawnSync(...command, { stdio: "inherit" }).status ?? 1;`;

/**
 * Runs a migration command, and returns its refused actions, such as `connect to example.com:443`.
 * @param print receives the output of a command that has failed.
 * @throws if the command fails or never uses the database, or if `signal` is aborted.
 */
export const runMigrator = async (
  command: string,
  context: MigratorContext,
  relay: MigratorRelay,
  print: (output: string) => void,
  signal: AbortSignal,
): Promise<string[]> => {
  const folder = await createMigratorFolder();
  const sessions: Promise<void>[] = [];
  const server = createServer((socket) => void sessions.push(relay.serve(socket)));
  const guard = writeGuard(folder.path, context.host);
  const heartbeat = setInterval(() => {
    if (relay.isIdle) appendFileSync(guard.heartbeat.file, ".");
  }, HEARTBEAT_INTERVAL);
  try {
    await once(server.listen(guard.socket), "listening");
    const child = startGuarded(command, context, guard);
    if (child.pid !== undefined) folder.adopt(child.pid);
    const { code, output } = await resultOf(child, copyRootOf(guard), signal);
    await Promise.all(sessions);

    const refusals = [
      ...new Set(
        readFileSync(guard.refusals, "utf8").replaceAll(copyRootOf(guard), "").match(/.+/g),
      ),
    ];
    const hasWorked = relay.events.some(({ kind }) => kind === "request");
    if (code === 0 && hasWorked && relay.failure === null) return refusals;

    const ending =
      code === 0 ? "it has sent no SQL to the world's database" : `it exits with ${code}`;
    const advice = adviseOn(refusals, context, `${command} ${output}`);
    print(output);
    const causes = advice.length > 0 ? advice : suggestRemedies(output, context.env);
    throw new Error(
      [relay.failure?.message ?? ending + quoteComplaint(output), ...causes].join("; "),
    );
  } catch (error) {
    throw signal.aborted ? new Error("it was still running when the search was stopped") : error;
  } finally {
    clearInterval(heartbeat);
    server.close();
    await folder.remove();
  }
};

const PRISMA_ADVICE =
  'use migrate: "prisma/migrations", or else migrate: "schema.sql" after `npx prisma migrate diff --from-empty --to-schema-datamodel prisma/schema.prisma --script > schema.sql` (in Prisma 7, `--to-schema`), and create rows in `prepare`';

/** @param transcript the command and its output. */
const adviseOn = (refusals: string[], { host }: MigratorContext, transcript: string): string[] => {
  if (/\bprisma (?:db push|migrate)/.test(transcript) || /prisma.*engine/.test(refusals.join()))
    return [`it may not run Prisma's native engines: ${PRISMA_ADVICE}`];

  const remedies: Record<string, string> = {
    connect: `if that is its database, set its variables in \`env\` to db.url, or to the host "${host}" and the port ${POSTGRES_PORT}`,
    write: "use a relative path within the application's folder",
    continue: "shorten its pauses, unless it had finished",
  };
  return refusals.map(
    (action) => `it may not ${action}: ${remedies[action.split(" ")[0]!] ?? USE_SQL_FILES}`,
  );
};

const writeGuard = (folder: string, host: string): GuardSettings => {
  const file = join(folder, "guard.cjs");
  const settings = {
    hosts: [host.toLowerCase(), "localhost", "127.0.0.1", "::1"],
    port: POSTGRES_PORT,
    folder,
    socket: join(folder, "database"),
    refusals: join(folder, "refusals"),
    preload: `--require=${file}`,
    heartbeat: { file: join(folder, "heartbeat"), interval: HEARTBEAT_INTERVAL },
    timeLimit: TIME_LIMIT,
  };
  writeFileSync(file, guardSource(settings));
  writeFileSync(settings.refusals, "");
  writeFileSync(settings.heartbeat.file, "");
  return settings;
};

/** The folder below which the project is copied, at its full path. */
const copyRootOf = ({ folder }: GuardSettings): string => join(folder, "copy");

/** The `PATH` on which a migrator's programs are found. */
export const migratorPath = (cwd: string): string => {
  const installed = ancestorsOf(cwd).map((folder) => join(folder, "node_modules", ".bin"));
  return [...installed, dirname(process.execPath), process.env["PATH"]].join(delimiter);
};

const startGuarded = (command: string, { cwd, env }: MigratorContext, guard: GuardSettings) => {
  const root = copyRootOf(guard);
  const copy = join(root, realpathSync(cwd));
  copyProject(realpathSync(cwd), root);

  for (const name of ["pnpm", "yarn"])
    writeFileSync(join(guard.folder, name), SCRIPT_RUNNER, { mode: 0o755 });
  return spawn(process.execPath, ["--eval", LAUNCHER, "--", command], {
    cwd: copy,
    // In a process group of its own, the command does not get the terminal's Ctrl-C, whose effect
    // would look like a failed migration.
    detached: true,
    // The variables of this process may name real servers, so the command does not inherit them.
    env: {
      HOME: guard.folder,
      COREPACK_HOME: process.env["COREPACK_HOME"] ?? join(homedir(), ".cache/node/corepack"),
      // TypeORM would otherwise look for the project above the real `node_modules`.
      APP_ROOT_PATH: copy,
      npm_config_update_notifier: "false",
      npm_config_offline: "true",
      CHECKPOINT_DISABLE: "1",
      ...env,
      PATH: [migratorPath(cwd), guard.folder].join(delimiter),
      TMPDIR: guard.folder,
      NODE_OPTIONS: `${guard.preload} ${env["NODE_OPTIONS"] ?? ""}`,
    },
    stdio: ["ignore", "pipe", "pipe"],
  });
};

/** Waits for a command. Paths in its output lose the prefix `root`, so they name the user's files. */
const resultOf = async (
  child: ReturnType<typeof startGuarded>,
  root: string,
  signal: AbortSignal,
) => {
  const output: string[] = [];
  for (const pipe of [child.stdout, child.stderr])
    pipe.setEncoding("utf8").on("data", (text: string) => output.push(text));
  const [code, killer] = await once(child, "close", { signal });
  return {
    code: (code ?? killer) as number | string,
    output: output.join("").replaceAll(root, ""),
  };
};
