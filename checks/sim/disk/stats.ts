/**
 * Reimplements `fs.Stats` and `fs.Dirent`, because the parameters of Node's own constructors differ
 * between its versions.
 */
/// <reference lib="esnext.temporal" />
import { type Inode, S_IFDIR, S_IFLNK, S_IFMT, S_IFREG } from "./inode.ts";

const BLOCK = 4096;
const TIMES = ["atime", "mtime", "ctime", "birthtime"] as const;

/**
 * The key of the method that returns the file type. A `#private` method would fail on the copies
 * that libraries make of `Stats` objects, which share only the prototype.
 */
const TYPE = Symbol("the type bits of the mode");

abstract class FileTypeTests {
  abstract [TYPE](): number;

  isFile(): boolean {
    return this[TYPE]() === S_IFREG;
  }

  isDirectory(): boolean {
    return this[TYPE]() === S_IFDIR;
  }

  isSymbolicLink(): boolean {
    return this[TYPE]() === S_IFLNK;
  }

  isBlockDevice(): boolean {
    return false;
  }

  isCharacterDevice(): boolean {
    return false;
  }

  isFIFO(): boolean {
    return false;
  }

  isSocket(): boolean {
    return false;
  }
}

const nanosecondsOf = (ms: number): bigint => BigInt(Math.round(ms * 1000)) * 1000n;

export class Stats extends FileTypeTests {
  dev = 1;
  mode: number;
  nlink: number;
  uid: number;
  gid: number;
  rdev = 0;
  blksize = BLOCK;
  ino: number;
  size: number;
  blocks: number;
  atimeMs: number;
  mtimeMs: number;
  ctimeMs: number;
  birthtimeMs: number;
  declare atime: Date;
  declare mtime: Date;
  declare ctime: Date;
  declare birthtime: Date;

  constructor(inode: Inode) {
    super();
    this.mode = inode.mode;
    this.nlink = inode.nlink;
    this.uid = inode.uid;
    this.gid = inode.gid;
    this.ino = inode.ino;
    this.size = inode.size;
    this.blocks = Math.ceil(inode.size / BLOCK) * (BLOCK / 512);

    this.atimeMs = inode.atime;
    this.mtimeMs = inode.mtime;
    this.ctimeMs = inode.ctime;
    this.birthtimeMs = inode.birthtime;
  }

  static {
    // As in Node, a date becomes an own property only when it is first used, so a copy lacks it.
    for (const time of TIMES)
      Object.defineProperty(this.prototype, time, {
        get(this: Stats) {
          const ms: unknown = this[`${time}Ms`];
          return (this[time] = new Date(Math.round(Number(ms))));
        },
        set(this: Stats, value: Date) {
          Object.defineProperty(this, time, {
            value,
            writable: true,
            enumerable: true,
            configurable: true,
          });
        },
        enumerable: true,
        configurable: true,
      });

    for (const time of TIMES)
      Object.defineProperty(this.prototype, `${time}Instant`, {
        get(this: Stats) {
          const ns: bigint = Reflect.get(this, `${time}Ns`) ?? nanosecondsOf(this[`${time}Ms`]);
          return Temporal.Instant.fromEpochNanoseconds(ns);
        },
        configurable: true,
      });
  }

  [TYPE](): number {
    const mode: unknown = this.mode;
    // The mode is a bigint if `stat` was called with `{ bigint: true }`.
    return Number(mode) & S_IFMT;
  }
}

/**
 * Builds the result of `stat`. With `isBigInt`, numbers are bigints, and times are also in ns.
 * @param hasOwnDates true for the replay of an older token, whose dates are not lazy.
 */
export const statsOf = (inode: Inode, isBigInt: boolean, hasOwnDates: boolean): Stats => {
  const stats = new Stats(inode);
  if (hasOwnDates) for (const time of TIMES) Reflect.get(stats, time);
  if (!isBigInt) return stats;

  for (const [key, value] of Object.entries(stats))
    if (typeof value === "number") Reflect.set(stats, key, BigInt(Math.floor(value)));
  for (const time of TIMES) Reflect.set(stats, `${time}Ns`, nanosecondsOf(inode[time]));
  return stats;
};

export class Dirent extends FileTypeTests {
  name: string | Buffer;
  parentPath: string;
  readonly #type: number;

  constructor(name: string | Buffer, parentPath: string, mode: number) {
    super();
    this.name = name;
    this.parentPath = parentPath;
    this.#type = mode & S_IFMT;
  }

  [TYPE](): number {
    return this.#type;
  }
}
