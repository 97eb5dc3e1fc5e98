/** The failure of a system call, before the caller's names and paths make it an error of Node's. */
import type { constants } from "node:os";

export type DiskErrorCode = keyof typeof constants.errno;

/** Not an `Error`: failing calls are routine, and a stack trace costs more than the call. */
export class Errno {
  readonly code: DiskErrorCode;

  constructor(code: DiskErrorCode) {
    this.code = code;
  }
}

export function throwErrno(code: DiskErrorCode): never {
  // oxlint-disable-next-line only-throw-error
  throw new Errno(code);
}
