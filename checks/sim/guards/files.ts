/** Keeps hosts from the real file system, and from the real module loader. */
import fs from "node:fs";
import Module, { isBuiltin } from "node:module";
import { binding } from "../builtins/binding.ts";
import { deepStack } from "../kernel/log.ts";
import type { Patches } from "../kernel/patch.ts";
import type { Life } from "../kernel/run.ts";
import { purposeOfAccess } from "./frames.ts";
import { REAL_IMPORT, realRequire, realUse, refuseCalls, refuseInstances } from "./refusals.ts";

type Real = (...args: unknown[]) => unknown;

const REAL_FILE = realUse("a real file", "fs");

const access = (life: Life, real: Real, ...args: unknown[]): unknown => {
  const purpose = purposeOfAccess();
  if (purpose === "other")
    life.refuse(
      typeof args[0] === "string" ? realUse(`the real file ${args[0]}`, "fs") : REAL_FILE,
    );
  // A loader would cache a thrown error, and give it to later tests.
  if (purpose === "import") life.run.report(REAL_IMPORT, life.machine.name, deepStack());
  return real(...args);
};

export const guardFiles = (patches: Patches): void => {
  const native = binding("fs");
  for (const name of Object.keys(native))
    if (typeof native[name] === "function" && /^[a-z]/.test(name))
      patches.wrap(native, name, access);
  // Streams open their files in a later tick, when the stack no longer shows the user's code.
  // Those of a simulated disk are subclasses.
  for (const { prototype } of [fs.ReadStream, fs.WriteStream])
    refuseInstances(
      patches,
      prototype,
      "fd",
      REAL_FILE,
      (stream) => Object.getPrototypeOf(stream) === prototype,
    );
  // Blobs, directories and watchers have bindings of their own.
  refuseCalls(
    patches,
    fs,
    ["openAsBlob", "opendir", "opendirSync", "watch", "watchFile"],
    REAL_FILE,
  );
  refuseCalls(patches, fs.promises, ["opendir", "watch"], REAL_FILE);
  refuseCalls(patches, binding("fs_event_wrap")["FSEvent"]!.prototype, ["start"], REAL_FILE);
  refuseCalls(patches, native["StatWatcher"]!.prototype, ["start"], REAL_FILE);
  patches.wrap(Module.prototype, "require", (life, real, id: string) =>
    isBuiltin(id) ? real(id) : life.refuse(realRequire(id)),
  );
};
