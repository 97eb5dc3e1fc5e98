/**
 * The temporary folder of a migrator. It holds a copy of the project with its `.env`, so it must not
 * outlast the search. While the folder is in use, its owner listens on a socket in it. Unlike a
 * process id, that socket shows the owner's death even to another container that shares `/tmp`.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { lstatSync, mkdtempSync, readdirSync, realpathSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { orNull } from "../../base/values.ts";

/** The path of a Unix socket is limited to about 100 bytes, which `TMPDIR` may exceed. */
const PARENT = "/tmp";
const PREFIX = "strategos-migrator-";
const OWNER_SOCKET = "owner";
/** A folder without an owner's socket is abandoned at this age, far beyond a migrator's time limit. */
const MAX_AGE_MS = 3_600_000;

/**
 * Reads the id of a process group, waits for the end of its input, and then kills the group and
 * removes the folder `$1`. The input ends however this process ends, even by SIGKILL.
 */
const REAPER = 'read group && { read _; kill -s KILL -- "-$group"; }; rm -rf "$1"';

export interface MigratorFolder {
  readonly path: string;
  /** Names the process group that works in the folder, which is killed before the folder goes. */
  readonly adopt: (group: number) => void;
  readonly remove: () => Promise<void>;
}

/** Creates a folder, and removes those that killed searches have left behind. */
export const createMigratorFolder = async (): Promise<MigratorFolder> => {
  await removeAbandoned();

  const path = realpathSync(mkdtempSync(join(PARENT, PREFIX)));
  const owner = createServer((socket) => socket.destroy()).listen(join(path, OWNER_SOCKET));
  const reaper = spawn("/bin/sh", ["-c", REAPER, "sh", path], {
    env: { PATH: `${process.env["PATH"] ?? ""}:/usr/bin:/bin` },
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  await Promise.all([once(owner.unref(), "listening"), once(reaper, "spawn")]);
  const reaped = once(reaper, "exit");

  return {
    path,
    adopt: (group) => void reaper.stdin.write(`${group}\n`),
    remove: async () => {
      reaper.stdin.end();
      await reaped;
      owner.close();
    },
  };
};

const removeAbandoned = async (): Promise<void> => {
  for (const name of orNull(() => readdirSync(PARENT)) ?? []) {
    const path = join(PARENT, name);
    if (new RegExp(`^${PREFIX}\\w{6}$`).test(name) && (await isAbandoned(path)))
      orNull(() => rmSync(path, { recursive: true, force: true }));
  }
};

const isAbandoned = async (path: string): Promise<boolean> => {
  const stats = orNull(() => lstatSync(path));
  if (!stats?.isDirectory() || stats.uid !== process.getuid?.()) return false;

  const socket = connect(join(path, OWNER_SOCKET));
  try {
    await once(socket, "connect");
    return false;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === "ECONNREFUSED" || Date.now() - stats.mtimeMs > MAX_AGE_MS;
  } finally {
    socket.destroy();
  }
};
