import type * as Dns from "node:dns";
import { once } from "node:events";
import type * as Http from "node:http";
import type * as Net from "node:net";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { type Host, simulate, world, type WorldOptions } from "../../../checks/sim.ts";
import { faultFreeReport, inHost } from "../../support/worlds.ts";
import { thrownBy } from "./both.ts";

type Main = (host: Host, see: (what: unknown) => void, now: () => number) => unknown;

/** What the hosts saw in a run; by default in the fault-free one. */
const seenIn = async (hosts: Record<string, Main>, options?: WorldOptions): Promise<unknown[]> => {
  let seen: unknown[] = [];
  const subject = world((w) => {
    seen = [];
    for (const [name, main] of Object.entries(hosts))
      w.host(name, (host) =>
        main(
          host,
          (what) => seen.push(what),
          () => Math.round(w.now),
        ),
      );
  });
  const { problem, reason } = await simulate(subject, { replay: "1", ...options });
  expect([problem, reason]).toEqual([null, null]);
  return seen;
};

const netOf = (host: Host) => host.import<typeof Net>("node:net");
const httpOf = (host: Host) => host.import<typeof Http>("node:http");

/** Reports how a socket ends. */
const watched = (socket: Net.Socket, see: (what: unknown) => void): Net.Socket =>
  socket
    .resume()
    .on("end", () => see("end"))
    .on("error", ({ message }) => see(message));

const silent: Main = async (host) =>
  (await netOf(host)).createServer((socket) => watched(socket, () => {})).listen(7);

describe("addresses", () => {
  test("a host is reached by its name or address, but not on its loopback", async () => {
    const seen = await seenIn({
      Server: async (host, see) => {
        const net = await netOf(host);
        net.createServer((socket) => see(socket.end().remoteAddress)).listen(1);
        net.createServer().listen(2, "localhost");
        net
          .createServer()
          .on("error", ({ message }) => see(message))
          .listen(3, "client");
      },
      client: async (host, see) => {
        const net = await netOf(host);
        const places = [
          [1, "SERVER"],
          [1, "10.0.0.1"],
          [2, "server"],
          [1, "localhost"],
          [1, "10.0.0.9"],
        ] as const;
        for (const [port, name] of places)
          await once(net.connect(port, name), "connect").catch(({ message }) => see(message));
      },
    });
    expect(seen).toEqual([
      "listen EADDRNOTAVAIL: address not available 10.0.0.2:3",
      "::ffff:10.0.0.2",
      "::ffff:10.0.0.2",
      "connect ECONNREFUSED 10.0.0.1:2",
      "connect ECONNREFUSED 127.0.0.1:1",
      "connect EHOSTUNREACH 10.0.0.9:1",
    ]);
  });

  test("an unknown name fails with ENOTFOUND, and is a warning", async () => {
    let code: unknown;
    const { warnings } = await faultFreeReport(() =>
      fetch("http://b/").catch(({ cause }) => (code = cause.code)),
    );
    expect(code).toBe("ENOTFOUND");
    expect(warnings.join("\n")).toContain('a cannot connect: unknown host "b"');
  });

  test("hosts share a Unix socket if they share a disk", async () => {
    const seen: Record<string, unknown> = {};
    const subject = world((w) => {
      const disk = w.disk();
      w.host("server", { disk }, async (host) => (await netOf(host)).createServer().listen("/s"));
      for (const [name, options] of Object.entries({ near: { disk }, far: {} }))
        w.host(name, options, async (host) => {
          const connected = once((await netOf(host)).connect("/s"), "connect");
          seen[name] = await connected.then(
            () => "connected",
            ({ message }) => message,
          );
        });
    });
    await simulate(subject, { replay: "1" });
    expect(seen).toEqual({ near: "connected", far: "connect ENOENT /s" });
  });

  test("DNS answers from the hosts of the world", async () => {
    const answers = await inHost(async (host) => {
      const dns = await host.import<typeof Dns>("node:dns");
      const results = await Promise.allSettled([
        new Promise((resolve) => dns.lookup("A", (...all) => resolve(all))),
        promisify(dns.lookup)("localhost"),
        dns.promises.lookup("a.", { all: true }),
        promisify(dns.resolve4)("a"),
        new dns.promises.Resolver().resolve("a"),
        dns.promises.reverse("10.0.0.1"),
        dns.promises.resolve6("a"),
        dns.promises.lookup("b"),
      ]);
      return results.map((result) =>
        result.status === "fulfilled" ? result.value : result.reason.message,
      );
    });
    expect(answers).toEqual([
      [null, "10.0.0.1", 4],
      { address: "127.0.0.1", family: 4 },
      [{ address: "10.0.0.1", family: 4 }],
      ["10.0.0.1"],
      ["10.0.0.1"],
      ["a"],
      "queryAaaa ENODATA a",
      "getaddrinfo ENOTFOUND b",
    ]);
  });
});

test.each([
  ["1", ["abc", "def"]],
  ["1; split a>b #1=first", ["a", "bc", "def"]],
  ["1; split a>b #2=last", ["abc", "de", "f"]],
  ["1; merge a>b #1=previous", ["abcdef"]],
  ["1; net a>b #2=40", ["abc", "def"]],
])("with the schedule %s two writes arrive as %j", async (replay, chunks) => {
  const b: Main = async (host, see) =>
    (await netOf(host))
      .createServer((socket) => socket.setEncoding("utf8").on("data", see))
      .listen(7);
  const a: Main = async (host) => {
    const socket = (await netOf(host)).connect(
      7,
      "b",
      () => socket.write("abc") && socket.end("def"),
    );
  };
  expect(await seenIn({ b, a }, { replay })).toEqual(chunks);
});

