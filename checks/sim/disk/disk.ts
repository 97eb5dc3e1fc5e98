/** What a world sees of a simulated disk. */

/**
 * The initial, durable contents of a disk by absolute path. A directory's path ends in `/`, and
 * missing parents are created. `mtime` is in ms since 1970; its default is the start of the run.
 */
export type DiskContents = Readonly<
  Record<
    string,
    string | Uint8Array | { readonly data?: string | Uint8Array; readonly mtime?: number | Date }
  >
>;

/** A read-only view for properties. It shows what a host would read, takes no time and never fails. */
export interface Disk {
  /** The text of a file, decoded as UTF-8; null if the path names no file. */
  read(path: string): string | null;
  /** A copy of the bytes of a file; null if the path names no file. */
  bytes(path: string): Uint8Array | null;
  exists(path: string): boolean;
  /** The sorted names in a directory; none if the path names no directory. */
  list(path: string): string[];
}
