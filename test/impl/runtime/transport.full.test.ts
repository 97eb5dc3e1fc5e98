import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { createCluster } from "../../../impl/runtime.ts";
import { frameOf } from "../../../impl/runtime/frames.ts";
import { FrameReader } from "../../../impl/runtime/transport/frame-reader.ts";
import { type Credentials, Handshake } from "../../../impl/runtime/transport/handshake.ts";
import { block, serveTcp, stallingDisk, toyCluster, until } from "./fixtures.ts";

const to = (peer: number, ...texts: string[]) => ({
  messages: texts.map((text) => ({ to: [peer], text })),
});

const frame = (json: unknown) => frameOf(JSON.stringify(json));

const header = (length: number): Uint8Array => {
  const bytes = Buffer.alloc(8);
  bytes.writeUInt32BE(length);
  return bytes;
};

const dial = (port: number): Socket => {
  const socket = connect(port, "127.0.0.1").on("error", () => {});
  onTestFinished(() => void socket.destroy());
  return socket.resume();
};

const closing = (socket: Socket) => new Promise((resolve) => socket.on("close", resolve));

/** Plays a peer up to the end of the handshake. Resolves to what it sent. */
const shakeHands = (socket: Socket, credentials: Credentials): Promise<Uint8Array[]> =>
  new Promise((resolve) => {
    const [handshake, reader] = [new Handshake(credentials, 0), new FrameReader(4096)];
    const sent = [frame(handshake.hello())];
    const take = (text: string): void => {
      if (text.startsWith("[")) return;
      const reply = handshake.take(JSON.parse(text));
      if (typeof reply === "number") resolve(sent);
      else socket.write(sent[sent.push(frame(reply)) - 1]!);
    };
    const read = (chunk: Uint8Array) => sent.length > 2 || reader.read(chunk, take);
    socket.on("data", read).write(sent[0]!);
  });

/** Node 0 of two, for a test that plays node 1. */
const listener = async (options: { linkTimeout?: number } = {}) => {
  const { start, config, privateKeys } = await toyCluster(2);
  const credentials = { config, self: 1, privateKey: privateKeys[1]! };
  return { node: await start(0, options), port: config.nodes[0]!.peerPort, credentials };
};

test("frames are read wherever the stream is split", () => {
  const bytes = Buffer.concat(["a", "éé", "ccc"].map((text) => frameOf(text)));
  for (let size = 1; size <= bytes.length; size++) {
    const [reader, texts] = [new FrameReader(4), [] as string[]];
    for (let at = 0; at < bytes.length; at += size)
      reader.read(bytes.subarray(at, at + size), (text) => texts.push(text));
    expect(texts).toEqual(["a", "éé", "ccc"]);
  }
});

describe("two nodes", () => {
  test("they exchange messages in order, and reconnect after a restart", async () => {
    const { start } = await toyCluster(2);
    const [dialer, first] = [await start(1), await start(0)];
    await until(() => dialer.core.inputs.length > 0 && first.core.inputs.length > 0);
    await Promise.all([dialer.request(to(0, "a", "b")), first.request(to(1, "c"))]);
    await until(() => first.core.inputs.length === 3 && dialer.core.inputs.length === 2);
    await first.stop();
    await start(0);
    await until(() => dialer.core.inputs.length === 4);
    expect(first.core.inputs).toEqual(["1 up", "1: a", "1: b"]);
    expect(dialer.core.inputs).toEqual(["0 up", "0: c", "0 down", "0 up"]);
    expect(dialer.status().links).toMatchObject([{ peer: 0, up: true, messagesSent: 2 }]);
  });

  test("a turn of more than 16 MiB is split, but one such message closes the link", async () => {
    const { start } = await toyCluster(2);
    const [receiver, sender] = [await start(0), await start(1)];
    await until(() => sender.core.inputs.length > 0);
    await sender.request(to(0, ...Array<string>(17).fill("x".repeat(2 ** 20))));
    await until(() => receiver.core.inputs.length === 18);
    await sender.request(to(0, "x".repeat(2 ** 24), "after a gap"));
    await until(() => receiver.core.inputs.length === 20);
    expect(receiver.core.inputs.slice(18)).toEqual(["1 down", "1 up"]);
    expect(sender.logged("link-down")).toEqual([expect.stringContaining("limit of 16 MiB")]);
  });

  test("a stalled disk stops the reading, and the sender's queue is bounded", async () => {
    const [{ start }, { disk, stall, resume }] = [await toyCluster(2), stallingDisk(/segment/)];
    const [receiver, sender] = [await start(0, { disk, sync: "pool" }), await start(1)];
    await until(() => sender.core.inputs.length > 0);
    stall();
    await sender.request(to(0, "store"));
    await until(() => receiver.core.inputs.length === 2);
    const large = to(0, "x".repeat(2 ** 20));
    for (let sent = 0; sent < 200 && !sender.core.inputs.includes("0 down"); sent++)
      await sender.request(large);
    expect(sender.logged("link-down")[0]).toContain("the peer reads too slowly");
    expect(receiver.status().links[0]!.messagesReceived).toBeLessThan(40);
    resume();
    await until(() => sender.core.inputs.at(-1) === "0 up");
    await sender.request(to(0, "again"));
    await until(() => receiver.core.inputs.at(-1) === "1: again");
  });

  test("a wrong key is logged once however often it dials, and opens no link", async () => {
    const [{ start, config }, other] = [await toyCluster(2), await toyCluster(2)];
    const node = await start(0);
    let dials = 0;
    const port = await serveTcp((socket) => {
      dials++;
      socket.pipe(dial(config.nodes[0]!.peerPort)).pipe(socket);
    });
    const impostor = await other.start(1, {
      config: { ...config, nodes: [config.nodes[0]!, other.config.nodes[1]!] },
      dial: () => ({ host: "127.0.0.1", port }),
    });
    await until(() => dials > 2);
    expect(node.logged("refused")).toEqual([
      "refused a connection from 127.0.0.1: it does not have the key of node 1",
    ]);
    expect(impostor.logged("unreachable")).toHaveLength(1);
    expect([node.core.inputs, impostor.core.inputs]).toEqual([[], []]);
  });
});

