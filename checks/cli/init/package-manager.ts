/** Finds out which package manager a project uses, and knows its commands. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { readLeniently } from "../../base/host/encoding.ts";
import { ancestorsOf, folderWith } from "../../base/host/paths.ts";
import { orNull } from "../../base/values.ts";

/** In order of priority. Beside pnpm's or Yarn's lockfile, npm's is usually an accident. */
const LOCKFILES = [
  ["pnpm", "pnpm-lock.yaml"],
  ["yarn", "yarn.lock"],
  ["npm", "npm-shrinkwrap.json"],
  ["npm", "package-lock.json"],
  ["bun", "bun.lockb"],
  ["bun", "bun.lock"],
] as const;

type ManagerName = (typeof LOCKFILES)[number][0];

const COMMANDS = {
  npm: { add: "npm install", addDev: "npm install --save-dev", exec: "npx" },
  pnpm: { add: "pnpm add", addDev: "pnpm add --save-dev", exec: "pnpm exec" },
  yarn: { add: "yarn add", addDev: "yarn add --dev", exec: "yarn run" },
  // Bun only installs the packages. Their programs run on Node.
  bun: { add: "bun add", addDev: "bun add --dev", exec: "npx" },
};

export interface PackageManager {
  readonly name: ManagerName;
  readonly add: string;
  readonly addDev: string;
  /** The start of a command that runs a program of an installed package, such as `npx`. */
  readonly exec: string;
  /** The command that installs the manager itself where there is only Node; null for npm. */
  readonly setUp: string | null;
  /** The command that installs exactly the packages of the lockfile. */
  readonly install: string;
  /** The name of the lockfile, which need not exist yet. */
  readonly lockfile: string;
}

/**
 * Looks for the field `packageManager` or a lockfile, in the project's folder and then up to the
 * root of its repository, since a workspace has them only at its top. The default is npm.
 */
export const findPackageManager = (root: string): PackageManager => {
  const repository = folderWith(".git", root) ?? "";
  for (const folder of ancestorsOf(root).filter((path) => path.startsWith(repository))) {
    const manifest = orNull(() => JSON.parse(readLeniently(join(folder, "package.json"))));
    const [, declared, version] =
      /^(npm|pnpm|yarn|bun)@(\d[\w.-]*)?/.exec(String(manifest?.packageManager)) ?? [];
    const candidates = LOCKFILES.filter(([name]) => declared === undefined || name === declared);
    const found = candidates.find(([, file]) => existsSync(join(folder, file)));
    if (found === undefined && declared === undefined) continue;

    const [name, lockfile] = found ?? candidates.at(-1)!;
    const locked = orNull(() => readLeniently(join(folder, lockfile))) ?? "";
    return { name, lockfile, ...COMMANDS[name], ...installationOf(name, version, locked) };
  }
  return { name: "npm", lockfile: "package-lock.json", ...COMMANDS.npm, ...installationOf("npm") };
};

/** Rewrites a command that starts with `npx` for the project's package manager. */
export const withManager = (command: string, { exec }: PackageManager): string =>
  command.replace(/^npx(?= )/, exec);

/** The last major version of pnpm that reads each older format of the lockfile. */
const PNPM_FOR_FORMAT: Readonly<Record<string, string>> = { 5: "7", 6: "8" };

/**
 * @param version the version that package.json asks for.
 * @param locked the text of the lockfile, whose format decides if no version is given.
 */
const installationOf = (name: ManagerName, version?: string, locked = "") => {
  if (name === "npm") return { setUp: null, install: "npm ci" };

  const isModernYarn =
    name === "yarn" && (version ? Number.parseInt(version) > 1 : /^__metadata:/m.test(locked));
  if (isModernYarn) {
    // The package `yarn` ends at version 1. Corepack fetches the version that package.json names.
    const setUp = `npm install --global ${version ? "corepack" : "@yarnpkg/cli-dist"}`;
    return { setUp, install: "yarn install --immutable" };
  }

  const format = /^lockfileVersion: \D?(\d+)/m.exec(locked)?.[1] ?? "";
  const major = name === "pnpm" ? (PNPM_FOR_FORMAT[format] ?? "12") : "1";
  const setUp = `npm install --global ${name}@${version ?? major}`;
  return { setUp, install: `${name} install --frozen-lockfile` };
};
