/**
 * Keeps an application's migrator, a real command, away from real servers. Each of its Node
 * processes first loads this guard, which redirects connections to the world's database, and refuses
 * all others. It also refuses native programs and add-ons, whose connections it would not see, and
 * writes outside the temporary folder that holds the copy of the project.
 *
 * This guards against accidents, such as a production URL in `.env`. It is no sandbox for hostile
 * code.
 */
import type { Socket } from "node:net";

export interface GuardSettings {
  /** The host names that stand for the world's database, with PostgreSQL's port. */
  readonly hosts: readonly string[];
  readonly port: number;
  /** The migrator's temporary folder. It may write files and use Unix sockets in there. */
  readonly folder: string;
  /** The Unix socket that leads to the world's database. */
  readonly socket: string;
  /** The file to which each refusal is appended as a line. */
  readonly refusals: string;
  /** The value of `NODE_OPTIONS` that loads the guard. */
  readonly preload: string;
  /** A file that grows by a byte every `interval` ms, as long as the database is idle. */
  readonly heartbeat: { readonly file: string; readonly interval: number };
  /** The real ms after which a process ends itself. */
  readonly timeLimit: number;
}

type Refuse = (action: string) => Error;

/** What Node passes to the operating system in order to start a process. */
interface Spawn {
  readonly file: string;
  readonly args: string[];
  readonly cwd?: string;
  envPairs: string[];
}

/** The guard as a CommonJS module. The functions below become its text, so they use no imports. */
export const guardSource = (settings: GuardSettings): string => `
  const settings = ${JSON.stringify(settings)};
  const refuse = (action) => {
    require("node:fs").appendFileSync(settings.refusals, action + "\\n");
    return new Error("Strategos does not let a migrator " + action);
  };
  setTimeout(() => {
    refuse("run for more than " + settings.timeLimit / 1000 + " s");
    process.exit(1);
  }, settings.timeLimit).unref();
  const sockets = [];
  const isWritable = (${String(isScratchPath)}).bind(null, settings.folder);
  (${String(guardSockets)})(settings, refuse, sockets);
  (${String(exitWhenIdle)})(settings, refuse, sockets);
  (${String(guardWrites)})(refuse, isWritable);
  (${String(guardPrograms)})(settings, refuse, ${String(isGuardable)}, ${String(splitShellLine)}, isWritable);
  (${String(guardThreads)})(settings);
  (${String(guardAddOns)})(refuse);`;

/**
 * Ends a process that has finished its work, but is kept alive by an open pool. A pool's timer
 * cannot be told from a pause between statements, so a process with a timer gets longer, and the
 * ending counts as a refusal, which the verdict names.
 */
function exitWhenIdle({ heartbeat }: GuardSettings, refuse: Refuse, sockets: Socket[]): void {
  const real = globalThis.process;
  const fs = real.getBuiltinModule("node:fs");
  const idleCpuMicroseconds = 10_000;
  let previous = { bytes: 0, cpu: 0 };
  let activeAt = 0;

  setInterval(() => {
    if (sockets.length === 0) return;
    const now = fs.statSync(heartbeat.file).size * heartbeat.interval;
    const bytes = sockets.reduce((sum, socket) => sum + socket.bytesRead, sockets.length);
    const cpu = real.cpuUsage().user;
    const resources = real.getActiveResourcesInfo();
    const isWaiting = resources.some((type) => /^(?:ProcessWrap|FSReq)/.test(type));
    if (isWaiting || bytes !== previous.bytes || cpu - previous.cpu > idleCpuMicroseconds)
      activeAt = now;
    previous = { bytes, cpu };

    const seconds = resources.includes("Timeout") ? 6 : 2;
    if (now - activeAt < seconds * 1000) return;
    refuse(`continue after ${seconds} s of doing nothing`);
    real.exit();
  }, heartbeat.interval).unref();
}

/** Whether a path, which need not exist, leads into `folder` or to a standard stream. */
function isScratchPath(folder: string, path: string): boolean {
  const fs = globalThis.process.getBuiltinModule("node:fs");
  const paths = globalThis.process.getBuiltinModule("node:path");
  if (/^\/dev\/(?:null|tty|std\w+|fd\/\d+)$/.test(path)) return true;

  let existing = path;
  while (!fs.existsSync(existing) && existing !== ".") existing = paths.dirname(existing);
  return `${fs.realpathSync.native(existing)}/`.startsWith(`${folder}/`);
}

