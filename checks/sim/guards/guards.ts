/**
 * Installs *guards*: patches of Node's APIs that report an error when the code of a simulated host
 * reaches for the real machine's files, modules, sockets or processes. The simulator could not
 * control or replay such an access.
 */
import { ChildProcess } from "node:child_process";
import dgram from "node:dgram";
import fs from "node:fs";
import Module, { isBuiltin } from "node:module";
import net from "node:net";
import process from "node:process";
import type { DatabaseSync } from "node:sqlite";
import timers from "node:timers";
import { Worker } from "node:worker_threads";
import { UsageError } from "../../base/errors.ts";
import { isInContext } from "../../base/host/main-realm.ts";
import { nativeBinding } from "../builtins/binding.ts";
import type { Patches, Real } from "../kernel/patch.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { type RefusalReason, unsupportedFeature } from "../kernel/refusal-reason.ts";
import { fakedGlobal, fakeTimersMessage } from "./fake-timers.ts";
import { purposeOfAccess } from "./callers.ts";
import { REAL_IMPORT, realRequire, realUse, takenEarlyMessage } from "./refusals.ts";

/**
 * @throws UsageError if the simulator cannot replace Node's globals, because a test runner has
 * installed fake timers, or runs this code in a `vm` context.
 */
export const assertRealGlobals = (realm: typeof globalThis): void => {
  const faked = fakedGlobal(realm) ?? fakedGlobal();
  const remedy = "restore the real ones first, as by vi.useRealTimers() or jest.useRealTimers()";
  if (faked !== undefined) throw new UsageError(fakeTimersMessage(faked, remedy));

  // Only a conformance test with an `asyncAdapter` can get this error. A world that is started in a
  // `vm` context, as in Jest, is run outside that context by `sim/library.ts`.
  if (isInContext)
    throw new UsageError(
      "an asyncAdapter cannot run in a vm context, as in Jest and Vitest's pools vmThreads and " +
        "vmForks: use `strategos conform`, node:test, or the pool forks or threads",
    );
};

/**
 * Patches Node, for a whole search, so that simulated hosts cannot use real files, sockets,
 * processes or timers.
 */
export const installGuards = (patches: Patches): void => {
  guardFiles(patches);
  guardSockets(patches);
  guardProcesses(patches);
  guardSqlite(patches);
  guardForeignFunctions(patches);
  const timeout: object = Object.getPrototypeOf(timers.setTimeout(() => {}).close());
  patches.refuseInstances(timeout, "_idleTimeout", takenEarlyMessage("a real timer"));
};

const REAL_FILE = realUse("a real file", "fs");
const FFI = "node:ffi";

const guardFileAccess = (incarnation: Incarnation, real: Real, ...args: unknown[]): unknown => {
  const purpose = purposeOfAccess();
  const file = typeof args[0] === "string" ? `the real file ${args[0]}` : "a real file";
  if (purpose === "other") incarnation.refuse(realUse(file, "fs"));
  // A host's import of a module is recorded as a problem of the run, but does not throw: Node's
  // module loader would cache the error, and later tests could not import that module.
  if (purpose === "import") incarnation.report(REAL_IMPORT);
  return real(...args);
};

/** Keeps hosts from the real file system, and from the real module loader. */
const guardFiles = (patches: Patches): void => {
  const native = nativeBinding("fs");
  for (const name of Object.keys(native))
    if (typeof native[name] === "function" && /^[a-z]/.test(name))
      patches.wrap(native, name, guardFileAccess);
  // Asynchronous functions such as `writeFile` do all their system calls in one native job.
  for (const name of Object.keys(native))
    if (name.endsWith("Job")) patches.wrap(native[name]!.prototype, "run", guardFileAccess);

  // Reject a real file stream as soon as it is constructed, while the user's code is on the stack
  // for the error to show; the file is opened only later. `exact` exempts subclasses, such as the
  // simulator's own streams.
  for (const { prototype } of [fs.ReadStream, fs.WriteStream])
    patches.refuseInstances(prototype, "fd", REAL_FILE, { exact: true });

  // Blobs, directories and watchers bypass the functions of Node's native `fs` binding.
  const openers = ["openAsBlob", "openAsBlobSync", "opendir", "opendirSync", "watch", "watchFile"];
  patches.refuseCalls(fs, openers, REAL_FILE);
  patches.refuseCalls(fs.promises, ["opendir", "watch"], REAL_FILE);
  patches.refuseCalls(nativeBinding("fs_event_wrap")["FSEvent"]!.prototype, ["start"], REAL_FILE);
  patches.refuseCalls(native["StatWatcher"]!.prototype, ["start"], REAL_FILE);

  patches.wrap(Module.prototype, "require", (incarnation, real, id: string) =>
    isBuiltin(id) && id !== FFI ? real(id) : incarnation.refuse(realRequire(id)),
  );
};

