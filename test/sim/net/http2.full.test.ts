import { type EventEmitter, once } from "node:events";
import type * as Http2 from "node:http2";
import { buffer, text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { type Host, simulate, world } from "../../../checks/sim.ts";
import "../../../checks/vitest.ts";
import { runs } from "../../support/tiers.ts";
import { expectSame, HOST, type Kit, type Script, simulated, thrownBy } from "./both.ts";

type Stream = Http2.ServerHttp2Stream;

const FILE = "http2.full.test.ts";
const POST = { ":method": "POST" };
const EVENTS = `ready continue headers response data trailers end finish aborted timeout goaway
  error close`.split(/\s+/);

/** The events of a stream or a session, up to `close`. */
const historyOf = (emitter: EventEmitter & { rstCode?: number }): Promise<string[]> =>
  new Promise((resolve) => {
    const events: string[] = [];
    const shown = (value: unknown): string => {
      if (value instanceof Error) return Reflect.get(value, "code");
      if (Buffer.isBuffer(value)) return value.toString();
      return JSON.stringify(value, (key, one) => (key === "date" ? "today" : one)) ?? "";
    };
    for (const name of EVENTS) emitter.on(name, (value) => events.push(`${name} ${shown(value)}`));
    emitter.on("close", () => resolve([...events, `code ${emitter.rstCode}`]));
  });

/** Runs a client's part in one session with a server. */
const between =
  (
    onStream: (stream: Stream, headers: Http2.IncomingHttpHeaders) => unknown,
    call: (session: Http2.ClientHttp2Session, served: Promise<string[]>) => Promise<unknown>,
    options: Http2.ServerOptions = {},
  ): Script =>
  async ({ http2, serve }) => {
    const server = http2.createServer(options);
    const served = new Promise<string[]>((resolve) =>
      server.once("stream", (stream) => resolve(historyOf(stream))),
    );
    const session = http2.connect(`http://${HOST}:${await serve(server.on("stream", onStream))}`);
    return call(
      session.on("error", () => {}),
      served,
    ).finally(() => session.destroy());
  };

/** The events of one request at both ends. */
const exchange = (
  onStream: (stream: Stream) => unknown,
  start: (session: Http2.ClientHttp2Session) => EventEmitter = (session) => session.request(POST),
): Script =>
  between(onStream, (session, served) => Promise.all([historyOf(start(session)), served]));

const compatible =
  (
    listener: (request: Http2.Http2ServerRequest, response: Http2.Http2ServerResponse) => unknown,
    start: (session: Http2.ClientHttp2Session) => EventEmitter = (session) => session.request(),
  ): Script =>
  async ({ http2, serve }: Kit) => {
    const session = http2.connect(`http://${HOST}:${await serve(http2.createServer(listener))}`);
    return historyOf(start(session)).finally(() => session.close());
  };

const onResponse =
  (action: (stream: Http2.ClientHttp2Stream) => void) => (session: Http2.ClientHttp2Session) => {
    const stream = session.request(POST);
    return stream.on("response", () => action(stream));
  };

const SCRIPTS: Record<string, Script> = {
  "a body in each direction": exchange(
    (stream) => stream.on("end", () => stream.end("pong")),
    (session) => session.request(POST).end("ping"),
  ),
  "a GET": exchange(
    (stream) => stream.end("a"),
    (session) => session.request(),
  ),
  "a HEAD": exchange(
    (stream) => stream.respond({ "content-length": 5 }),
    (session) => session.request({ ":method": "HEAD" }),
  ),
  trailers: exchange(
    (stream) =>
      stream.on("end", () => {
        stream.respond({}, { waitForTrailers: true });
        stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": 0 })).end("a");
      }),
    (session) => session.request(POST).end(),
  ),
  "a stream that the client cancels": exchange(
    (stream) => stream.respond(),
    onResponse((stream) => stream.close(8)),
  ),
  "a stream that the client destroys with an error": exchange(
    (stream) => stream.respond(),
    onResponse((stream) => stream.destroy(Object.assign(new Error(), { code: "MINE" }))),
  ),
  "a stream that the server refuses": exchange((stream) => stream.close(7)),
  "a stream that the server destroys": exchange((stream) => stream.destroy()),
  "a session that the server destroys": exchange((stream) => stream.session!.destroy()),
  "a session that the server destroys with a code": exchange((stream) =>
    stream.session!.destroy(new Error(), 11),
  ),
  "a signal": exchange(
    (stream) => stream.respond(),
    (session) => {
      const controller = new AbortController();
      return session
        .request(POST, { signal: controller.signal })
        .on("response", () => controller.abort());
    },
  ),
  "a timeout": between(
    () => {},
    (session) => {
      const stream = session.request();
      stream.setTimeout(50, () => stream.close(8));
      return historyOf(stream);
    },
  ),
  "a graceful close, which lets a stream finish": between(
    (stream) => (stream.session!.close(), setTimeout(() => stream.end("late"), 20)),
    async (session) => {
      const [closed, history] = [once(session, "close"), historyOf(session.request())];
      await once(session, "goaway");
      return [await historyOf(session.request()), await history, await closed];
    },
  ),
  "a request on a destroyed session": between(
    () => {},
    async (session) => {
      await once(session, "connect");
      session.destroy();
      return historyOf(session.request());
    },
  ),
  "headers with several values": between(
    (stream, headers) => {
      stream.respond({ "set-cookie": "a", long: "x".repeat(300), "X-Two": ["1", "2"] });
      stream.end(JSON.stringify({ ...headers, ":authority": undefined }));
    },
    async (session) => [
      thrownBy(() => session.request({ connection: "close" })),
      await historyOf(session.request({ ":path": "/p?q", cookie: ["a=1", "b=2"], n: 1 })),
    ],
  ),
  "a limit of one stream": between(
    (stream, headers) => setTimeout(() => stream.end("a"), Number(headers["delay"])),
    async (session) => {
      const order: number[] = [];
      await once(session, "remoteSettings");
      const call = (delay: number) =>
        text(session.request({ delay })).then(() => order.push(delay));
      await Promise.all([call(30), call(1)]);
      return order;
    },
    { settings: { maxConcurrentStreams: 1 } },
  ),
  "a ping": between(
    () => {},
    async (session) => {
      await once(session, "connect");
      const ping = Buffer.from("12345678");
      return new Promise((resolve) =>
        session.ping(ping, (error, _, echo) => resolve([error, echo])),
      );
    },
  ),
  "a large body, whose writer waits for its reader": async ({ http2, serve }) => {
    let isWritten = false;
    const server = http2.createServer().on("stream", (stream) => {
      stream.end(Buffer.alloc(1_000_000), () => (isWritten = true));
    });
    const session = http2.connect(`http://${HOST}:${await serve(server)}`);
    const stream = session.request();
    await sleep(50);
    const seen = [isWritten, (await buffer(stream)).length];
    session.close();
    return seen;
  },
  "a large request that the server cuts short": between(
    (stream) => stream.end("no"),
    async (session) => {
      const stream = session.request(POST);
      for (let count = 0; count < 3; count++) stream.write(Buffer.alloc(100_000));
      return text(stream.end());
    },
  ),
  "a connection that ends": async ({ http2, net, serve }) => {
    const server = http2
      .createServer()
      .on("stream", (stream: Http2.ServerHttp2Stream) => stream.respond());
    const socket = net.connect(await serve(server), HOST);
    const session = http2.connect("http://a", { createConnection: () => socket });
    const start = onResponse(() => socket.destroy());
    const served = once(server, "stream").then(([stream]) => historyOf(stream));
    return Promise.all([historyOf(start(session)), historyOf(session), served]);
  },
  "a connection that is refused": async ({ http2, net, serve }) => {
    const server = net.createServer();
    const port = await serve(server);
    await once(server.close(), "close");
    const session = http2.connect(`http://${HOST}:${port}`);
    return Promise.all([historyOf(session), historyOf(session.request())]);
  },
  "a server of HTTP/1": async ({ http, http2, serve }) =>
    historyOf(http2.connect(`http://${HOST}:${await serve(http.createServer())}`)),
  "the compatibility API": compatible(
    async (request, response) => {
      response.setHeader("from", request.socket.remoteAddress!);
      response.addTrailers({ sum: "1" });
      response.end(`${request.method} ${request.url} ${await text(request)}`);
    },
    (session) => session.request({ ...POST, ":path": "/a", expect: "100-continue" }).end("b"),
  ),
  "a response without a body": compatible((_, response) => response.writeHead(204).end()),
  "a response to a request that is never read": compatible(
    (_, response) => response.end("no"),
    (session) => session.request(POST),
  ),
};

test.each(Object.entries(SCRIPTS))("as in Node: %s", (_, script) => expectSame(script));

test("a body that is shorter than announced is a protocol error, as in Node", async () => {
  const short = between(
    (stream) => (stream.respond({ "content-length": 5 }), stream.end()),
    async (session) => (await historyOf(session.request())).slice(-3),
  );
  expect(await simulated(short)).toEqual(["error ERR_HTTP2_STREAM_ERROR", "close ", "code 1"]);
  await expectSame(short);
});

test("server push is refused", async () => {
  const pushing = exchange((stream) => stream.pushStream({}, () => {}));
  await expect(simulated(pushing)).rejects.toThrow("pushStream is not simulated");
});

const http2Of = (host: Host) => host.import<typeof Http2>("node:http2");

/** Two requests in one session. */
const doubling = (isAnswered: boolean) =>
  world((w) => {
    const answers = new Map<number, string>();
    w.host("api", async (host) => {
      const { createSecureServer } = await http2Of(host);
      createSecureServer({}, (request, response) => {
        response.addTrailers({ "grpc-status": "0" });
        void text(request).then((body) => response.end(String(2 * Number(body))));
      }).listen(443);
    });
    w.host("app", { start: 50 }, async (host) => {
      const session = (await http2Of(host)).connect("https://api").on("error", () => {});
      for (const n of [1, 2])
        session
          .request({ ...POST, ":path": "/double" })
          .on("error", () => {})
          .on("data", (data) => answers.set(n, String(data)))
          .end(String(n));
    });
    w.always("answers are right", () => [...answers].every(([n, answer]) => answer === `${2 * n}`));
    w.eventually("both are answered, or not", () => (answers.size === 2) === isAnswered);
  });

test("no delay and no cut of TLS or HTTP/2 loses an answer", () =>
  expect(doubling(true)).toHold({ runs: runs({ usual: 1_000, nightly: 5_000 }) }));

test("a trace shows methods, paths and statuses, with their lines", async () => {
  const { counterexample } = await simulate(doubling(false), { replay: "1" });
  const steps = counterexample!.steps.filter(({ text }) => /stream|TLS/.test(text));
  expect(steps.map(({ text, source }) => [text, source?.replace(/.*\/|:\d+$/g, "")])).toEqual([
    ["app → api: TLS hello", undefined],
    ["api → app: TLS hello", undefined],
    ["app → api: stream 1: POST /double, 1 byte, end; stream 3: POST /double, 1 byte, end", FILE],
    ["api → app: stream 1: 200, 1 byte; stream 3: 200, 1 byte", FILE],
    ["api → app: stream 1: grpc-status 0, end; stream 3: grpc-status 0, end", undefined],
  ]);
});