describe("bad input closes its connection with one line", () => {
  test("before the handshake", async () => {
    const { node, port, credentials } = await listener();
    const hello = (change: object) =>
      frame({ ...new Handshake(credentials, 0).hello(), ...change });
    const cases = [
      [Buffer.from("GET / HTTP/1.1\r\n\r\n"), "a frame has the length 1195725856, not 1 to 4096"],
      [header(4097), "a frame has the length 4097, not 1 to 4096"],
      [header(0), "a frame has the length 0, not 1 to 4096"],
      [Buffer.concat([header(1), Buffer.from("1")]), "a frame fails its CRC"],
      [frameOf("{"), "a frame is not JSON"],
      [frame(null), "it is not a Strategos node"],
      [hello({ strategos: 2 }), "it has wire format 2, not 1"],
      [hello({ cluster: "other" }), 'it has cluster "other", not "test"'],
      [hello({ protocol: "raft" }), 'it has protocol "raft", not "toy"'],
      [hello({ founders: [1] }), "it has founders [1], not [0,1]"],
      [hello({ node: "length" }), 'it is node "length", which the configuration does not list'],
      [hello({ node: 0 }), "it is node 0, but only higher numbers dial node 0"],
      [hello({ nonce: 1 }), "its hello has no nonce"],
      [Buffer.concat([hello({}), frame(["text"])]), "it does not have the key of node 1"],
    ] as const;
    for (const [count, [bytes]] of cases.entries()) {
      dial(port).write(bytes);
      await until(() => node.logged("refused").length > count);
    }
    expect(node.logged("refused")).toEqual(
      cases.map(([, reason]) => `refused a connection from 127.0.0.1: ${reason}`),
    );
    expect([node.core.inputs, (await node.request({})).outcome]).toEqual([[], "done"]);
  });

  test.each([
    [header(2 ** 24 + 1), "a frame has the length 16777217, not 1 to 16777216"],
    [frame({}), "a frame is not a list of messages"],
    [frame([7]), "a message is malformed: expected a text"],
  ])("after the handshake, case %#", async (bytes, reason) => {
    const { node, port, credentials } = await listener();
    const socket = dial(port);
    await shakeHands(socket, credentials);
    socket.write(Buffer.concat([frame(["before"]), bytes, frame(["after"])]));
    await until(() => node.core.inputs.includes("1 down"));
    expect(node.core.inputs).toEqual(["1 up", "1: before", "1 down"]);
    expect(node.logged("refused")).toEqual([`refused node 1: ${reason}`]);
  });

  test("a handshake that is replayed", async () => {
    const { node, port, credentials } = await listener();
    dial(port).write(Buffer.concat([...(await shakeHands(dial(port), credentials)), frame(["a"])]));
    await until(() => node.logged("refused").length > 0);
    expect(node.core.inputs).toEqual([]);
  });

  test("another node than the one that was dialed", () => {
    const nodes = [1, 3, 5].map((port) => ({ peerPort: port, httpPort: port + 1 }));
    const { config, privateKeys } = createCluster({ protocol: "toy", nodes });
    const of = (self: number) => ({ config, self, privateKey: privateKeys[self]! });
    const hello = new Handshake(of(1), null).hello();
    expect(() => new Handshake(of(2), 0).take(hello)).toThrow("it is node 1, not 0");
  });
});

test("after a pause, a waiting message comes before the timer that it postpones", async () => {
  const { node, port, credentials } = await listener();
  const socket = dial(port).setNoDelay();
  await shakeHands(socket, credentials);
  // From here, the event loop reaches its timers before its sockets.
  await setImmediate();
  void node.request({ timers: ["election", "other"].map((name) => ({ name, after: [1, 1] })) });
  socket.write(frame(["postpone"]));
  block(100);
  await until(() => node.core.inputs.includes("timer other"));
  expect(node.core.inputs).toEqual(["1 up", "1: postpone", "timer other"]);
});

describe("connections", () => {
  test("a newer one replaces the link, and an older one never does", async () => {
    const { node, port, credentials } = await listener();
    const sockets: Socket[] = [];
    for (const at of [0, 1, 2]) await shakeHands((sockets[at] = dial(port)), credentials);
    for (const at of [0, 2]) {
      sockets[at]!.write(frame([`on ${at}`]));
      await until(() => node.core.inputs.includes(`1: on ${at}`));
    }
    sockets[1]!.write(frame(["late"]));
    await closing(sockets[1]!);
    expect(node.core.inputs).toEqual(["1 up", "1: on 0", "1 down", "1 up", "1: on 2"]);
  });

  test("one that never finishes its handshake is closed", async () => {
    const { node, port } = await listener({ linkTimeout: 8 });
    await closing(dial(port));
    expect(node.core.inputs).toEqual([]);
  });

  test("idle strangers cannot keep a peer out", async () => {
    const { node, port, credentials } = await listener();
    const strangers = Array.from({ length: 64 }, () => dial(port));
    await Promise.all(strangers.map((socket) => once(socket, "data")));
    const socket = dial(port);
    await Promise.all([shakeHands(socket, credentials), Promise.race(strangers.map(closing))]);
    socket.write(frame([]));
    await until(() => node.core.inputs.includes("1 up"));
  });
});
