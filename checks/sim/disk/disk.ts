/** A simulated disk. */
import type { Run, Storage } from "../kernel/run.ts";

/** The initial, durable contents of a disk by absolute path. A directory's path ends in `/`. */
export type DiskContents = Readonly<
  Record<string, string | Uint8Array | { readonly data?: string | Uint8Array; mtime?: number }>
>;

export interface Disk extends Storage {}

export const createDisk = (_run: Run, _contents: DiskContents): Disk => ({ losePower: () => {} });
