/** Finds in a stack trace the source line to show for a simulated event or an error. */
import { locateFrame } from "../../base/host/locate.ts";
import { shownFiles, shownPath } from "../../base/host/paths.ts";
import { type Frame, framesIn, isOurs, isUserCode, sourceFrameOf } from "../../base/host/stack.ts";

/** graceful-fs wraps the `fs` calls of many packages, so the frame of its caller is preferred. */
const WRAPPER = "/node_modules/graceful-fs/";

const places = new WeakMap<Error, string | null>();
const framesByError = new WeakMap<Error, readonly FrameWithSite[]>();

/** The files that a stack trace passes through. */
export const filesIn = (stack: Error): readonly string[] => framesOf(stack).map(({ file }) => file);

/** The names of the functions in a stack trace, innermost first; empty where one is unknown. */
export const functionsIn = (stack: Error): readonly string[] =>
  framesOf(stack).map(({ site }) => site?.getFunctionName() ?? "");

/**
 * The source line to show for a stack trace: the innermost line of the user's code, as
 * `shop.ts:14`, or else of a package, as `steno/lib/index.js:84`. Null if the stack has neither.
 */
export const placeOf = (stack: Error | null): string | null =>
  stack && places.getOrInsertComputed(stack, () => placeAmong(framesOf(stack)));

/** The innermost line of the user's code in a stack trace, as `shop.ts:14`; null if it has none. */
export const userPlaceOf = (stack: Error): string | null =>
  framesOf(stack).some(({ file }) => isUserCode(file)) ? placeOf(stack) : null;

/** Matches the names of functions that throw on behalf of their callers. */
const ASSERTION = /^(?:assert(?:[A-Z_]\w*)?|invariant|panic|fail|fatal|unreachable)$/;

/** The innermost frame in the user's code or in a package, other than an assertion's. */
const throwingFrame = (error: Error): FrameWithSite | undefined =>
  framesOf(error).find(
    ({ file, site }) =>
      file.startsWith("/") && !isOurs(file) && !ASSERTION.test(site?.getFunctionName() ?? ""),
  );

/** Identifies the line that has thrown an error. It loads no source map, so a run may call it. */
export const throwSiteOf = (error: Error): string | null => {
  const frame = throwingFrame(error);
  return frame === undefined ? null : `${shownPath(frame.file)}:${frame.line}`;
};

/** The line that has thrown an error, as a report shows it. Unlike `placeOf`, it prefers no code. */
export const throwPlaceOf = (error: Error): string | null => {
  const frame = throwingFrame(error);
  return frame === undefined ? null : placeAmong([frame]);
};

/** A stack frame with V8's call site, which is absent if the stack trace is known only as text. */
type FrameWithSite = Frame & { readonly site?: NodeJS.CallSite };

const placeAmong = (frames: readonly FrameWithSite[]): string | null => {
  const userFrame = frames.find(({ file }) => isUserCode(file));
  if (userFrame)
    return (
      (userFrame.site && locateFrame(userFrame.site)) ??
      `${shownPath(userFrame.file)}:${userFrame.line}`
    );

  const packaged = frames.filter(({ file }) => file.includes("/node_modules/") && !isOurs(file));
  const frame = packaged.find(({ file }) => !file.includes(WRAPPER)) ?? packaged[0];
  if (frame === undefined) return null;

  const path = frame.file.replace(/^.*\/node_modules\//, "");
  shownFiles.set(path, frame.file);
  return `${path}:${frame.line}`;
};

const framesOf = (error: Error): readonly FrameWithSite[] =>
  framesByError.getOrInsertComputed(error, () => readFrames(error));

/**
 * Reads the frames of an error's stack trace. V8 formats the trace when it is first read, which is
 * the only chance to get its call sites.
 */
const readFrames = (error: Error): readonly FrameWithSite[] => {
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

const frameOf = (site: NodeJS.CallSite): FrameWithSite => ({
  ...sourceFrameOf(site.getFileName() ?? "", site.getLineNumber() ?? 0),
  site,
});
