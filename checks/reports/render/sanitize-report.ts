/** Escapes control characters in the names of a report, to prevent terminal escape injection. */
import { sanitize } from "./terminal.ts";

/**
 * Report fields that hold model values. They are skipped here, since `print` escapes them and
 * double escaping would change them.
 */
const VALUES: ReadonlySet<string> = new Set(["payload", "state", "before", "value", "observed"]);
/** Report fields that map names to model values. Only the keys are escaped here. */
const NAMED_VALUES: ReadonlySet<string> = new Set(["parameters", "initial", "chosen", "arrays"]);

/**
 * Returns a copy of a report, a trace or any part of one, with all strings escaped except for
 * values of the model. Call it before anything of a report is written to a terminal or a page.
 */
export const sanitizeReport = <T>(report: T): T => {
  const walk = (part: unknown, isDeep: boolean): unknown => {
    if (typeof part === "string") return sanitize(part);
    if (Array.isArray(part)) return part.map((item) => walk(item, true));
    if (typeof part !== "object" || part === null) return part;
    const entries = Object.entries(part).map(([name, item]) => [
      sanitize(name),
      !isDeep || VALUES.has(name) ? item : walk(item, !NAMED_VALUES.has(name)),
    ]);
    return Object.fromEntries(entries);
  };
  return walk(report, true) as T;
};
