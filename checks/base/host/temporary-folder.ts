/** A temporary folder that cannot outlive this process. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

/**
 * A shell script that removes a folder when its standard input closes, which the kernel does even if
 * this process gets SIGKILL. It tries twice, since a dying child may still be writing to the folder.
 */
const REMOVER = 'PATH=$PATH:/usr/bin:/bin; read -r _; rm -rf "$1" || { sleep 1; rm -rf "$1"; }';

export interface TemporaryFolder {
  readonly path: string;
  readonly remove: () => void;
}

export const createTemporaryFolder = (prefix: string): TemporaryFolder => {
  const path = mkdtempSync(join(tmpdir(), prefix));
  const remover = spawn("/bin/sh", ["-c", REMOVER, "sh", path], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  remover.on("error", () => {}).unref();
  (remover.stdin as Socket).unref();

  const remove = (): void => {
    remover.stdin.destroy();
    rmSync(path, { recursive: true, force: true });
  };
  return { path, remove };
};
