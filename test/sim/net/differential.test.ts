/** Each small program must give the same result on Node, over loopback, as in a host. */
import { resolveObjectURL } from "node:buffer";
import { createHash } from "node:crypto";
import { once } from "node:events";
import type { RequestListener } from "node:http";
import type { Server, Socket } from "node:net";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { test } from "vitest";
import { eventsOf, expectSame, HOST, type Kit, type Script, shapeOf, thrownBy } from "./both.ts";

const pause = (): Promise<void> => new Promise((resolve) => void setTimeout(resolve, 20));

const outcomeOf = (promise: Promise<unknown>): Promise<unknown> => promise.catch(shapeOf);

const httpUrl = async ({ http, serve }: Kit, listener: RequestListener): Promise<string> =>
  `http://${HOST}:${await serve(http.createServer(listener))}/`;

/** Starts a server that answers each request with the given bytes, and then closes. */
const rawUrl = async ({ net, serve }: Kit, reply: string): Promise<string> => {
  const server = net.createServer((socket) => socket.once("data", () => socket.end(reply)));
  return `http://${HOST}:${await serve(server)}/`;
};

/** Answers with the request as it has arrived, except for the port and the multipart boundary. */
const echo: RequestListener = (request, response) => {
  const { method, url, rawHeaders } = request;
  void request.toArray().then((chunks) => {
    const text = JSON.stringify([method, url, rawHeaders, chunks.join("")]);
    response.end(text.replaceAll(/(?<=127\.0\.0\.1:|undici-)\d+/g, "N"));
  });
};

const echoed =
  (init: () => RequestInit): Script =>
  async (kit) =>
    outcomeOf(fetch(await httpUrl(kit, echo), init()).then((response) => response.json()));

const replied =
  (reply: string): Script =>
  async (kit) =>
    outcomeOf(
      fetch(await rawUrl(kit, reply)).then(async (response) => [
        response.status,
        [...response.headers],
        await response.text(),
      ]),
    );

const form = (): FormData => {
  const data = new FormData();
  data.append("name", "ann");
  data.append("file", new Blob(["text"], { type: "text/plain" }), "a.txt");
  return data;
};

const OUTSIDE = { form: form(), headers: new Headers({ a: "1" }), Request };