const REAL_SOCKET = realUse("a real socket", "net");
const REAL_SERVER = realUse("a real server", "net");
const REAL_LOOKUP = realUse("a real DNS query", "dns");
const UDP = realUse("a real UDP socket", "dgram");
const OPENED_OUTSIDE =
  "this real socket was opened outside of the world: connect inside a host, with a module " +
  "from host.import, or put a stand-in for its client behind host.remote";

interface Handle {
  /** For the handle of a TLS socket, the handle of the underlying connection. */
  readonly _parent?: object;
}

/** Keeps hosts from real sockets and from the real resolver. */
const guardSockets = (patches: Patches): void => {
  // TLS, HTTP and Unix sockets all use `connect` and `listen`. Simulated sockets override both.
  patches.refuseCalls(net.Socket.prototype, ["connect"], REAL_SOCKET);
  patches.refuseCalls(net.Server.prototype, ["listen"], REAL_SERVER);
  patches.beforeConstruction(net, "BoundSocket", (incarnation) => incarnation.refuse(REAL_SOCKET));
  patches.refuseInstances(dgram.Socket.prototype, "type", UDP);
  const uses = ["bind", "bindSync", "connect", "connectSync", "send", "close"];
  patches.refuseCalls(dgram.Socket.prototype, uses, UDP);
  for (const request of ["GetAddrInfoReqWrap", "GetNameInfoReqWrap", "QueryReqWrap"])
    patches.refuseInstances(
      nativeBinding("cares_wrap")[request]!.prototype,
      "oncomplete",
      REAL_LOOKUP,
    );
  guardOpenSockets(patches);
};

/** Keeps hosts from using a real socket that was connected outside of the world. */
const guardOpenSockets = (patches: Patches): void => {
  const Tcp = nativeBinding("tcp_wrap")["TCP"]!;
  const Pipe = nativeBinding("pipe_wrap")["Pipe"]!;

  function guardSocketUse(
    this: { readonly _handle?: Handle | null },
    incarnation: Incarnation,
    real: Real,
    ...args: unknown[]
  ): unknown {
    const handle = this._handle?._parent ?? this._handle;
    const isReal = handle instanceof Tcp || handle instanceof Pipe;
    return isReal ? incarnation.refuse(OPENED_OUTSIDE) : real(...args);
  }

  for (const name of ["write", "end", "destroy"])
    patches.wrap(net.Socket.prototype, name, guardSocketUse);
};

const notSimulated = (what: string): RefusalReason =>
  unsupportedFeature(
    `${what} is not simulated: run its code as another host, or put a stand-in behind host.remote`,
  );

/** Keeps hosts from starting processes and threads, and from changing the real process. */
const guardProcesses = (patches: Patches): void => {
  const child = notSimulated("a child process");
  patches.refuseCalls(ChildProcess.prototype, ["spawn", "kill"], child);
  patches.refuseCalls(nativeBinding("spawn_sync"), ["spawn"], child);
  patches.refuseInstances(Worker.prototype, "_eventsCount", notSimulated("a worker thread"));
  for (const name of ["abort", "chdir", "dlopen", "execve", "exit", "kill"])
    patches.refuseCalls(process, [name], realUse(`the real process.${name}`, "process"));
};

const SQLITE_FILE = "a real SQLite file would escape from the simulation: use the path :memory:";

/**
 * Keeps hosts from the files of the real `node:sqlite`, which does its I/O in native code. A
 * database in memory is allowed, as it may stand in for a server behind `host.remote`.
 */
const guardSqlite = (patches: Patches): void => {
  // Node can be built or started without this module.
  if (!isBuiltin("node:sqlite")) return;
  const sqlite = process.getBuiltinModule("node:sqlite");

  for (const name of ["exec", "prepare"])
    patches.wrap(
      sqlite.DatabaseSync.prototype,
      name,
      function (this: DatabaseSync, incarnation, real, ...args: unknown[]) {
        return this.location() === null ? real(...args) : incarnation.refuse(SQLITE_FILE);
      },
    );
  for (const name of ["Database", "DatabaseSync"])
    patches.beforeConstruction(sqlite, name, (incarnation, path) => {
      if (path !== ":memory:") incarnation.refuse(SQLITE_FILE);
    });
  patches.refuseCalls(sqlite, ["backup"], SQLITE_FILE);
};

/**
 * Keeps hosts from opening libraries with the real `node:ffi`. Loading that module prints a
 * warning, so it is patched only if the user has loaded it, and otherwise hosts cannot load it.
 */
const guardForeignFunctions = (patches: Patches): void => {
  const reason = notSimulated("a library of node:ffi");
  patches.wrap(process, "getBuiltinModule", (incarnation, real, id: string) =>
    id === FFI ? incarnation.refuse(reason) : real(id),
  );

  const loaded: readonly string[] = Reflect.get(process, "moduleLoadList");
  if (!loaded.includes("NativeModule ffi")) return;
  const ffi = process.getBuiltinModule(FFI);
  patches.refuseCalls(ffi, ["dlopen"], reason);
  patches.beforeConstruction(ffi, "DynamicLibrary", (incarnation) => incarnation.refuse(reason));
};
