/** The files of popular packages for which the simulator supplies the exports. */
import { EventEmitter } from "node:events";
import { basename } from "node:path";
import { nextTick } from "node:process";
import { isUserCode, scriptPath } from "../../base/host/stack.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { type Addon, createAddonExports } from "./addons.ts";
import { GLIBC_VERSION } from "./process.ts";
import { manifestIn } from "./resolve.ts";

type Adapter = (incarnation: Incarnation, location: { root: string; file: string }) => unknown;

const adaptAddon =
  (addon: Addon): Adapter =>
  (incarnation, location) =>
    createAddonExports(incarnation, addon, location);

const seedArgon2: NonNullable<Addon["seed"]> = (call, drawSalt) => (name, args) => {
  if (!name.startsWith("hash")) return call(name, args);
  const options = args[1] as { readonly salt?: unknown } | undefined;
  return call(name, [args[0], { ...options, salt: options?.salt ?? drawSalt() }]);
};

/** Where the salt is in a bcrypt hash, after a prefix like `$2b$10$`. */
const BCRYPT_SALT = { start: 7, end: 29 };

const seedBcrypt: NonNullable<Addon["seed"]> = (call, drawSalt) => (name, args) => {
  if (name.startsWith("hash"))
    return call(name, [args[0], args[1], args[2] ?? drawSalt(), ...args.slice(3)]);
  if (!name.startsWith("genSalt")) return call(name, args);

  // The cheapest hash serves to encode the salt in bcrypt's own alphabet.
  const { start, end } = BCRYPT_SALT;
  const hash = String(call("hashSync", ["", 4, drawSalt(), undefined, false]));
  return String(call(name, args)).slice(0, start) + hash.slice(start, end);
};

type Targets = readonly { readonly target?: string }[];

interface ThreadOptions {
  readonly filename?: string;
  readonly workerData?: { readonly targets?: Targets; readonly pipelines?: readonly Targets[] };
}

/** The files that pino would run on its worker thread. */
const workerFilesOf = ({ filename, workerData }: ThreadOptions): readonly string[] => {
  const targets = [workerData?.targets ?? [], ...(workerData?.pipelines ?? [])].flat();
  return [filename, ...targets.map(({ target }) => target)].map((file = "") => scriptPath(file));
};

/**
 * Stands in for the stream through which pino sends its lines to a transport on a worker thread.
 * The lines become the host's output.
 */
const adaptThreadStream: Adapter = (incarnation) =>
  class ThreadStream extends EventEmitter {
    readonly ready = true;
    writable = true;
    closed = false;

    constructor(options: ThreadOptions = {}) {
      super();
      incarnation.run.assume({ kind: "pino-transports" });
      for (const file of workerFilesOf(options).filter(isUserCode))
        incarnation.run.assume({ kind: "own-transport", name: basename(file) });
      nextTick(() => this.emit("ready"));
    }

    write(line: string): boolean {
      incarnation.print(line);
      return true;
    }

    flush(done?: () => void): void {
      if (done !== undefined) nextTick(done);
    }

    end(): void {
      if (this.closed) return;
      this.writable = false;
      this.closed = true;
      for (const event of ["finish", "close"]) nextTick(() => this.emit(event));
    }

    flushSync(): void {}
    ref(): void {}
    unref(): void {}
  };

const PROMISING = /^(?:hash|hashRaw|verify|genSalt)$/;

/** What detect-libc 1 learns by running a program, when an older bcrypt or argon2 loads. */
const LIBC = { GLIBC: "glibc", MUSL: "musl", family: "glibc", isNonGlibcLinux: false };

/** For each package: the paths of the adapted files, their adapter, and the versions if not all. */
const ADAPTERS = new Map<string, readonly [RegExp, Adapter, RegExp?]>(
  Object.entries({
    bcrypt: [/\.node$/, adaptAddon({ name: "bcrypt" })],
    argon2: [/\.node$/, adaptAddon({ name: "argon2", promising: PROMISING })],
    "@node-rs/argon2": [
      /^index\.js$/,
      adaptAddon({ name: "@node-rs/argon2", promising: PROMISING, seed: seedArgon2 }),
    ],
    "@node-rs/bcrypt": [
      /^binding\.js$/,
      adaptAddon({ name: "@node-rs/bcrypt", promising: PROMISING, seed: seedBcrypt }),
    ],
    "detect-libc": [/^lib\/detect-libc\.js$/, () => ({ ...LIBC, version: GLIBC_VERSION }), /^1\./],
    "thread-stream": [/^index\.js$/, adaptThreadStream],
    // These hooks add to Node's loader what the simulator's loader does by itself.
    "ts-node": [/^register\//, () => ({})],
    "tsconfig-paths": [/^register\.js$/, () => ({})],
  } as const),
);

const PACKAGED = /^(.*\/node_modules\/((?:@[^/]+\/)?[^/]+))\/(.*)$/;

/** Returns the function that creates a file's exports; null if the file is loaded as usual. */
export const adaptedExportsOf = (file: string): ((incarnation: Incarnation) => unknown) | null => {
  const [, folder = "", name = "", path = ""] = PACKAGED.exec(file.replaceAll("\\", "/")) ?? [];
  const adapter = ADAPTERS.get(name);
  if (adapter === undefined || !adapter[0].test(path)) return null;
  if (adapter[2]?.test(manifestIn(folder).version) === false) return null;
  return (incarnation) => adapter[1](incarnation, { root: file.slice(0, folder.length), file });
};
