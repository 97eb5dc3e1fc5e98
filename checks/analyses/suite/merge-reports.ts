/** Merges JSON reports of `check --all`, and rejects reports that are inconsistent. */
import { distinctBy } from "../../base/collections.ts";
import { UsageError } from "../../base/errors.ts";
import { counted } from "../../base/text.ts";
import type { CheckAllReport, Shard } from "../../results/check-all-report.ts";
import { checkNameOf } from "./model-checks.ts";
import { interleaved, sizeOfShard } from "./shards.ts";

export interface ReportFile {
  readonly file: string;
  readonly document: CheckAllReport;
}

/**
 * Merges the shards of one run, or the reports of several unsharded runs.
 * @throws UsageError naming the offending file.
 */
export const mergeReports = (parts: readonly ReportFile[]) => {
  assertNamedOnce(parts);
  const shards = parts.flatMap(({ file, document }) =>
    document.shard === undefined ? [] : [{ file, document, shard: document.shard }],
  );
  const unsharded = parts.find(({ document }) => document.shard === undefined);
  const [first] = shards;
  if (first !== undefined && unsharded !== undefined)
    throw new UsageError(`${unsharded.file}: not a shard, but ${first.file} is one`);

  const ordered = first === undefined ? parts : sortCompleteShards(shards, first);
  for (const part of parts) assertNotEmpty(part);
  assertDisjoint(ordered);

  const results = ordered.map(({ document }) => document.results);
  return {
    /** Results grouped by model, in the order that an unsharded run would have. */
    models: Map.groupBy(
      first === undefined ? results.flat() : interleaved(results),
      ({ model }) => model,
    ),
    isSharded: first !== undefined,
    interrupted: parts.some(({ document }) => document.interrupted === true),
    isStrict: parts.every(({ document }) => document.strict === true),
    notRun: distinctBy(
      parts.flatMap(({ document }) => document.notRun ?? []),
      ({ module, reason }) => `${module} ${reason}`,
    ),
    // Every shard lists the skipped nightly checks of the whole run, so one list suffices.
    nightly: (first === undefined ? parts : [first]).flatMap(
      ({ document }) => document.nightly ?? [],
    ),
  };
};

const assertNamedOnce = (parts: readonly ReportFile[]): void => {
  const names = parts.map(({ file }) => file);
  const duplicate = names.find((name, at) => names.indexOf(name) < at);
  if (duplicate !== undefined) throw new UsageError(`merge: ${duplicate} is given twice`);
};

/** Rejects a run with no checks, since it tested nothing. An individual shard may be empty. */
const assertNotEmpty = ({ file, document: { shard, results } }: ReportFile): void => {
  if (results.length === 0 && (shard?.checks ?? 0) === 0)
    throw new UsageError(`${file}: contains no checks`);
};

interface ShardPart extends ReportFile {
  readonly shard: Shard;
}

/**
 * Sorts the shards of one run by index.
 * @throws UsageError if a shard is missing, is given twice, or belongs to another run.
 */
const sortCompleteShards = (
  parts: readonly ShardPart[],
  first: ShardPart,
): readonly ReportFile[] => {
  const { count, checks } = first.shard;
  const byIndex = new Map<number, ShardPart>();
  for (const part of parts) {
    assertSameRun(part, first);
    assertAssignedChecks(part, first);
    const { index } = part.shard;
    const other = byIndex.get(index);
    if (other !== undefined)
      throw new UsageError(`${part.file}: shard ${index}/${count} is also in ${other.file}`);
    byIndex.set(index, part);
  }
  if (byIndex.size === count) return parts.toSorted((a, b) => a.shard.index - b.shard.index);

  let missing = 1;
  while (byIndex.has(missing)) missing++;
  const others = count - byIndex.size - 1;
  const more = others === 0 ? "" : `, with ${counted(others, "other")}`;
  throw new UsageError(
    `merge: shard ${missing}/${count} is missing${more}: no file has its share of ` +
      counted(checks, "check"),
  );
};

const assertSameRun = ({ file, shard, document }: ShardPart, first: ShardPart): void => {
  const { index, count, checks } = shard;
  if (index < 1 || index > count) throw new UsageError(`${file}: invalid shard ${index}/${count}`);

  const run = runText(shard);
  const other = runText(first.shard);
  if (run !== other)
    throw new UsageError(`${file}: one of ${run}, but ${first.file} is one of ${other}`);

  const changed = shard.models.find(
    (_, at) =>
      shard.sources && first.shard.sources && shard.sources[at] !== first.shard.sources[at],
  );
  if (changed !== undefined)
    throw new UsageError(`${file}: ${changed} has different source code than in ${first.file}`);

  if (document.strict !== first.document.strict)
    throw new UsageError(`${file}: only one of it and ${first.file} was run with --strict`);

  const expectedSize = sizeOfShard(checks, shard);
  const actualSize = document.results.length;
  if (actualSize !== expectedSize && (actualSize > expectedSize || document.interrupted !== true))
    throw new UsageError(
      `${file}: ${counted(actualSize, "check")}, but shard ${index}/${count} of ${checks} has ${expectedSize}`,
    );
};

/**
 * Verifies that a shard's report has the right checks: shard 2 of 3 must have the 2nd, 5th, 8th,
 * ... check of the whole run. Does nothing if the report lacks `labels`, the list of all checks.
 */
const assertAssignedChecks = ({ file, shard, document }: ShardPart, first: ShardPart): void => {
  const { index, count, labels } = shard;
  if (labels === undefined) return;
  const others = first.shard.labels ?? labels;
  if (labels.length !== others.length || labels.some((label, place) => label !== others[place]))
    throw new UsageError(`${file}: a shard of a different set of checks than ${first.file}`);

  for (const [at, result] of document.results.entries()) {
    const actual = checkNameOf(result);
    const expected = labels[at * count + index - 1] ?? "none";
    if (actual === expected) continue;
    const place = `results[${at}] of shard ${index}/${count}`;
    throw new UsageError(`${file}: ${place}: expected ${expected}, actual ${actual}`);
  }
};

const runText = ({ count, checks, models }: Shard): string =>
  `${counted(count, "shard")} of ${counted(checks, "check")} of ${models.join(", ")}`;

/** Rejects a check that appears twice, and a model whose source hash differs between files. */
const assertDisjoint = (parts: readonly ReportFile[]): void => {
  const fileByCheck = new Map<string, string>();
  const versions = new Map<string, { readonly digest: string; readonly file: string }>();
  for (const { file, document } of parts)
    for (const result of document.results) {
      const { model, digest } = result;
      const check = JSON.stringify([model, result.bug === null, result.bug ?? result.scenario]);
      const earlierFile = fileByCheck.get(check);
      const twice = earlierFile === file ? "appears twice" : `is also in ${earlierFile}`;
      if (earlierFile !== undefined)
        throw new UsageError(`${file}: ${checkNameOf(result)} ${twice}`);

      const version = versions.get(model) ?? { digest, file };
      if (version.digest !== digest)
        throw new UsageError(`${file}: ${model} has different source code than in ${version.file}`);

      fileByCheck.set(check, file);
      versions.set(model, version);
    }
};
