/** `strategos replay FILE` for a world: runs the schedule of a saved report on the current code. */
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import { discardingOnError } from "../../io/files/destination.ts";
import { decodedAs, type JsonFile } from "../../io/files/json-file.ts";
import { loadWorld } from "../../io/loaders/load-world.ts";
import { recordedModule } from "../../io/modules/recorded-module.ts";
import { WorldDocument } from "../../reports/documents/world-document.ts";
import { jsonText, paint, sanitize } from "../../reports/render/terminal.ts";
import { worldText } from "../../reports/world/world-text.ts";
import type { WorldOptions } from "../../results/world-report.ts";
import type { ExitStatus } from "../exit-status.ts";
import type { OutFlags } from "../output/page-files.ts";
import { worldDocumentOf, worldFolder, writeWorld } from "../output/world-files.ts";
import { worldProblemLines } from "../output/world-problem.ts";
import type { ReplayLimits } from "../replay-limits.ts";
import { searchWorld } from "../search-world.ts";

export const runReplayWorld = async (
  read: JsonFile,
  flags: OutFlags & ReplayLimits & { readonly model?: string; readonly json?: true },
): Promise<ExitStatus> => {
  const { file } = read;
  const recorded = decodedAs(WorldDocument, read);
  const { property, schedule, verdict, module, exported } = recorded;
  if (property === null || schedule === null)
    throw new UsageError(`${file}: contains no counterexample (its verdict is ${verdict})`);
  const path = flags.model ?? (module === undefined ? null : recordedModule(file, module, "world"));
  if (path === null)
    throw new UsageError(`${file}: does not say where its world is; name it with --model`);
  const loaded = await loadWorld(path, exported === "default" ? undefined : exported);
  const limits = flags.timeout === undefined ? {} : { timeout: flags.timeout };
  const options = { ...recordedOptions(recorded), ...limits, replay: schedule.token };
  const destination = worldFolder(flags);
  const report = await discardingOnError(destination, () =>
    searchWorld(loaded, options).catch((error: unknown) => {
      throw error instanceof UsageError ? new UsageError(`${file}: ${error.message}`) : error;
    }),
  );
  const commands = [commandLine("replay", file)];
  const saved = destination && writeWorld(destination, { loaded, options, report }, commands);
  if (flags.json) process.stdout.write(jsonText(worldDocumentOf(report, loaded, "")));
  if (report.problem !== null) {
    process.stderr.write(worldProblemLines(report, []));
    return 2;
  }
  const isUnknown = report.stopped !== null;
  const isStill = report.property === property;
  const summary = isStill
    ? paint("bad", `still violates ${sanitize(property)}`)
    : paint("good", `no longer violates ${sanitize(property)}`);
  const text = worldText(report, { again: [] }) + (isUnknown ? "" : `\n${summary}\n`);
  if (!flags.json) process.stdout.write(text + (saved?.text ?? ""));
  if (isUnknown) return 3;
  return isStill ? 0 : 1;
};

/** The bounds and properties of the recorded search, which may differ from the world's own. */
const recordedOptions = ({ bounds, properties }: typeof WorldDocument.Type): WorldOptions => {
  const { faults, duration, ...rest } = bounds;
  return {
    ...rest,
    ...(duration !== null && { duration }),
    faults: JSON.parse(JSON.stringify(faults), (_, budget: unknown) => budget ?? Infinity),
    properties: properties.filter(({ kind }) => kind !== "sometimes").map(({ name }) => name),
  };
};
