/**
 * Runs asynchronous compression in virtual time. All functions and streams of `node:zlib`, and
 * `CompressionStream`, end up in the `write` method of a native handle. In hosts, that method calls
 * the handle's `writeSync` instead, and reports the outcome in a later step.
 */
import zlib from "node:zlib";
import type { Patches, Real } from "../kernel/patch.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { nativeBinding } from "./binding.ts";
import { deliverFromThreadPool } from "./thread-pool.ts";

/** The key under which a native zlib handle keeps Node's callback for a completed write. */
const ON_WRITTEN = Symbol("write callback");

interface Handle {
  [ON_WRITTEN]?: () => void;
  readonly onerror: (...args: unknown[]) => void;
  readonly writeSync: (...args: unknown[]) => void;
}

function init(this: Handle, _: Incarnation, real: Real, ...args: unknown[]) {
  this[ON_WRITTEN] = args.find((arg) => typeof arg === "function") as () => void;
  return real(...args);
}

function write(this: Handle, incarnation: Incarnation, ...args: unknown[]): void {
  const { onerror, [ON_WRITTEN]: onWritten } = this;
  if (onWritten === undefined)
    return incarnation.refuse(
      "this zlib stream was created outside of the world: create it in the host",
    );

  let report = (): void => onWritten.call(this);
  const postponeError = (...failure: unknown[]) => (report = () => onerror.apply(this, failure));
  Object.assign(this, { onerror: postponeError });
  this.writeSync(...args);
  Object.assign(this, { onerror });

  deliverFromThreadPool(incarnation, "zlib", report);
}

export const patchZlib = (patches: Patches): void => {
  for (const { prototype } of Object.values(nativeBinding("zlib")) as Function[]) {
    if (prototype?.writeSync === undefined) continue;
    patches.wrap(prototype, "init", init);
    patches.method(prototype, "write", write);
  }
  patchZipEntries(patches);
};

/** Dates a new entry of a ZIP archive by the host's clock, in the format's steps of two seconds. */
const createEntry = (
  { machine }: Incarnation,
  real: Real,
  name: unknown,
  content: unknown,
  options?: { modified?: Date },
): unknown => {
  const modified = options?.modified ?? new Date(Math.floor(machine.wall() / 2_000) * 2_000);
  return real(name, content, { ...options, modified });
};

const patchZipEntries = (patches: Patches): void => {
  const exported: object | undefined = Reflect.get(zlib, "ZipEntry");
  if (exported === undefined) return;

  // The exported class wraps the functions of its base class, which `ZipBuffer` calls directly.
  const factories = ["create", "createStream", "createSymlink", "createSync"];
  for (const owner of [exported, Object.getPrototypeOf(exported)])
    for (const name of factories) if (name in owner) patches.wrap(owner, name, createEntry);
};