describe("faults", () => {
  const faults = { crash: 1, powerLoss: 1, partition: 1 };
  const crash = "after b #2=crash 5";
  const blackout = (ms: number): string => `after b #3=powerLoss ${ms}`;
  const partition = (ms: number): string => `before b #3=partition ${ms} b`;
  /** The server's third step is a timer at 100 ms. */
  const b: Main = async (host, ...rest) => [await silent(host, ...rest), await host.sleep(100)];

  const idle = (): void => {};
  const probing = (socket: Net.Socket): unknown => socket.setKeepAlive(true, 2000);
  const writing = (socket: Net.Socket): unknown => setTimeout(() => socket.write("x"), 200);

  test.each([
    ["a crash closes an idle connection", crash, idle, ["end", 2]],
    ["a power loss is silent", blackout(500), idle, []],
    ["a host with power again resets a writer", blackout(500), writing, ["read ECONNRESET", 602]],
    [
      "keep-alive finds a host that has restarted",
      blackout(500),
      probing,
      ["read ECONNRESET", 2102],
    ],
    [
      "keep-alive gives up on a host without power",
      blackout(60_000),
      probing,
      ["read ETIMEDOUT", 12_100],
    ],
    ["keep-alive survives a short partition", partition(11_000), probing, []],
    [
      "keep-alive gives up in a long partition",
      partition(13_000),
      probing,
      ["read ETIMEDOUT", 12_100],
    ],
    ["a writer survives a partition of minutes", partition(600_000), writing, []],
    [
      "a writer gives up after a quarter of an hour",
      partition(1e6),
      writing,
      ["read ETIMEDOUT", 924_800],
    ],
  ])("%s", async (_, deviation, act, expected) => {
    const a: Main = async (host, see, now) =>
      act(watched((await netOf(host)).connect(7, "b"), (what) => [what, now()].forEach(see)));
    expect(await seenIn({ b, a }, { faults, replay: `1; ${deviation}` })).toEqual(expected);
  });

  test("a handshake that a power loss interrupts is repeated", async () => {
    const a: Main = async (host, see, now) => (await netOf(host)).connect(7, "b", () => see(now()));
    const replay = "1; after b #2=powerLoss 500";
    expect(await seenIn({ b: silent, a }, { faults, replay })).toEqual([503]);
  });

  test.each([
    ["", "UND_ERR_SOCKET"],
    ["; close b #1=RST", "ECONNRESET"],
  ])("a crash with a request in flight ends in FIN or RST%s", async (outcome, code) => {
    const server: Main = async (host, ...rest) => [
      await silent(host, ...rest),
      await host.sleep(3),
    ];
    const a: Main = (_, see) => fetch("http://b:7").catch(({ cause }) => see(cause.code));
    const replay = `1; net a>b #2=40; after b #3=crash 5${outcome}`;
    expect(await seenIn({ b: server, a }, { faults, replay })).toEqual([code]);
  });

  test.each([
    ["1; before b #2=partition 20000 b", "UND_ERR_CONNECT_TIMEOUT", 10_000],
    ["1", "UND_ERR_HEADERS_TIMEOUT", 300_002],
  ])("with the schedule %s fetch fails with %s", async (replay, ...expected) => {
    const a: Main = (_, see, now) =>
      fetch("http://b:7").catch(({ cause }) => see([cause.code, now()]));
    expect(await seenIn({ b: silent, a }, { faults, replay })).toEqual([expected]);
  });
});

test("the Date header shows the host's clock", async () => {
  const date = await inHost(async (host) => {
    (await httpOf(host)).createServer((_, response) => response.end()).listen(80);
    await host.sleep(61_000);
    return (await fetch("http://a")).headers.get("date");
  });
  expect(date).toBe("Mon, 01 Jan 2024 00:01:01 GMT");
});

test("patches to the modules of one host reach no other", async () => {
  const main: Main = async (host, see) => {
    const [net, http] = [await netOf(host), await httpOf(host)];
    const classes = [net.Socket, net.Server, http.Agent, http.ServerResponse, http.IncomingMessage];
    const targets = [net, http, http.globalAgent, ...classes.map(({ prototype }) => prototype)];
    see(targets.some((target) => "isPatched" in target));
    for (const target of targets) Reflect.set(target, "isPatched", true);
  };
  expect(await seenIn({ a: main, b: main })).toEqual([false, false]);
});

describe("BroadcastChannel", () => {
  const script = async (): Promise<unknown> => {
    const [sender, receiver, other] = ["x", "x", "y"].map((name) => new BroadcastChannel(name));
    const seen: unknown[] = [];
    const message = { set: new Set([1]) };
    for (const channel of [sender!, receiver!, other!])
      // oxlint-disable-next-line prefer-add-event-listener
      channel.onmessage = ({ data, type }) => seen.push([channel === receiver, type, data]);
    const post = sender!.postMessage.bind(sender);
    post(message);
    message.set.clear();
    await once(receiver!, "message");
    seen.push(thrownBy(() => post(() => {})));
    for (const channel of [sender!, receiver!, other!]) channel.close();
    return [seen, sender!.name, thrownBy(() => post(1))];
  };

  test("agrees with Node", async () => expect(await inHost(script)).toEqual(await script()));

  test("reaches the other hosts, in the order of sending", async () => {
    const main: Main = async (host, see) => {
      const channel = new BroadcastChannel("x");
      channel.addEventListener("message", (event) => see(host.name + (event as MessageEvent).data));
      await host.sleep(1);
      if (host.name === "a") [1, 2].forEach(channel.postMessage.bind(channel));
    };
    const seen = await seenIn({ a: main, b: main, c: main }, { replay: "1; ipc a>b #1=40" });
    expect(seen).toEqual(["c1", "c2", "b1", "b2"]);
  });
});