function guardWrites(refuse: Refuse, isWritable: (path: string) => boolean): void {
  const fs = globalThis.process.getBuiltinModule("node:fs");
  const native = Reflect.get(globalThis.process, "binding")("fs");
  const { fileURLToPath } = globalThis.process.getBuiltinModule("node:url");
  const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC } = fs.constants;
  // The functions and classes that change the path in their first argument, and those that change
  // the second.
  const writers = [
    "open openFileHandle writeFileUtf8 WriteFileJob mkdir mkdtemp mkstemp rename link unlink rmdir rmSync chmod chown lchown utimes lutimes",
    "rename link symlink copyFile cpSyncCopyDir cpSyncOverrideFile CpDirJob",
  ];

  const guard = (write: Function, name: string, at: number): Function => {
    const vet = (args: unknown[]): unknown[] => {
      const target = args[at];
      const path = target instanceof URL ? fileURLToPath(target) : String(target);
      const isHarmless =
        typeof target === "number" ||
        (name.startsWith("open") && !(Number(args[1]) & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC))) ||
        (name === "mkdir" && fs.existsSync(path));
      if (isHarmless || isWritable(path)) return args;
      // An impossible path makes the call fail in its own way: by exception, callback or promise.
      return args.with(at, `/dev/null/${refuse(`write ${path}`).message}`);
    };
    return new Proxy(write, {
      apply: (target, receiver, args) => Reflect.apply(target, receiver, vet(args)),
      construct: (target, args) => Reflect.construct(target, vet(args)),
    });
  };

  for (const [at, names] of writers.entries())
    for (const name of names.split(" ").filter((key) => key in native))
      native[name] = guard(native[name], name, at);
  // This function has kept its own reference to the class `WriteFileJob`.
  Reflect.set(fs, "writeFile", guard(fs.writeFile, "writeFile", 0));
}

/** @param sockets receives each socket that tries to connect to a server. */
function guardSockets(
  { hosts, port, folder, socket }: GuardSettings,
  refuse: Refuse,
  sockets: Socket[],
): void {
  const { prototype } = globalThis.process.getBuiltinModule("node:net").Socket;
  const connect = Reflect.get(prototype, "connect");

  prototype.connect = function (this: typeof prototype, ...given: unknown[]) {
    // `net.connect` passes its arguments as one array.
    const args = given.flat();
    const [first, second] = args;
    const byPosition = Number.isNaN(Number(first?.toString?.()))
      ? { path: first }
      : { port: first, host: typeof second === "string" ? second : "" };
    const to = Object(typeof first === "object" ? first : byPosition);
    const host = String(to.host || "localhost").toLowerCase();

    if (String(to.path).startsWith(`${folder}/`)) return Reflect.apply(connect, this, given);
    sockets.push(this);
    if (!to.path && hosts.includes(host) && Number(to.port) === port)
      return Reflect.apply(connect, this, [socket, args.find((arg) => typeof arg === "function")]);

    const error = refuse(`connect to ${to.path || `${host}:${to.port}`}`);
    setImmediate(() => this.destroy(error));
    return Object.assign(this, { connecting: true });
  };

  // A UDP socket is bound before it sends or connects.
  globalThis.process.getBuiltinModule("node:dgram").Socket.prototype.bind = () => {
    throw refuse("use UDP");
  };
}

