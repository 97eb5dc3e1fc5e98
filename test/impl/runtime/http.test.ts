import { type OutgoingHttpHeaders, request } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { type HttpOptions, serveHttp } from "../../../impl/runtime.ts";
import type { Api } from "../../../impl/services/api.ts";
import { serveTcp, toyCluster, until } from "./fixtures.ts";
import type { ToyTypes } from "./toy.ts";

const api: Api<ToyTypes> = ({ path, body }) =>
  path[0] === "do"
    ? { request: JSON.parse(body), respond: (result) => ({ status: 201, body: { result, path } }) }
    : null;

interface Sent {
  readonly body?: string | Uint8Array;
  readonly headers?: OutgoingHttpHeaders;
  /** Leaves the body unfinished. */
  readonly isOpen?: boolean;
}

const served = async (options: HttpOptions<ToyTypes> = {}) => {
  const { start, config } = await toyCluster(2);
  const node = await start();
  const { url } = await serveHttp(node, { api, ...options });
  const call = (path: string, { body, headers, isOpen }: Sent = {}) =>
    new Promise<[number | undefined, unknown]>((resolve, reject) => {
      const method = body === undefined ? "GET" : "POST";
      const sent = request(url, { path, method, headers, agent: false }, (response) => {
        const isJson = response.headers["content-type"] === "application/json";
        text(response).then((all) => {
          resolve([response.statusCode, isJson ? JSON.parse(all) : all]);
          sent.destroy();
        }, reject);
      }).on("error", reject);
      if (isOpen === true) sent.write(body);
      else sent.end(body);
    });
  return { node, url, call, config };
};

const failed = (status: number, error: string, message: string, outcome = "failed") => [
  status,
  { error, message: expect.stringContaining(message), outcome },
];

test("it serves the API, the status, metrics, a page and routes on loopback", async () => {
  const { url, call, config } = await served({
    page: "<p>",
    routes: ({ path }) => (path[0] === "more" ? Promise.resolve({ status: 200, body: {} }) : null),
  });
  const body = JSON.stringify({ records: ["é"], view: { role: "leader", term: 7 } });
  expect(url).toBe(`http://127.0.0.1:${config.nodes[0]!.httpPort}`);
  expect(await call("/do/%C3%A9%2F?x=%", { body })).toEqual([
    201,
    { result: "ok", path: ["do", "é/"] },
  ]);
  expect(await call("/status")).toMatchObject([
    200,
    { node: 0, view: { term: 7 }, links: [{ peer: 1, up: false }], log: { records: 1 } },
  ]);
  expect(String((await call("/metrics"))[1]).split("\n")).toEqual(
    expect.arrayContaining([
      "# TYPE strategos_requests_total counter",
      'strategos_requests_total{outcome="done"} 1',
      'strategos_view{field="term"} 7',
      'strategos_link_up{peer="1"} 0',
    ]),
  );
  expect([await call("/"), await call("/more")]).toEqual([
    [200, "<p>"],
    [200, {}],
  ]);
  expect((await call("/status", { body: "" }))[0]).toBe(405);
  expect(await call("/nothing")).toEqual(failed(404, "not-found", '"/nothing"'));
});

test("an error says whether a write may have happened", async () => {
  const { call, config } = await served();
  const answered = (outcome: string, reason: string, leader: number | null = null) =>
    call("/do", { body: JSON.stringify({ answer: { outcome, reason }, view: { leader } }) });
  const leader = `node 1 at http://127.0.0.1:${config.nodes[1]!.httpPort}`;
  expect(await answered("refused", "not-leader", 1)).toEqual(failed(503, "not-leader", leader));
  expect(await answered("refused", "own")).toEqual(failed(503, "own", "no effect, so try again"));
  expect(await answered("refused", "too-large")).toEqual(failed(413, "too-large", "too large"));
  expect(await answered("refused", "unsupported")).toEqual(failed(501, "unsupported", "support"));
  expect(await answered("unknown", "timeout")).toEqual(failed(504, "timeout", "may", "unknown"));
  expect(await call("/do", { body: "{" })).toEqual(failed(500, "internal", "JSON", "unknown"));
});

test("bad requests never reach the core", async () => {
  const { call, node, config } = await served({ bodyBytesMax: 10 });
  const tooLarge = failed(413, "too-large", "the body exceeds 10 bytes");
  const headers = { "content-length": 1e9, expect: "100-continue" };
  expect(await call("/do", { body: "{", isOpen: true, headers })).toEqual(tooLarge);
  expect(await call("/do", { body: " ".repeat(11), isOpen: true })).toEqual(tooLarge);
  expect(await call("/do", { body: Uint8Array.of(0xff) })).toEqual(
    failed(400, "bad-request", "UTF-8"),
  );
  for (const path of ["/do/%", "/do/%ff", "*"])
    expect(await call(path, { body: "{}" })).toEqual(failed(400, "bad-request", "percent-encoded"));
  const badChunk = "POST /do HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\nz";
  for (const bytes of ["no HTTP\r\n\r\n", badChunk]) {
    const socket = connect(config.nodes[0]!.httpPort, "127.0.0.1");
    socket.write(bytes);
    expect(await text(socket)).toMatch(/^HTTP\/1.1 400 [^]*"outcome":"failed"/);
  }
  expect(node.status().requests).toEqual({ pending: 0, done: 0, refused: 0, unknown: 0 });
});

test("web pages of other sites cannot use it", async () => {
  const { call, url } = await served({ allowedHosts: ["Store.example"] });
  const statusWith = async (headers: OutgoingHttpHeaders) =>
    (await call("/do", { body: "{}", headers }))[0];
  for (const host of ["other.example", "localhost.other.example:80", "127.0.0.1.other.example"])
    expect(await statusWith({ host })).toBe(403);
  for (const origin of ["http://other.example", "null", "http://127.0.0.1:1"])
    expect(await statusWith({ origin })).toBe(403);
  for (const host of ["localhost:1", "[::1]:1", "store.example"])
    expect(await statusWith({ host })).toBe(201);
  expect(await statusWith({ origin: url })).toBe(201);
});

test("when the node stops, a pending request is unknown and the port is freed", async () => {
  const { call, node } = await served();
  const pending = call("/do", { body: '{"answer":null}' });
  await until(() => node.status().requests.pending === 1);
  await node.stop();
  expect(await pending).toEqual(failed(504, "stopped", "may or may not", "unknown"));
  await expect(call("/status")).rejects.toThrow("ECONNREFUSED");
});

test("a connection above the limit is closed, and its request has no effect", async () => {
  const { call, node } = await served({ connectionsMax: 1 });
  const pending = call("/do", { body: '{"answer":null}' });
  await until(() => node.status().requests.pending === 1);
  await expect(call("/do", { body: "{}" })).rejects.toThrow(/ECONNRESET|EPIPE|hang up/);
  expect(node.status().requests).toMatchObject({ pending: 1, done: 0 });
  await Promise.all([node.stop(), pending]);
});

test("a port in use is named", async () => {
  const [node, port] = [await (await toyCluster()).start(), await serveTcp(() => {})];
  const message = `cannot listen for HTTP on 127.0.0.1:${port}: the port is in use`;
  await expect(serveHttp(node, { port })).rejects.toThrow(message);
});
