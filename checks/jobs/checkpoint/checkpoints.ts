/**
 * Implements `--checkpoint` and `--resume`: gives each check a folder for its checkpoints, with the
 * source digests and options that decide whether an existing checkpoint belongs to that check.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { reportIdentityOf } from "../../analyses/check/identity.ts";
import { distinctNameOf } from "../../analyses/suite/model-checks.ts";
import type { CheckRunner } from "../../analyses/suite/runner.ts";
import { cached } from "../../base/collections.ts";
import { UsageError } from "../../base/errors.ts";
import { digestOf } from "../../base/host/host.ts";
import { shownPath } from "../../base/host/paths.ts";
import { orNull } from "../../base/values.ts";
import type { Loaded } from "../../io/loaders/load-model.ts";
import { wasSavedSinceStart } from "../../io/modules/watch-files.ts";
import { keyPath } from "../../io/modules/reads.ts";
import {
  lastingDigestOf,
  readEngine,
  readSources,
  type ModuleSources,
} from "../../io/modules/source-digest.ts";
import { print } from "../../model/schema/print.ts";
import { faultTextsOf } from "../../reports/render/command-lines.ts";
import type { Checkpoints } from "../../results/checkpoints.ts";
import { chosenScenario } from "../../model/validation/named.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import { findUnrecordedInput } from "../cache/unknown-inputs.ts";
import { formatOf } from "./file.ts";
import { CheckpointFolder, EXTENSION, type FolderSettings } from "./folder.ts";
import { format1Of, mayHaveUnrecordedReads } from "./format-1.ts";

export interface CheckpointFlags {
  readonly checkpoint?: string;
  readonly checkpointEvery?: number;
  readonly resume?: true;
}

/**
 * Adds the checkpoint folder to the options of a single check.
 * @throws UsageError if the folder already has checkpoints, and `--resume` was not given.
 */
export const withFolder = (
  loaded: Loaded,
  options: CheckOptions,
  flags: CheckpointFlags,
): CheckOptions => {
  const folder = flags.checkpoint!;
  const checkpoints = folderOf(folder, loaded, options, flags);
  if (flags.resume && !hasCheckpoints(folder))
    checkpoints.note("there is no checkpoint yet, so the search starts");
  return { ...options, checkpoints };
};

/** Wraps a runner so that each check of a suite saves its checkpoints in its own subfolder. */
export const withSubfolders =
  (runner: CheckRunner, subjects: readonly Loaded[], flags: CheckpointFlags): CheckRunner =>
  (checks, signal) =>
    runner(
      checks.map(({ model, options }) => {
        // Lemmas and samples store no global states, and checkpoints would need a search in their place.
        if (model.scenarios[chosenScenario(model, options)]?.method) return { model, options };

        const { bug, scenario = "" } = options;
        const loaded = subjects.find((subject) => subject.model === model)!;
        const name = distinctNameOf(loaded, subjects);
        const words = [name, ...(bug === undefined ? [scenario] : ["bug", bug])];
        const folder = join(flags.checkpoint!, words.map(encodeURIComponent).join("+"));
        const checkpoints = folderOf(folder, loaded, options, flags);
        return { model, options: { ...options, checkpoints } };
      }),
      signal,
    );

/**
 * Rebuilds a `CheckpointFolder` that a worker process has received as plain data. The digests of
 * the sources are computed again, because the worker loaded the model later than its parent did.
 */
export const reviveCheckpoints = (data: Checkpoints, name: string): Checkpoints =>
  new CheckpointFolder({ ...(data as CheckpointFolder).settings, ...sourceSettingsOf(name) });

const folderOf = (
  folder: string,
  loaded: Loaded,
  options: CheckOptions,
  { resume, checkpointEvery }: CheckpointFlags,
): CheckpointFolder => {
  if (!resume && hasCheckpoints(folder))
    throw new UsageError(`${folder} has checkpoints; add --resume, or delete them to start again`);
  return new CheckpointFolder({
    folder,
    interval: checkpointEvery ?? null,
    ...sourceSettingsOf(loaded.module ?? loaded.model.name),
    module: loaded.module === null ? undefined : keyPath(loaded.module),
    assumptions: loaded.module === null ? [] : assumptionsOf(folder, sourcesOf(loaded.module)),
    engine: readEngine().digest,
    options: decisiveOptionsOf(loaded, options),
  });
};

const sourceSettingsOf = (name: string): Pick<FolderSettings, "sources" | "files" | "format1"> => {
  const sources = sourcesOf(name);
  const lasting = lastingDigestOf(sources);
  return {
    sources: lasting,
    files: [...sources.files.keys()],
    format1: format1Of(sources, lasting),
  };
};

/**
 * Reads a model's source files. The result is cached: a process loads each model once, so later
 * edits must not change the digest.
 * @throws UsageError if a file was saved after the process started, and so may not be the code
 * that was loaded.
 */
const sourcesOf = cached((name: string): ModuleSources => {
  const sources = readSources(name);
  const saved = [...sources.files.keys()].find(wasSavedSinceStart);
  if (saved === undefined) return sources;
  throw new UsageError(`${shownPath(saved)} was saved while the model was loading; try again`);
});

/** Lists a folder's checkpoint files. Errors are ignored here, and reported when it is opened. */
const checkpointsIn = (folder: string): readonly string[] =>
  (orNull(() => readdirSync(folder)) ?? []).filter((name) => name.endsWith(EXTENSION));

const hasCheckpoints = (folder: string): boolean => checkpointsIn(folder).length > 0;

/**
 * A resumed search is valid only if the model's inputs are unchanged, but a checkpoint cannot
 * record every input. Returns the phrases with which the verdict names the inputs that could not be
 * compared.
 */
const assumptionsOf = (folder: string, sources: ModuleSources): readonly string[] => {
  const formats = checkpointsIn(folder).map((name) => orNull(() => formatOf(join(folder, name))));
  if (formats.length === 0) return [];

  const unrecorded = findUnrecordedInput(sources);
  const inputs = [
    ...(unrecorded === null ? [] : [`the inputs that are not recorded (${unrecorded})`]),
    ...(formats.includes("1") && mayHaveUnrecordedReads(sources)
      ? ["the environment variables and files that the model reads"]
      : []),
  ];
  return inputs.map((what) => `${what} have not changed since the first checkpoint`);
};

/**
 * Returns the options that determine which states are searched, as text by flag. They must be equal
 * when a search is resumed, whereas limits and output options may differ.
 */
const decisiveOptionsOf = (
  { model }: Loaded,
  options: CheckOptions,
): Readonly<Record<string, string>> => {
  const {
    bug,
    properties,
    parameters = {},
    faults,
    goOn,
    verifyReductions,
    fastest,
    from,
  } = options;
  const assignments = Object.entries(parameters).map(([name, value]) => `${name}=${print(value)}`);
  return {
    "the model": model.name,
    ...(bug !== undefined && { "--bug": bug }),
    "--scenario": reportIdentityOf(model, options).scenario,
    ...(assignments.length > 0 && { "--param": assignments.toSorted().join(" --param ") }),
    ...(faults && { "--fault": faultTextsOf(faults).toSorted().join(" --fault ") }),
    ...(properties && { "--property": [...new Set(properties)].toSorted().join(" --property ") }),
    ...(goOn && { "--continue": "" }),
    ...(verifyReductions && { "--verify-reductions": "" }),
    ...(fastest && { "--fastest": "" }),
    ...(from && { "--from": `a trace with the digest ${digestOf(JSON.stringify(from))}` }),
  };
};
