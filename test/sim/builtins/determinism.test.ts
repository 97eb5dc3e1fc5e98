/// <reference lib="esnext.temporal" />
import crypto, { randomUUID } from "node:crypto";
import hooks from "node:perf_hooks";
import realProcess from "node:process";
import { setTimeout as delay } from "node:timers/promises";
import util, { promisify } from "node:util";
import zlib from "node:zlib";
import { describe, expect, it, vi } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { faultFreeReport, inHost } from "../../support/worlds.ts";

const START = Date.UTC(2024, 0, 1);
const HOUR = 3_600_000;

describe("in a host, all clocks show virtual time", () => {
  const format = new Intl.DateTimeFormat("en-GB", { timeZone: "UTC", timeStyle: "medium" });
  it.each<[string, () => unknown, unknown]>([
    ["Date.now", () => Date.now(), START + 2_000],
    ["new Date", () => new Date().getTime(), START + 2_000],
    ["Date", () => Date.parse(Date()), START + 2_000],
    ["Temporal.Now.instant", () => Temporal.Now.instant().epochMilliseconds, START + 2_000],
    ["zonedDateTimeISO", () => Temporal.Now.zonedDateTimeISO().epochMilliseconds, START + 2_000],
    ["plainDateTimeISO", () => String(Temporal.Now.plainDateTimeISO("UTC")), "2024-01-01T00:00:02"],
    ["plainDateISO", () => String(Temporal.Now.plainDateISO("-01:00")), "2023-12-31"],
    ["plainTimeISO", () => String(Temporal.Now.plainTimeISO("+01:00")), "01:00:02"],
    [
      "a UUID of version 7",
      () => Number.parseInt(crypto.randomUUIDv7().replace("-", "").slice(0, 12), 16),
      START + 2_000,
    ],
    ["eventLoopUtilization", () => hooks.eventLoopUtilization().idle, 2_000],
    [
      "a new entry of a ZIP archive",
      () => zlib.ZipEntry.createSync("name", Buffer.alloc(0)).modified.getTime(),
      START + 2_000,
    ],
    ["performance.now", () => performance.now(), 2_000],
    ["performance.timeOrigin", () => performance.timeOrigin, START],
    ["performance.mark", () => performance.mark("m").startTime, 2_000],
    ["hrtime", () => realProcess.hrtime([0, 1]), [1, 999_999_999]],
    ["hrtime.bigint", () => realProcess.hrtime.bigint(), 2_000_000_000n],
    ["uptime", () => realProcess.uptime(), 2],
    ["format", () => format.format(), "00:00:02"],
    ["formatToParts", () => format.formatToParts().at(-1)?.value, "02"],
  ])("%s", async (_, read, expected) =>
    expect(await inHost(() => delay(2_000).then(read))).toEqual(expected),
  );

  it("but performance.now counts from the start of the process", async () => {
    let seen: number[] = [];
    const read = () => (seen = [performance.now(), performance.timeOrigin - START]);
    await simulate(
      world((w) => w.host("a", { start: 50 }, (host) => host.sleep(7).then(read))),
      { replay: "1" },
    );
    expect(seen).toEqual([7, 50]);
  });

  it("as does AbortSignal.timeout", async () => {
    const aborted = () =>
      new Promise((resolve) =>
        AbortSignal.timeout(HOUR).addEventListener("abort", () => resolve(performance.now())),
      );
    expect(await inHost(aborted)).toBe(HOUR);
  });
});

it("leaves clocks real for other code while a search runs", async () => {
  const seen: number[] = [];
  const ticking = world((w) => w.host("a", (host) => host.sleep(5)));
  const onRuns = () => seen.push(new Date().getTime(), Temporal.Now.instant().epochMilliseconds);
  await simulate(ticking, { runs: 2, onRuns });
  expect(Math.min(...seen)).toBeGreaterThan(START + HOUR);
});

it("lets a host clear a real timer", async () => {
  const timer = setTimeout(() => {}, HOUR);
  await inHost(() => clearTimeout(timer));
  expect(timer).toHaveProperty("_destroyed", true);
});

