/** The attributes of files, directories and symbolic links. A power loss never reverts them. */

export const S_IFMT = 0o170000;
export const S_IFREG = 0o100000;
export const S_IFDIR = 0o040000;
export const S_IFLNK = 0o120000;

/** The uid and gid of every simulated process, and so of the files that it creates. */
export const USER = 1000;

/** The kinds of access, with the values of `fs.constants.R_OK`, `W_OK` and `X_OK`. */
export const READ = 4;
export const WRITE = 2;
export const EXECUTE = 1;

export abstract class Inode {
  readonly ino: number;
  /** The file type and permission bits, as in `st_mode` of POSIX. */
  mode: number;
  uid = USER;
  gid = USER;
  /** The number of directory entries (hard links) that refer to this inode. */
  links = 0;
  /**
   * Times are in ms since 1970. Reads leave `atime` unchanged, as with the mount option `noatime`.
   */
  atime: number;
  mtime: number;
  ctime: number;
  readonly birthtime: number;
  abstract readonly size: number;

  constructor(ino: number, mode: number, now: number) {
    this.ino = ino;
    this.mode = mode;
    this.atime = now;
    this.mtime = now;
    this.ctime = now;
    this.birthtime = now;
  }

  get nlink(): number {
    return this.links;
  }

  /** Whether the owner has all the given kinds of access. A host owns every file. */
  permits(access: number): boolean {
    return ((this.mode >> 6) & access) === access;
  }

  touch(now: number): void {
    this.mtime = now;
    this.ctime = now;
  }
}

export class Symlink extends Inode {
  readonly target: string;
  readonly size: number;

  constructor(ino: number, target: string, now: number) {
    super(ino, S_IFLNK | 0o777, now);
    this.target = target;
    this.size = Buffer.byteLength(target);
  }
}
