import { describe, expect, test } from "vitest";
import { type DiskContents, simulate, world } from "../../../checks/sim.ts";
import { faultFreeReport, inHost } from "../../support/worlds.ts";
import { type Fs, outcomes } from "./both.ts";
import { fsOf, recover, START } from "./worlds.ts";

describe("w.disk", () => {
  test("holds its contents, for hosts and for properties", async () => {
    const seen: unknown[] = [];
    const reading = world((w) => {
      const disk = w.disk({ "/d/f": "é", "/d/b": new Uint8Array([1]), "/f.lock/": { mtime: 0 } });
      w.host("a", { disk }, async (host) => {
        const fs = await fsOf(host);
        seen.push(
          [
            fs.statSync("/f.lock").mtimeMs,
            fs.statSync("d/f").mtimeMs,
            fs.readFileSync("d/f", "utf8"),
          ],
          [disk.read("/d/f"), disk.read("/d"), disk.read("/no"), [...disk.bytes("/d/b")!]],
          [disk.list("/"), disk.list("/d/f"), disk.exists("/f.lock"), disk.exists("/d/f/x")],
        );
      });
    });
    await simulate(reading, { replay: "1" });
    expect(seen.slice(0, 3)).toEqual([
      [0, START, "é"],
      ["é", null, null, [1]],
      [["d", "f.lock", "home", "tmp"], [], true, false],
    ]);
  });

  test.each<[unknown, string]>([
    [["/f"], `expected contents such as { "/f": "text" }, actual [ '/f' ]`],
    [{ f: "" }, '"f" must be an absolute path'],
    [{ "/a/../f": "" }, '"/a/../f" must be an absolute path'],
    [{ "/f": 1 }, '"/f" must be text, bytes or { data, mtime }, not 1'],
    [{ "/d": { f: "" } }, '"/d" has an unknown field "f"'],
    [{ "/f": { data: {} } }, '"/f" must have text or bytes as its data'],
    [{ "/f": { mtime: "now" } }, '"/f" must have a Date or ms since 1970 as its mtime'],
    [{ "/d/": "x" }, '"/d/" ends in a slash'],
    [{ "/f": "", "/f/g": "" }, '"/f/g" makes /f both a file and a directory'],
  ])("refuses %j", async (contents, message) => {
    const { problem } = await simulate(world((w) => w.disk(contents as DiskContents)));
    expect(problem?.message).toContain(`w.disk: ${message}`);
  });
});

describe("a host", () => {
  test("has a disk of its own, with times from its clock and repeatable names", async () => {
    const look = (): Promise<unknown[]> =>
      inHost(async (host) => {
        const fs = await fsOf(host);
        await host.sleep(500);
        const folder = await fs.promises.mkdtemp("/tmp/x");
        const { mtimeMs, ino } = fs.statSync(folder);
        return [mtimeMs - START, folder, ino, fs.openSync(folder, "r")];
      });
    const first = await look();
    expect(first[0]).toBe(501);
    expect(await look()).toEqual(first);
  });

  test("loses its descriptors and its pending calls when it crashes", async () => {
    const seen: unknown[] = [];
    const crashing = world((w) => {
      let fd = 0;
      w.host("a", async (host) => {
        const fs = await fsOf(host);
        if (host.life === 0) return fs.write((fd = fs.openSync("/f", "w")), "x", () => {});
        seen.push(
          await outcomes([() => fs.writeSync(fd, "y"), () => fs.readFileSync("/f", "utf8")]),
        );
      });
    });
    await simulate(crashing, { faults: { crash: 1 }, replay: "1; after a #2=crash 5" });
    expect(seen[0]).toEqual([["EBADF"], ""]);
  });

  test("changes nothing in the catch blocks of a step in which it crashed", async () => {
    const work = (fs: Fs): void => {
      try {
        fs.mkdirSync("/d/a");
        fs.mkdirSync("/d/b");
      } catch {
        fs.mkdirSync("/d/caught");
      }
    };
    const { all } = await recover(
      { contents: { "/d/": {} }, work, observe: (disk) => disk.list("/d").join("") },
      { faults: { crash: 1 }, deviations: 1 },
    );
    expect(all).toEqual(["", "a", "ab"]);
  });

  test("is not blamed for what it does after it has caught its crash", async () => {
    const catching = world((w) => {
      let isAcked = false;
      const disk = w.disk();
      w.host("a", { disk }, async (host) => {
        const fs = await fsOf(host);
        try {
          fs.mkdirSync("/d");
        } catch {}
        isAcked = true;
      });
      w.always("created", () => !isAcked || disk.exists("/d"));
    });
    const { problem } = await simulate(catching, { faults: { crash: 1 } });
    expect(problem?.message).toContain('a violates "created" only after its crash');
  });

  test.each<[string, (fs: Fs) => unknown]>([
    ["the device /dev/urandom is not simulated", (fs) => fs.promises.open("/dev/urandom")],
    ["the standard stream 0 is not simulated as a file", (fs) => fs.readFileSync(0)],
    [
      "files of more than 256 MB are not simulated",
      (fs) => fs.ftruncateSync(fs.openSync("/f", "w"), 2 ** 40),
    ],
  ])("is told that %s", async (message, use) => {
    const { problem } = await faultFreeReport(async (host) => use(await fsOf(host)));
    expect(problem?.message.split(": ")[0]).toBe(message);
  });
});

