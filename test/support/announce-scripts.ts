/**
 * Runs before each test file. Tells the checker about the scripts that Vitest and `jiti` compile.
 * Otherwise it lists all of V8's scripts to locate the rules of each new module, which takes a
 * second in a worker that has run many files. Tests of the built program still use that listing.
 */
import { createHash } from "node:crypto";
import { pathToFileURL } from "node:url";
import vm from "node:vm";
import { announceScript } from "../../checks/base/host/locate.ts";

const SOURCE_MAP = /^\/\/# sourceMappingURL=(\S+)/gm;

const compile = vm.runInThisContext;

const compileAndAnnounce: typeof compile = (source, options) => {
  const wrapper: unknown = compile(source, options);
  const file = typeof options === "object" ? options.filename : undefined;
  if (typeof wrapper === "function" && file?.startsWith("/"))
    announceScript(wrapper, createHash("sha256").update(source).digest("hex"), {
      url: pathToFileURL(file).href,
      sourceMap: [...source.matchAll(SOURCE_MAP)].at(-1)?.[1],
    });
  return wrapper;
};

if (compile.name !== compileAndAnnounce.name) vm.runInThisContext = compileAndAnnounce;
