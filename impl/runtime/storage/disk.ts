/** All access to a data folder. Wrap `nodeDisk` to inject faults. */
import fs from "node:fs";
import { dirname, resolve } from "node:path";
import { codeOf } from "../node-error.ts";

/** A file's name, and a change to it, is durable only after `syncFolder`. */
export interface Disk {
  list(folder: string): readonly string[];
  read(path: string): Uint8Array;
  /** Opens a file for writing, with its contents. Creates it, with mode 0600, if it is missing. */
  open(path: string): DiskFile;
  rename(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
  /** Creates a folder and its parents durably, unless they exist. */
  makeFolder(folder: string): Promise<void>;
  syncFolder(folder: string): Promise<void>;
}

/** Changes are durable only after a sync. Nothing else is called while a `sync` is pending. */
export interface DiskFile {
  /** Returns how many bytes it wrote, which may be fewer. It may overwrite preallocated zeros. */
  write(bytes: Uint8Array, position: number): number;
  truncate(size: number): void;
  /** fdatasync in the thread pool. */
  sync(): Promise<void>;
  /** fdatasync that blocks the event loop. */
  syncBlocking(): void;
  close(): void;
}

/** The errors of syncing a parent folder that this user cannot have changed. */
const NOT_OURS = new Set<unknown>(["EACCES", "EPERM", "EROFS", "EINVAL"]);

const syncFolder = async (folder: string): Promise<void> => {
  const handle = await fs.promises.open(folder, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
};

/** The disk of `node:fs`. */
export const nodeDisk: Disk = {
  list: (folder) => fs.readdirSync(folder),
  read: (path) => fs.readFileSync(path),
  open: (path) => {
    const fd = fs.openSync(path, fs.constants.O_WRONLY | fs.constants.O_CREAT, 0o600);
    return {
      write: (bytes, position) => fs.writeSync(fd, bytes, 0, bytes.length, position),
      truncate: (size) => fs.ftruncateSync(fd, size),
      sync: () =>
        new Promise((done, fail) => fs.fdatasync(fd, (error) => (error ? fail(error) : done()))),
      syncBlocking: () => fs.fdatasyncSync(fd),
      close: () => fs.closeSync(fd),
    };
  },
  rename: (from, to) => fs.promises.rename(from, to),
  remove: (path) => fs.promises.unlink(path),
  makeFolder: async (folder) => {
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    // An earlier call may have created any of the parents, and been killed before it synced them.
    for (let path = resolve(folder); path !== dirname(path);)
      await syncFolder((path = dirname(path))).catch((error: unknown) => {
        if (!NOT_OURS.has(codeOf(error))) throw error;
      });
  },
  syncFolder,
};
