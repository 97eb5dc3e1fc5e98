/** Runs a server's program in a temporary folder, for as long as this process lives. */
import { spawn } from "node:child_process";
import { accessSync, chownSync, constants, mkdtempSync, statfsSync, statSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { assertPlatformRuns } from "../../base/host/platform-support.ts";
import { quoted } from "../../base/text.ts";
import { orNull } from "../../base/values.ts";
import type { ServerProgram } from "./driver.ts";

/**
 * The id of the user `nobody`. If this process runs as root, servers are started as that user,
 * since PostgreSQL refuses to run as root.
 */
const NOBODY = 65_534;
/**
 * The maximum length of the path in which a server's folder is created. The folder holds a Unix
 * socket, whose whole path is limited to about 100 bytes.
 */
const MAX_PARENT_LENGTH = 60;
const MAX_LOG_LENGTH = 2_000;
const START = { timeout: 120_000, interval: 10 };

/** The folders in which to look for a program. `STRATEGOS_PATH_ONLY=1` leaves out `others`. */
const searchPath = (others: readonly string[]): readonly string[] => [
  ...(process.env["PATH"] ?? "").split(delimiter),
  ...(process.env["STRATEGOS_PATH_ONLY"] === "1" ? [] : others),
];

/**
 * Finds the folder that holds a program, first on `PATH` and then in `others`; null if none does.
 */
export const folderOfProgram = (program: string, others: readonly string[] = []): string | null => {
  const hasProgram = (folder: string): boolean => {
    try {
      accessSync(join(folder, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  };
  return searchPath(others).find(hasProgram) ?? null;
};

const ENTER = 0o1;
const WRITE = 0o3;

/** Whether every user can reach a folder, and has the given permission bits on it. */
const allowsAll = (folder: string, rights: number): boolean =>
  (statSync(folder).mode & rights) === rights &&
  (folder === dirname(folder) || allowsAll(dirname(folder), ENTER));

/**
 * Linux's in-memory file system, and the free space that it must have to be used for a server's
 * files. In a container it often has only 64 MiB, which is too little.
 */
const MEMORY = { folder: "/dev/shm", minFreeBytes: 2 ** 32 };

/**
 * Chooses where to create a server's folder: in `TMPDIR` if that is set, else in memory if there is
 * room. Resetting a database creates files, which is faster in memory.
 */
const parentFolder = (): string => {
  const { folder, minFreeBytes } = MEMORY;
  const space = process.env["TMPDIR"] ? null : orNull(() => statfsSync(folder));
  const hasRoom = space !== null && space.bavail * space.bsize >= minFreeBytes;
  return hasRoom && allowsAll(folder, WRITE) ? folder : tmpdir();
};

/**
 * Starts a server in a new temporary folder, and resolves once it answers. A shell supervises the
 * server, and reads a pipe from this process. The pipe closes however this process ends, even by
 * SIGKILL, and the shell then stops the server and removes the folder.
 */
export const startProgram = async (program: ServerProgram) => {
  assertPlatformRuns("a temporary server");
  const { setup = ["true"], signal = "KILL" } = program;
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined;
  const parent = parentFolder();
  const isUsable = parent.length <= MAX_PARENT_LENGTH && (!user || allowsAll(parent, WRITE));
  const folder = mkdtempSync(join(isUsable ? parent : "/tmp", "strategos-server-"));
  if (user) chownSync(folder, user.uid, user.gid);

  const command = program.command(folder);
  const script = `trap '' PIPE
    if ${setup.map(quoted).join(" ")} </dev/null >/dev/null; then
      ${command.map(quoted).join(" ")} </dev/null &
    fi
    exec >/dev/null 2>&1
    read -r _; kill -${signal} $!; wait; PATH=$PATH:/usr/bin:/bin; rm -rf ${quoted(folder)}`;
  // The server must not inherit variables such as PGPORT, or a locale that is not installed.
  const env = { PATH: searchPath(["/usr/bin", "/bin"]).join(delimiter), LC_ALL: "C" };
  const child = spawn("/bin/sh", ["-c", `exec 2>&1; ${script}`], {
    cwd: folder,
    env,
    detached: true,
    stdio: ["pipe", "pipe", "ignore"],
    ...user,
  });

  let log = "";
  let hasEnded = false;
  const appendToLog = (text: unknown): void => {
    log = `${log}${String(text)}`.slice(-MAX_LOG_LENGTH);
  };
  child.on("error", appendToLog).unref();
  child.stdout.on("data", appendToLog).on("close", () => (hasEnded = true));
  for (const pipe of [child.stdin, child.stdout]) (pipe as Socket).unref();
  const stop = (): void => void child.stdin.destroy();

  for (let waited = 0; waited < START.timeout; waited += START.interval) {
    const isUp = await program.probe(folder).then(
      () => true,
      () => false,
    );
    if (isUp) return { folder, stop };
    if (hasEnded) break;
    await setTimeout(START.interval);
  }

  stop();
  throw new Error(`${command[0]} did not start: ${log.trim()}`);
};

/** Lends running servers, each to one search at a time. They are kept, since they start slowly. */
export class ServerPool {
  readonly #idle: string[] = [];
  readonly #program: () => ServerProgram;

  constructor(program: () => ServerProgram) {
    this.#program = program;
  }

  /** Takes an idle server, or starts a new one. Returns its folder, which identifies it. */
  async take(): Promise<string> {
    // The refusal must precede `#program`, which would advise installing the server.
    assertPlatformRuns("a temporary server");
    return this.#idle.pop() ?? (await startProgram(this.#program())).folder;
  }

  giveBack(folder: string): void {
    this.#idle.push(folder);
  }
}
