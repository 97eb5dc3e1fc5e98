/**
 * Errors for modules that cannot be loaded. A host may catch such an error, as packages do when
 * they probe for an optional dependency. An uncaught load error is reported as a world that cannot
 * be simulated, and not as a violation, since it says nothing about the code under test.
 */
import type { Frame } from "../../base/host/stack.ts";
import type { Incarnation } from "../kernel/interfaces.ts";

/**
 * The reason why a module cannot be loaded. It is cached across runs, and each failed import builds
 * a new `Error` from it.
 */
export class Unloadable {
  /** The error message, such as `Cannot find module 'x' from app.ts`. */
  readonly problem: string;
  /** Node's code for the error; null for a syntax error. */
  readonly code: string | null;
  readonly place: Frame | null;

  constructor(problem: string, code: string | null, place: Frame | null = null) {
    this.problem = problem;
    this.code = code;
    this.place = place;
  }
}

/** The error code that a host gets when it tries to load a native add-on (a `.node` file). */
export const ADDON_ERROR_CODE = "ERR_DLOPEN_DISABLED";

const createLoadErrorList = (): (Error & { code?: string })[] => [];

/**
 * Creates the error that a failed import throws in a host, and records it as a load error.
 * @param location the source position to show as the first frame of the stack trace, if any.
 */
export const createLoadError = (
  incarnation: Incarnation,
  { problem, code, place }: Unloadable,
  location = place,
): Error => {
  const error =
    code === null ? new SyntaxError(problem) : Object.assign(new Error(problem), { code });
  const frame = location === null ? "" : `\n    at ${location.file}:${location.line}:1`;
  if (frame) error.stack = String(error.stack).replace(/\n {4}at |$/, (next) => frame + next);

  incarnation.extension(createLoadErrorList).push(error);
  return error;
};

/**
 * If a host's error comes from a module that could not be loaded, reports that the world cannot be
 * simulated, and returns true. Such an error is no bug in the code under test.
 * @param since an earlier value of `loadErrorCount`. If a native add-on has failed to load since
 * then, any error is blamed on the add-on, because packages catch that failure and throw their own
 * errors.
 */
export const tryReportLoadError = (
  incarnation: Incarnation,
  error: unknown,
  since = Infinity,
): boolean => {
  const errors = incarnation.extension(createLoadErrorList);
  // After a refused add-on, a package often looks for its binary in other places.
  const isProbe = ({ message }: Error): boolean =>
    /^Cannot find module '[^']*\.node'/.test(message);
  const suspects = errors.filter(
    (candidate, index) =>
      wraps(error, candidate) || (index >= since && candidate.code === ADDON_ERROR_CODE),
  );
  const culprit = suspects.findLast((suspect) => !isProbe(suspect)) ?? suspects.at(-1);
  const advice = culprit && isProbe(culprit) ? ": build the add-on with `npm rebuild`" : "";
  if (culprit !== undefined)
    incarnation.run.report(culprit.message + advice, incarnation.machine.name, culprit);
  return culprit !== undefined;
};

export const loadErrorCount = (incarnation: Incarnation): number =>
  incarnation.extension(createLoadErrorList).length;

const MAX_CAUSES = 8;

const wraps = (outer: unknown, inner: Error): boolean => {
  for (let depth = 0; Error.isError(outer) && depth < MAX_CAUSES; depth++) {
    if (outer === inner || String(outer).includes(inner.message)) return true;
    outer = outer.cause;
  }
  return false;
};
