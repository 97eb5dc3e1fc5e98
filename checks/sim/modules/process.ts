/**
 * The `process` object of a simulated host. Its values are fixed, so that a run is the same on
 * every computer and every version of Node.
 */
import { EventEmitter } from "node:events";
import { posix } from "node:path";
import realProcess from "node:process";
import { Readable } from "node:stream";
import { parseEnv } from "node:util";
import { invalidArgType } from "@jsonjoy.com/fs-node-utils/lib/argErrors.js";
import { validateInteger } from "@jsonjoy.com/fs-node-utils/lib/validators.js";
import { OLDEST_NODE } from "../../base/oldest-node.ts";
import { createOutputStream } from "../builtins/console.ts";
import { replacementAdvice } from "../builtins/refusing.ts";
import { modeOf } from "../disk/arguments.ts";
import { fsModule } from "../disk/fs-module.ts";
import { runnerOf } from "../disk/runner.ts";
import { setExitStatus } from "../kernel/late-failures.ts";
import { kill, Killed } from "../kernel/lifecycle.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { environmentOf } from "./environment.ts";
import { createLoadError, tryReportLoadError, Unloadable } from "./load-error.ts";
import { refusingModule } from "./stand-ins.ts";

/** Hosts see the oldest Node that Strategos supports, so that packages use no newer features. */
const VERSIONS = {
  node: `${OLDEST_NODE}.0.0`,
  v8: "14.6.202.34",
  uv: "1.52.1",
  modules: "147",
  napi: "10",
};
const MIB = 2 ** 20;
const MEMORY = { rss: 64 * MIB, heapTotal: 32 * MIB, heapUsed: 16 * MIB };

export const GLIBC_VERSION = "2.36";
export const PLATFORM = { platform: "linux", arch: "x64", uid: 1000 } as const;

export const cwdOf = ({ machine }: Incarnation): string => machine.disk?.cwd ?? "/";

const REFUSED = refusingModule(
  "process",
  `abort addUncaughtExceptionCaptureCallback execve setUncaughtExceptionCaptureCallback setegid
  seteuid setgid setgroups setuid`,
);

/** The private bindings that old packages probe only for constants and tests of types. */
const PUBLIC_BINDINGS = new Set(["buffer", "config", "constants", "util", "uv"]);

// oxlint-disable-next-line unbound-method
const { nextTick, ref, unref } = realProcess;

/**
 * The process id. It changes at each restart, so a host never mistakes an old pid file for its own.
 */
const pidOf = ({ number, machine }: Incarnation): number => 1000 * (number + 1) + machine.id;

const uid = (): number => PLATFORM.uid;

/**
 * A simulated `process`. Its functions are own properties that work without `this`, because modules
 * import them by name and wrap them.
 */
class HostProcess extends EventEmitter {
  allowedNodeEnvironmentFlags = new Set();
  arch = PLATFORM.arch;
  argv = ["/usr/bin/node", "/main.js"];
  argv0 = "node";
  config = { variables: {} };
  debugPort = 9229;
  env: Record<string, string | undefined>;
  execArgv = [];
  execPath = "/usr/bin/node";
  declare exitCode: number | string | undefined;
  features = { inspector: false, ipv6: true, require_module: true, tls: true, typescript: "strip" };
  pid: number;
  platform = PLATFORM.platform;
  ppid = 1;
  release = { name: "node" };
  /**
   * Loaders of native add-ons read the glibc version here. Without it they would spawn a process.
   */
  report = {
    getReport: () => ({ header: { glibcVersionRuntime: GLIBC_VERSION }, sharedObjects: [] }),
  };
  title = "node";
  version = `v${VERSIONS.node}`;
  versions = { ...VERSIONS };

