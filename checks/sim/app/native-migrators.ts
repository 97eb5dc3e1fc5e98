/**
 * Translates `prisma migrate deploy` and `psql -f` to the SQL files that they would run. These are
 * native programs, which could not be kept away from real servers.
 */
import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { orNull } from "../../base/values.ts";
import { manifestIn, readRealText } from "../modules/resolve.ts";

/** A command, or a file or folder of SQL. */
export interface MigrationStep {
  readonly step: string;
  /** The native command that this step stands for, if any. */
  readonly replaces?: string;
}

const RUNNER = /^(?:\w+=\S+ +|dotenv .*?-- +|(?:npx|bunx|yarn|pnpm|npm|exec|cross-env) +)*/;
const MAX_NESTING = 5;

/** Splits a command at `&&` if one of its parts is a native migrator, even within an npm script. */
export const translateMigrator = (command: string, cwd: string, depth = 0): MigrationStep[] => {
  const parts = command.split("&&").map((part) => part.trim());
  // The parts would run separately, so none may affect the next through the shell.
  if (
    /(?:^|&&)\s*(?:cd|export) |[;|\n]|(?<![&>])&(?![&>])/.test(command.trim()) ||
    depth > MAX_NESTING
  )
    return [{ step: command }];

  const translated = parts.map((part) => translatePart(part, cwd, depth));
  if (translated.every((steps) => steps === null)) return [{ step: command }];
  return translated.flatMap((steps, index) => {
    if (steps !== null || translated[index - 1] === null) return steps ?? [];
    const end = translated.findIndex((later, at) => at > index && later !== null);
    return [{ step: parts.slice(index, end < 0 ? undefined : end).join(" && ") }];
  });
};

/** Returns null for a command that runs as it is. */
const translatePart = (part: string, cwd: string, depth: number): MigrationStep[] | null => {
  const manifest = orNull(() => manifestIn(cwd));
  const name = /^(?:npm|pnpm|yarn)(?: run)? (\S+)$/.exec(part)?.[1] ?? "";
  const script = manifest?.scripts?.[name];
  if (typeof script === "string") {
    const steps = translateMigrator(script, cwd, depth + 1);
    const stepsOf = (hook: string): MigrationStep[] =>
      manifest?.scripts?.[hook] ? translateMigrator(`npm run ${hook}`, cwd, depth + 1) : [];
    return steps[0]?.step === script
      ? null
      : [...stepsOf(`pre${name}`), ...steps, ...stepsOf(`post${name}`)];
  }

  const line = part.replace(RUNNER, "").replaceAll(/["']/g, "");
  const config = orNull(() => readRealText(join(cwd, "prisma.config.ts"))) ?? "";
  const setting = (key: string): string | undefined =>
    new RegExp(String.raw`\b${key}:\s*["'](?![./]*\.env)([^"']+)`).exec(config)?.[1] ??
    manifest?.prisma?.[key];

  // The application uses the client that is already generated.
  if (line.startsWith("prisma generate")) return [];
  const seed = setting("seed");
  if (line === "prisma db seed" && seed !== undefined) {
    // What precedes Prisma, such as `dotenv --`, may set variables that the seed reads.
    const prefix = RUNNER.exec(part)![0].replaceAll(
      /(?<!\S)(?:npx|bunx|yarn|pnpm|npm|exec) +/g,
      "",
    );
    return [{ step: prefix + seed, replaces: line }];
  }

  const [prisma] = /^prisma (?:db push|migrate (?:deploy|dev|reset))\b/.exec(line) ?? [];
  if (prisma !== undefined) {
    const schema =
      /--schema[ =](\S+)/.exec(line)?.[1] ?? setting("schema") ?? "prisma/schema.prisma";
    const folders = [
      setting("path"),
      join(schema, "migrations"),
      join(dirname(schema), "migrations"),
    ];
    const paths = [...(prisma.endsWith("push") ? [] : folders), /.*\.prisma$/.exec(schema)?.[0]];
    const step = paths.find((path) => path !== undefined && existsSync(resolve(cwd, path)));
    return step === undefined ? null : [{ step, replaces: prisma }];
  }

  if (!line.startsWith("psql ") || /\s(?:-c|--command)/.test(line)) return null;
  const files = [...line.matchAll(/(?:\s-[1aqX]*f\s*|\s--file[ =]|<\s*)(\S+)/g)];
  const steps = files.map(([, step = ""]) => ({ step, replaces: "psql" }));
  return steps.length > 0 && steps.every(({ step }) => /^[^$*]+\.sql$/i.test(step)) ? steps : null;
};