describe("the seed determines", () => {
  const { subtle } = crypto;
  it.each<[string, () => unknown]>([
    ["Math.random", () => Math.random()],
    ["randomBytes", () => crypto.randomBytes(9)],
    ["randomBytes with a callback", () => promisify(crypto.randomBytes)(9)],
    ["randomFillSync", () => crypto.randomFillSync(Buffer.alloc(9))],
    ["randomInt", () => crypto.randomInt(2 ** 40)],
    ["randomUUID by a named import", () => randomUUID()],
    ["randomUUIDv7", () => crypto.randomUUIDv7()],
    ["the global randomUUID", () => globalThis.crypto.randomUUID()],
    ["getRandomValues", () => crypto.getRandomValues(new BigUint64Array(2))],
    ["generateKeySync", () => crypto.generateKeySync("aes", { length: 128 }).export()],
    [
      "subtle.generateKey",
      async () =>
        subtle.exportKey(
          "jwk",
          await subtle.generateKey({ name: "HMAC", hash: "SHA-256" }, true, ["sign"]),
        ),
    ],
  ])("%s", async (_, draw) => {
    const drawn: unknown[] = [];
    const drawing = world((w) => w.host("a", async () => drawn.push(await draw())));
    // A replay runs the seed 1 twice, and then its own twice.
    expect((await simulate(drawing, { replay: "2" })).problem).toBeNull();
    expect(drawn).toHaveLength(4);
    expect(drawn[3]).toEqual(drawn[2]);
    expect(drawn[2]).not.toEqual(drawn[0]);
  });
});

it("draws valid UUIDs, and every integer of a range", async () => {
  const draw = () => [
    randomUUID(),
    new Set(Array.from({ length: 99 }, () => crypto.randomInt(-1, 2))),
  ];
  expect(await inHost(draw)).toEqual([
    expect.stringMatching(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/),
    new Set([-1, 0, 1]),
  ]);
});

describe("what cannot be seeded or scheduled is refused with its place", () => {
  const { privateKey } = crypto.generateKeyPairSync("ec", { namedCurve: "P-256" });
  const curve = { name: "ECDSA", namedCurve: "P-256" };
  it.each<[string, () => unknown]>([
    ["crypto.generateKeyPairSync draws", () => crypto.generateKeyPairSync("ed25519")],
    ["generateKeys of ECDH draws", () => crypto.createECDH("prime256v1").generateKeys()],
    ["type ec draws", () => crypto.sign("sha256", Buffer.alloc(1), privateKey, () => {})],
    ["key of type ec", () => crypto.createSign("sha256").sign({ key: privateKey })],
    ["generateKey with ECDSA", () => crypto.subtle.generateKey(curve, true, ["sign"])],
    ["util.debounce is not", () => Reflect.get(util, "debounce")(() => {}, 5)],
    ["util.throttle is not", () => Reflect.get(util, "throttle")(() => {}, 1, 5)],
    ["timerify is not", () => hooks.timerify(() => {})],
    [
      "a histogram with a chunkDuration",
      () => Reflect.get(hooks, "createSlidingWindowHistogram")({ chunks: 2, chunkDuration: 5 }),
    ],
    ["Atomics.wait waits", () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5)],
  ])("%s", async (message, main) =>
    expect((await faultFreeReport(main)).problem).toMatchObject({
      message: expect.stringContaining(message),
      source: expect.stringContaining("determinism.test.ts"),
    }),
  );
});

it("shows in the trace what a host prints, and prints nothing", async () => {
  const printed = [vi.spyOn(console, "log"), vi.spyOn(realProcess.stdout, "write")];
  const { counterexample } = await faultFreeReport(() => {
    console.log("%d items", 3);
    realProcess.stdout.write("written\n");
    realProcess.emitWarning("careful");
    throw new Error("the end");
  });
  const calls = printed.flatMap((spy) => [...spy.mock.calls]);
  for (const spy of printed) spy.mockRestore();
  expect(calls).toEqual([]);
  expect(JSON.stringify(counterexample)).toMatch(/3 items.*written.*Warning: careful/);
});

it("a stack trace is the same in runs with and without an audit", async () => {
  const stacks = new Set<string | undefined>();
  const subject = world((w) =>
    w.host("a", async (host) => {
      await host.sleep(1);
      stacks.add(new Error("sent").stack);
    }),
  );
  await simulate(subject, { runs: 30 });
  expect([...stacks]).toEqual([expect.stringMatching(/^Error: sent\n.*determinism\.test\.ts/)]);
  expect([...stacks][0]).not.toContain("node:internal");
});
