import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { TLSSocket } from "node:tls";
import { expect, inject, test } from "vitest";
import { faultFreeReport } from "../../support/worlds.ts";
import { eventsOf, expectSame, HOST, type Kit, type Script, simulated } from "./both.ts";

const cwd = mkdtempSync(join(inject("folders"), "tls-"));
const SELF_SIGN = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert
  -subj /CN=api -addext subjectAltName=DNS:api,IP:${HOST}`;
execFileSync("openssl", SELF_SIGN.split(/\s+/), { cwd, stdio: "ignore" });

const pem = readFileSync(join(cwd, "cert"));
const KEYS = { key: readFileSync(join(cwd, "key")), cert: pem };
const TRUST = { ca: pem, host: HOST };

const codeOf = async (emitter: NodeJS.EventEmitter, event = "error"): Promise<unknown> =>
  (await once(emitter, event))[0].code;

const factsOf = (socket: TLSSocket): unknown[] => [
  socket.encrypted,
  socket.authorized,
  socket.alpnProtocol,
  socket.getProtocol(),
  socket.remoteAddress,
];

const echo = ({ tls, serve }: Kit, options = {}): Promise<number> =>
  serve(tls.createServer({ ...KEYS, ...options }, (socket) => socket.pipe(socket)));

const SCRIPTS: Record<string, Script> = {
  "writes before the handshake": async (kit) => {
    const socket = kit.tls.connect(await echo(kit), TRUST).end("early");
    return [await eventsOf(socket), socket instanceof kit.net.Socket];
  },
  "the name and the protocol of a connection": async ({ tls, serve }) => {
    const server = tls.createServer({ ...KEYS, ALPNProtocols: ["b", "a"] });
    const options = { ...TRUST, servername: "api", ALPNProtocols: ["a", "b"] };
    const client = tls.connect(await serve(server), HOST, options);
    const [[accepted]] = await Promise.all([
      once(server, "secureConnection"),
      once(client, "secureConnect"),
    ]);
    const facts = [factsOf(client), factsOf(accepted), accepted.servername];
    await once(client.end().resume(), "close");
    return [facts, client instanceof tls.TLSSocket];
  },
  "no protocol in common": async (kit) => {
    const port = await echo(kit, { ALPNProtocols: ["a"] });
    return codeOf(kit.tls.connect({ ...TRUST, port, ALPNProtocols: ["b"] }));
  },
  "an upgrade of both ends, after plain bytes": async ({ net, tls, serve }) => {
    const upgrade = (plain: Socket): void => {
      plain.write("S");
      const secureContext = tls.createSecureContext(KEYS);
      const socket = new tls.TLSSocket(plain, { isServer: true, secureContext });
      socket.once("data", (data) => socket.end(`got ${data.toString()}`));
    };
    const server = net.createServer((plain) => plain.once("data", () => upgrade(plain)));
    const plain = net.connect(await serve(server), HOST);
    plain.write("SSL?");
    await once(plain, "data");
    const socket = tls.connect({ ...TRUST, socket: plain }, () => socket.write("secret"));
    return Promise.all([eventsOf(socket), eventsOf(plain)]);
  },
  "an upgrade of a socket that still connects": async (kit) => {
    const socket = kit.net.connect(await echo(kit), HOST);
    return text(kit.tls.connect({ ...TRUST, socket }).end("a"));
  },
  "a TCP proxy in between": async (kit) => {
    const port = await echo(kit);
    const proxy = kit.net.createServer({ allowHalfOpen: true }, (socket) =>
      socket.pipe(kit.net.connect(port, HOST)).pipe(socket),
    );
    return text(kit.tls.connect(await kit.serve(proxy), TRUST).end("a"));
  },
  "a server that hangs up in the handshake": async ({ net, tls, serve }) =>
    eventsOf(
      tls.connect(await serve(net.createServer((connection) => connection.resume().end())), TRUST),
    ),
  "a TLS client of a plain server": async ({ http, tls, serve }) =>
    codeOf(tls.connect(await serve(http.createServer()), TRUST)),
  "a plain client of a TLS server": async ({ net, tls, serve }) => {
    const server = tls.createServer(KEYS);
    const client = net.connect(await serve(server), HOST).on("error", () => {});
    client.resume().write("hello, server");
    return (await Promise.all([codeOf(server, "tlsClientError"), once(client, "close")]))[0];
  },
  "a handshake that times out": async ({ net, tls, serve }) => {
    const server = tls.createServer({ ...KEYS, handshakeTimeout: 5 });
    const client = net.connect(await serve(server), HOST);
    return codeOf(server, "tlsClientError").finally(() => client.destroy());
  },
  "HTTPS with keep-alive": async ({ http, https, tls, serve }) => {
    const server = https.createServer(KEYS, ({ socket }, response) =>
      response.end(JSON.stringify(factsOf(socket as TLSSocket))),
    );
    const url = `https://${HOST}:${await serve(server)}`;
    const seen: unknown[] = [server instanceof tls.Server, server instanceof http.Server];
    for (const agent of [undefined, undefined, false, new https.Agent()]) {
      const request = https.get(url, { ca: pem, agent });
      const [response] = (await once(request, "response")) as [IncomingMessage];
      await Promise.all([text(response).then((body) => seen.push(body)), once(request, "close")]);
      seen.push(request.reusedSocket);
    }
    return seen;
  },
  "HTTP/2 and HTTP/1 on one port": async ({ http2, https, serve }) => {
    const server = http2.createSecureServer({ ...KEYS, allowHTTP1: true }, (request, response) =>
      response.end(`${request.httpVersion} ${(request.socket as TLSSocket).alpnProtocol}`),
    );
    const url = `https://${HOST}:${await serve(server)}`;
    const session = http2.connect(url, { ca: pem });
    const [response] = await once(https.get(url, { ca: pem, agent: false }), "response");
    const bodies = [await text(response), await text(session.request())];
    session.close();
    return [bodies, session.encrypted, session.alpnProtocol];
  },
};

test.each(Object.entries(SCRIPTS))("as in Node: %s", (_, script) => expectSame(script));

test("fetch reaches an HTTPS server without a certificate, and fails on a plain one", async () => {
  const results = await simulated(async ({ http, https, serve }) => {
    const secure = await serve(https.createServer((_, response) => response.end("a")));
    const plain = await serve(http.createServer((_, response) => response.end("a")));
    const outcomeOf = (url: string): Promise<unknown> =>
      fetch(url).then(
        (response) => response.text(),
        ({ cause }) => cause.code,
      );
    const urls = [`https://a:${secure}`, `https://a:${plain}`, `http://a:${secure}`];
    return Promise.all(urls.map((url) => outcomeOf(url.replace("//a", `//${HOST}`))));
  });
  expect(results).toEqual(["a", "ERR_SSL_WRONG_VERSION_NUMBER", "UND_ERR_SOCKET"]);
});

test("the verdict assumes that certificates are valid, but only where TLS is used", async () => {
  const assumed = async (url: string) =>
    (await faultFreeReport(() => fetch(url).catch(() => {}))).assumptions;
  expect(await assumed("https://a/")).toEqual([expect.stringContaining("valid certificate")]);
  expect(await assumed("http://a/")).toEqual([]);
});