describe("hosts that share a disk", () => {
  const locking = (lock: (fs: Fs) => unknown) =>
    world((w) => {
      const disk = w.disk();
      let holders = 0;
      for (const name of ["a", "b"])
        w.host(name, { disk }, async (host) => {
          const attempt = fsOf(host).then(lock);
          if ((await attempt.catch(() => "is held")) === undefined) holders++;
        });
      w.always("one holder", () => holders <= 1);
      w.sometimes("is taken", () => holders === 1);
    });

  test("race between a check and a write, but not in an exclusive create", async () => {
    const checking = locking(({ promises }) =>
      promises.access("/lock").then(
        () => "is held",
        () => promises.writeFile("/lock", ""),
      ),
    );
    const creating = locking(({ promises }) => promises.writeFile("/lock", "", { flag: "wx" }));
    expect((await simulate(checking, { deviations: 1 })).property).toBe("one holder");
    const { verdict, assumptions } = await simulate(creating, { deviations: 1 });
    expect({ verdict, assumptions }).toEqual({ verdict: "holds-within-bounds", assumptions: [] });
  });
});

test("a trace names each call by its path, with its result", async () => {
  const { counterexample } = await faultFreeReport(async (host) => {
    const fs = await fsOf(host);
    await fs.promises.writeFile("/f", "x");
    fs.renameSync("/f", "/g");
    await fs.promises.mkdir("/g");
  });
  expect(counterexample?.steps.map(({ text }) => text)).toEqual([
    "a starts",
    "a: open /f (w)",
    'a: write /f "x"',
    "a: close /f",
    "a: mkdir /g: EEXIST",
  ]);
  expect(counterexample?.steps[3]).toMatchObject({ notes: ["rename /f to /g"] });
});

describe("a faulty disk", () => {
  /** What one script returns or throws, in all runs with one fault and any outcome of it. */
  const resultsOf = async (fault: string, script: (fs: Fs) => unknown): Promise<string[]> => {
    const results = new Set<string>();
    const faulty = world((w) => {
      const disk = w.disk({ "/f": "" });
      w.host("a", { disk }, async (host) => {
        const [result] = await outcomes([async () => script(await fsOf(host))], ["message"]);
        results.add(`${String(result)} [${disk.read("/f")}]`);
      });
    });
    await simulate(faulty, { faults: { [fault]: 1 }, outages: [1000], deviations: 2 });
    return [...results].toSorted();
  };

  test("is full only for calls that need space, and may take a part of a write", async () => {
    expect(await resultsOf("diskError", (fs) => fs.writeFileSync("/f", "data"))).toEqual([
      "EIO: i/o error, open '/f' []",
      "EIO: i/o error, write []",
      "ENOSPC: no space left on device, write []",
      "ENOSPC: no space left on device, write [da]",
      "nothing [data]",
    ]);
  });

  test("may stall a call for as long as an outage", async () => {
    const isSlow = async (fs: Fs): Promise<boolean> => {
      await fs.promises.stat("/f");
      return Date.now() - START >= 1000;
    };
    expect(await resultsOf("slowDisk", isSlow)).toEqual(["false []", "true []"]);
  });
});
