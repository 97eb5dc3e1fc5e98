/** `node:fs` for one life. */
import type { Life } from "../kernel/run.ts";

export interface FsModule {
  /** `node:fs/promises`. */
  readonly promises: object;
}

/** Whether an absolute path of the real disk is visible, read-only, to a host. */
export type ReadsThrough = (path: string) => boolean;

const create = (): FsModule => ({ promises: {} });

/** The same object for all calls with one life. */
export const fsModule = (life: Life, _readsThrough?: ReadsThrough): FsModule =>
  life.extension(create);
