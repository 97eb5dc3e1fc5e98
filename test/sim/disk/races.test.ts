import { describe, expect, test } from "vitest";
import { conclusionOf } from "../../../checks/results/conclusion.ts";
import { type Host, simulate, world, type WorldOptions } from "../../../checks/sim.ts";
import type { Fs } from "./both.ts";
import { fsOf } from "./worlds.ts";

type Work = (fs: Fs, name: string, host: Host) => unknown;

/** The kinds of caveat that keep two hosts with one disk from passing. */
const refusedKinds = async (a: Work, b = a, options: WorldOptions = {}): Promise<string[]> => {
  const sharing = world((w) => {
    const disk = w.disk({
      "/count": "0",
      "/jobs/": {},
      "/spool/1": "",
      "/to-a": "0",
      "/to-b": "0",
    });
    let finished = 0;
    for (const [name, work] of Object.entries({ a, b }))
      w.host(name, { disk }, async (host) => {
        const fs = await fsOf(host);
        await host.sleep(10);
        await work(fs, name, host);
        finished++;
      });
    w.eventually("both finish", () => finished === 2);
  });
  const { verdict, refused = [] } = await simulate(sharing, { runs: 40, ...options });
  expect(conclusionOf(verdict)).toBe("passed");
  return refused.map(({ kind }) => kind);
};

const succeeds = (attempt: () => unknown): boolean => {
  try {
    attempt();
    return true;
  } catch {
    return false;
  }
};

const replace = (fs: Fs, name: string, text: string): void => {
  fs.writeFileSync(`/${name}.tmp`, text);
  fs.renameSync(`/${name}.tmp`, "/count");
};

const increment: Work = (fs, name) =>
  replace(fs, name, `${Number(fs.readFileSync("/count", "utf8")) + 1}`);

/** Writes the other host's file, if the host's own has the given contents. */
const answer =
  (expected: string): Work =>
  (fs, name) => {
    if (fs.readFileSync(`/to-${name}`, "utf8") !== expected) return;
    fs.writeFileSync(`/${name}.tmp`, "1");
    fs.renameSync(`/${name}.tmp`, name === "a" ? "/to-b" : "/to-a");
  };

const append =
  (...parts: string[]): Work =>
  (fs) => {
    for (const part of parts) fs.appendFileSync("/count", part);
  };

const readSpool: Work = (fs) =>
  fs.readdirSync("/spool").map((job) => fs.readFileSync(`/spool/${job}`));

const lock = async (fs: Fs, host: Host): Promise<void> => {
  while (!succeeds(() => fs.writeFileSync("/lock", host.name, { flag: "wx" }))) await host.sleep(5);
};

describe("synchronous calls on a shared disk leave the verdict open", () => {
  test.each<[string, Work, Work?]>([
    ["a test and then a write", (fs) => fs.existsSync("/lock") || fs.writeFileSync("/lock", "")],
    ["a test and then mkdir", (fs) => fs.existsSync("/lock") || fs.mkdirSync("/lock")],
    ["an increment", increment],
    ["an increment beside a blind write", increment, (fs, name) => replace(fs, name, "0")],
    [
      "an increment beside an asynchronous write",
      increment,
      (fs) => fs.promises.writeFile("/count", "0"),
    ],
    [
      "an increment under two names of the file",
      increment,
      (fs) => (fs.symlinkSync("/count", "/link"), fs.appendFileSync("./link", "0")),
    ],
    [
      "an increment through a descriptor",
      (fs) => {
        const fd = fs.openSync("/count", "r+");
        fs.writeSync(fd, `${Number(fs.readFileSync(fd, "utf8")) + 1}`, 0);
      },
    ],
    [
      "the theft of a lock",
      (fs) => succeeds(() => fs.mkdirSync("/lock")) || fs.rmdirSync("/lock"),
      (fs) =>
        fs.promises
          .mkdir("/lock")
          .then(
            () => fs.promises.rmdir("/lock"),
            () => {},
          )
          .catch(() => {}),
    ],
    [
      "a test for the other's flag",
      (fs, name) => fs.existsSync(name === "a" ? "/b" : "/a") || fs.writeFileSync(`/${name}`, ""),
    ],
    [
      "a test for an empty directory",
      (fs, name) => fs.readdirSync("/jobs").length > 0 || fs.writeFileSync(`/jobs/${name}`, ""),
    ],
    [
      "a lock that no host can find taken, and whose failure is ignored",
      (fs, name, host) => {
        succeeds(() => fs.mkdirSync("/lock"));
        increment(fs, name, host);
        fs.rmdirSync("/lock");
      },
    ],
  ])("after %s", async (_, a, b) => expect(await refusedKinds(a, b)).toContain("disk-race"));

  test.each<[string, Work, Work?]>([
    ["a listing and then a read, beside a removal", readSpool, (fs) => fs.unlinkSync("/spool/1")],
    [
      "a removal and then a rename, beside a test",
      (fs, name) => (fs.unlinkSync("/count"), replace(fs, name, "1")),
      (fs) => fs.existsSync("/count"),
    ],
    ["a read of the file that the other writes", answer("0")],
    ["a line in two appends", append("text", "\n")],
    ["a temporary file that both use", (fs) => replace(fs, "both", "1\n")],
    [
      "two replacements, beside a reader of both",
      (fs, name) => (replace(fs, name, "1"), fs.renameSync("/spool/1", "/to-a")),
      (fs) => [fs.readFileSync("/count"), fs.readFileSync("/to-a")],
    ],
  ])("after %s, whichever host runs first", async (_, a, b) => {
    expect(await refusedKinds(a, b)).toContain("disk-race");
    if (b !== undefined) expect(await refusedKinds(b, a)).toContain("disk-race");
  });

  test.each<[string, Work]>([
    ["a write", (fs) => fs.writeFileSync("/count", "1")],
    ["a copy", (fs) => fs.copyFileSync("/to-a", "/count")],
  ])("if a reader could find a file that %s overwrites", async (_, overwrite) => {
    const read: Work = (fs) => fs.readFileSync("/count");
    expect(await refusedKinds(read, overwrite)).toEqual(["half-written-file"]);
    expect(await refusedKinds(overwrite, read)).toEqual(["half-written-file"]);
  });

  test("if a slow write could land after that of another host", async () => {
    const write: Work = (fs, name) => replace(fs, name, name);
    expect(await refusedKinds(write, write, { faults: { slowDisk: 1 } })).toEqual([
      "overtaken-write",
    ]);
  });
});

