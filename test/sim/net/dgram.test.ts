import dgram from "node:dgram";
import { once } from "node:events";
import { describe, expect, test } from "vitest";
import { worldBoundsText } from "../../../checks/reports/world/world-bounds-text.ts";
import { simulate, world, type WorldOptions } from "../../../checks/sim.ts";
import { inHost } from "../../support/worlds.ts";
import { HOST, shapeOf, thrownBy } from "./both.ts";

type Create = (options?: Partial<dgram.SocketOptions>) => dgram.Socket;
type Script = (create: Create) => Promise<unknown>;

const play = async (script: Script, { createSocket }: typeof dgram) => {
  const sockets: dgram.Socket[] = [];
  try {
    return await script((options) => {
      sockets.push(createSocket({ type: "udp4", ...options }));
      return sockets.at(-1)!;
    });
  } finally {
    for (const socket of sockets) thrownBy(() => socket.close());
  }
};

const bind = async (socket: dgram.Socket, port = 0, address = HOST) => {
  await once(socket.bind(port, address), "listening");
  return socket.address().port;
};
const connect = (socket: dgram.Socket, port: number) =>
  new Promise<void>((resolve) => socket.connect(port, HOST, resolve));
const send = (socket: dgram.Socket, ...args: unknown[]) =>
  new Promise((resolve) => {
    const done = (error: unknown, bytes: number) => resolve(error ? shapeOf(error) : bytes);
    socket.send(...([...args, done] as unknown as [string]));
  });
const received = (socket: dgram.Socket, count: number) =>
  new Promise((resolve) => {
    const all: unknown[] = [];
    socket.on("message", (data, from) => {
      if (all.push([String(data), { ...from, port: 0 }]) === count) resolve(all);
    });
  });

const GROUP = "239.1.2.3";

/** Each call names the loopback interface, so that no real network learns of the group. */
const MEMBERSHIP_CALLS: readonly ((socket: dgram.Socket) => void)[] = [
  (socket) => socket.addMembership(GROUP, HOST),
  (socket) => socket.dropMembership(GROUP, HOST),
  (socket) => socket.addSourceSpecificMembership(HOST, GROUP, HOST),
  (socket) => socket.dropSourceSpecificMembership(HOST, GROUP, HOST),
  (socket) => socket.addMembership(HOST, HOST),
  (socket) => socket.dropMembership(HOST, HOST),
  (socket) => socket.addMembership("group", HOST),
  (socket) => socket.addMembership(GROUP, "interface"),
  (socket) => socket.addSourceSpecificMembership("source", GROUP, HOST),
  (socket) => socket.addSourceSpecificMembership(HOST, "group", HOST),
  (socket) => socket.addSourceSpecificMembership(HOST, HOST, HOST),
  (socket) => socket.addSourceSpecificMembership(7 as never, GROUP, HOST),
  (socket) => socket.addSourceSpecificMembership(HOST, undefined as never, HOST),
];

const isBound = (socket: dgram.Socket) =>
  thrownBy(() => socket.address()) ?? socket.address().port > 0;

