/**
 * Records the modules that a loader such as `jiti` compiles. Their functions can then be located
 * without asking V8 to list all of its scripts, which takes longer than most checks.
 */
import vm from "node:vm";
import { announceScript } from "./locate.ts";

/**
 * Intercepts `vm.runInThisContext`, since loaders have no hook for a compiled module. Returns a
 * function that restores it. Does nothing if a recording is already running.
 */
export const recordCompiledScripts = (): (() => void) => {
  const compile = vm.runInThisContext;
  const compileAndRecord: typeof compile = (source, options) => {
    const wrapper: unknown = compile(source, options);
    const file = typeof options === "object" ? options.filename : undefined;
    // A loader wraps each module in a function, and names the script after the module's file.
    if (typeof wrapper === "function" && file?.startsWith("/"))
      announceScript(wrapper, file, source);
    return wrapper;
  };

  if (compile.name !== compileAndRecord.name) Reflect.set(vm, "runInThisContext", compileAndRecord);
  return () => {
    if (vm.runInThisContext === compileAndRecord) vm.runInThisContext = compile;
  };
};
