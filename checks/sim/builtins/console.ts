/** What a host prints becomes notes of the trace. Runs that do not read it do not even format it. */
import realConsole, { Console } from "node:console";
import process from "node:process";
import { Writable } from "node:stream";
import type { Patches } from "../kernel/patch.ts";
import type { Life } from "../kernel/run.ts";

const METHODS = Object.keys(Console.prototype);

/** Each life has its own counters, timers and groups. */
const consoleOf = (life: Life): Console => {
  const stdout = new Writable({ write: (chunk, _, done) => (life.print(chunk), done()) });
  return new Console({ stdout, colorMode: false, ignoreErrors: false });
};

export const patchConsole = (patches: Patches): void => {
  // Test runners replace the global one.
  for (const target of new Set<object>([realConsole, console]))
    for (const name of METHODS.filter((method) => method in target))
      patches.method(target, name, (life, ...args: unknown[]) => {
        if (life.isHeard) Reflect.get(life.extension(consoleOf), name)(...args);
      });
  for (const stream of [process.stdout, process.stderr])
    patches.method(stream, "write", (life, chunk: string | Uint8Array, ...rest: unknown[]) => {
      life.print(chunk);
      const done = rest.at(-1);
      if (typeof done === "function") process.nextTick(done);
      return true;
    });
  patches.method(process, "emitWarning", (life, warning: string | Error) =>
    life.print(`${typeof warning === "string" ? "Warning: " : ""}${String(warning)}\n`),
  );
};
