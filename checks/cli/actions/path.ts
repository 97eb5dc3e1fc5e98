/** `strategos replay MODEL --path P` and `replay LINK`: replay action indices, or named moves. */
import { followLink } from "../../analyses/play/follow-link.ts";
import { fragmentOf, linkIn } from "../../analyses/play/link.ts";
import { follow, type Followed } from "../../analyses/simulate/follow.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import { modelNamed } from "../../io/loaders/catalogue.ts";
import { loadModel, type Loaded } from "../../io/loaders/load-model.ts";
import { boundsOf } from "../../reports/check/bounds-text.ts";
import { pathText } from "../../reports/check/witness-text.ts";
import { choiceWords, type ParameterFlags } from "../../reports/render/command-lines.ts";
import { jsonText } from "../../reports/render/terminal.ts";
import type { ExitStatus } from "../exit-status.ts";
import { parametersOf } from "../options/parameters.ts";
import { assertForceHasOut, type OutFlags } from "../output/page-files.ts";
import {
  checkFolder,
  documentOf,
  witnessFolder,
  writeCheck,
  writeTrace,
} from "../output/trace-files.ts";
import { gaveUpText, withinLimits, type ReplayLimits } from "../replay-limits.ts";

/** The flags of `replay --path`, as parsed by `commander`. */
export interface PathFlags extends ParameterFlags, OutFlags, ReplayLimits {
  readonly scenario?: string;
  readonly bug?: string;
  readonly property?: readonly string[];
  readonly json?: true;
}

export const runPath = async (
  name: string,
  path: string,
  flags: PathFlags,
): Promise<ExitStatus> => {
  assertForceHasOut(flags);
  const loaded = await loadModel(name);
  const { model } = loaded;
  const { scenario, bug, property: properties } = flags;
  const parameters = await parametersOf(model, flags);
  const given = { scenario, bug, properties, parameters };
  const options = Object.fromEntries(
    Object.entries(given).filter(([, value]) => value !== undefined),
  );
  const followed = await limited(flags, () => namingOption(() => follow(model, path, options)));
  const found = commandLine("replay", name, "--path", path, ...choiceWords(flags));
  return report(followed, loaded, found, flags);
};

/** @param file the model to use instead of the catalogue's; a link never names a file. */
export const runLink = async (
  url: string,
  file: string | undefined,
  flags: Pick<PathFlags, "json" | "out" | "force" | "timeout">,
): Promise<ExitStatus> => {
  assertForceHasOut(flags);
  const link = linkIn(url);
  const model = file === undefined ? await modelNamed(link.model) : null;
  if (file === undefined && model === null)
    throw new UsageError(
      `link: the catalogue has no model "${link.model}"; name its file with --model`,
    );
  const loaded = model === null ? await loadModel(file!) : { model, module: null };
  const found = commandLine(
    "replay",
    fragmentOf(link),
    ...(file === undefined ? [] : ["--model", file]),
  );
  const property = link.property === undefined ? {} : { property: [link.property] };
  const followed = await limited(flags, () => followLink(loaded.model, link));
  return report(followed, loaded, found, { ...flags, ...property });
};

const limited = (limits: ReplayLimits, replay: () => Followed): Promise<Followed> =>
  withinLimits(limits, (whyStopped) => {
    const followed = replay();
    return followed.stopped === undefined ? followed : { ...followed, stopped: whyStopped() };
  });

/** @param found the command line that finds the trace again. */
const report = (
  followed: Followed,
  loaded: Loaded,
  found: string,
  flags: PathFlags,
): ExitStatus => {
  const { model } = loaded;
  const inRounds = model.vocabulary.synchronous === true;
  const bounds = boundsOf(model, followed);
  const written = writtenOf(followed, loaded, found, flags);
  const gaveUp = followed.stopped && { gaveUp: gaveUpText(followed.stopped, flags) };
  const text = (): string => pathText(followed, { inRounds, bounds, ...gaveUp }) + written;
  process.stdout.write(flags.json ? jsonText(followed) : text());
  if (followed.outcome !== "holds") return 0;
  return gaveUp ? 3 : 1;
};

/** Writes the `--out` files, and returns the message that lists them. */
const writtenOf = (
  followed: Followed,
  loaded: Loaded,
  found: string,
  { out, force, property: selected }: PathFlags,
): string => {
  if (out === undefined) return "";
  const { outcome, property, trace } = followed;
  const { model } = loaded;
  const isViolated = outcome === "violates";
  const published = { document: documentOf(followed, loaded, out), schema: "replay-path" };
  if (isViolated) {
    const properties = (selected ?? Object.keys(model.properties)).map((name) => ({ name }));
    const report = { ...followed, properties, counterexample: trace };
    const commands = { found, again: () => [] };
    return writeCheck(checkFolder(out, !!force), report, loaded, commands, published).text;
  }
  const end = outcome === "meets" ? `meets ${property}` : "violates nothing";
  const title = outcome === "meets" ? "witness" : "trace";
  const words = { title, end, commands: [found] };
  const content = { subject: followed, model, trace, end, words };
  return writeTrace(witnessFolder(out, !!force), content, published).text;
};

/** Runs `act`, and rewrites errors about the argument `path` to name the flag `--path`. */
const namingOption = <T>(act: () => T): T => {
  try {
    return act();
  } catch (error) {
    if (error instanceof UsageError && error.message.startsWith("path: "))
      throw new UsageError(`--${error.message}`);
    throw error;
  }
};
