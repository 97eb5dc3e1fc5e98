/**
 * Locks a folder by listening on a Unix socket in it. The kernel ends that with the process, so the
 * lock survives neither kill -9 nor a reboot, and depends on no pid. Each contender first listens on
 * a socket of its own and then tries the others: of two, at least one notices the other.
 */
import { randomBytes } from "node:crypto";
import { readdirSync, rmSync, symlinkSync, unlinkSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { codeOf, NodeError } from "../node-error.ts";

const SOCKET = /^lock-[\da-f]{12}$/;

/** A socket's longer path is silently truncated. */
const PATH_BYTES_MAX = 100;

const isListening = (path: string): Promise<boolean> =>
  new Promise((answer) => {
    const socket = connect(path, () => {
      socket.destroy();
      answer(true);
    });
    socket.on("error", (error) =>
      answer(codeOf(error) !== "ECONNREFUSED" && codeOf(error) !== "ENOENT"),
    );
  });

/**
 * Returns the function that unlocks.
 * @throws NodeError if the folder is locked
 */
export const lockFolder = async (folder: string): Promise<() => void> => {
  const own = `lock-${randomBytes(6).toString("hex")}`;
  const real = resolve(folder);
  const fits = (path: string) => Buffer.byteLength(join(path, own)) <= PATH_BYTES_MAX;
  // A folder whose path is too long is reached through a symbolic link.
  const short = [real, join(tmpdir(), own)].find(fits) ?? join("/tmp", own);
  const isLong = short !== real;
  const server = createServer((socket) => socket.destroy());
  const unlock = (): void => {
    server.close();
    if (isLong) rmSync(join(real, own), { force: true });
  };
  if (isLong) symlinkSync(real, short);
  try {
    await new Promise<void>((listening, fail) =>
      server.on("error", fail).listen({ path: join(short, own), exclusive: true }, listening),
    );
    const others = readdirSync(real).filter((name) => SOCKET.test(name) && name !== own);
    for (const name of others)
      if (await isListening(join(short, name)))
        throw new NodeError(`${folder} is in use by a node that is running`);
    for (const name of others) rmSync(join(real, name), { force: true });
    return unlock;
  } catch (error) {
    unlock();
    throw error;
  } finally {
    if (isLong) unlinkSync(short);
  }
};