function guardPrograms(
  { preload }: GuardSettings,
  refuse: Refuse,
  allows: typeof isGuardable,
  split: typeof splitShellLine,
  isWritable: (path: string) => boolean,
): void {
  const paths = globalThis.process.getBuiltinModule("node:path");

  /** Checks the paths that a shell's redirections and programs such as `rm` would change. */
  const vetWrites = (commands: string[][], cwd: string): void => {
    for (const [program = "", ...words] of commands) {
      const name = paths.basename(program);
      const operands = words.filter((word) => !/^-|>/.test(word));
      const targets = words.flatMap((word, at) => {
        const target = /^[^"']*>(?!&)(.*)/.exec(word)?.[1];
        return target === undefined ? [] : [target || (words[at + 1] ?? "")];
      });
      if (/^(?:cp|mkdir|mv|rm)$/.test(name))
        targets.push(...operands.slice(name === "cp" ? -1 : 0));

      const locate = (word = "") => paths.resolve(cwd, word.replaceAll(/["']/g, ""));
      const outside = targets.find((word) => word.includes("$") || !isWritable(locate(word)));
      if (outside !== undefined) throw refuse(`write ${outside}`);
      if (name === "cd") cwd = locate(operands[0]);
    }
  };

  const vet = (spawn: Spawn): void => {
    const valueOf = (name: string): string =>
      spawn.envPairs.find((pair) => pair.startsWith(`${name}=`))?.slice(name.length + 1) ?? "";
    const options = `NODE_OPTIONS=${preload} ${valueOf("NODE_OPTIONS").replaceAll(preload, "")}`;
    spawn.envPairs = [
      ...spawn.envPairs.filter((pair) => !pair.startsWith("NODE_OPTIONS=")),
      options,
    ];

    let commands = [[spawn.file, ...spawn.args.slice(1).map((word) => `"${word}"`)]];
    if (/(?:^|\/)(?:ba|da|z)?sh$/.test(spawn.file) && spawn.args[1] === "-c") {
      const at = spawn.args[2] === "--" ? 3 : 2;
      const line = spawn.args[at] ?? "";
      const parts = split(line);
      if (parts === null) throw refuse("use command substitution, or set PATH");
      commands = parts;
      spawn.args[at] = line.replaceAll(/\bNODE_OPTIONS=/g, () => 'NODE_OPTIONS="$NODE_OPTIONS "');
    }

    vetWrites(commands, spawn.cwd ?? "");
    const programs = commands.flatMap(([program]) => program?.replaceAll(/["']/g, "") ?? []);
    const native = programs.find((program) => !allows(program, valueOf("PATH"), spawn.cwd ?? ""));
    if (native !== undefined) throw refuse(`run ${native}, which is no installed Node program`);
  };

  const real = globalThis.process;
  const { ChildProcess } = real.getBuiltinModule("node:child_process");
  for (const owner of [ChildProcess.prototype, Reflect.get(real, "binding")("spawn_sync")]) {
    const start = owner.spawn;
    owner.spawn = function (this: unknown, spawn: Spawn): unknown {
      vet(spawn);
      return Reflect.apply(start, this, [spawn]);
    };
  }
}

/** A thread with its own `env` takes `NODE_OPTIONS` from there, and would not load the guard. */
function guardThreads({ preload }: GuardSettings): void {
  const real = globalThis.process;
  const threads = real.getBuiltinModule("node:worker_threads");
  threads.Worker = new Proxy(threads.Worker, {
    construct: (target, [file, options], subclass) => {
      const given = options?.env ?? real.env;
      const NODE_OPTIONS = `${preload} ${given.NODE_OPTIONS ?? ""}`;
      const env = given === threads.SHARE_ENV ? given : { ...given, NODE_OPTIONS };
      return Reflect.construct(target, [file, { ...options, env }], subclass);
    },
  });
  real.getBuiltinModule("node:module").syncBuiltinESMExports();
}

/** Lists the words of each command in a line for the shell; null if its programs cannot be known. */
export function splitShellLine(line: string): string[][] | null {
  if (/`|\$\(|\bPATH=/.test(line)) return null;

  const words = line.match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|>&|[^\s;&|()])+|[;&|()\n]/g) ?? [];
  const commands: string[][] = [[]];
  for (const word of words)
    if (";&|()\n".includes(word)) commands.push([]);
    else if (!/^(?:\w+=|env$|exec$)/.test(word)) commands.at(-1)!.push(word);
  return commands;
}

/** Whether a program either loads the guard, or is known to open no connections. */
export function isGuardable(program: string, searchPath: string, cwd: string): boolean {
  const fs = globalThis.process.getBuiltinModule("node:fs");
  const paths = globalThis.process.getBuiltinModule("node:path");
  const known =
    "node esbuild cat cd cp echo exit export false getconf ldd mkdir mv rm sleep true uname";
  if (known.split(" ").includes(paths.basename(program))) return true;

  const folders = program.includes("/") ? [""] : searchPath.split(":");
  const file = folders
    .map((folder) => paths.resolve(cwd, folder, program))
    .find((candidate) => fs.existsSync(candidate) && fs.statSync(candidate).isFile());
  if (file === undefined) return false;

  // pnpm installs a shell script in the place of each Node program.
  const text = fs.readFileSync(file, "latin1");
  const isWrapper = file.includes("/node_modules/.bin/") && /^\s*exec node /m.test(text);
  return isWrapper || /^#!.*\bnode\b/.test(text);
}

/** Allows only the add-ons of compilers and password hashes, which open no connections. */
function guardAddOns(refuse: Refuse): void {
  const real = globalThis.process;
  const load = real.dlopen.bind(real);
  const computes =
    /^(?:@(?:swc|rollup|rolldown|oxc-[\w-]+|node-rs|msgpackr-extract)|bcrypt|argon2|fsevents)\//;
  real.dlopen = (...args) => {
    const name = args[1].split("/node_modules/").at(-1)!;
    if (!computes.test(name)) throw refuse(`load the native add-on ${name}`);
    load(...args);
  };
}
