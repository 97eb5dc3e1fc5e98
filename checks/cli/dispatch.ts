/**
 * Maps each command to its action, the function in `actions` that runs it. If a command has several
 * modes, such as `check` and `check --all`, a `dispatch...` function chooses the mode and rejects
 * the options of the other modes. Actions are imported lazily, which keeps `--help` fast.
 */
import type { Command } from "commander";
import { UsageError } from "../base/errors.ts";
import { packageRoot } from "../base/host/paths.ts";
import { listed } from "../base/text.ts";
import { CONFLICTS_OF_MUTATE } from "../results/constants.ts";
import type { CommandName, Flags } from "./commands/all.ts";
import {
  CHECK_ALL_OPTIONS,
  FOR_ALL_OPTIONS,
  GRID_OPTIONS,
  MODEL_SIMULATION_OPTIONS,
  SINGLE_CHECK_OPTIONS,
  WORLD_SIMULATION_OPTIONS,
} from "./commands/checking.ts";
import { flagOf, refuseOptions } from "./options/declaration.ts";

/** An action resolves to the command's exit status. Resolving to nothing means status 0. */
type ActionResult = Promise<number | void>;

/**
 * The function that runs a command. It receives the command's one or two positional arguments, then
 * the parsed flags of type `F`, and then the `Command` object of `commander`.
 */
type Action<F> =
  | ((operand: never, flags: F, command: Command) => ActionResult)
  | ((first: never, second: never, flags: F) => ActionResult);

const dispatchCheck = async (names: readonly string[], flags: Flags<"check">): Promise<number> => {
  assertCheckpointFlags(flags);
  if (flags.mutate)
    refuseOptions(
      flags,
      CONFLICTS_OF_MUTATE,
      (option) => `--mutate cannot be combined with ${option}`,
    );
  if (flags.mutant !== undefined)
    refuseOptions(
      flags,
      { bug: 0, checkpoint: 0 },
      (option) => `--mutant cannot be combined with ${option}`,
    );
  // In Strategos' own repository, a search for models would also find the faulty ones of its tests.
  if (names.length === 0 && !flags.all && process.cwd() === packageRoot)
    throw new UsageError("check: name a MODEL, or give --all");
  if (flags.watch) return dispatchWatch(names, flags);

  const model = await singleModelOf(names, flags);
  if (model === null) return (await import("./actions/check-all.ts")).runCheckAll(names, flags);

  // A sampled scenario takes `--jobs` too, which only its model can tell.
  const { jobs: _, ...optionsOfSuites } = CHECK_ALL_OPTIONS;
  refuseOptions(
    flags,
    optionsOfSuites,
    (option) => `${option} is for a check of all scenarios; add --all`,
  );
  const { format = "text" } = flags;
  if (format !== "text" && format !== "json" && !(format === "github" && flags.mutate))
    throw new UsageError(`--format ${format} is for a check of all scenarios; add --all`);

  return (await import("./actions/check.ts")).runCheck(model, flags);
};

/**
 * Returns the model of which `check` runs one scenario; null if it runs all checks of its models.
 * An option such as `--scenario` needs no MODEL in a project that has only one.
 */
const singleModelOf = async (operands: readonly string[], flags: Flags<"check">) => {
  const refuse = (messageFor: (option: string) => string): null => {
    refuseOptions(flags, SINGLE_CHECK_OPTIONS, messageFor);
    return null;
  };
  if (flags.all) return refuse((option) => `--all cannot be combined with ${option}`);

  const [first = ".", ...others] = operands;
  const { isFolderOperand } = await import("../io/loaders/load-model.ts");
  if (others.length === 0 && !(await isFolderOperand(first))) return first;
  if (!Object.keys(flags).some((name) => name in SINGLE_CHECK_OPTIONS)) return null;

  const { selectModels } = await import("../io/loaders/select-models.ts");
  const { names, doubtful } = await selectModels([first, ...others]);
  const choices = [...names, ...doubtful];
  if (choices.length === 1) return choices[0]!;
  return refuse((option) => `${option} is for one model; name ${listed(choices, "or")}`);
};

/** The options that need `--checkpoint`. Only the keys matter. */
const CHECKPOINT_OPTIONS = { resume: 0, checkpointEvery: 0 };

/**
 * Validates the flags of `check` that concern checkpoints.
 * @throws UsageError if a flag such as `--resume` lacks `--checkpoint`, or if `--checkpoint` is
 * empty or is combined with an incompatible flag such as `--watch`.
 */
const assertCheckpointFlags = (flags: Flags<"check">): void => {
  if (flags.checkpoint === undefined)
    return refuseOptions(flags, CHECKPOINT_OPTIONS, (option) => `${option} needs --checkpoint DIR`);
  if (flags.checkpoint === "") throw new UsageError("--checkpoint: expected the name of a folder");

  const conflict = [
    flags.reduce && "--reduce, which starts again whenever it learns more",
    flags.method === "composition" && "--method composition, which visits no states",
    flags.method === "lemmas" && "--method lemmas, which stores no global states",
    flags.watch && "--watch: a changed model cannot be resumed",
    flags.cache !== undefined &&
      "--cache, which must not keep what another version of strategos has searched",
  ].find(Boolean);
  if (conflict) throw new UsageError(`--checkpoint cannot be combined with ${conflict}`);
};

/**
 * Runs `check --watch`.
 * @throws UsageError with `--update`, which would hide the changes being watched for, or if an
 * output file is named without `--force`, since the second check could not overwrite that file.
 */
