/** Runs the text of the editor as a module. Only the worker in the sandbox calls this. */
import { faultyLineOf, lineError, UsageError } from "../../../base/errors.ts";
import { locateByStack, setEditedFile } from "../../../base/host/browser/edited-file.ts";
import type { DraftFile } from "../../../reports/explore/document.ts";
import { lineOfPart, lineOfPlace } from "../../../reports/explore/error-lines.ts";
import {
  evaluate,
  type LinkedModule,
  type ProvidedPackages,
} from "../../../reports/explore/linked.ts";
import { scriptUrlOf } from "../script-url.ts";

declare const importScripts: (url: string) => void;

const RUN_GLOBAL = "strategosRunDraft";

/**
 * Returns the exports of a draft.
 * @param linked the modules of a user's own model. The draft replaces the first, and keeps its imports.
 */
export const loadDraft = async (
  { file, text }: DraftFile,
  linked: readonly LinkedModule[],
  provided: ProvidedPackages,
): Promise<object> => {
  // Only a worker with a draft spends the time to set up the compiler.
  const { compileDraft } = await import("./compile-draft.ts");
  const { code, imports } = compileDraft(text, provided);
  const url = scriptUrlOf(`self.${RUN_GLOBAL} = (module, exports, require) => {${code}};`);
  setEditedFile({ name: file, text, code, url });
  // The user's line may lie below many frames of the schema library.
  Reflect.set(Error, "stackTraceLimit", 50);
  parseScript(url);
  removeMisleadingGlobals();

  const [original, ...others] = linked;
  const run = Reflect.get(globalThis, RUN_GLOBAL) as LinkedModule["run"];
  return evaluate([{ imports: { ...original?.imports, ...imports }, run }, ...others], provided);
};

/**
 * A worker has globals with names that models give to variables. A rule that forgot to take `self`
 * from its context would compare nodes with the worker, and might pass. In Node it throws.
 */
const removeMisleadingGlobals = (): void => {
  for (let scope: object | null = globalThis; scope !== null; scope = Reflect.getPrototypeOf(scope))
    for (const name of ["self", "name", "origin", "location", "close", "scheduler"])
      Reflect.deleteProperty(scope, name);
};

/**
 * The browser finds syntax errors that the compiler lets pass, such as a name that is declared twice.
 * Their line is not in their stack trace, but only in the event that reports them.
 */
const parseScript = (url: string): void => {
  try {
    importScripts(url);
  } catch (error) {
    let line = 0;
    const onError = (event: ErrorEvent): void => {
      event.preventDefault();
      if (event.filename === url) line = event.lineno;
    };
    addEventListener("error", onError, { once: true });
    reportError(error);
    const message = String(error).replace(/Failed to execute .*?: /, "");
    throw line === 0 ? error : lineError(line, message);
  }
};

/** Adds the draft's line to an error that has kept it from being loaded or checked. */
export const locateDraftError = (draft: DraftFile, error: unknown, problem: string) => {
  const known = error instanceof UsageError ? faultyLineOf(error) : undefined;
  const thrownAt = error instanceof Error ? locateByStack(error) : null;
  const line = lineOfPlace(draft, `${thrownAt} ${problem}`) ?? lineOfPart(draft, problem);
  return known ?? { problem, line };
};
