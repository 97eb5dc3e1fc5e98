/**
 * Makes `Math.random` and the random functions of `crypto` draw from the seeded generator of the
 * calling host's process. Where a real function validates its arguments, it is still called, so
 * that hosts get Node's errors; its result is then overwritten.
 */
import crypto from "node:crypto";
import { within } from "../kernel/context.ts";
import type { Patches, Real } from "../kernel/patch.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { deliverFromThreadPool } from "./thread-pool.ts";
import { validateCallback } from "./errors.ts";

type Bytes = ArrayBufferLike | ArrayBufferView;
type Done = (error: null | undefined, result: unknown) => void;

/** Fills a buffer with seeded random bytes. `offset` and `size` count elements, not bytes. */
const fill = <T extends Bytes>(
  incarnation: Incarnation,
  target: T,
  offset = 0,
  size?: number,
): T => {
  const view: ArrayBufferView = ArrayBuffer.isView(target) ? target : new DataView(target);
  const width: number = Reflect.get(view, "BYTES_PER_ELEMENT") ?? 1;
  const length = size === undefined ? view.byteLength - offset * width : size * width;
  const bytes = new Uint8Array(view.buffer, view.byteOffset + offset * width, length);

  let word = 0;
  for (let index = 0; index < bytes.length; index++) {
    if (index % 4 === 0) word = incarnation.random.below(2 ** 32);
    bytes[index] = word;
    word >>>= 8;
  }
  return target;
};

export const seededBytes = (incarnation: Incarnation, size: number): Buffer =>
  fill(incarnation, Buffer.alloc(size));

const formatUuid = (bytes: Buffer, version: 4 | 7): string => {
  // These bits mark the version and the variant of a UUID.
  bytes[6] = (bytes[6]! & 0x0f) | (version << 4);
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes.toString("hex").replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
};

const drawUuid = (incarnation: Incarnation): string => formatUuid(seededBytes(incarnation, 16), 4);

/** Draws a UUID of version 7, whose first 48 bits are the time in ms. */
const drawTimedUuid = (incarnation: Incarnation): string => {
  const bytes = seededBytes(incarnation, 16);
  bytes.writeUIntBE(incarnation.machine.wall(), 0, 6);
  return formatUuid(bytes, 7);
};

/** Returns the result if there is no callback, and otherwise calls back in a later step. */
const returnOrCallBack = (
  incarnation: Incarnation,
  name: string,
  result: unknown,
  done: Done | undefined,
): unknown => {
  if (done === undefined) return result;
  validateCallback(done);
  return deliverFromThreadPool(incarnation, `crypto.${name}`, () => done(null, result));
};

/**
 * Creates a simulated process's record of whether Node would have cached random bytes for
 * `crypto.randomInt`. This decides when a callback of `randomInt` runs: after a job in the thread
 * pool while the cache is empty, and through `process.nextTick` once a call has filled it.
 */
const intCache = () => ({ isFilled: false });

/** Separates optional numeric arguments from the callback that may follow them. */
const splitOffCallback = (
  args: readonly unknown[],
): [numbers: number[], done: Done | undefined] => {
  const index = args.findIndex((arg) => typeof arg === "function");
  return [(index < 0 ? args : args.slice(0, index)) as number[], args[index] as Done | undefined];
};

/** What uninitialised memory holds. It is not 0, so that code which relies on that fails. */
const GARBAGE = 0xa5;

const allocateUnsafely = ({ run }: Incarnation, real: Real, ...args: unknown[]): Buffer =>
  (real(...args) as Buffer).fill(run.compatibility.hasHostEnvironment ? GARBAGE : 0);

/**
 * Installs the seeded replacements of Node's random functions. Each `within(null, ...)` calls the
 * real function outside of any simulated host, so that invalid arguments throw Node's own errors.
 */
export const patchRandomness = (patches: Patches): void => {
  const { randomBytes, randomFillSync, randomInt } = crypto;
  const validateAndFill: typeof fill = (incarnation, target, offset, size) => {
    within(null, () => randomFillSync(target as Uint8Array, offset, size));
    return fill(incarnation, target, offset, size);
  };

  patches.method(Math, "random", (incarnation) => incarnation.random.next());
  for (const name of ["randomBytes", "pseudoRandomBytes"])
    patches.method(crypto, name, (incarnation, size: number, done?: Done) => {
      const buffer = within(null, () => randomBytes(size));
      return returnOrCallBack(incarnation, name, fill(incarnation, buffer), done);
    });

  patches.method(crypto, "randomFillSync", validateAndFill);
  patches.method(crypto, "randomFill", (incarnation, target: Bytes, ...rest: unknown[]) => {
    const [[offset, size], done] = splitOffCallback(rest);
    validateCallback(done);
    returnOrCallBack(
      incarnation,
      "randomFill",
      validateAndFill(incarnation, target, offset, size),
      done,
    );
  });

  patches.method(crypto, "randomInt", (incarnation, ...args: unknown[]) => {
    const [[first, second], done] = splitOffCallback(args);
    const [min, max] = second === undefined ? [0, first!] : [first!, second];
    within(null, () => randomInt(min, max));
    const fraction = incarnation.random.next() + incarnation.random.below(2 ** 16) / 2 ** 48;
    const result = min + Math.floor(fraction * (max - min));

    const cache = incarnation.extension(intCache);
    const respond = (): unknown => {
      cache.isFilled = incarnation.run.compatibility.cachesRandomInts;
      return done === undefined ? result : done(undefined, result);
    };
    if (done === undefined) return respond();
    return cache.isFilled
      ? process.nextTick(respond)
      : deliverFromThreadPool(incarnation, "crypto.randomInt", respond);
  });

  for (const name of ["allocUnsafe", "allocUnsafeSlow"])
    patches.wrap(Buffer, name, allocateUnsafely);

  patches.wrap(crypto, "randomUUID", (incarnation, real, options?: unknown) => {
    if (options !== undefined) within(null, () => real(options));
    return drawUuid(incarnation);
  });
  if ("randomUUIDv7" in crypto) patches.method(crypto, "randomUUIDv7", drawTimedUuid);
  patches.method(crypto.webcrypto, "randomUUID", drawUuid);
  patches.wrap(crypto.webcrypto, "getRandomValues", (incarnation, real, ...args: [Bytes]) => {
    within(null, () => real(...args));
    return fill(incarnation, args[0]);
  });
};
