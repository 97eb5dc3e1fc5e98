/** Vitest keeps the source maps of the modules that it compiles out of their scripts. */
import { fileURLToPath } from "node:url";
import { testGlobal } from "./main-realm.ts";

interface VitestWorker {
  readonly evaluatedModules?: {
    getModuleSourceMapById(id: string): { readonly map: object } | null;
  };
}

/** Returns the source map of a script of Vitest as a data URL; undefined if there is none. */
export const vitestMapOf = (url: string): string | undefined => {
  const worker = Reflect.get(testGlobal(), "__vitest_worker__") as VitestWorker | undefined;
  const id = fileURLToPath(url).replaceAll("\\", "/");
  const decoded = worker?.evaluatedModules?.getModuleSourceMapById(id);
  return decoded
    ? `data:application/json,${encodeURIComponent(JSON.stringify(decoded.map))}`
    : undefined;
};
