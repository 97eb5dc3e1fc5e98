import { AsyncLocalStorage } from "node:async_hooks";
import { once } from "node:events";
import type { AddressInfo, ServerOpts, Socket } from "node:net";
import { inherits } from "node:util";
import { test } from "vitest";
import { eventsOf, expectSame, HOST, type Kit, type Script, shapeOf, thrownBy } from "./both.ts";

/** Both ends of a new connection, and their server. */
const pair = async ({ net, serve }: Kit, options: ServerOpts = {}) => {
  const server = net.createServer(options);
  const port = await serve(server);
  const client = net.connect({ port, host: HOST, allowHalfOpen: options.allowHalfOpen ?? false });
  const [[peer]] = await Promise.all([once(server, "connection"), once(client, "connect")]);
  return { client, peer: peer as Socket, server, port };
};

/** The events of both ends after an action. */
const after =
  (action: (client: Socket, peer: Socket) => unknown, options?: ServerOpts): Script =>
  async (kit) => {
    const { client, peer } = await pair(kit, options);
    const events = Promise.all([eventsOf(client), eventsOf(peer)]);
    await action(client, peer);
    return events;
  };

const closed = (socket: Socket) => new Promise((resolve) => socket.on("close", resolve));

const SCRIPTS: Record<string, Script> = {
  "an echo with a write before the connection": async ({ net, serve }) => {
    const port = await serve(net.createServer((socket) => socket.pipe(socket)));
    return eventsOf(net.connect(port, HOST).end("68c3a9", "hex"));
  },
  "an orderly close": after((client) => client.end("bye")),
  "a half-open connection": after(
    (client, peer) => peer.on("end", () => peer.end("answer")) && client.end("question"),
    { allowHalfOpen: true },
  ),
  destroy: after((client) => client.destroy()),
  "destroy with an error": after((client) => client.destroy(new Error("mine"))),
  resetAndDestroy: after((client) => client.resetAndDestroy()),
  "corked writes": after((client) => {
    client.cork();
    client.write("a");
    client.end(Buffer.from("b"));
  }),
  "a write after the peer's FIN": after((client, peer) => {
    client.on("end", () => process.nextTick(() => client.write("late")));
    peer.end();
  }),
  "writes to a peer that is gone": after(
    async (client, peer) => {
      peer.destroy();
      await once(client, "end");
      while (client.writable)
        await new Promise((done) => client.write("x", () => setTimeout(done, 2)));
    },
    { allowHalfOpen: true },
  ),
  "an idle timeout": after((client) => client.setTimeout(5, () => client.end())),
  "a close with unread data": async (kit) => {
    const { client, peer } = await pair(kit, { pauseOnConnect: true });
    client.write("unread", () => setTimeout(() => peer.destroy(), 10));
    return eventsOf(client);
  },
  "a refused connection": async ({ net, serve }) => {
    const server = net.createServer();
    const port = await serve(server);
    server.close();
    const client = net.connect(port, HOST);
    const written = new Promise((resolve) => client.write("x", resolve));
    return [await eventsOf(client), shapeOf(await written)];
  },
  "an aborted connection": async ({ net, serve }) => {
    const port = await serve(net.createServer());
    const controller = new AbortController();
    const client = net.connect({ port, host: HOST, signal: controller.signal });
    return eventsOf(client.on("connect", () => controller.abort("enough")));
  },
  "a second connection of one socket": async ({ net, serve }) => {
    const port = await serve(net.createServer((socket) => socket.end("hello")));
    const client = new net.Socket();
    await closed(client.connect(String(port) as never, HOST).resume());
    return eventsOf(client.connect({ port, host: HOST }));
  },
  "a port in use": async ({ net, serve }) => {
    const second = net.createServer().listen(await serve(net.createServer()), HOST);
    return [shapeOf((await once(second, "error"))[0]), second.listening, second.address()];
  },
  "the close of a server with a connection": async (kit) => {
    const { client, peer, server } = await pair(kit);
    const order: string[] = [];
    server.close(() => order.push("server"));
    client.resume().end();
    await closed(peer.resume().on("end", () => order.push("end")));
    return [order, shapeOf(await new Promise((resolve) => server.close(resolve)))];
  },
  maxConnections: async (kit) => {
    const { client, server, port } = await pair(kit);
    server.maxConnections = 1;
    const [[dropped], events] = await Promise.all([
      once(server, "drop"),
      eventsOf(kit.net.connect(port, HOST)),
    ]);
    client.destroy();
    return [Object.keys(dropped), events];
  },
  "addresses and counters": async (kit) => {
    const { client, peer, server, port } = await pair(kit);
    const open = [client.readyState, client.pending, client.remoteFamily, peer.remoteAddress];
    const ports = [client.remotePort === port, peer.remotePort === client.localPort];
    await closed(client.end("é").resume() && peer.resume());
    const { address } = server.address() as AddressInfo;
    return [open, ports, address, client.bytesWritten, peer.bytesRead, peer.readyState];
  },
  "a local address and port": async ({ net, serve }) => {
    const [server, spare] = [net.createServer(), net.createServer()];
    const [port, localPort] = [await serve(server), await serve(spare)];
    const codeOf = async (local: object) =>
      (await once(net.connect({ port, host: HOST, ...local }), "error"))[0].code;
    const taken = await codeOf({ localAddress: HOST, localPort });
    await once(spare.close(), "close");

    const client = net.connect({ port, host: HOST, localAddress: HOST, localPort });
    const [[peer]] = await Promise.all([once(server, "connection"), once(client, "connect")]);
    const isBound = peer.remotePort === localPort;
    client.destroy();
    return [taken, isBound, thrownBy(() => net.connect({ port, host: HOST, localAddress: "x" }))];
  },
  "back-pressure": async (kit) => {
    const { client, peer } = await pair(kit);
    const bytes = Buffer.alloc(16 << 20, "abc");
    const order: unknown[] = [client.write(bytes, () => order.push("written"))];
    await new Promise((resolve) => setTimeout(resolve, 20));
    order.push("reads");
    client.on("drain", () => client.end());
    return [Buffer.concat(await peer.toArray()).equals(bytes), order];
  },
  "invalid arguments": async (kit) => {
    const { client, server } = await pair(kit);
    const codes = [
      () => new kit.net.Socket().connect({} as never),
      () => kit.net.connect(70_000, HOST),
      () => kit.net.createServer().listen(-1, HOST),
      () => kit.net.createServer().listen({ host: HOST }),
      () => server.listen(0, HOST),
      () => client.setTimeout(-1),
      () => client.setTimeout("1" as never),
    ].map(thrownBy);
    client.destroy();
    return codes;
  },
  subclasses: async ({ net, http }) => {
    class Modern extends net.Socket {}
    function Legacy(this: Socket): void {
      Reflect.apply(net.Socket, this, []);
    }
    inherits(Legacy, net.Socket);
    const sockets: Socket[] = [new Modern(), Reflect.construct(Legacy, []), new net.Socket()];
    const kinds = sockets.map((socket) => [
      socket instanceof net.Socket,
      socket instanceof Modern,
      socket.pending,
    ]);
    return [kinds, http.createServer() instanceof net.Server, net.Socket.name];
  },
  AsyncLocalStorage: async ({ net, serve }) => {
    const storage = new AsyncLocalStorage<string>();
    const port = await serve(net.createServer((socket) => socket.end("x")));
    const client = storage.run("mine", () => net.connect(port, HOST));
    const seen: unknown[] = [];
    for (const name of ["connect", "data", "close"])
      client.on(name, () => seen.push(storage.getStore()));
    await closed(client);
    storage.disable();
    return seen;
  },
};

test.each(Object.entries(SCRIPTS))("node:net agrees with Node on %s", (_, script) =>
  expectSame(script),
);
