import { AsyncLocalStorage } from "node:async_hooks";
import { once } from "node:events";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { IS_LINUX, onBoth, outcomes, type Script, treeOf } from "./both.ts";

/** Passes an argument that the types forbid. */
const bad = (value: unknown): never => value as never;

const argumentsOf = (start: (callback: (...args: unknown[]) => void) => void): Promise<unknown> =>
  new Promise((resolve) => start((...args) => resolve(args)));

const SCRIPTS: Readonly<Record<string, Script>> = {
  "errors have Node's codes, messages and fields": (fs, root) => {
    const [file, missing] = [`${root}/f`, `${root}/no/no`];
    fs.writeFileSync(file, "x");
    return outcomes(
      [
        () => fs.readFileSync(missing),
        () => fs.promises.readFile(root),
        () => fs.promises.writeFile(file, "", { flag: "wx" }),
        () => fs.promises.mkdir(root),
        () => fs.promises.rmdir(root),
        () => fs.promises.unlink(root),
        () => fs.promises.stat(`${file}/x`),
        () => fs.promises.lstat(missing),
        () => fs.promises.access(file, fs.constants.X_OK),
        () => fs.promises.rename(missing, file),
        () => fs.promises.link(file, file),
        () => fs.promises.symlink("x", file),
        () => fs.promises.readlink(file),
        () => fs.promises.readdir(file),
        () => fs.promises.opendir(missing),
        () => fs.promises.realpath(missing),
        () => fs.promises.chmod(missing, 0o600),
        () => fs.promises.utimes(missing, 1, 1),
        () => fs.promises.truncate(missing),
        () => fs.promises.copyFile(file, file, fs.constants.COPYFILE_EXCL),
        () => fs.promises.rm(root),
        () => fs.promises.rm(missing),
        () => fs.promises.mkdir(`${root}/${"n".repeat(256)}`),
        () => promisify(fs.fsync)(9999),
        () => promisify(fs.close)(9999),
      ],
      ["name", "code", "errno", "syscall", "path", "dest", "message"],
    );
  },

  "invalid arguments throw at once, or reject": (fs, root) =>
    outcomes([
      () => fs.readFile(bad(undefined), () => {}),
      () => fs.readFile(root, bad(undefined)),
      () => fs.writeFile(`${root}/f`, bad(5), () => {}),
      () => fs.writeFileSync(`${root}/f`, bad(["a"])),
      () => fs.readFileSync(root, bad("klingon")),
      () => fs.openSync(root, "q"),
      () => fs.mkdirSync(`${root}/d`, bad({ recursive: 1 })),
      () => fs.statSync("a\0b"),
      () => fs.chmodSync(root, "rwx"),
      () => fs.utimesSync(root, bad(null), 0),
      () => fs.closeSync(-1),
      () => fs.existsSync(bad({})),
      () => fs.promises.stat(bad(1)).catch(({ code }) => `rejects with ${code}`),
      () => fs.readdirSync(root),
    ]),

  "paths may be buffers or URLs, and data has any encoding": (fs, root) => {
    fs.writeFileSync(pathToFileURL(`${root}/a b`), "c3a9", "hex");
    fs.appendFileSync(Buffer.from(`${root}/a b`), new Uint8Array([0, 65]).subarray(1));
    return [
      fs.readFileSync(`${root}/a b`),
      fs.readFileSync(`${root}/a b`, { encoding: "base64" }),
      fs.readdirSync(root, "buffer"),
    ];
  },

  "callbacks get Node's arguments": async (fs, root) => {
    const fd = fs.openSync(`${root}/f`, "w+");
    return outcomes([
      () => argumentsOf((done) => fs.write(fd, "hello", done)),
      () => argumentsOf((done) => fs.write(fd, Buffer.from("xyz"), 1, 2, 1, done)),
      () => argumentsOf((done) => fs.writev(fd, [Buffer.from("1"), Buffer.from("2")], done)),
      () => argumentsOf((done) => fs.read(fd, Buffer.alloc(4), 1, 3, 0, done)),
      () => argumentsOf((done) => fs.read(fd, { buffer: Buffer.alloc(2), position: 5 }, done)),
      () => argumentsOf((done) => fs.readv(fd, [Buffer.alloc(2), Buffer.alloc(9)], 0, done)),
      () => argumentsOf((done) => fs.fdatasync(fd, done)),
      () => argumentsOf((done) => fs.ftruncate(fd, 3, done)),
      () => argumentsOf((done) => fs.readFile(`${root}/f`, "utf8", done)),
      () => argumentsOf((done) => fs.mkdir(`${root}/a/b`, { recursive: true }, done)),
      () => argumentsOf((done) => fs.realpath.native(`${root}/a/b/..`, done)),
      () => argumentsOf((done) => fs.exists(`${root}/a`, done)),
      () => promisify(fs.exists)(`${root}/no`),
      () => promisify(fs.read)(fd, Buffer.alloc(2), 0, 2, 0),
      () => promisify(fs.write)(fd, "ab"),
      () => promisify(fs.writev)(fd, [Buffer.from("c")]),
      () => argumentsOf((done) => fs.close(fd, done)),
      () => treeOf(fs, root),
    ]);
  },

  "stats show types, sizes, modes and times": (fs, root) => {
    fs.writeFileSync(`${root}/f`, "abc", { mode: 0o600 });
    fs.symlinkSync("f", `${root}/l`);
    fs.utimesSync(`${root}/l`, 1.5, new Date(1_600_000_000_125));
    const [stats, big] = [fs.statSync(`${root}/l`), fs.statSync(`${root}/f`, { bigint: true })];
    fs.chmodSync(`${root}/f`, "751");
    return [
      [
        stats.mode,
        stats.size,
        stats.atimeMs,
        stats.mtime,
        stats.isFile(),
        stats instanceof fs.Stats,
      ],
      [String(big.mtimeNs), typeof big.ino, big.isFile(), big.isDirectory()],
      [fs.lstatSync(`${root}/l`).isSymbolicLink(), fs.statSync(`${root}/f`).mode],
      fs.statSync(`${root}/no`, { throwIfNoEntry: false }) === undefined,
    ];
  },

  "a file handle reads, writes and closes": async (fs, root) => {
    const file = await fs.promises.open(`${root}/f`, "w+");
    return outcomes(
      [
        () => file.write("hello\n"),
        () => file.writev([Buffer.from("a"), Buffer.from("b")]),
        () => file.appendFile("c"),
        () => fs.promises.writeFile(file, ["d", "e"]),
        () => file.read(Buffer.alloc(3), 0, 3, 1),
        () => file.readv([Buffer.alloc(2)], 0),
        () => file.readFile("utf8"),
        () => file.truncate(8),
        () => file.sync(),
        async () => (await file.stat()).size,
        () => Promise.all([file.write("last"), file.close(), file.close()]),
        () => file.fd,
        () => file.write("late"),
        () => file.close(),
        () => treeOf(fs, root),
      ],
      ["code", "message", "syscall"],
    );
  },

  "streams copy files, and report their events in order": async (fs, root) => {
    const events: string[] = [];
    const writer = fs.createWriteStream(`${root}/f`, { flush: true });
    for (const name of ["open", "ready", "finish", "close"])
      writer.on(name, () => events.push(name));
    await pipeline(Readable.from(["one\n", "two\n", "three\n"]), writer);
    const part = fs.createReadStream(`${root}/f`, { start: 2, end: 9, highWaterMark: 3 });
    await pipeline(part, fs.createWriteStream(`${root}/g`));
    await fs.promises.writeFile(`${root}/h`, fs.createReadStream(`${root}/g`));
    const [file, log] = [
      await fs.promises.open(`${root}/f`),
      await fs.promises.open(`${root}/i`, "a"),
    ];
    for await (const line of file.readLines()) events.push(line);
    await pipeline(Readable.from(["x"]), log.createWriteStream());
    await file.close();
    const [error] = await once(fs.createReadStream(`${root}/no`), "error");
    return [
      events,
      writer.bytesWritten,
      part instanceof fs.ReadStream,
      log.fd,
      error.code,
      treeOf(fs, root),
    ];
  },

  "the methods of a file handle have Node's names and lengths": async (fs, root) => {
    const file = await fs.promises.open(`${root}/f`, "w");
    await file.close();
    const methods = ["appendFile", "chmod", "readFile", "stat", "sync", "writev"] as const;
    const lengths = methods.map((name) => [file[name].name, file[name].length]);
    return [lengths, fs.promises.writeFile.length, Object.keys(Object.getPrototypeOf(file))];
  },

  "closing a file handle waits for its stream": async (fs, root) => {
    const file = await fs.promises.open(`${root}/f`, "w");
    const writer = file.createWriteStream();
    for (const text of ["a", "b", "c"]) writer.write(text);
    await file.close();
    return [file.fd, treeOf(fs, root)];
  },

  "a stream may be subclassed as graceful-fs does it": async (fs, root) => {
    fs.writeFileSync(`${root}/f`, "text");
    const stream = Object.create(fs.ReadStream.prototype);
    stream.open = () =>
      fs.open(stream.path, stream.flags, (_, fd) => stream.emit("open", (stream.fd = fd)));
    Reflect.apply(fs.ReadStream, stream, [`${root}/f`, "utf8"]);
    return stream.toArray();
  },

  "directories are listed, copied and removed": async (fs, root) => {
    fs.mkdirSync(`${root}/a/b`, { recursive: true });
    for (const name of ["a/z", "a/b/y", "a/skipped"]) fs.writeFileSync(`${root}/${name}`, name);
    fs.symlinkSync("z", `${root}/a/l`);
    const [from, to] = [`${root}/a`, `${root}/new/c`];
    const filter = async (path: string): Promise<boolean> => !path.endsWith("skipped");
    const listed = async (): Promise<string[]> => {
      const found: string[] = [];
      for await (const entry of await fs.promises.opendir(from))
        found.push(`${entry.parentPath} ${entry.name} ${entry.isDirectory()}`);
      return found.toSorted();
    };
    const dir = fs.opendirSync(`${from}/b`);
    return outcomes([
      listed,
      () => [dir.readSync()?.name, dir.readSync(), dir.closeSync()],
      () => dir.readSync(),
      () => fs.readdirSync(root, { recursive: true, encoding: "utf8" }).toSorted(),
      () => fs.readdirSync(from, { withFileTypes: true }).map((entry) => entry.isSymbolicLink()),
      () => fs.promises.cp(from, to),
      () => fs.promises.cp(from, to, { recursive: true, filter }),
      () => fs.promises.cp(from, `${from}/b/c`, { recursive: true }),
      () => fs.promises.cp(from, `${to}/z`, { recursive: true }),
      () => fs.promises.cp(`${from}/z`, `${to}/b`),
      () => fs.promises.cp(`${from}/z`, `${to}/z`, { force: false, errorOnExist: true }),
      () => fs.cpSync(`${from}/b/y`, `${to}/z`),
      () => fs.promises.rm(from, { recursive: true }),
      () => fs.rmSync(from, { force: true }),
      () => treeOf(fs, root),
      () => /\/t-\w{6}$/.test(fs.mkdtempSync(`${root}/t-`)),
    ]);
  },

  "an aborted signal stops a read or a write": (fs, root) => {
    const signal = AbortSignal.abort();
    return outcomes(
      [
        () => fs.promises.writeFile(`${root}/f`, "x", { signal }),
        () => promisify(fs.writeFile)(`${root}/f`, "x", { signal }),
        () => fs.promises.readFile(`${root}/f`, { signal }),
        () => fs.readdirSync(root),
      ],
      ["name", "code", "message"],
    );
  },

  "a callback keeps the caller's AsyncLocalStorage": async (fs, root) => {
    const storage = new AsyncLocalStorage<string>();
    const storeAfterWrite = (name: string): Promise<unknown> =>
      new Promise((resolve) => {
        storage.run(name, () =>
          fs.writeFile(`${root}/${name}`, "x", () => resolve(storage.getStore())),
        );
      });
    const stores = await Promise.all(["a", "b"].map(storeAfterWrite));
    storage.disable();
    return stores;
  },
};

describe.runIf(IS_LINUX)("the simulated node:fs agrees with the real one", () => {
  test.each(Object.entries(SCRIPTS))("%s", async (_, script) => {
    const { real, simulated } = await onBoth(script);
    expect(simulated).toEqual(real);
  });
});
