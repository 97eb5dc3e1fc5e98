/** `strategos explore`: serves the playground, or writes it to a file. */
import { once } from "node:events";
import { basename, dirname, join } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { destinationIn, discardingOnError } from "../../io/files/destination.ts";
import { isPath } from "../../io/loaders/load-model.ts";
import { sourcesOf } from "../../io/modules/module-files.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";
import { choiceWords } from "../../reports/render/command-lines.ts";
import { htmlOf } from "../../reports/render/html.ts";
import { sanitize } from "../../reports/render/terminal.ts";
import type { ExploreFlags } from "../commands/understanding.ts";
import type { ExitStatus } from "../execute.ts";
import { assertForceHasOut, type OutFlags } from "../output/out-folder.ts";
import { openInBrowser } from "../playground/browser.ts";
import { explorePage } from "../playground/page.ts";
import { rebuildOnSave, type Watched } from "../playground/rebuild.ts";
import { servePage } from "../playground/server.ts";

export const runExplore = async (
  name: string | undefined,
  flags: ExploreFlags,
): Promise<ExitStatus> => {
  const file = pageFile(flags);
  if (file === undefined) assertForceHasOut(flags);
  const { property, ...choices } = flags;
  const words = choiceWords({
    ...choices,
    ...(property !== undefined && { property: [property] }),
  });
  if (name === undefined && words.length > 0) throw new UsageError(`${words[0]} needs a model`);
  const build = async (): Promise<string> => htmlOf(await explorePage(name, flags));
  const isFile = name !== undefined && isPath(name);
  // The files are stamped before the build, so that a save during it is noticed.
  const watched = isFile ? { file: name, options: words, sources: sourcesOf(name) } : null;
  if (file === undefined) await serve(await build(), watched, flags);
  else if (flags.port !== undefined)
    throw new UsageError(`--port and ${flags.out ? "--out" : "--output-file"} exclude each other`);
  else if (file === "-") process.stdout.write(await build());
  else await write(file, build, flags);
  return 0;
};

/** Where the page goes; undefined if it is served. `--out` once named a file, and still may. */
const pageFile = ({ out, outputFile }: ExploreFlags): string | undefined => {
  if (out === undefined) return outputFile;
  if (outputFile !== undefined) throw new UsageError("--out and --output-file exclude each other");
  if (out === "") throw new UsageError("--out: expected a folder, actual nothing");
  return /^-$|\.html?$/i.test(out) ? out : join(out, "explore.html");
};

const write = async (
  file: string,
  build: () => Promise<string>,
  { force, out }: OutFlags,
): Promise<void> => {
  if (!/\.html?$/i.test(file))
    throw new UsageError(`--output-file: expected a file that ends in .html, actual "${file}"`);
  const option = out === undefined ? "--output-file" : "--out";
  const destination = destinationIn(dirname(file), [basename(file)], !!force, option);
  destination.write([await discardingOnError(destination, build)]);
  process.stdout.write(`wrote ${sanitize(file)}\n`);
};

const serve = async (html: string, watched: Watched | null, flags: ExploreFlags): Promise<void> => {
  const { signal } = onInterrupt();
  const server = await servePage(html, { port: flags.port ?? 0, mayChange: watched !== null });
  const watching = watched === null ? "" : `watching ${sanitize(watched.file)}; `;
  process.stdout.write(`${server.url}\n`);
  process.stderr.write(`${watching}press Ctrl-C to stop\n`);
  if (flags.open && process.stdout.isTTY) openInBrowser(server.url);
  if (watched !== null) await rebuildOnSave(watched, server, signal);
  else if (!signal.aborted) await once(signal, "abort");
  await server.close();
};