  availableMemory = () => 2048 * MIB;
  constrainedMemory = () => 0;
  cpuUsage = () => ({ user: 0, system: 0 });
  threadCpuUsage = this.cpuUsage;
  getActiveResourcesInfo = () => [];
  cwd = () => cwdOf(this.#incarnation);
  getegid = uid;
  geteuid = uid;
  getgid = uid;
  getgroups = () => [uid()];
  getuid = uid;
  hasUncaughtExceptionCaptureCallback = () => false;
  memoryUsage = Object.assign(() => ({ ...MEMORY, external: 0, arrayBuffers: 0 }), {
    rss: () => MEMORY.rss,
  });
  nextTick = nextTick;
  resourceUsage = () => ({
    ...Object.fromEntries(Object.keys(realProcess.resourceUsage()).map((name) => [name, 0])),
    maxRSS: MEMORY.rss / 1024,
  });
  setSourceMapsEnabled = () => {};
  sourceMapsEnabled = false;
  ref = ref;
  unref = unref;
  umask = (mask?: unknown): number => {
    const { system } = runnerOf(this.#incarnation);
    const { umask } = system;
    if (mask !== undefined && this.#incarnation.run.compatibility.hasHostEnvironment)
      system.umask = modeOf(mask) & 0o777;
    return umask;
  };
  /** The real `hrtime` and `uptime` are patched during a search, so they return virtual time. */
  hrtime = realProcess.hrtime;
  uptime = () => realProcess.uptime();

  binding = (name: unknown) => this.#failToLoad("binding", name);
  _linkedBinding = (name: unknown) => this.#failToLoad("_linkedBinding", name);
  dlopen = (_: unknown, file: unknown) => this.#failToLoad("dlopen", file);

  /** The working directory is fixed, so this succeeds only if it changes nothing. */
  chdir = (folder: string): void => {
    const target = posix.resolve(this.cwd(), folder);
    const advice = `start the host there, with the option cwd: ${JSON.stringify(target)}`;
    if (target !== this.cwd())
      this.#incarnation.refuse(`process.chdir is not simulated: ${advice}`);
  };

  loadEnvFile = (path: unknown = ".env"): void => {
    const text = Reflect.get(fsModule(this.#incarnation), "readFileSync")(path, "utf8");
    for (const [name, value] of Object.entries(parseEnv(text))) this.env[name] ??= value;
  };

  exit = (code = this.exitCode): never => {
    this.exitCode = code;
    if (!this.#isExiting) {
      this.#isExiting = true;
      this.emit("exit", Number(code ?? 0));
    }
    return this.reallyExit(this.exitCode);
  };

  reallyExit = (code: number | string = 0): never => {
    const { machine, isAlive } = this.#incarnation;
    if (isAlive) {
      const label = `exits with code ${code}`;
      if (Number(code) === 0) machine.hasFinished = true;
      kill(machine, "exit", label);
      setExitStatus(this.#incarnation, Number(code));
    }
    throw new Killed(`${machine.name} has exited`);
  };

  /**
   * Supports only signal 0, which tests whether a process exists. Hosts that share a disk count as
   * processes of one computer, so they can see each other's pids.
   */
  kill = (pid: number | string, signal: number | string = "SIGTERM"): true => {
    if (!Number.isInteger(Number(pid))) throw invalidArgType("pid", "of type number", pid);
    const hosts = this.#incarnation.machine.colocated();
    const exists = hosts.some(
      ({ incarnation }) => incarnation && pidOf(incarnation) === Number(pid),
    );
    if (!exists && Number(pid) > 0)
      throw Object.assign(new Error("kill ESRCH"), { errno: -3, code: "ESRCH", syscall: "kill" });
    if (signal === 0) return true;
    const advice = replacementAdvice("process", "kill");
    return this.#incarnation.refuse(`process.kill with ${signal} is not simulated: ${advice}`);
  };

  emitWarning = (warning: string | Error, type?: unknown, code?: unknown): void => {
    if (typeof warning !== "string" && !(warning instanceof Error))
      throw invalidArgType("warning", "of type string or an instance of Error", warning);
    if (typeof type === "number" || typeof type === "boolean")
      throw invalidArgType("type", "of type string", type);

    const options: Record<string, unknown> =
      typeof type === "object" ? { ...type } : { type, code };
    const error = typeof warning === "string" ? new Error(warning) : warning;
    if (typeof warning === "string") {
      error.name = typeof options["type"] === "string" ? options["type"] : "Warning";
      for (const key of ["code", "detail"])
        if (typeof options[key] === "string") Reflect.set(error, key, options[key]);
    }

    this.#incarnation.note(`${error.name}: ${error.message}`);
    nextTick(() => this.emit("warning", error));
  };

  readonly #incarnation: Incarnation;
  #isExiting = false;
  #exitCode: number | string | undefined;
  /** The standard streams that were created so far, indexed by file descriptor. */
  readonly #streams: object[] = [];

  constructor(incarnation: Incarnation) {
    super();
    this.#incarnation = incarnation;
    this.env = environmentOf(incarnation);
    incarnation.run.extension(processEnvironments).push(this.env);
    this.pid = pidOf(incarnation);
    Object.assign(this, REFUSED);
    Object.defineProperties(this, HostProcess.#STREAMS);
    Object.defineProperty(this, "exitCode", HostProcess.#EXIT_CODE);
    incarnation.handleUncaught = this.#handleUncaught.bind(this);
  }

  get [Symbol.toStringTag](): string {
    return "process";
  }

  /**
   * The getters of `stdin`, `stdout` and `stderr`, which create each stream on first use. They
   * become own properties, so that `import { stdout } from "node:process"` works.
   */
  static readonly #STREAMS = Object.fromEntries(
    ["stdin", "stdout", "stderr"].map((name, fd) => {
      function get(this: HostProcess): object {
        return (this.#streams[fd] ??= Object.assign(createStandardStream(this.#incarnation, fd), {
          fd,
        }));
      }
      return [name, { get, enumerable: true, configurable: true }];
    }),
  );

  /** A simulated process never exits for being idle, so a status counts as soon as it is set. */
  static readonly #EXIT_CODE = {
    get(this: HostProcess) {
      return this.#exitCode;
    },
    set(this: HostProcess, code: number | string | undefined) {
      const number = typeof code === "string" && code !== "" ? Number(code) : code;
      validateInteger(Number.isNaN(number) ? code : (number ?? 0), "code");
      this.#exitCode = code;
      if (this.#incarnation.isAlive) setExitStatus(this.#incarnation, Number(code));
    },
    enumerable: true,
  };

  /** Fails like a missing module, since packages often try native code and then fall back. */
  #failToLoad(loader: string, target: unknown): never {
    const name = posix.basename(String(target));
    if (loader === "binding" && PUBLIC_BINDINGS.has(name))
      this.#incarnation.run.assume({ kind: "missing-public-binding", name });
    else this.#incarnation.run.assume({ kind: "missing-binding", loader, name });

    const problem = `process.${loader} is not simulated: ${replacementAdvice("process", loader)}`;
    throw createLoadError(this.#incarnation, new Unloadable(problem, "ERR_ACCESS_DENIED"));
  }

  #handleUncaught(error: unknown, isRejection: boolean): boolean {
    if (tryReportLoadError(this.#incarnation, error)) return true;
    if (isRejection && this.listenerCount("unhandledRejection") > 0) {
      const promise = Promise.reject(error);
      promise.catch(() => {});
      return this.emit("unhandledRejection", error, promise);
    }

    const origin = isRejection ? "unhandledRejection" : "uncaughtException";
    this.emit("uncaughtExceptionMonitor", error, origin);
    return this.emit("uncaughtException", error, origin);
  }
}

/** Creates stdin, stdout or stderr. Stdin never has data and never ends, like an idle terminal. */
const createStandardStream = (incarnation: Incarnation, fd: number): object =>
  fd === 0 ? new Readable({ read: () => {} }) : createOutputStream(incarnation);

const createProcess = (incarnation: Incarnation): object => new HostProcess(incarnation);

export const processOf = (incarnation: Incarnation): object => incarnation.extension(createProcess);

/** Creates a run's list of the `process.env` of each process, including those that have crashed. */
export const processEnvironments = (): Readonly<Record<string, unknown>>[] => [];
