/** Reads from the stack what kind of code has called one of the checker's functions. */
import { readFileSync } from "node:fs";
import { orNull } from "../values.ts";
import { isOurs, scriptPath, sitesBelow } from "./stack.ts";

/** Enough frames to get past the checker's own and JavaScript's, as in `Map.groupBy`. */
const MAX_INDIRECTIONS = 8;
const MAX_RECURSION_FRAMES = 24;

const PACKAGE = /^.*[/\\]node_modules[/\\](?:@[^/\\]+[/\\])?[^/\\]+/;

type Author = "checker" | "library" | "user";

const authors = new Map<string, Author>();

/** A built-in function has no script, and counts as the checker's. */
const authorOf = (script: string | null): Author => {
  if (!script) return "checker";
  if (!authors.has(script)) authors.set(script, findAuthor(scriptPath(script)));
  return authors.get(script)!;
};

const findAuthor = (file: string): Author => {
  if (isOurs(file)) return "checker";
  const [folder] = PACKAGE.exec(file) ?? [];
  if (folder === undefined) return "user";

  // A package that is Strategos or depends on it may hold models.
  const manifest = orNull(() => readFileSync(`${folder}/package.json`, "utf8"));
  return manifest?.includes('"strategos"') === true ? "user" : "library";
};

const nearestAuthor = (callee: Function, frames: number): Author | undefined =>
  sitesBelow(callee, frames)
    ?.map((site) => authorOf(site.getFileName()))
    .find((author) => author !== "checker");

/** Whether the running call of `callee` comes from an installed package that knows no models. */
export const isCalledByLibrary = (callee: Function): boolean =>
  // Each frame costs time, and the first two nearly always decide.
  (nearestAuthor(callee, 2) ?? nearestAuthor(callee, MAX_INDIRECTIONS)) === "library";

/** Whether the running call of `callee` comes from a function that has called itself. */
export const isCalledInRecursion = (callee: Function): boolean => {
  const callers = (sitesBelow(callee, MAX_RECURSION_FRAMES) ?? []).flatMap((site) => {
    const script = site.getFileName();
    if (!script) return [];
    const start = `${site.getEnclosingLineNumber()}:${site.getEnclosingColumnNumber()}`;
    return authorOf(script) === "checker" ? [null] : [`${script}:${start}`];
  });

  // Beyond the checker's next frame may lie the code that has started it, such as a test runner.
  const first = callers.findIndex((caller) => caller !== null);
  const nearest = callers.slice(first, [...callers, null].indexOf(null, first));
  return nearest.some((caller) => callers.indexOf(caller) !== callers.lastIndexOf(caller));
};
