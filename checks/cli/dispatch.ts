/**
 * Pairs each command with its action. An action is imported when its command runs, which keeps
 * `--help` fast.
 */
import { existsSync } from "node:fs";
import type { Command } from "commander";
import { isLink } from "../analyses/play/link.ts";
import { UsageError } from "../base/errors.ts";
import { catalogueCommands } from "./commands/catalogue.ts";
import {
  checkingCommands,
  type CheckFlags,
  OF_ALL_CHECKS,
  OF_MODELS,
  OF_ONE_CHECK,
  OF_WORLDS,
  type SimulateFlags,
} from "./commands/checking.ts";
import { historiesCommands } from "./commands/histories.ts";
import { projectsCommands } from "./commands/projects.ts";
import { realCodeCommands } from "./commands/real-code.ts";
import { runningCommands } from "./commands/running.ts";
import { understandingCommands, OF_PATHS, type ReplayFlags } from "./commands/understanding.ts";
import { type DeclaredCommand, flagOf, type FlagsOf } from "./options/declaration.ts";

interface Runnable {
  readonly declared: DeclaredCommand;
  /** Takes the flags, then each operand, then `commander`'s command. Returns the exit status. */
  readonly run: (...parsed: never[]) => Promise<number>;
}

const runs = <C extends DeclaredCommand>(
  declared: C,
  run: (flags: FlagsOf<C>, ...operands: never[]) => Promise<number>,
): Runnable => ({ declared, run });

/** @throws UsageError if one of the options was given. */
const refuse = (flags: object, options: object, why: (option: string) => string): void => {
  const given = Object.keys(flags).find((name) => name in options);
  if (given !== undefined) throw new UsageError(why(flagOf(given)));
};

const dispatchCheck = async (flags: CheckFlags, model?: string): Promise<number> => {
  assertCheckpointFlags(flags);
  if (flags.watch) return dispatchWatch(flags, model);
  if (flags.all) {
    refuse(flags, OF_ONE_CHECK, (option) => `--all cannot be combined with ${option}`);
    return (await import("./actions/check-all.ts")).runAll(model ?? null, flags);
  }
  refuse(flags, OF_ALL_CHECKS, (option) => `${option} is for --all only`);
  const { format = "text" } = flags;
  if (format !== "text" && format !== "json")
    throw new UsageError(`--format ${format} is for --all only`);
  if (model === undefined) throw new UsageError("check: name a MODEL, or give --all");
  return (await import("./actions/check.ts")).runCheck(model, flags);
};

/** @throws UsageError for flags that cannot be combined. */
const assertCheckpointFlags = (flags: CheckFlags): void => {
  if (flags.checkpoint === undefined)
    return refuse(
      flags,
      { resume: 0, checkpointEvery: 0 },
      (one) => `${one} needs --checkpoint DIR`,
    );
  if (flags.checkpoint === "") throw new UsageError("--checkpoint: expected the name of a folder");
  const other = [
    flags.reduce && "--reduce, which starts again whenever it learns more",
    flags.method === "composition" && "--method composition, which visits no states",
    flags.watch && "--watch: a changed model cannot be resumed",
    flags.cache !== undefined &&
      "--cache, which must not keep what another version of strategos has searched",
  ].find(Boolean);
  if (other) throw new UsageError(`--checkpoint cannot be combined with ${other}`);
};

/**
 * @throws UsageError for options that defeat watching, or write files that the next run could not
 * overwrite.
 */
const dispatchWatch = async (flags: CheckFlags, model?: string): Promise<number> => {
  if (flags.update)
    throw new UsageError("--watch cannot be combined with --update, which would hide changes");
  const file = (["dump", "outputFile"] as const).find((name) => flags[name] !== undefined);
  if (file !== undefined && !flags.force)
    throw new UsageError(`--watch overwrites ${flagOf(file)} on every run; add --force`);
  const again = process.argv.slice(2).filter((word) => word !== "--watch");
  return (await import("./actions/watch.ts")).runWatch(model, again);
};

const dispatchSimulate = async (flags: SimulateFlags, name: string): Promise<number> => {
  const { loadModelOrWorld } = await import("../io/loaders/load-world.ts");
  const loaded = await loadModelOrWorld(name, flags.world);
  if ("world" in loaded) {
    refuse(flags, OF_MODELS, (one) => `${one} is for models only, and ${name} exports a world`);
    return (await import("./actions/world.ts")).runSimulateWorld(name, loaded, flags);
  }
  refuse(flags, OF_WORLDS, (one) => `${one} is for worlds only, and ${name} is a model`);
  return (await import("./actions/simulate.ts")).runSimulate(name, loaded, flags);
};

