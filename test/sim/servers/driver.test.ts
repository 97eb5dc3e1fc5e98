/** The extension point, with a driver for a real TCP server that keeps one number. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { access } from "node:fs/promises";
import * as net from "node:net";
import { describe, expect, it } from "vitest";
import { type RealServer, type ServerDriver, simulate, world } from "../../../checks/sim.ts";
import type { ServerClient, WorldOptions } from "../../../checks/sim.ts";

const calls: string[] = [];

/** `get` reads the number, and a number replaces it. */
const register = (changes: Partial<RealServer<[]>> = {}): ServerDriver<[], number> => ({
  port: 7,
  start: async () => {
    let value = "";
    const server = net.createServer((socket) =>
      socket.on("data", (data) =>
        socket.write(String(data) === "get" ? value : (value = String(data))),
      ),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    const socket = net.connect((server.address() as net.AddressInfo).port, "127.0.0.1");
    const ask = async (request: Uint8Array | string) => (
      socket.write(request),
      (await once(socket, "data"))[0]
    );
    calls.push("start");
    return {
      reset: () => ask("0"),
      crash: () => ask("0"),
      serve: async (client) => {
        for (let bytes; (bytes = await client.read());) client.write(await ask(bytes));
      },
      query: async () => Number(await ask("get")),
      stop: async () => {
        calls.push("stop");
        socket.destroy();
        await once(server.close(), "close");
      },
      ...(changes as object),
    };
  },
});

const increments = (
  driver: ServerDriver<[], number>,
  starts: number[],
  options: WorldOptions = {},
) =>
  simulate(
    world((w) => {
      const number = w.server("register", driver);
      let done = 0;
      for (const start of starts)
        w.host(`client${start}`, { start }, async (host) => {
          const socket = (await host.import<typeof net>("node:net")).connect(7, "register");
          socket.on("error", () => {}).write("get");
          socket.once("data", (old) => {
            socket.write(String(Number(old) + 1));
            socket.once("data", () => done++);
          });
        });
      w.always("none is lost", () => number.query() >= done);
    }),
    options,
  );

describe("a real server", () => {
  it("starts once, takes no virtual time, and stops after the search", async () => {
    calls.length = 0;
    const { property, counterexample, search } = await increments(register(), [0, 20]);
    expect([property, calls]).toEqual(["none is lost", ["start", "stop"]]);
    expect(search.runs).toBeGreaterThan(1);
    const steps = counterexample!.steps.map(({ time, text }) => `${Math.floor(time)} ${text}`);
    expect(steps).toEqual(
      expect.arrayContaining(["23 client20 → register: #1 get", "24 register → client20: #1 0"]),
    );
  });

  it("is reset for each run, and told of a crash", async () => {
    expect((await increments(register(), [0], { runs: 50 })).verdict).toBe("holds-within-bounds");
    const { schedule } = await increments(register(), [0], { faults: { crash: { register: 1 } } });
    expect(schedule!.deviations).toEqual(["register crashes"]);
  });

  it.for([
    [{ reset: () => Promise.reject(new Error("no space")) }, "no space"],
    [
      {
        serve: (client: ServerClient) =>
          client.read().then(() => Promise.reject(new Error("no reply"))),
      },
      "no reply",
    ],
    // This one is reported only after ten seconds.
    [
      { serve: (client: ServerClient) => Promise.all([client.read(), client.read()]) },
      "two calls of one client",
    ] as const,
    [
      {
        serve: async (client: ServerClient) => (
          client.write(Buffer.from(`${Math.random()}`)),
          client.wait()
        ),
      },
      "two runs of one schedule differ",
    ],
    [{ query: undefined }, "the driver of register has no `query`"],
  ] as const)(
    "with defect %# in its driver makes the world invalid",
    async ([changes, message]) => {
      const { problem } = await increments(register(changes as never), [0]);
      expect(problem?.message).toContain(message);
    },
  );

  it("may be a program that its driver spawns, which ends with the search", async () => {
    let folder = "";
    const start: ServerDriver<[], number>["start"] = async (spawn) => {
      const command = () => ["sh", "-c", "touch ready && exec sleep 600"];
      folder = await spawn({ command, probe: (at) => access(`${at}/ready`) });
      return register().start(spawn);
    };
    const { problem, assumptions } = await increments({ port: 7, start }, [0], { replay: "v6; 1" });
    expect([problem, assumptions]).toEqual([
      null,
      [expect.stringContaining("without interleaving")],
    ]);
    await expect.poll(() => existsSync(folder), { timeout: 120_000 }).toBe(false);
  });

  it("cannot be queried by a host", async () => {
    const subject = world((w) => {
      const number = w.server("register", register());
      w.host("a", () => number.query());
    });
    expect((await simulate(subject)).problem?.message).toMatch(/^only a property may call/);
  });
});

/** Lists what a client receives of a real server's reply `1234`, in the runs of a search. */
const receptions = async (options: WorldOptions): Promise<string[]> => {
  const outcomes = new Set<string>();
  const subject = world((w) => {
    const seen: string[] = [];
    w.server("register", register());
    w.host("a", async (host) => {
      const socket = (await host.import<typeof net>("node:net")).connect(7, "register");
      socket.on("data", (data) => seen.push(String(data))).on("error", () => seen.push("reset"));
      socket.write("1234");
    });
    w.eventually("is recorded", () => !!outcomes.add(seen.join(" ")));
  });
  await simulate(subject, options);
  return [...outcomes];
};

it("a real server's reply may arrive in two parts", async () => {
  expect(await receptions({ runs: 600 })).toEqual(expect.arrayContaining(["1234", "12 34"]));
});

describe("the fault disconnect", () => {
  it("may cut a real server's reply short", async () => {
    expect(await receptions({ deviations: 1, faults: { disconnect: 1 } })).toEqual(
      expect.arrayContaining(["reset", "12 reset", "123 reset", "1234 reset"]),
    );
  });

  it("resets any TCP connection at both ends, and loses the data in flight", async () => {
    const outcomes = new Set<string>();
    const subject = world((w) => {
      const seen: string[] = [];
      const watch = (name: string, socket: net.Socket) =>
        socket
          .on("data", () => seen.push(`${name} reads`))
          .on("error", ({ message }) => seen.push(`${name} ${message}`));
      w.host("a", async (host) => {
        const { createServer } = await host.import<typeof net>("node:net");
        createServer((socket) => watch("a", socket).once("data", () => socket.write("y"))).listen(
          7,
        );
      });
      w.host("b", { start: 50 }, async (host) =>
        watch("b", (await host.import<typeof net>("node:net")).connect(7, "a")).write("x"),
      );
      w.eventually("is recorded", () => !!outcomes.add(seen.join(", ")));
    });
    await simulate(subject, { faults: { disconnect: { a: 1 } }, deviations: 1 });
    expect([...outcomes].toSorted()).toEqual([
      "a read ECONNRESET, b read ECONNRESET",
      "a reads, b read ECONNRESET, a read ECONNRESET",
      "a reads, b reads",
      "a reads, b reads, a read ECONNRESET, b read ECONNRESET",
    ]);
  });
});