const FETCH: Record<string, Script> = {
  "the order of headers": echoed(() => ({ headers: { "X-B": "1", "x-a": "2" } })),
  "a POST without a body": echoed(() => ({ method: "POST" })),
  "a form": echoed(() => ({ method: "POST", body: form() })),
  "a form from outside": echoed(() => ({ method: "POST", body: OUTSIDE.form })),
  "headers from outside": echoed(() => ({ headers: OUTSIDE.headers })),
  "the cache mode": echoed(() => ({ cache: "no-store" })),
  "a referrer": echoed(() => ({ referrer: "http://shop.test/cart" })),
  "a range": echoed(() => ({ headers: { range: "bytes=0-1" } })),
  "a forbidden header": echoed(() => ({ headers: { "transfer-encoding": "chunked" } })),
  "a wrong integrity": echoed(() => ({ integrity: `sha256-${"A".repeat(43)}=` })),
  "a truncated body": replied("HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nabc"),
  "a body up to the close": replied("HTTP/1.0 200 OK\r\n\r\nabc"),
  "an early hint": replied("HTTP/1.1 103 Early\r\n\r\nHTTP/1.1 204 None\r\n\r\n"),
  "an unexpected 100": replied("HTTP/1.1 100 Continue\r\n\r\n"),
  "a reply that is not HTTP": replied("hello\r\n\r\n"),
  "a close without a reply": replied(""),
  "a request from outside": async (kit) => {
    const url = await httpUrl(kit, (request, response) => void request.pipe(response));
    return (await fetch(new OUTSIDE.Request(url, { method: "PUT", body: "abc" }))).text();
  },
  "an abort after the body has arrived": async (kit) => {
    const controller = new AbortController();
    const response = await fetch(await httpUrl(kit, echo), { signal: controller.signal });
    await pause();
    controller.abort();
    return outcomeOf(response.text());
  },
  "the class and the immutable headers of a response": async (kit) => {
    const response = await fetch(await httpUrl(kit, echo));
    await response.text();
    const change = thrownBy(() => response.headers.set("a", "1"));
    return [response.constructor === Response, change, await outcomeOf(response.text())];
  },
  "a repeat after status 421": async (kit) => {
    let count = 0;
    const url = await httpUrl(kit, (_, response) => {
      response.writeHead(++count === 1 ? 421 : 200).end();
    });
    return [(await fetch(url, { method: "POST", body: "a" })).status, count];
  },
  "two encodings": async (kit) => {
    const url = await httpUrl(kit, (_, response) => {
      response.setHeader("content-encoding", "gzip, zstd").end(zstdCompressSync(gzipSync("abc")));
    });
    return (await fetch(url)).text();
  },
  "a data URL": async () => (await fetch("data:text/plain;base64,YWJj")).text(),
  "an object URL": async () => {
    const url = URL.createObjectURL(new Blob(["abc"], { type: "text/plain" }));
    const before = [resolveObjectURL(url)?.type, await (await fetch(url)).text()];
    URL.revokeObjectURL(url);
    const invalid = thrownBy(() => URL.createObjectURL(Object("abc")));
    return [url.replaceAll(/[\da-f]{4}/g, "x"), before, resolveObjectURL(url), invalid];
  },
  "the option dispatcher": async (kit) => {
    const dispatch = ({ method, path }: Record<string, string>): never => {
      throw new Error(`${method} ${path}`);
    };
    return outcomeOf(fetch(await httpUrl(kit, echo), Object({ dispatcher: { dispatch } })));
  },
  "a WebSocket": async ({ http, serve }) => {
    const server = http.createServer().on("upgrade", ({ headers }, socket: Socket) => {
      const key = `${headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
      const accept = createHash("sha1").update(key).digest("base64");
      socket.write(`HTTP/1.1 101 OK\r\nupgrade: websocket\r\nconnection: upgrade\r\n`);
      socket.write(`sec-websocket-accept: ${accept}\r\n\r\n\x81\x02hi`, "latin1");
      socket.once("data", () => socket.end("\x88\x02\x03\xe8", "latin1"));
    });
    const socket = new WebSocket(`ws://${HOST}:${await serve(server)}`);
    const [message] = await once(socket, "message");
    socket.close();
    const [close] = await once(socket, "close");
    const classes = [message instanceof MessageEvent, Reflect.get(http, "WebSocket") === WebSocket];
    return [message.data, close.code, close.wasClean, classes];
  },
};

const listenOutcome = (server: Server, options: object): Promise<unknown> =>
  once(server.listen(options), "listening").then(
    () => void server.close(),
    ({ code }: NodeJS.ErrnoException) => code,
  );

const portOf = (server: Server): number => Object(server.address()).port;

const blockList = ({ net }: Kit) => {
  const list = new net.BlockList();
  list.addAddress(HOST);
  return list;
};

const sharingPort =
  (first: object, second: object): Script =>
  async ({ net }) => {
    const server = net.createServer();
    await once(server.listen({ host: HOST, port: 0, ...first }), "listening");
    const options = { host: HOST, port: portOf(server), ...second };
    const outcome = await listenOutcome(net.createServer(), options);
    server.close();
    return [outcome];
  };

/** Tells which connections a method of an HTTP server ends, after each has sent some text. */
const closedBy =
  (method: "close" | "closeIdleConnections"): Script =>
  async ({ http, net, serve }) => {
    const server = http.createServer((request, response) => request.url === "/" && response.end());
    const port = await serve(server);
    const texts = ["", "GET / HT", "GET /slow HTTP/1.1\r\nhost: a\r\n\r\n"];
    const sockets: Socket[] = [];
    for (const text of texts) {
      const socket = net.connect(port, HOST).resume();
      const [accepted] = await once(server, "connection");
      sockets.push(accepted);
      socket.on("error", () => {}).write(text);
      for (let tries = 0; tries < 500 && accepted.bytesRead < text.length; tries++) await pause();
    }
    server[method]();
    return sockets.map(({ destroyed }) => destroyed);
  };

const SOCKETS: Record<string, Script> = {
  "a client's block list": async (kit) => {
    const port = await kit.serve(kit.net.createServer());
    return eventsOf(kit.net.connect({ host: HOST, port, blockList: blockList(kit) }));
  },
  "a server's block list": async (kit) => {
    const server = kit.net.createServer({ blockList: blockList(kit) }, (peer) => peer.end("hi"));
    return eventsOf(kit.net.connect(await kit.serve(server), HOST));
  },
  "an invalid block list": async ({ net }) =>
    thrownBy(() => net.createServer({ blockList: Object("none") })),
  close: closedBy("close"),
  closeIdleConnections: closedBy("closeIdleConnections"),
};

const ON_LINUX: Record<string, Script> = {
  "reusePort on both servers": sharingPort({ reusePort: true }, { reusePort: true }),
  "reusePort on the first server": sharingPort({ reusePort: true }, {}),
  "reusePort on the second server": sharingPort({}, { reusePort: true }),
};

test.for(Object.entries({ ...FETCH, ...SOCKETS }))("a host agrees with Node on %s", ([, script]) =>
  expectSame(script),
);

test.runIf(process.platform === "linux").for(Object.entries(ON_LINUX))(
  "a host agrees with Node for Linux on %s",
  ([, script]) => expectSame(script),
);
