/** Finds the source line of an event or a problem. */
import { getOrCreate } from "../../base/collections.ts";
import { locateFrame } from "../../base/host/locate.ts";
import { shownFiles, shownPath } from "../../base/host/paths.ts";
import { type Frame, framesIn, isOurs, isUserCode, scriptPath } from "../../base/host/stack.ts";

/** It wraps every call of `fs` for many packages, so its lines say nothing. */
const WRAPPER = "/node_modules/graceful-fs/";

const places = new WeakMap<Error, string | null>();
const framesByError = new WeakMap<Error, readonly Sited[]>();

/** The files that a stack trace passes through. */
export const filesIn = (stack: Error): readonly string[] => framesOf(stack).map(({ file }) => file);

/**
 * The place of a stack trace: the innermost line of the user's code, as `shop.ts:14`, or else that
 * of a package, as `steno/lib/index.js:84`. Null if it has neither.
 */
export const placeOf = (stack: Error | null): string | null =>
  stack && getOrCreate(places, stack, () => placeAmong(framesOf(stack)));

/** Like `placeOf`, but null unless the stack trace has a line of the user's code. */
export const userPlaceOf = (stack: Error): string | null =>
  framesOf(stack).some(({ file }) => isUserCode(file)) ? placeOf(stack) : null;

/** @property site is absent if the stack trace is known only as text. */
type Sited = Frame & { readonly site?: NodeJS.CallSite };

const placeAmong = (frames: readonly Sited[]): string | null => {
  const own = frames.find(({ file }) => isUserCode(file));
  if (own) return (own.site && locateFrame(own.site)) ?? `${shownPath(own.file)}:${own.line}`;
  const packaged = frames.filter(({ file }) => file.includes("/node_modules/") && !isOurs(file));
  const frame = packaged.find(({ file }) => !file.includes(WRAPPER)) ?? packaged[0];
  if (frame === undefined) return null;
  const path = frame.file.replace(/^.*\/node_modules\//, "");
  shownFiles.set(path, frame.file);
  return `${path}:${frame.line}`;
};

const framesOf = (error: Error): readonly Sited[] =>
  getOrCreate(framesByError, error, () => readFrames(error));

/** V8 formats a stack trace when it is first read, which is the only chance to get its call sites. */
const readFrames = (error: Error): readonly Sited[] => {
  // oxlint-disable-next-line unbound-method
  const { prepareStackTrace } = Error;
  let sites: readonly NodeJS.CallSite[] = [];
  Error.prepareStackTrace = (_, given) => {
    sites = given;
    // oxlint-disable-next-line no-base-to-string
    return [String(error), ...given].join("\n    at ");
  };
  try {
    const parsed = framesIn(error);
    return sites.length === 0 ? parsed : sites.map(frameOf);
  } catch {
    // An error of the user may have getters that throw.
    return [];
  } finally {
    Error.prepareStackTrace = prepareStackTrace;
  }
};

const frameOf = (site: NodeJS.CallSite): Sited => ({
  file: scriptPath(site.getFileName() ?? ""),
  line: site.getLineNumber() ?? 0,
  site,
});