const dispatchWatch = async (names: readonly string[], flags: Flags<"check">): Promise<number> => {
  if (flags.update)
    throw new UsageError("--watch cannot be combined with --update, which would hide changes");
  const fileFlag = (["dump", "outputFile"] as const).find((name) => flags[name] !== undefined);
  if (fileFlag !== undefined && !flags.force)
    throw new UsageError(`--watch overwrites ${flagOf(fileFlag)} on every run; add --force`);

  const args = process.argv.slice(2).filter((word) => word !== "--watch");
  const operands = names.length === 0 && !flags.all ? ["."] : names;
  return (await import("./actions/watch.ts")).runWatch(operands, args);
};

const dispatchSimulate = async (name: string, flags: Flags<"simulate">): Promise<number> => {
  const { loadModelOrWorld } = await import("../io/loaders/load-world.ts");
  const loaded = await loadModelOrWorld(name, flags.world);
  if ("world" in loaded) {
    refuseOptions(
      flags,
      MODEL_SIMULATION_OPTIONS,
      (option) => `${option} is for models only, and ${name} exports a world`,
    );
    return (await import("./actions/world.ts")).runSimulateWorld(name, loaded, flags);
  }

  refuseOptions(
    flags,
    WORLD_SIMULATION_OPTIONS,
    (option) =>
      `${option} is for worlds only, and ${name} is a model` +
      (option === "--fault" ? "; check takes it for a model" : ""),
  );
  return (await import("./actions/simulate.ts")).runSimulate(name, loaded, flags);
};

/**
 * The options of `prove` that configure a proof about the model's rules. `--quorums` reads no rule,
 * so it rejects these options. Only the keys matter.
 */
const RULE_OPTIONS = { scenario: 0, property: 0, bug: 0, param: 0 };

const dispatchProve = async (name: string, flags: Flags<"prove">): Promise<number> => {
  if (!flags.quorums) return (await import("./actions/prove.ts")).runProve(name, flags);

  refuseOptions(
    flags,
    { stake: 0, bounded: 0, strict: 0 },
    (option) => `--quorums cannot be combined with ${option}`,
  );
  refuseOptions(
    flags,
    RULE_OPTIONS,
    (option) => `--quorums cannot be combined with ${option}; use --assume`,
  );
  return (await import("./actions/prove-quorums.ts")).runProveQuorums(name, flags);
};

const dispatchBounds = async (name: string, flags: Flags<"bounds">): Promise<number> => {
  if (flags.forAll) {
    refuseOptions(
      flags,
      GRID_OPTIONS,
      (option) => `${option} is for a grid, and cannot be combined with --for-all`,
    );
    return (await import("./actions/prove.ts")).runForAll(name, flags);
  }

  refuseOptions(flags, FOR_ALL_OPTIONS, (option) => `${option} is for --for-all only`);
  return (await import("./actions/bounds.ts")).runBounds(name, flags);
};

/** Makes a command that gives a verdict on its first argument refuse an ambiguous name of a model. */
const unshadowed =
  <Parsed extends readonly unknown[]>(action: (...parsed: Parsed) => ActionResult) =>
  async (...parsed: Parsed): ActionResult => {
    const { refuseShadowedNames } = await import("../io/loaders/shadowed-names.ts");
    await refuseShadowedNames([parsed[0]].flat());
    return action(...parsed);
  };

/** For each command name, a function that imports and returns the command's action. */
export const ACTIONS: Readonly<
  Record<string, () => Promise<(...parsed: never[]) => ActionResult>>
> = {
  check: async () => unshadowed(dispatchCheck),
  simulate: async () => unshadowed(dispatchSimulate),
  bounds: async () => unshadowed(dispatchBounds),
  prove: async () => unshadowed(dispatchProve),
  explore: async () => (await import("./actions/explore.ts")).runExplore,
  replay: async () => (await import("./actions/replay.ts")).runReplay,
  witness: async () => unshadowed((await import("./actions/witness.ts")).runWitness),
  scenes: async () => (await import("./actions/scenes.ts")).runScenes,
  synthesize: async () => (await import("./actions/synthesize.ts")).runSynthesize,
  conform: async () => unshadowed((await import("./actions/conform.ts")).runConform),
  cover: async () => unshadowed((await import("./actions/cover.ts")).runCover),
  validate: async () => unshadowed((await import("./actions/validate.ts")).runValidate),
  test: async () => (await import("./actions/test.ts")).runTest,
  linearize: async () => (await import("./actions/linearize.ts")).runLinearize,
  transactions: async () => (await import("./actions/transactions.ts")).runTransactions,
  cluster: async () => (await import("./actions/cluster.ts")).runCluster,
  serve: async () => (await import("./actions/serve.ts")).runServe,
  node: async () => (await import("./actions/node.ts")).runNode,
  list: async () => (await import("./actions/list.ts")).runList,
  gallery: async () => (await import("./actions/gallery.ts")).runGallery,
  compare: async () => (await import("./actions/compare.ts")).runCompare,
  "split-brain": async () => (await import("./actions/split-brain.ts")).runSplitBrain,
  init: async () => (await import("./actions/init.ts")).runInit,
  merge: async () => (await import("./actions/merge.ts")).runMerge,
  worker: async () => (await import("./actions/worker.ts")).runWorker,
} satisfies { readonly [Name in CommandName]: () => Promise<Action<Flags<Name>>> };
