/** Guesses from a project's files how its application starts. It runs none of the project's code. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import { readEnvFile } from "../../base/host/env-file.ts";
import { nonEmptyTexts } from "../../base/text.ts";
import { readText } from "../../io/files/text.ts";
import { isAcceptedMigration } from "../../sim/app/migrator-forecast.ts";
import { guessValue, neededVariables, variablesSetBy } from "./app-variables.ts";
import type { Project } from "./project.ts";
import { modulesIn, readForSearch } from "./test-sources.ts";

/** All paths are relative to the folder of package.json. */
export interface AppSurvey {
  readonly entry: string | undefined;
  readonly migrate: string | undefined;
  /** The project's own command for migrating, if the option `migrate` would refuse it. */
  readonly refusedMigrator: string | undefined;
  /** Whether Next.js's own server runs the application, which then has no entry file. */
  readonly isNext: boolean;
  /** The version of `@prisma/adapter-pg` to install, if it is needed. */
  readonly prismaAdapter: string | undefined;
  readonly usesRedis: boolean;
  readonly envFile: string | undefined;
  /** The variables without a value that `envFile` lists, or that the code reads without a default. */
  readonly blanks: readonly string[];
  /** Those of `variables` whose values are made up. */
  readonly guessed: readonly string[];
  /** The variables for `env`, each with the source text of its value in a world. */
  readonly variables: readonly (readonly [name: string, value: string])[];
}

const START_SCRIPTS = ["start", "start:prod", "dev", "start:dev", "serve"];
const USUAL_ENTRIES = ["main", "server", "index", "app"].flatMap((name) => [`src/${name}`, name]);
const EXTENSIONS = [".ts", ".mts", ".cts", ".js", ".mjs", ".cjs", ""];
const BUILT = /^(?:dist|build|out|lib)\//;
/** Matches an option of Node or of a watcher, with a value that is a file but not the entry. */
const FILE_OPTION = /\s(?:-r|--require|--import|--loader|--config|--ignore)[ =]\S+/g;

const SQL_FOLDERS = [
  "migrations",
  "db/migrations",
  "drizzle",
  "src/db/migrations",
  "supabase/migrations",
];
/** Matches the commands that apply migrations, and not those that create or undo them. */
const MIGRATES = /migrat|drizzle-kit push/i;
const DOES_OTHERWISE =
  /undo|down|revert|rollback|reset|drop|fresh|create|generate|make|new|status|show|list|prisma|docker/i;
const LACKS_DIRECTION = /(?:node-pg-migrate|db-migrate)(?: +--?\S+(?: +(?!up\b)[^-\s]\S*)?)*$/;

/** Files that are committed come first, so that the test is the same on every machine. */
const ENV_FILES = [
  /^\.env\.test$/,
  /^\.?env[._-](?:example|sample|template|dist|defaults?)$/,
  /^\.?(?:example|sample|template)[._-]env$/,
  /^\.env\.(?:dev|development)$/,
  /^\.env$/,
];

/** A prefix such as `DEV_` or `APP_`, unless it stands for a deployment or another kind of server. */
const PREFIX = "(?:(?!PROD|STAG|MONGO|MYSQL|MARIA|REDIS|DYNAMO|SQLITE)[A-Z]+_)?";
const DATABASE = `${PREFIX}(?:DB_|DATABASE_|POSTGRES_|POSTGRESQL_|PG_?|TYPEORM_)`;
/** Matches any variable whose example is a PostgreSQL URL, even in a comment. */
const HOLDS_URL = `[A-Z][A-Z\\d_]*(?= *= *["']?postgres(?:ql)?://)`;
const VARIABLES = Object.entries({
  [`${DATABASE}(?:URL|URI|CONNECTION_STRING)|DIRECT_URL|${HOLDS_URL}`]: "db.url",
  [`${DATABASE}(?:HOST|HOSTNAME|USER|USERNAME|PASS|PASSWORD|NAME|DATABASE|DB)`]: '"postgres"',
  [`${DATABASE}(?:DIALECT|TYPE)`]: '"postgres"',
  [`${DATABASE}CLIENT`]: '"pg"',
  [`${DATABASE}PORT`]: '"5432"',
  "REDIS_UR[LI]": "cache.url",
  "REDIS_(?:HOST|HOSTNAME|SERVER)": '"redis"',
  REDIS_PORT: '"6379"',
});