describe("synchronous calls on a shared disk pass", () => {
  test.each<[string, Work, Work?]>([
    ["an exclusive create", (fs) => succeeds(() => fs.writeFileSync("/lock", "", { flag: "wx" }))],
    [
      "a recursive mkdir after a test",
      (fs) => fs.existsSync("/d") || fs.mkdirSync("/d", { recursive: true }),
    ],
    ["a forced removal", (fs) => fs.rmSync("/count", { force: true })],
    ["appends", (fs, name) => fs.appendFileSync("/log", name)],
    [
      "files of their own",
      (fs, name) => fs.existsSync(`/${name}`) || fs.writeFileSync(`/${name}`, ""),
    ],
    ["one writer and a reader", increment, (fs) => fs.readFileSync("/count")],
    [
      "an increment under a lock",
      async (fs, name, host) => {
        await lock(fs, host);
        await host.sleep(1);
        increment(fs, name, host);
        if (fs.readFileSync("/lock", "utf8") === name) fs.unlinkSync("/lock");
      },
    ],
    [
      "a producer and a consumer",
      (fs) => (fs.writeFileSync("/job", ""), fs.renameSync("/job", "/jobs/1")),
      (fs) => fs.readdirSync("/jobs").map((job) => fs.unlinkSync(`/jobs/${job}`)),
    ],
    ["appends of whole lines", append("one\n", "two\n")],
    [
      "a file that says when another is written",
      (fs) => (fs.writeFileSync("/count", "1"), fs.mkdirSync("/ready")),
      (fs) => fs.existsSync("/ready") && fs.readFileSync("/count"),
    ],
    ["hosts that take turns", answer("0"), answer("1")],
    [
      "a listing and then a read, beside a rename",
      readSpool,
      (fs) => fs.renameSync("/count", "/spool/1"),
    ],
    [
      "a test and then a read, beside two replacements",
      (fs) => fs.existsSync("/count") && fs.readFileSync("/count"),
      (fs, name) => (replace(fs, name, "1"), replace(fs, name, "2")),
    ],
    [
      "a line in two appends under a lock",
      async (fs, name, host) => {
        await lock(fs, host);
        append("text", "\n")(fs, name, host);
        fs.unlinkSync("/lock");
      },
    ],
  ])("with %s", async (_, a, b) => expect(await refusedKinds(a, b)).toEqual([]));
});

test("an asynchronous call may take effect within the step that has started it", async () => {
  const overlapping = world((w) => {
    let isLocked = true;
    w.host("a", async (host) => {
      const fs = await fsOf(host);
      fs.writeFileSync("/lock", "");
      const removal = fs.promises.unlink("/lock");
      isLocked = fs.existsSync("/lock");
      await removal;
    });
    w.always("the lock is still there", () => isLocked);
  });
  expect((await simulate(overlapping, { deviations: 1 })).property).toBe("the lock is still there");
});
