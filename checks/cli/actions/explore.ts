/**
 * `strategos explore`: serves the playground, a web page on which the user steps through a model,
 * or writes that page to a file.
 */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { UsageError } from "../../base/errors.ts";
import { prepareDestination, discardingOnError } from "../../io/files/destination.ts";
import { isPath } from "../../io/loaders/load-model.ts";
import { waitForSave, stampSources } from "../../io/modules/watch-files.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";
import { choiceWords } from "../../reports/render/command-lines.ts";
import { htmlOf } from "../../reports/html.ts";
import { sanitize } from "../../base/text.ts";
import type { Flags } from "../commands/all.ts";
import { assertForceHasOut, type OutFlags } from "../output/out-folder.ts";
import { explorePage, openingAt } from "../playground/page.ts";
import { type PageServer, servePage } from "../playground/server.ts";

export const runExplore = async (
  operand: string | undefined,
  flags: Flags<"explore">,
): Promise<void> => {
  // Mail and Markdown enclose an address in angle brackets.
  const fragment = /#(?:.*&)?(?:model|edit|tour)=[^>]*/s.exec(operand ?? "")?.[0];
  if (fragment === undefined && /^<?https?:\/\//.test(operand ?? ""))
    throw new UsageError("this address names no run; copy it with the part from # on");
  if (fragment === undefined && flags.model !== undefined)
    throw new UsageError("--model is for an address only; name the model in place of the address");
  const name = fragment === undefined ? operand : flags.model;
  const file = pageFile(flags);
  if (file === undefined) assertForceHasOut(flags);

  const { property, ...choices } = flags;
  const words = choiceWords({ ...choices, property: property === undefined ? [] : [property] });
  if (fragment !== undefined && words.length > 0)
    throw new UsageError(`${words[0]} cannot be combined with an address, which has its own`);
  if (name === undefined && words.length > 0) throw new UsageError(`${words[0]} needs a model`);

  const build = async (): Promise<string> => {
    const page = await explorePage(name, flags);
    return htmlOf(fragment === undefined ? page : openingAt(page, fragment));
  };
  const isFile = name !== undefined && isPath(name);
  // Record the versions of the model's files before the build, so that a save during it is noticed.
  const watched = isFile ? { file: name, options: words, sources: stampSources(name) } : null;

  if (file === undefined) await serve(await build(), watched, flags, fragment);
  else if (flags.port !== undefined)
    throw new UsageError(`--port and ${flags.out ? "--out" : "--output-file"} exclude each other`);
  else if (file === "-") process.stdout.write(await build());
  else await writePage(file, build, flags);
};

/** The file to write the page to, `-` for standard output, or undefined if the page is to be served. */
const pageFile = ({ out, outputFile }: Flags<"explore">): string | undefined => {
  if (out === undefined) return outputFile;
  if (outputFile !== undefined) throw new UsageError("--out and --output-file exclude each other");
  if (out === "") throw new UsageError("--out: expected a folder, actual nothing");
  return join(out, "explore.html");
};

const writePage = async (
  file: string,
  build: () => Promise<string>,
  { force, out }: OutFlags,
): Promise<void> => {
  if (!/\.html?$/i.test(file))
    throw new UsageError(`--output-file: expected a file that ends in .html, actual "${file}"`);

  const option = out === undefined ? "--output-file" : "--out";
  const destination = prepareDestination(dirname(file), [basename(file)], !!force, option);
  destination.write([await discardingOnError(destination, build)]);
  process.stdout.write(`wrote ${sanitize(file)}\n`);
};

const serve = async (
  html: string,
  watched: WatchedModel | null,
  flags: Flags<"explore">,
  fragment = "",
): Promise<void> => {
  const { signal } = onInterrupt();
  const server = await servePage(html, { port: flags.port ?? 0, mayChange: watched !== null });

  const watching = watched === null ? "" : `watching ${sanitize(watched.file)}; `;
  const address = server.url + sanitize(fragment);
  process.stdout.write(`${address}\n`);
  process.stderr.write(`${watching}press Ctrl-C to stop\n`);
  if (flags.open && process.stdout.isTTY) openInBrowser(address);

  if (watched !== null) await rebuildOnSave(watched, server, signal);
  else if (!signal.aborted) await once(signal, "abort");
  await server.close();
};

const OPENERS: Partial<Record<NodeJS.Platform, string>> = { darwin: "open", win32: "explorer" };

/** Opens the default browser. A failure is ignored, since the user can open the printed URL. */
const openInBrowser = (url: string): void => {
  const opener = OPENERS[process.platform] ?? "xdg-open";
  spawn(opener, [url], { stdio: "ignore", detached: true })
    .on("error", () => {})
    .unref();
};

interface WatchedModel {
  readonly file: string;
  /** The command-line arguments that select the scenario, bug, parameters and property. */
  readonly options: readonly string[];
  /** Maps each source file of the model to a stamp of its version when the page was first built. */
  readonly sources: ReadonlyMap<string, string>;
}

/**
 * Builds the playground again whenever a file of the model is saved, until the signal is aborted.
 * Each build runs in a child process, since Node never unloads a module.
 */
const rebuildOnSave = async (
  watched: WatchedModel,
  server: PageServer,
  signal: AbortSignal,
): Promise<void> => {
  let building = new AbortController();
  let { sources } = watched;
  while ((await waitForSave(sources, signal)) !== null) {
    sources = stampSources(watched.file);
    building.abort();
    building = new AbortController();
    void rebuild(watched, server, building.signal);
  }
  building.abort();
};

const rebuild = async (
  { file, options }: WatchedModel,
  server: PageServer,
  signal: AbortSignal,
): Promise<void> => {
  const [, program = ""] = process.argv;
  const words = ["explore", "--output-file", "-", ...options, "--", file];
  const args = [...process.execArgv, program, ...words];
  const limits = { signal, maxBuffer: Infinity, killSignal: "SIGKILL" } as const;

  try {
    server.fail(`${sanitize(file)} has changed, and is loading…`);
    const { stdout } = await promisify(execFile)(process.execPath, args, limits);
    // Skip anything that the model's code has printed to standard output before the page.
    server.replace(stdout.slice(stdout.indexOf("<!doctype html>")));
    process.stderr.write(`${sanitize(file)} changed\n`);
  } catch (error) {
    if (signal.aborted) return;
    const { stderr = "" } = error as { readonly stderr?: string };
    process.stderr.write(stderr);
    server.fail(stderr.trim().split("\n").map(sanitize).join("\n") || "The build failed.");
  }
};
