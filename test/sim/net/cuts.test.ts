/** A TCP stream is cut anywhere, and a shrunk run keeps no cut that it does not need. */
import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { expect, it } from "vitest";
import { simulate, world, type WorldOptions } from "../../../checks/sim.ts";

/** Violated if the server reads chunks whose ends satisfy `isBad`. */
const sending = (text: string | string[], isBad: (ends: readonly number[]) => boolean) =>
  world((w) => {
    const ends: number[] = [];
    w.host("server", async (host) => {
      const read = ({ length }: Buffer) => ends.push((ends.at(-1) ?? 0) + length);
      (await host.import("node:net"))
        .createServer((one: Socket) => one.on("data", read))
        .listen(80);
    });
    w.host("client", { start: 50 }, async (host) => {
      const socket = (await host.import("node:net")).connect(80, "server");
      socket.on("connect", () => [text].flat().forEach((chunk) => socket.write(chunk)));
    });
    w.always("parsed", () => !isBad(ends));
  });

const cutsOf = async (text: string, options: WorldOptions): Promise<ReadonlySet<number>> => {
  const cuts = new Set<number>();
  await simulate(
    sending(text, (ends) => (ends.forEach((end) => cuts.add(end)), false)),
    options,
  );
  return cuts;
};

it("cuts a short write after each of its bytes", async () =>
  expect((await cutsOf("x".repeat(64), { deviations: 1 })).size).toBe(64));

it("cuts a long write in its header, its delimiters and its multi-byte characters", async () => {
  const text = `${"x".repeat(100)}\r\n${"x".repeat(100)}€${"x".repeat(100)}`;
  const cuts = await cutsOf(text, { deviations: 1 });
  expect([...cuts]).toEqual(expect.arrayContaining([1, 2, 4, 8, 101, 102, 203, 204, 304]));
  expect(cuts.size).toBeLessThan(25);
});

it("lets a write arrive with the start of the next", async () => {
  const subject = sending(["abc", "defg"], ([first]) => first === 5);
  expect((await simulate(subject, { deviations: 1 })).schedule).toMatchObject({
    token: "v6; 1; merge client>server #1=2",
    deviations: ["a write of client to server joins the one before it, and is cut after byte 2"],
  });
});

it("merges two writes that are a second apart, with one deviation", async () => {
  const spaced = world((w) => {
    const chunks: string[] = [];
    w.host("server", async (host) => {
      const read = (socket: Socket) => socket.on("data", (chunk) => chunks.push(String(chunk)));
      (await host.import("node:net")).createServer(read).listen(80);
    });
    w.host("client", { start: 50 }, async (host) => {
      const socket = (await host.import("node:net")).connect(80, "server");
      for (const text of ["a", "b"]) await host.sleep(1_000).then(() => socket.write(text));
    });
    w.always("one write, one chunk", () => !chunks.includes("ab"));
  });
  expect((await simulate(spaced, { deviations: 1 })).verdict).toBe("violated");
});

it("samples all other places", async () => {
  const subject = sending("x".repeat(200), (ends) => ends.some((end) => end >= 90 && end < 95));
  expect((await simulate(subject)).schedule?.token).toMatch(/; split client>server #1=9[0-4]$/);
});

it("shrinks the cuts of one write to those that are needed", async () => {
  const subject = sending("x".repeat(20), (ends) => ends.includes(3) && ends.includes(11));
  expect((await simulate(subject)).schedule?.deviations).toEqual([
    "a write of client to server is cut after bytes 3, 11",
  ]);
});

it.each([
  ["first", "violated"],
  ["1,4", "violated"],
  ["last", "nothing-found"],
  ["4,1", "vacuous"],
  ["5", "vacuous"],
])("replays the cut %s", async (value, verdict) => {
  const subject = sending("hello", (ends) => ends.includes(1));
  const replay = `1; split client>server #1=${value}`;
  expect((await simulate(subject, { replay })).verdict).toBe(verdict);
});

it.each([1, 2, 3])("removes cuts that only renumber later messages, with seed %i", async (seed) => {
  const lines = world((w) => {
    const late = new Set<string>();
    w.host("server", async (host) => {
      const check = (line: string) => w.now - Number(line) > 30 && late.add(line.slice(0, 1));
      (await host.import("node:net"))
        .createServer((input: Socket) => createInterface({ input }).on("line", check))
        .listen(80);
    });
    w.host("client", { start: 100 }, async (host) => {
      const socket = (await host.import("node:net")).connect(80, "server");
      for (let line = 0; line < 6; line++)
        await host.sleep(100).then(() => socket.write(`${w.now}\n`));
    });
    w.always("not both late", () => !(late.has("5") && late.has("7")));
  });
  expect((await simulate(lines, { seed, delays: [5, 40] })).schedule?.deviations).toHaveLength(2);
});
