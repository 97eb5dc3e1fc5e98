/**
 * Foresees whether `migrate` accepts a value, without running anything. It applies the rules of
 * `migrate` and of its guard to each program that the command names, also through npm scripts.
 */
import { existsSync } from "node:fs";
import { basename, resolve } from "node:path";
import { orNull } from "../../base/values.ts";
import { manifestIn, readRealText } from "../modules/resolve.ts";
import { words } from "../modules/stand-ins.ts";
import { migrationFilesIn, migrationKindOf } from "./migrations.ts";
import { isGuardable, splitShellLine } from "./migrator-guard.ts";
import { migratorPath } from "./migrator.ts";
import { translateMigrator } from "./native-migrators.ts";

/** The programs whose npm packages only start a native program, which the guard then refuses. */
const NATIVE_LAUNCHERS = new Set(
  words("atlas bun bunx dbmate deno flyway hasura liquibase nx prisma supabase turbo"),
);

/** Node programs that are accepted even before the project's packages are installed. */
const NODE_PROGRAMS = new Set(
  words(`db-migrate drizzle-kit graphile-migrate knex kysely mikro-orm nest node-pg-migrate postgrator
    sequelize sequelize-cli ts-node tsc tsx typeorm typeorm-ts-node-commonjs typeorm-ts-node-esm`),
);

/** Matches a program that runs the rest of its line, with its options. */
const WRAPPER =
  /^(?:(?:dotenvx?|env-cmd) .*?(?<= )--|(?:npx|cross-env|dotenv|env-cmd|(?:npm|pnpm|yarn) exec)(?: -[ef] \S+| -\S+)*) /;
const SCRIPT_CALL = /^(?:npm|pnpm|yarn)(?: -s| --silent| run| run-script)* (\S+)(?: --(?= ))?(.*)/;
/** Matches the constant start of a command that JavaScript runs, as in `execSync("psql …")`. */
const CHILD_COMMAND = /\b(?:exec|execFile|spawn)(?:Sync)?\(\s*["'`]([\w./][^"'`$]*)/g;
const MAX_NESTING = 10;

export const isAcceptedMigration = (value: string, cwd: string): boolean => {
  const steps = translateMigrator(value, cwd);
  return (
    steps.length > 0 &&
    steps.every(({ step }) => {
      const kind = migrationKindOf(step, cwd);
      if (kind === "command") return isAcceptedLine(step, cwd, 0);
      return kind === "file"
        ? existsSync(resolve(cwd, step))
        : migrationFilesIn(resolve(cwd, step)).length > 0;
    })
  );
};

const isAcceptedLine = (line: string, cwd: string, depth: number): boolean =>
  depth <= MAX_NESTING &&
  splitShellLine(line)?.every((command) => isAcceptedCommand(command, cwd, depth)) === true;

const isAcceptedCommand = (command: readonly string[], cwd: string, depth: number): boolean => {
  const [program, ...operands] = command.map((word) => word.replaceAll(/["']/g, ""));
  if (program === undefined) return true;

  const accepts = (line: string): boolean => isAcceptedLine(line, cwd, depth + 1);
  const inner = linesRunBy(command.join(" "), cwd);
  if (inner !== null) return inner.every(accepts);

  const name = basename(program);
  if (NATIVE_LAUNCHERS.has(name)) return false;
  if (!NODE_PROGRAMS.has(name) && !isGuardable(program, migratorPath(cwd), cwd)) return false;
  return [program, ...operands].flatMap((file) => childCommandsIn(file, cwd)).every(accepts);
};

/** The lines that a package manager or a wrapper such as `dotenv` runs; null for another program. */
const linesRunBy = (line: string, cwd: string): string[] | null => {
  if (WRAPPER.test(line)) return [line.replace(WRAPPER, "")];
  if (/^(?:run-[sp]|npm-run-all) /.test(line))
    return (line.match(/(?<= )[^-\s]\S*/g) ?? []).map((script) => `npm run ${script}`);

  const [, name, rest] = SCRIPT_CALL.exec(line) ?? [];
  if (name === undefined) return null;
  const scripts = orNull(() => manifestIn(cwd))?.scripts ?? {};
  return [
    scripts[`pre${name}`] ?? "",
    `${scripts[name] ?? name}${rest}`,
    scripts[`post${name}`] ?? "",
  ].map(String);
};

const childCommandsIn = (file: string, cwd: string): string[] => {
  const isOwnScript = /\.[cm]?[jt]s$/.test(file) && !file.includes("node_modules");
  const text = isOwnScript ? orNull(() => readRealText(resolve(cwd, file))) : null;
  if (!text?.includes("child_process")) return [];
  return Array.from(text.matchAll(CHILD_COMMAND), ([, command]) => command!);
};
