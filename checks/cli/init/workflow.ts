/**
 * `init --ci`: generates a GitHub Actions workflow that checks a project's models, caching their
 * results, and runs its simulations and tests.
 */
import { existsSync } from "node:fs";
import { join, posix, relative, resolve } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { folderWith, withSlashes } from "../../base/host/paths.ts";
import { commandLine, listed } from "../../base/text.ts";
import { findModels } from "../../io/loaders/find-models.ts";
import { preparationOf } from "./own-package.ts";
import { type PackageManager, withManager } from "./package-manager.ts";
import { type ProjectAddition, isHereOrAbove, type Project } from "./project.ts";
import { testCommandsOf } from "./test-commands.ts";
import { testSourcesIn } from "./test-sources.ts";

const CACHE_FOLDER = ".strategos-cache";
/** `check` finds the models on each run, so the workflow also covers those that are added later. */
const CHECK_PROJECT = `check --all . --strict --cache ${CACHE_FOLDER} --format github`.split(" ");
/** The time limit of the generated job. By default, GitHub lets a hung job run for six hours. */
const TIMEOUT_MINUTES = 30;

interface Job {
  /** The folder of package.json, from the root of the repository. */
  readonly folder: string;
  readonly manager: PackageManager;
  /** The Debian packages that the job installs before it runs the commands. */
  readonly packages: readonly string[];
  /** Whether a command has `--cache`, so that the job must restore and save the cache folder. */
  readonly isCached: boolean;
  readonly commands: readonly string[];
}

/**
 * Generates `.github/workflows/NAME.yml` for a project, without writing it.
 * @throws UsageError if there is nothing to run, or if the workflow could not install Strategos.
 */
export const workflowOf = (name: string, project: Project): ProjectAddition => {
  const { root, declares, manager } = project;
  const { files, doubtful } = findModels(root);
  const models = [...files, ...doubtful].map((file) => pathFrom(root, file));
  const { tests, untestedWorlds: worlds, serverPackages, startsApp } = testSourcesIn(root);
  if (models.length === 0 && worlds.length === 0 && tests.length === 0)
    throw new UsageError(
      "there is no model, and no world or test that imports strategos; " +
        `${commandLine("init")} writes one`,
    );

  const { commands: testCommands, unconfirmed } = testCommandsOf(tests, project);
  const commands = [
    ...(models.length > 0 ? [commandLine(...CHECK_PROJECT)] : []),
    // The simulator runs the output of Next.js's compiler.
    ...(startsApp && declares("next") ? ["npx next build"] : []),
    ...worlds.map((file) => commandLine("simulate", file)),
    // Strategos and Vitest ignore types, so only `tsc` finds type errors in an adapter.
    ...(declares("typescript") && existsSync(join(root, "tsconfig.json"))
      ? ["npx tsc --noEmit"]
      : []),
    ...testCommands,
  ].map((command) => withManager(command, manager));

  // GitHub reads workflows only at the root of the repository.
  const repository = folderWith(".git", root) ?? root;
  const preparation = preparationOf(project, repository);
  const file = pathFrom(resolve(""), join(repository, ".github/workflows", `${name}.yml`));
  const folder = pathFrom(repository, root);
  const text = workflowText({
    folder,
    manager,
    packages: serverPackages,
    isCached: models.length > 0,
    commands,
  });

  const subjects = [
    ...(models.length === 0 ? [] : [`every model of the project (now ${listed(models)})`]),
    ...worlds,
    ...(testCommands.length === 0 ? [] : ["the tests"]),
  ];
  const later = models.length === 0 ? "each model, world or server" : "each world or server";
  const installs = serverPackages.length > 0 ? `installs ${listed(serverPackages)}, and ` : "";
  const lacksLockfile = !isHereOrAbove(manager.lockfile);
  return {
    files: [{ file, text }],
    devDependencies: tests.some(({ runner }) => runner === "vitest") ? ["vitest"] : [],
    next: [...preparation.commands, ["git add", file, ...preparation.files].join(" ")],
    advice: [
      `It ${installs}runs ${listed(subjects)}. Add a step for ${later} that you add later.`,
      ...(manager.name !== "npm" && existsSync(join(root, "package-lock.json"))
        ? [
            `It uses ${manager.name}, and ignores package-lock.json. The field packageManager of package.json can change that.`,
          ]
        : []),
      ...(lacksLockfile
        ? [`It installs with ${manager.install}, which needs a ${manager.lockfile}.`]
        : []),
      ...(unconfirmed.length > 0
        ? [`Check that the configuration of your test runner includes ${listed(unconfirmed)}.`]
        : []),
    ],
  };
};

const pathFrom = (folder: string, file: string): string => withSlashes(relative(folder, file));

/**
 * Formats a string as a YAML scalar. If quotes are needed, it uses JSON, which is valid YAML.
 * @throws UsageError if the text contains `${{`, which GitHub evaluates even inside quotes.
 */
const yamlScalar = (text: string): string => {
  if (text.includes("${{")) throw new UsageError(`${text}: a workflow cannot have this path`);
  return /^\w[\w ./:-]*$|^\.\w/.test(text) && !/#|:(?![a-z])/.test(text)
    ? text
    : JSON.stringify(text);
};

const workflowText = ({ folder, manager, packages, isCached, commands }: Job): string => {
  const cache = yamlScalar(posix.join(folder, CACHE_FOLDER));
  const defaults = `
    defaults:
      run:
        working-directory: ${yamlScalar(folder)}`;
  // `setup-node` can cache only for a package manager that is already installed.
  const managerSetUp =
    manager.setUp === null
      ? `
          cache: npm
          cache-dependency-path: "**/${manager.lockfile}"`
      : `
          package-manager-cache: false
      - run: ${manager.setUp}`;
  const install = `
      - run: sudo apt-get update && sudo apt-get install -y ${packages.join(" ")}`;
  const restore = `
      - uses: actions/cache/restore@v6
        id: restore
        with:
          path: ${cache}
          key: strategos-\${{ github.run_id }}-\${{ github.run_attempt }}
          restore-keys: strategos-`;
  const save = `
      - uses: actions/cache/save@v6
        if: \${{ !cancelled() }}
        with:
          path: ${cache}
          key: \${{ steps.restore.outputs.cache-primary-key }}`;
  const runs = commands.map(
    (command) => `
      - run: ${yamlScalar(command)}
        if: \${{ !cancelled() }}`,
  );
  const steps = [
    ...(packages.length > 0 ? [install] : []),
    ...(isCached ? [restore, ...runs, save] : runs),
  ];

  return `name: Strategos

on:
  push:
    branches: [main, master]
  pull_request:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: ${TIMEOUT_MINUTES}${folder === "" ? "" : defaults}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${Number.parseInt(process.versions.node)}${managerSetUp}
      - run: ${manager.install}${steps.join("")}
`;
};
