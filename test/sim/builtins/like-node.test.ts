import { AsyncLocalStorage } from "node:async_hooks";
import crypto from "node:crypto";
import { once } from "node:events";
import { Readable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import * as timers from "node:timers";
import { scheduler, setImmediate as immediate, setInterval as every } from "node:timers/promises";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { MessageChannel, receiveMessageOnPort } from "node:worker_threads";
import zlib from "node:zlib";
import { describe, expect, it } from "vitest";
import { inHost } from "../../support/worlds.ts";

type Scripts = Record<string, () => unknown>;

const compare = (scripts: Scripts): void =>
  it.each(Object.entries(scripts))("%s", async (_, script) =>
    expect(await inHost(script)).toEqual(await script()),
  );

/** How each call fails, and whether it throws or rejects. */
const failures = (...calls: (() => unknown)[]): Promise<unknown[]> => {
  const shown = ({ name, code }: NodeJS.ErrnoException) => `${name} ${code}`;
  return Promise.all(
    calls.map(async (call) => {
      try {
        return Promise.resolve(call()).then(() => "succeeds", shown);
      } catch (error) {
        return `throws ${shown(error as Error)}`;
      }
    }),
  );
};

const BAD = "bad" as never;

describe("timers agree with Node on", () =>
  compare({
    "arguments and the receiver": () =>
      new Promise((resolve) => {
        const timer = timers.setTimeout(
          function (this: unknown, ...args) {
            resolve([this === timer, args]);
          },
          1,
          "x",
          2,
        );
      }),
    "every way to clear": async () => {
      const fired: string[] = [];
      const start = (name: string) => setTimeout(() => fired.push(name), 1);
      clearTimeout(start("object"));
      clearTimeout(Number(start("number")));
      clearInterval(String(Number(start("string"))));
      start("close").close().refresh();
      start("dispose")[Symbol.dispose]();
      clearImmediate(setImmediate(() => fired.push("immediate")));
      clearTimeout(setImmediate(() => fired.push("not a timeout")) as never);
      clearTimeout(undefined);
      await immediate();
      await delay(5);
      return fired;
    },
    "a refresh after firing": async () => {
      let count = 0;
      const timer = setTimeout(() => count++, 1);
      await delay(3);
      const wasDestroyed: unknown = Reflect.get(timer, "_destroyed");
      timer.refresh();
      await delay(3);
      return [count, wasDestroyed];
    },
    references: async () => {
      const [timer, soon] = [setTimeout(() => {}, 1), setImmediate(() => {})];
      const before = [timer.hasRef(), timer.unref().hasRef(), timer.ref().hasRef(), soon.hasRef()];
      await Promise.all([delay(3), immediate()]);
      return [before, timer.hasRef(), soon.hasRef()];
    },
    "an interval that clears itself": () =>
      new Promise((resolve) => {
        let count = 0;
        const interval = setInterval(() => {
          if (++count < 3) return;
          clearInterval(interval);
          setTimeout(() => resolve(count), 5);
        }, 1);
      }),
    promises: async () => [
      await promisify(setTimeout)(1, "timeout"),
      await promisify(setImmediate)("immediate"),
      await immediate("value"),
      await scheduler.wait(1),
      await scheduler.yield(),
    ],
    "aborted promises": async () => {
      const controller = new AbortController();
      const { signal } = controller;
      const waits = [delay(9_000, 1, { signal }), immediate(1, { signal })];
      controller.abort("why");
      waits.push(delay(1, 1, { signal }));
      return Promise.all(
        waits.map((wait) => wait.catch((e) => [e.name, e.code, e.message, e.cause])),
      );
    },
    "an interval as an iterator": async () => {
      const controller = new AbortController();
      const seen: unknown[] = [];
      try {
        for await (const value of every(1, "x", { signal: controller.signal }))
          if (seen.push(value) === 3) controller.abort();
      } catch (error) {
        return [seen, (error as Error).name];
      }
      return seen;
    },
    "AbortSignal.timeout": async () => {
      const signal = AbortSignal.timeout(1);
      const before = signal.aborted;
      await delay(5);
      return [before, signal.reason.name, signal.reason.message];
    },
    "invalid arguments": () =>
      failures(
        () => setTimeout(null as unknown as () => void),
        () => setInterval(null as unknown as () => void),
        () => setImmediate(null as unknown as () => void),
        () => delay(1, 1, BAD),
        () => delay(1, 1, { signal: BAD }),
        () => immediate(1, { ref: BAD }),
        () => every(1, 1, BAD).next(),
        () => AbortSignal.timeout(-1),
        () => AbortSignal.timeout(BAD),
      ),
  }));

describe("clocks agree with Node on", () =>
  compare({
    "dates that are given": () => {
      class Day extends Date {}
      const date = new Date(2020, 1, 2);
      return [date, date.constructor === Date, new Day(5) instanceof Day, typeof Date(), Date.name];
    },
    "marks and measures": async () => {
      performance.mark("from", { startTime: 2, detail: { x: 1 } });
      performance.mark("to", { startTime: 7 });
      const entries = [
        performance.measure("m", "from", "to"),
        performance.measure("m", { start: "from", duration: 1 }),
        performance.measure("m", { end: 9, duration: 1 }),
        ...performance.getEntriesByName("from"),
      ].map((entry) => entry.toJSON());
      performance.clearMarks();
      performance.clearMeasures("m");
      const left = performance.getEntriesByType("measure");
      return [entries, left, await failures(() => performance.measure("m", "from"))];
    },
  }));

const ED25519 = crypto.generateKeyPairSync("ed25519");
const DATA = Buffer.from("data");

describe("crypto agrees with Node on", () =>
  compare({
    "derived keys": () =>
      Promise.all([
        promisify(crypto.pbkdf2)("password", "salt", 2, 8, "sha256"),
        promisify<string, string, number, object, Buffer>(crypto.scrypt)("p", "s", 8, { N: 2 }),
        promisify(crypto.hkdf)("sha256", "key", "salt", "info", 8).then((key) => Buffer.from(key)),
      ]),
    signatures: async () => {
      const signature = await promisify(crypto.sign)(null, DATA, ED25519.privateKey);
      return [signature, await promisify(crypto.verify)(null, DATA, ED25519.publicKey, signature)];
    },
    "the part of a buffer that is filled": async () => {
      const words = crypto.randomFillSync(new Uint32Array(4), 1, 2);
      const more = await promisify<Uint32Array, number, Uint32Array>(crypto.randomFill)(
        new Uint32Array(3),
        2,
      );
      return [...words, ...more].map(Boolean);
    },
    subtle: async () => {
      const { subtle } = crypto;
      const algorithm = { name: "AES-GCM", iv: new Uint8Array(12), length: 256 };
      const key = await subtle.generateKey(algorithm, false, ["encrypt", "decrypt"]);
      const plain = await subtle.decrypt(
        algorithm,
        key,
        await subtle.encrypt(algorithm, key, DATA),
      );
      const hmac = await subtle.importKey("raw", DATA, { name: "HMAC", hash: "SHA-1" }, true, [
        "sign",
      ]);
      const bytes = [
        plain,
        await subtle.digest("SHA-256", DATA),
        await subtle.sign("HMAC", hmac, DATA),
      ];
      return [bytes.map((chunk) => Buffer.from(chunk)), key.algorithm, key.extractable];
    },
    "invalid arguments": () =>
      failures(
        () => crypto.randomBytes(-1),
        () => crypto.randomBytes(1, BAD),
        () => crypto.randomInt(3, 3),
        () => crypto.randomFillSync(Buffer.alloc(1), 2),
        () => crypto.getRandomValues(new Float32Array(1) as never),
        () => crypto.pbkdf2("p", "s", 1, 8, "unknown", () => {}),
        () => crypto.pbkdf2("p", "s", 1, 8, "sha1", BAD),
        () => crypto.subtle.digest("unknown", DATA),
        () => crypto.subtle.digest("SHA-1", BAD),
      ),
  }));

const LONG = Array.from({ length: 20_000 }, (_, index) => index).join();
/** A module that exports `f`, which returns 7. */
const WASM = Buffer.from(
  "0061736d010000000105016000017f03020100070501016600000a0601040041070b",
  "hex",
);

describe("results from other threads agree with Node on", () =>
  compare({
    "zlib's functions": async () => [
      String(await promisify(zlib.gunzip)(await promisify(zlib.gzip)(LONG))) === LONG,
      await promisify(zlib.brotliCompress)("text"),
      zlib.gzipSync("text"),
      await failures(() => promisify(zlib.gunzip)("not gzip")),
    ],
    "zlib's streams": async () => {
      const packed = await buffer(Readable.from([LONG, LONG]).pipe(zlib.createDeflate()));
      return (await text(zlib.createInflate().end(packed))) === LONG + LONG;
    },
    "a zlib stream that is destroyed in a write": async () => {
      const gzip = zlib.createGzip();
      gzip.write(LONG);
      return once(gzip.destroy(), "close");
    },
    CompressionStream: () => {
      const packed = new Blob(["text"]).stream().pipeThrough(new CompressionStream("gzip"));
      return new Response(packed.pipeThrough(new DecompressionStream("gzip"))).text();
    },
    "blobs and bodies": async () => {
      const form = new FormData();
      form.set("file", new Blob(["contents"]));
      const file = (await new Response(form).formData()).get("file") as Blob;
      return [await file.slice(1).text(), await Response.json({ x: 1 }).clone().json()];
    },
    MessageChannel: async () => {
      const { port1, port2 } = new MessageChannel();
      const sent = { n: 1 };
      for (; sent.n <= 3; sent.n++) port1.postMessage(sent);
      const seen: unknown[] = [receiveMessageOnPort(port2)];
      port2.on("message", (value) => seen.push(value));
      port1.close();
      await once(port2, "close");
      return seen;
    },
    WebAssembly: async () => {
      const wasm = Reflect.get(globalThis, "WebAssembly");
      const { instance } = await wasm.instantiate(WASM);
      const other = await wasm.instantiate(await wasm.compile(WASM));
      return [instance.exports.f(), other.exports.f(), await failures(() => wasm.compile(DATA))];
    },
    "Atomics.wait that does not block": () => {
      const cell = new Int32Array(new SharedArrayBuffer(4));
      return [Atomics.wait(cell, 0, 1), Atomics.wait(cell, 0, 0, 0)];
    },
    AsyncLocalStorage: async () => {
      const storage = new AsyncLocalStorage<string>();
      const seen = await new Promise((resolve) =>
        storage.run("request", () => crypto.randomBytes(1, () => resolve(storage.getStore()))),
      );
      storage.disable();
      return seen;
    },
  }));
