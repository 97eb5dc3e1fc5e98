/** `strategos init`: creates a starter model or world, and its test, in the user's project. */
import { existsSync, mkdirSync, rmdirSync, rmSync } from "node:fs";
import { dirname, posix, sep } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { quoted } from "../../base/text.ts";
import { createFile, replaceFile } from "../../io/files/atomic-files.ts";
import { forOption } from "../../io/files/errors.ts";
import { quote } from "../../model/schema/print.ts";
import { initText } from "../../reports/catalogue/init-text.ts";
import type { InitFlags } from "../commands/projects.ts";
import { execute, type ExitStatus, type CommandOutcome } from "../execute.ts";
import {
  isInNodeModules,
  MODEL_STARTER,
  type Project,
  projectHere,
  type Template,
  templatesFor,
  withScripts,
  WORLD_STARTER,
} from "../project.ts";

export const runInit = (given: string | undefined, flags: InitFlags): Promise<ExitStatus> =>
  execute(flags, null, () => createStarter(given, flags));

const createStarter = (given: string | undefined, flags: InitFlags): CommandOutcome => {
  const starter = flags.sim ? WORLD_STARTER : MODEL_STARTER;
  const name = given ?? starter.name;
  if (!/^[a-z][a-z\d]*(?:-[a-z\d]+)*$/.test(name))
    throw new UsageError(`NAME: expected a word in kebab-case, actual ${quote(name)}`);
  if (flags.ts && flags.js) throw new UsageError("--ts and --js are mutually exclusive");
  const project = projectHere();
  const language = flags.ts || (!flags.js && project.hasTypes) ? "ts" : "js";
  const templates = templatesFor(starter, name, project.isModule ? language : `m${language}`);
  const taken = templates.find(({ file }) => existsSync(file));
  if (taken !== undefined)
    throw new UsageError(`${taken.file} exists, and is not overwritten; nothing was written`);
  const [first = ""] = templates.map(({ file }) => file);
  const path = posix.join(...project.folder.split(sep), first);
  const script = starter.command;
  const command = `strategos ${script} ${quoted(path)}`;
  const scripts = script in project.scripts ? {} : { [script]: command };
  write(templates, project, scripts);
  const files = templates.map(({ file }) => file);
  const missing = ["strategos", "vitest"].filter((dependency) => !isInNodeModules(dependency));
  const { isModule, manifest, folder } = project;
  return {
    document: { version: 1, files, scripts },
    text: () => initText({ files, scripts, script, command, missing, isModule, manifest, folder }),
  };
};

/** Writes all files or none: if one write fails, the earlier ones are undone. */
const write = (
  templates: readonly Template[],
  project: Project,
  scripts: Readonly<Record<string, string>>,
): void => {
  const undo: (() => void)[] = [];
  try {
    for (const { file, text } of templates) {
      create(dirname(file), undo);
      forOption(file, () => createFile(file, text));
      undo.push(() => rmSync(file));
    }
    if (Object.keys(scripts).length > 0)
      forOption(project.manifest, () =>
        replaceFile(project.manifest, withScripts(project, scripts)),
      );
  } catch (error) {
    for (const back of undo.toReversed()) back();
    throw error;
  }
};

const create = (folder: string, undo: (() => void)[]): void => {
  if (existsSync(folder)) return;
  forOption(folder, () => mkdirSync(folder));
  undo.push(() => rmdirSync(folder));
};
