/** The attributes of files, directories and symbolic links. A power loss never reverts them. */

export const S_IFMT = 0o170000;
export const S_IFREG = 0o100000;
export const S_IFDIR = 0o040000;
export const S_IFLNK = 0o120000;

/** The user and the group of every host's process. */
const USER = 1000;

export abstract class Inode {
  readonly ino: number;
  /** The type and the permissions. */
  mode: number;
  uid = USER;
  gid = USER;
  /** The number of names. */
  links = 0;
  /** Times are in ms since 1970. Reads leave `atime` unchanged, as with the mount option `noatime`. */
  atime: number;
  mtime: number;
  ctime: number;
  readonly birthtime: number;
  abstract readonly size: number;

  constructor(ino: number, mode: number, now: number) {
    this.ino = ino;
    this.mode = mode;
    this.atime = this.mtime = this.ctime = this.birthtime = now;
  }

  get nlink(): number {
    return this.links;
  }

  touch(now: number): void {
    this.mtime = this.ctime = now;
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
