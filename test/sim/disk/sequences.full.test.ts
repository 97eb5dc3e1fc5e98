import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../../support/tiers.ts";
import { type Fs, IS_LINUX, onBoth, outcomes, treeOf } from "./both.ts";

/** Few names, so that calls meet. No path or link climbs, so all calls stay in their folder. */
const path = fc
  .tuple(
    fc.constantFrom("a", "a", "b", "b", "c", "a/a", "a/b", "b/a", "a/a/a", "./a", "a//b"),
    fc.constantFrom("", "", "", "", "", "", "", "/", "/."),
  )
  .map((parts) => parts.join(""));

const FLAGS = ["r", "r+", "w", "wx", "w+", "a", "ax", "a+"];

const step = fc.record({
  path,
  other: path,
  text: fc.constantFrom("", "x", "hello"),
  flag: fc.constantFrom(...FLAGS),
  position: fc.option(fc.nat(8), { freq: 2 }),
  file: fc.nat(),
});

type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

interface Context extends Omit<Step, "file"> {
  readonly fs: Fs;
  readonly target: string;
  readonly fd: number;
  readonly open: number[];
}

const CALLS: Readonly<Record<string, (context: Context) => unknown>> = {
  mkdir: ({ fs, path }) => fs.mkdirSync(path),
  mkdirs: ({ fs, path }) =>
    fs.promises.mkdir(path, { recursive: true }).then(Boolean, () => "fails"),
  rmdir: ({ fs, path }) => fs.promises.rmdir(path),
  unlink: ({ fs, path }) => fs.unlinkSync(path),
  // With a trailing slash, two errors may apply, and kernels differ in which they report.
  rename: ({ fs, path, other }) =>
    fs.promises.rename(path, other).catch((error: NodeJS.ErrnoException) => {
      const isAmbiguous = ["ENOTDIR", "ENOTEMPTY", "EINVAL"].includes(error.code!);
      if (isAmbiguous && [path, other].some((operand) => operand.endsWith("/"))) return "fails";
      throw error;
    }),
  link: ({ fs, path, other }) => fs.linkSync(path, other),
  symlink: ({ fs, path, target }) => fs.symlinkSync(target, path),
  readlink: ({ fs, path }) => fs.readlinkSync(path),
  realpath: ({ fs, path }) => fs.promises.realpath(path),
  readdir: ({ fs, path }) => fs.readdirSync(path),
  stat: ({ fs, path }) => fs.statSync(path).isFile(),
  lstat: ({ fs, path }) => fs.lstatSync(path).mode >> 12,
  readFile: ({ fs, path }) => fs.promises.readFile(path, "latin1"),
  writeFile: ({ fs, path, text }) => fs.promises.writeFile(path, text),
  appendFile: ({ fs, path, text }) => fs.appendFileSync(path, text),
  copyFile: ({ fs, path, other }) => fs.promises.copyFile(path, other).catch(() => "fails"),
  truncate: ({ fs, path, position }) => fs.promises.truncate(path, position ?? 0),
  open: ({ fs, path, flag, open }) => open.push(fs.openSync(path, flag)),
  write: ({ fs, fd, text, position }) => fs.writeSync(fd, `${text}!`, position),
  read: ({ fs, fd, position }) => {
    const buffer = Buffer.alloc(3);
    return [fs.readSync(fd, buffer, 0, 3, position), buffer];
  },
  ftruncate: ({ fs, fd, position }) => fs.ftruncateSync(fd, position ?? 0),
  fstat: ({ fs, fd }) =>
    [fs.fstatSync(fd)].map((stats) => stats.isFile() && [stats.size, stats.nlink]),
  fsync: ({ fs, fd }) => fs.fsyncSync(fd),
};

const name = fc.constantFrom(...Object.keys(CALLS), "mkdir", "mkdir", "open", "rename", "rename");

test.runIf(IS_LINUX)("random calls have the same results as on the real disk", async () => {
  const sequence = fc.array(fc.tuple(name, step), { maxLength: 40, size: "max" });
  const agree = fc.property(sequence, async (steps) => {
    const { real, simulated } = await onBoth(async (fs, root) => {
      const open = [fs.openSync(`${root}/c`, "w+")];
      const attempts = steps.map(([name, { file, ...step }]) => () => {
        const paths = { path: `${root}/${step.path}`, other: `${root}/${step.other}` };
        const fd = open[file % open.length]!;
        return CALLS[name]!({ ...step, ...paths, target: step.other, fs, fd, open });
      });
      const results = await outcomes(attempts);
      for (const fd of open) fs.closeSync(fd);
      return [results, treeOf(fs, root)];
    });
    expect(simulated).toEqual(real);
  });
  await fc.assert(agree, { numRuns: runs({ usual: 120, nightly: 2_000 }), seed: 1 });
});