const SCRIPTS: Record<string, Script> = {
  "is bound by a change of membership, and then cannot bind": async (create) => {
    const outcomes = [];
    for (const call of MEMBERSHIP_CALLS) {
      const socket = create();
      outcomes.push([
        thrownBy(() => call(socket)),
        isBound(socket),
        thrownBy(() => socket.setMulticastTTL(0)),
        await bind(socket).then(Boolean, shapeOf),
      ]);
    }
    return outcomes;
  },
  "cannot finish a bind, send or connect that a join overtakes": async (create) => {
    const port = await bind(create());
    const outcomes = [];
    for (const begin of [
      (socket: dgram.Socket) => socket.bind(0, HOST),
      (socket: dgram.Socket) => socket.send("x", port, HOST),
      (socket: dgram.Socket) => socket.connect(port, HOST),
    ]) {
      const socket = create();
      begin(socket);
      socket.addMembership(GROUP, HOST);
      outcomes.push(shapeOf((await once(socket, "error"))[0]));
    }
    return outcomes;
  },
  "holds the port that a join has given it, but does not listen": async (create) => {
    const [joined, server, client] = [create(), create(), create()];
    const heard: string[] = [];
    joined.on("message", (data) => heard.push(String(data)));
    joined.addMembership(GROUP, HOST);
    const { address, port } = joined.address();
    await send(client, "unread", port, HOST);
    const arrival = received(server, 1);
    await send(client, "later", await bind(server), HOST);
    await arrival;
    return [
      address,
      heard,
      await bind(create(), port).then(Boolean, shapeOf),
      await bind(create({ reuseAddr: true }), port).then(Boolean, shapeOf),
    ];
  },
  "is not bound by a join after a failed bind": async (create) => {
    const socket = create();
    await bind(socket, await bind(create())).catch(shapeOf);
    socket.addMembership(GROUP, HOST);
    return [socket.address(), (await bind(socket)) > 0];
  },
  "joins and leaves a group for all sources, or for some": async (create) => {
    const OTHER = "127.0.0.2";
    const calls = [
      ...MEMBERSHIP_CALLS.slice(0, 4),
      (socket: dgram.Socket) => socket.addSourceSpecificMembership(OTHER, GROUP, HOST),
    ];
    const outcomes = [];
    for (const first of calls)
      for (const second of calls)
        for (const third of calls) {
          const socket = create();
          outcomes.push([first, second, third].map((call) => thrownBy(() => call(socket))));
        }
    return outcomes;
  },
  "sends each form of message": async (create) => {
    const [server, client] = [create(), create()];
    const port = await bind(server);
    const all = received(server, 5);
    return [
      await send(client, "text", port, HOST),
      await send(client, Buffer.from("abcdef"), 1, 3, port, HOST),
      await send(client, ["a", new Uint8Array([98])], String(port)),
      await send(client, [], port, HOST),
      await send(client, Buffer.alloc(65_508), port, HOST),
      await send(client, "last", 0, 4, port),
      await all,
      client.address().address,
    ];
  },
  "hears only its peer while it is connected": async (create) => {
    const [server, client, stranger] = [create(), create(), create()];
    const port = await bind(server);
    server.on("message", (data, from) => server.send(data, from.port, from.address));
    await connect(client, port);
    const all = received(client, 2);
    await send(stranger, "noise", client.address().port, HOST);
    return [
      await send(client, "echo"),
      await send(client, "abcdef", 2, 2),
      await all,
      client.address().address,
      client.remoteAddress().port === port,
      thrownBy(() => client.connect(port)),
      thrownBy(() => client.send("x", 0, 1, port, HOST)),
      thrownBy(() => client.disconnect()),
      thrownBy(() => client.remoteAddress()),
    ];
  },
  "learns that its peer refuses a datagram": async (create) => {
    const [server, client] = [create(), create()];
    const port = await bind(server);
    await connect(server, await bind(create()));
    await connect(client, port);
    client.send("anybody?");
    return shapeOf((await once(client, "error"))[0]);
  },
  "cannot bind to a port in use, and may try again": async (create) => {
    const socket = create();
    return [await bind(socket, await bind(create())).catch(shapeOf), (await bind(socket)) > 0];
  },
  "orders its events and callbacks": async (create) => {
    const port = await bind(create());
    const socket = create();
    const events: string[] = [];
    for (const name of ["listening", "connect", "close"]) socket.on(name, () => events.push(name));
    socket.connect(port, HOST, () => {
      socket.send("x", () => events.push("sent"));
      socket.close();
    });
    events.push("returned");
    await once(socket, "close");
    return events;
  },
  "drops a send that a close overtakes": async (create) => {
    const [server, hasty] = [create(), create()];
    const port = await bind(server);
    const first = received(server, 1);
    hasty.send("lost", port, HOST);
    await once(hasty.close(), "close");
    create().send("kept", port, HOST);
    return first;
  },
  "closes on a signal": async (create) => {
    const controller = new AbortController();
    const socket = create({ signal: controller.signal });
    controller.abort();
    return once(socket, "close");
  },
  "throws for misuse": async (create) => {
    const socket = create();
    const port = await bind(socket);
    return [
      () => create({ type: "tcp" as never }),
      () => create().address(),
      () => create().setBroadcast(true),
      () => create().setRecvBufferSize(5000),
      () => create().setSendBufferSize(5000),
      () => create({ recvBufferSize: 5000 }).getRecvBufferSize(),
      () => create().getSendBufferSize(),
      () => socket.setRecvBufferSize(-1),
      () => socket.setSendBufferSize(2 ** 31),
      () => socket.setSendBufferSize(5000),
      () => socket.bind(),
      () => socket.send("x"),
      () => socket.send("x", 0),
      () => socket.send(7 as never, port),
      () => socket.send("x", 0, 2, port),
      () => socket.send("x", port, 7 as never),
      () => socket.setTTL(0),
      () => socket.setMulticastTTL(256),
      () => socket.addMembership("group"),
      () => socket.disconnect(),
      () => socket.close(),
      () => socket.close(),
      () => socket.send("x", port),
      () => socket.address(),
    ].map(thrownBy);
  },
};

test.for(Object.entries(SCRIPTS))("as in Node, a UDP socket %s", async ([, script]) => {
  const simulated = await inHost(async (host) => play(script, await host.import("node:dgram")));
  expect(simulated).toEqual(await play(script, dgram));
});