const dispatchReplay = async (flags: ReplayFlags, file: string): Promise<number> => {
  const { model, path } = flags;
  if (path !== undefined) {
    if (model !== undefined)
      throw new UsageError("--model is for trace files; with --path, pass the model as argument");
    return (await import("./actions/replay.ts")).runPath(file, path, flags);
  }
  const kind = isLink(file) && !existsSync(file) ? "link" : "trace file";
  refuse(flags, OF_PATHS, (one) => `${one} is for --path only: a ${kind} already specifies it`);
  if (kind === "link") return (await import("./actions/replay.ts")).runLink(file, model, flags);
  return (await import("./actions/replay.ts")).runReplay(file, flags);
};

/** The commands by purpose, under their headings and in the order of `strategos help`. */
export const COMMANDS: Readonly<Record<string, readonly Runnable[]>> = {
  "Checking a model:": [
    runs(checkingCommands.check, dispatchCheck),
    runs(checkingCommands.simulate, dispatchSimulate),
    runs(checkingCommands.bounds, async (flags, model: string) =>
      (await import("./actions/bounds.ts")).runBounds(model, flags),
    ),
  ],
  "Understanding a result:": [
    runs(understandingCommands.explore, async (flags, model?: string) =>
      (await import("./actions/explore.ts")).runExplore(model, flags),
    ),
    runs(understandingCommands.replay, dispatchReplay),
    runs(understandingCommands.witness, async (flags, model: string, property: string) =>
      (await import("./actions/witness.ts")).runWitness(model, property, flags),
    ),
    runs(understandingCommands.scenes, async (flags, model: string) =>
      (await import("./actions/scenes.ts")).runScenes(model, flags),
    ),
  ],
  "Real code and recorded histories:": [
    runs(realCodeCommands.conform, async (flags, model: string) =>
      (await import("./actions/conform.ts")).runConform(model, flags),
    ),
    runs(realCodeCommands.validate, async (flags, model: string, logs: string[]) =>
      (await import("./actions/validate.ts")).runValidate(model, logs, flags),
    ),
    runs(realCodeCommands.test, async (flags, args: string[], { parent }: Command) => {
      const dashes = parent!.args.indexOf("--");
      const literal = dashes < 0 ? 0 : parent!.args.length - dashes - 1;
      const bare = args.slice(0, args.length - literal);
      return (await import("./actions/test.ts")).runTest(args, flags, bare);
    }),
    runs(historiesCommands.linearize, async (flags, files: string[]) =>
      (await import("./actions/linearize.ts")).runLinearize(files, flags),
    ),
    runs(historiesCommands.transactions, async (flags, files: string[]) =>
      (await import("./actions/transactions.ts")).runTransactions(files, flags),
    ),
  ],
  "Running a protocol:": [
    runs(runningCommands.cluster, async (flags, protocol: string) =>
      (await import("./actions/cluster.ts")).runCluster(protocol, flags),
    ),
    runs(runningCommands.serve, async (flags, folder: string) =>
      (await import("./actions/serve.ts")).runServe(folder, flags),
    ),
    runs(runningCommands.node, async ({ trace = false }, protocol: string) =>
      (await import("./actions/node.ts")).runNode(protocol, trace),
    ),
  ],
  "The catalogue:": [
    runs(catalogueCommands.list, async (flags, word?: string) =>
      (await import("./actions/list.ts")).runList(word, flags),
    ),
    runs(catalogueCommands.gallery, async (flags, name?: string) =>
      (await import("./actions/gallery.ts")).runGallery(name, flags),
    ),
    runs(catalogueCommands.compare, async (flags, models: string[]) =>
      (await import("./actions/compare.ts")).runCompare(models, flags),
    ),
    runs(catalogueCommands.splitBrain, async (flags, models: string[]) =>
      (await import("./actions/compare.ts")).runSplitBrain(models, flags),
    ),
  ],
  "Projects and CI:": [
    runs(projectsCommands.init, async (flags, name?: string) =>
      (await import("./actions/init.ts")).runInit(name, flags),
    ),
    runs(projectsCommands.merge, async (flags, files: string[]) =>
      (await import("./actions/merge.ts")).runMerge(files, flags),
    ),
    runs(projectsCommands.worker, async (flags, modules: string[]) =>
      (await import("./actions/worker.ts")).runWorker(modules, flags),
    ),
  ],
};