/** Matches the variable that holds the URL in a Prisma schema. */
const PRISMA_URL = /(?<=[uU]rl\s*=\s*env\(")\w+/g;
const ENV_FILE_OPTION =
  /(?:--env-file(?:-if-exists)?|dotenv -e|env-cmd -f|dotenv_config_path)[ =](\S+)/;

/** The version of the adapter that Prisma 5 or 6 needs in a world, if the project lacks it. */
const findPrismaAdapter = ({ root, declares }: Project): string | undefined => {
  const file = join(root, "node_modules/@prisma/client/package.json");
  if (declares("@prisma/adapter-pg") || !isFile(file)) return undefined;
  return /"version": *"([56]\.[\d.]+)"/.exec(readText(file))?.[1];
};

export const surveyApp = (project: Project): AppSurvey => ({
  entry: findEntry(project),
  ...findMigrations(project),
  isNext: /\bnext (?:start|dev)\b|\.next\/standalone/.test(startScriptOf(project)),
  prismaAdapter: findPrismaAdapter(project),
  usesRedis: ["redis", "ioredis", "bull", "bullmq"].some((name) => project.declares(name)),
  ...findVariables(project),
});

const findVariables = (project: Project) => {
  const { root } = project;
  const read = (file: string): string =>
    isFile(join(root, file)) ? readForSearch(join(root, file)) : "";
  const start = startScriptOf(project);
  const envFiles = [
    ...ENV_FILES.flatMap((pattern) => readdirSync(root).filter((name) => pattern.test(name))),
    ENV_FILE_OPTION.exec(start)?.[1] ?? "",
  ].filter((name) => isFile(join(root, name)));
  const sources = modulesIn(root).map(readForSearch);
  const text = [...envFiles.map((file) => read(file)), start, ...sources].join("\n");

  const variables = new Map<string, string>();
  const offer = (name: string, value: string) => variables.set(name, variables.get(name) ?? value);
  for (const name of read("prisma/schema.prisma").match(PRISMA_URL) ?? []) offer(name, "db.url");
  for (const [pattern, value] of VARIABLES)
    for (const name of text.match(new RegExp(`\\b(?:${pattern})\\b`, "g")) ?? [])
      offer(name, value);
  for (const [name, value] of variablesSetBy(start)) offer(name, JSON.stringify(value));

  const [envFile] = envFiles;
  const given = envFile === undefined ? {} : readEnvFile(join(root, envFile));
  const needed = neededVariables(sources, given);
  const unset = [...new Set([...Object.keys(given), ...needed.keys()])].filter(
    (name) => !given[name] && !variables.has(name),
  );
  for (const name of unset) {
    const value = guessValue(name, needed.get(name) ?? "");
    if (value !== undefined) offer(name, JSON.stringify(value));
  }
  return {
    envFile,
    blanks: unset.filter((name) => !variables.has(name)),
    guessed: unset.filter((name) => variables.has(name)),
    variables: [...variables],
  };
};

/** The script that starts the application, with the text of the scripts that it calls. */
const startScriptOf = ({ scripts }: Project): string => {
  const textOf = (name: string): string => (typeof scripts[name] === "string" ? scripts[name] : "");
  const script = START_SCRIPTS.map(textOf).find(Boolean) ?? "";
  return script.replaceAll(/\b(?:npm|pnpm|yarn)(?: run)? (\S+)/g, (_, name) => textOf(name));
};

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

/** Prefers the source of a compiled entry, so that traces show the lines that the user edits. */
const findEntry = ({ root, scripts, main }: Project): string | undefined => {
  const named = [...START_SCRIPTS.map((name) => scripts[name]), main]
    .filter((line) => typeof line === "string")
    .flatMap((line) =>
      line
        .replaceAll(FILE_OPTION, "")
        .split(/&&|;/)
        .at(-1)!
        .split(/[\s"']+/),
    )
    .filter((word) => /\.[cm]?[jt]s$|\/[\w-]+$/.test(word) && !/node_modules|\.config\./.test(word))
    .map((word) => posix.normalize(word).replace(/\.[cm]?[jt]s$/, ""));

  return [...named, ...USUAL_ENTRIES]
    .flatMap((stem) => [stem.replace(BUILT, "src/"), stem.replace(BUILT, ""), stem])
    .flatMap((stem) => EXTENSIONS.map((extension) => stem + extension))
    .find((file) => isFile(join(root, file)));
};

/** Chooses the likeliest way to migrate among those that the option `migrate` accepts. */
const findMigrations = ({ root, scripts, declares }: Project) => {
  const isFolder = (path: string): boolean => existsSync(join(root, path, "/"));
  const hasKnexfile = EXTENSIONS.some((extension) => isFile(join(root, `knexfile${extension}`)));
  const candidates = nonEmptyTexts([
    isFolder("prisma/migrations") && "prisma/migrations",
    ...migratingCommandsIn(scripts),
    isFile(join(root, "prisma/schema.prisma")) && "prisma db push",
    declares("node-pg-migrate") && "node-pg-migrate up",
    declares("sequelize-cli") && "sequelize-cli db:migrate",
    hasKnexfile && "knex migrate:latest",
    ...SQL_FOLDERS.filter(isFolder),
  ]);

  const migrate = candidates.find((candidate) => isAcceptedMigration(candidate, root));
  const preferred = candidates.find((candidate) => candidate === migrate || !isFolder(candidate));
  return { migrate, refusedMigrator: preferred === migrate ? undefined : preferred };
};

const migratingCommandsIn = (scripts: Project["scripts"]): string[] =>
  Object.keys(scripts)
    .filter((name) => {
      const text = `${name} ${String(scripts[name])}`;
      const startsMore = /^(?:pre|post|start|dev$|test|build|lint|format)/.test(name);
      return (
        /^[\w:.-]+$/.test(name) && MIGRATES.test(text) && !DOES_OTHERWISE.test(text) && !startsMore
      );
    })
    .toSorted((left, right) => rankOf(right) - rankOf(left))
    .map((name) => `npm run ${name}${LACKS_DIRECTION.test(String(scripts[name])) ? " up" : ""}`);

/** Ranks `migration:run` above `migration`, which may lack an argument, and that above `db:push`. */
const rankOf = (script: string): number =>
  [/migrat/, /\b(?:run|up|latest)$/, /latest$/].filter((pattern) => pattern.test(script)).length;
