/** Keeps hosts from starting processes and threads, and from changing the real process. */
import { ChildProcess } from "node:child_process";
import process from "node:process";
import { Worker } from "node:worker_threads";
import { binding } from "../builtins/binding.ts";
import type { Patches } from "../kernel/patch.ts";
import { realUse, refuseCalls, refuseInstances } from "./refusals.ts";

const notSimulated = (what: string): string =>
  `${what} is not simulated: run its code as another host, or put a stand-in behind host.remote`;

export const guardProcesses = (patches: Patches): void => {
  const child = notSimulated("a child process");
  refuseCalls(patches, ChildProcess.prototype, ["spawn", "kill"], child);
  refuseCalls(patches, binding("spawn_sync"), ["spawn"], child);
  refuseInstances(patches, Worker.prototype, "_eventsCount", notSimulated("a worker thread"));
  for (const name of ["abort", "chdir", "dlopen", "exit", "kill"])
    refuseCalls(patches, process, [name], realUse(`the real process.${name}`, "process"));
};
