/** Finds out whether a fresh checkout of a project can install Strategos, which is not on npm. */
import { spawnSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { dirname, isAbsolute, relative, resolve, sep } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { readLeniently } from "../../base/host/encoding.ts";
import { ancestorsOf, readManifest, withSlashes } from "../../base/host/paths.ts";
import { orNull } from "../../base/values.ts";
import type { Project } from "./project.ts";

/** The steps that a user must take before a workflow can install the package. */
interface Preparation {
  readonly commands: readonly string[];
  /** The files to commit together with the workflow, relative to the current folder. */
  readonly files: readonly string[];
}

const LOCAL_PROTOCOL = /^(?:file|link|portal|git\+file):(?:\/\/)?/;
const BARE_PATH = /^(?:\.{0,2}[/\\]|~\/|[a-z]:[/\\])|^[^:]+\.(?:tgz|tar(?:\.gz)?)$/i;

/**
 * @param repository the absolute path of the folder that a runner checks out.
 * @throws UsageError if the project installs the package from a path that a runner will not have.
 */
export const preparationOf = ({ root, manager }: Project, repository: string): Preparation => {
  const tarball = `strategos-${readManifest().version}.tgz`;
  const commands = [`cp path/to/${tarball} .`, `${manager.addDev} ./${tarball}`];
  const declared = declarationOf(root, repository);
  if (declared === undefined) return { commands, files: [tarball] };

  const { folder, specifier } = declared;
  if (!LOCAL_PROTOCOL.test(specifier) && !BARE_PATH.test(specifier))
    return { commands: [], files: [] };

  const path = specifier.replace(LOCAL_PROTOCOL, "");
  const file = resolve(folder, path);
  const shown = withSlashes(relative("", file)) || ".";
  const refuse = (problem: string, remedy: string): never => {
    throw new UsageError(
      `the workflow could not install strategos from ${path}, which ${problem}; ${remedy}`,
    );
  };

  const problem = problemOf(path, file, repository);
  if (problem !== null)
    refuse(
      problem,
      `copy the tarball into the project, run ${commands[1]}, ` +
        `and commit ${tarball} with package.json and ${manager.lockfile}`,
    );
  if (isIgnored(file)) refuse("git ignores", `commit it with git add --force ${shown}`);
  return { commands: [], files: /\.(?:tgz|tar|gz)$/.test(file) ? [shown] : [] };
};

/** A package of a workspace may rely on the dependencies of the folders above it. */
const declarationOf = (root: string, repository: string) =>
  ancestorsOf(root)
    .filter((folder) => folder.startsWith(repository))
    .flatMap((folder) => {
      const fields = orNull(() => JSON.parse(readLeniently(resolve(folder, "package.json"))));
      const specifier = fields?.devDependencies?.strategos ?? fields?.dependencies?.strategos;
      return typeof specifier === "string" ? { folder, specifier } : [];
    })[0];

const problemOf = (path: string, file: string, repository: string): string | null => {
  if (isAbsolute(path) || path.startsWith("~")) return "is a path on this machine";
  if (!existsSync(file)) return "does not exist";
  const inside = relative(realpathSync(repository), realpathSync(file));
  return inside.split(sep)[0] === ".." || isAbsolute(inside) ? "is outside the repository" : null;
};

/** False for a file that git already tracks, and also without git or a repository. */
const isIgnored = (file: string): boolean =>
  spawnSync("git", ["check-ignore", "--quiet", file], { cwd: dirname(file) }).status === 0;