describe("between simulated hosts", () => {
  type Act = (socket: dgram.Socket) => unknown;

  /** Three hosts listen, of which a and b join a group. Then a acts. Lists what the runs saw. */
  const outcomesOf = async (
    act: Act,
    options: WorldOptions = { replay: "1" },
    type: dgram.SocketType = "udp4",
  ) => {
    const runs: string[][] = [];
    const subject = world((w) => {
      const seen: string[] = [];
      runs.push(seen);
      for (const name of ["a", "b", "c"])
        w.host(name, async (host) => {
          const { createSocket } = await host.import<typeof dgram>("node:dgram");
          const socket = createSocket(type, (data) => seen.push(name + String(data)));
          socket.on("error", ({ message }) => seen.push(message));
          await once(socket.bind(7000), "listening");
          if (name !== "c") socket.addMembership(GROUP);
          await host.sleep(100);
          if (name === "a") await act(socket);
        });
    });
    const { problem, reason } = await simulate(subject, options);
    expect([problem, reason]).toEqual([null, null]);
    return [...new Set(runs.map((seen) => seen.join(" ")))].toSorted();
  };

  test("datagrams are reordered, and lost or repeated within the budgets", async () => {
    const act: Act = (socket) => ["1", "2"].map((text) => socket.send(text, 7000, "10.0.0.2"));
    const under = (faults: object) => outcomesOf(act, { faults, runs: 100, delays: [20] });
    expect(await under({})).toEqual(["b1 b2", "b2 b1"]);
    expect(await under({ drop: 1 })).toEqual(["b1", "b1 b2", "b2", "b2 b1"]);
    expect(await under({ duplicate: 1 })).toContain("b1 b2 b1");
  });

  test("one datagram can use up the budget of duplicates", async () => {
    const subject = world(
      (w) => {
        let copies = 0;
        for (const name of ["a", "b"])
          w.host(name, { start: name === "a" ? 50 : 0 }, async (host) => {
            const { createSocket } = await host.import<typeof dgram>("node:dgram");
            const socket = createSocket("udp4", () => copies++).bind(7000);
            host.mark("start");
            if (name === "a") socket.send("vote", 7000, "10.0.0.2");
          });
        w.always("no quorum", () => copies < 3);
      },
      { faults: { duplicate: 2 }, delays: [], outages: [40] },
    );
    const { schedule } = await simulate(subject, { deviations: 2 });
    expect(schedule?.token).toContain("copy a>b #1=duplicate");
    expect((await simulate(subject, { replay: schedule!.token })).verdict).toBe("violated");

    // The default search enumerates the same schedules, if it has the runs for them.
    expect((await simulate(subject, { runs: 300 })).verdict).toBe("violated");

    const passed = await simulate(subject, { deviations: 2, faults: { duplicate: 1 } });
    expect(passed.verdict).toBe("holds-within-bounds");
    expect(worldBoundsText(passed)).toContain("faults that last 40 ms");
  });

  test("a broadcast needs permission, and reaches all hosts", async () => {
    const outcomes = await outcomesOf(async (socket) => {
      expect(await send(socket, "1", 7000, "255.255.255.255")).toMatchObject({ code: "EACCES" });
      socket.setBroadcast(true);
      socket.send("2", 7000, "10.255.255.255");
    });
    expect(outcomes).toEqual(["a2 b2 c2"]);
  });

  const admit = (socket: dgram.Socket, source: string) =>
    socket.addSourceSpecificMembership(source, GROUP);

  test.for<[string, Act, string]>([
    ["the members", () => {}, "a1 b1"],
    ["no former member", (socket) => socket.dropMembership(GROUP), "b1"],
    ["a member that admits its source", (socket) => admit(socket, "10.0.0.1"), "a1 b1"],
    ["no member that admits only another source", (socket) => admit(socket, "10.0.0.2"), "b1"],
    ["only others without loopback", (socket) => socket.setMulticastLoopback(false), "b1"],
    ["only the sender with a TTL of 0", (socket) => socket.setMulticastTTL(0), "a1"],
  ])("a multicast reaches %s", async ([, prepare, expected]) => {
    const outcomes = await outcomesOf((socket) => {
      prepare(socket);
      socket.send("1", 7000, GROUP);
    });
    expect(outcomes).toEqual([expected]);
  });

  test("names resolve in both families, and errors reach the socket", async () => {
    expect(await outcomesOf((socket) => socket.send("1", 7000, "c"), undefined, "udp6")).toEqual([
      "c1",
    ]);
    expect(await outcomesOf((socket) => socket.send("1", 7000, "d"))).toEqual([
      "getaddrinfo ENOTFOUND d",
    ]);
    const refused = await outcomesOf((socket) => socket.connect(7001, "b", () => socket.send("1")));
    expect(refused).toEqual(["recvmsg ECONNREFUSED"]);
  });
});
