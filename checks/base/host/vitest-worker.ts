/** Reads the state of Vitest's worker without importing Vitest, which a project may not have. */
import { fileURLToPath } from "node:url";
import { testGlobal } from "./main-realm.ts";

/** The parts of a Vitest test or suite that are needed to wait for its end. */
export interface VitestTask {
  readonly result?: { readonly state: string } | undefined;
  readonly file?: VitestTask;
  readonly tasks?: readonly VitestTask[];
  readonly context?: { readonly onTestFinished: (listener: () => void) => void };
}

interface VitestWorker {
  readonly current?: VitestTask;
  readonly evaluatedModules?: {
    getModuleSourceMapById(id: string): { readonly map: object } | null;
  };
}

const vitestWorker = (): VitestWorker | undefined =>
  Reflect.get(testGlobal(), "__vitest_worker__") as VitestWorker | undefined;

/** The test that Vitest has started last; undefined under any other runner. */
export const latestTest = (): VitestTask | undefined => vitestWorker()?.current;

/**
 * Returns the source map of a script of Vitest as a data URL; undefined if there is none. Vitest keeps
 * the maps of the modules that it compiles out of their scripts.
 */
export const vitestMapOf = (url: string): string | undefined => {
  const id = fileURLToPath(url).replaceAll("\\", "/");
  const decoded = vitestWorker()?.evaluatedModules?.getModuleSourceMapById(id);
  return decoded
    ? `data:application/json,${encodeURIComponent(JSON.stringify(decoded.map))}`
    : undefined;
};
