/** Gives each simulated process its own `blob:` URLs, with ids from its seeded generator. */
import buffer from "node:buffer";
import crypto from "node:crypto";
import type { Incarnation } from "../kernel/interfaces.ts";
import type { Patches } from "../kernel/patch.ts";

/** Creates a process's table of blobs, keyed by the path of their URL. */
const createBlobTable = (): Map<string | undefined, Blob> => new Map();

const pathOf = (url: unknown): string | undefined => URL.parse(String(url))?.pathname;

const isSimulated = ({ run }: Incarnation): boolean => run.compatibility.hasUndici;

export const patchObjectUrls = (patches: Patches): void => {
  // The real functions get invalid arguments, so that hosts see Node's errors.
  patches.wrap(URL, "createObjectURL", (incarnation, real, blob: unknown) => {
    if (!isSimulated(incarnation) || !(blob instanceof Blob)) return real(blob);
    const path = `nodedata:${crypto.randomUUID()}`;
    incarnation.extension(createBlobTable).set(path, blob);
    return `blob:${path}`;
  });

  patches.wrap(URL, "revokeObjectURL", (incarnation, real, ...args: unknown[]) => {
    if (!incarnation.extension(createBlobTable).delete(pathOf(args[0]))) real(...args);
  });

  patches.wrap(buffer, "resolveObjectURL", (incarnation, real, url: unknown) => {
    const blob = incarnation.extension(createBlobTable).get(pathOf(url));
    return blob === undefined ? real(url) : new Blob([blob], { type: blob.type });
  });
};
