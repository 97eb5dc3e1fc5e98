/** The `fetch` of hosts is undici's, with separate state in each process. */
import { once } from "node:events";
import type Http from "node:http";
import { fileURLToPath } from "node:url";
import * as undici from "undici";
import { expect, test } from "vitest";
import { type Host, simulate, world, type WorldBuilder } from "../../../checks/sim.ts";
import { faultFreeReport, inHost } from "../../support/worlds.ts";

const UNDICI = fileURLToPath(import.meta.resolve("undici"));
const SHORT = { delays: [5], runs: 20 };

const serve = async (host: Host, listener: Http.RequestListener): Promise<Http.Server> =>
  (await host.import<typeof Http>("node:http")).createServer(listener).listen(80);

const addApi = (w: WorldBuilder, listener: Http.RequestListener): void =>
  void w.host("api", (host) => serve(host, listener));

test("the undici of hosts has the major version of Node's", async () => {
  const { version } = (await import("undici/package.json", { with: { type: "json" } })).default;
  expect(version.split(".")[0]).toBe(process.versions["undici"]?.split(".")[0]);
});

const retrying = (payer: string) =>
  world((w) => {
    let charges = 0;
    addApi(w, (_, response) => response.writeHead(++charges === 1 ? 503 : 200).end());
    for (const name of ["shop", "other"])
      w.host(name, { start: 100 }, async (host) => {
        if (name === "shop") {
          const { Agent, RetryAgent, setGlobalDispatcher } =
            await host.import<typeof undici>(UNDICI);
          setGlobalDispatcher(new RetryAgent(new Agent(), { methods: ["POST"], minTimeout: 10 }));
        }
        await host.sleep(100);
        if (name === payer) await fetch("http://api/", { method: "POST" });
      });
    w.always("charged at most once", () => charges <= 1);
  });

test("fetch uses the global dispatcher of its own host only", async () => {
  expect((await simulate(retrying("shop"), SHORT)).property).toBe("charged at most once");
  expect((await simulate(retrying("other"), SHORT)).property).toBeNull();
});

test("the package undici uses the dispatcher that fetch has created", async () => {
  const ports = await inHost(async (host) => {
    await serve(host, ({ socket }, response) => response.end(String(socket.remotePort)));
    const first = await (await fetch("http://a/")).text();
    await host.sleep(10);
    const { request } = await host.import<typeof undici>(UNDICI);
    return new Set([first, await (await request("http://a/")).body.text()]);
  });
  expect(ports.size).toBe(1);
});

test("a dispatcher that a host sets for the real process is refused", async () => {
  const original = undici.getGlobalDispatcher();
  const { problem } = await faultFreeReport(async (host) => {
    await serve(host, (_, response) => response.end());
    undici.setGlobalDispatcher(new undici.MockAgent());
    await fetch("http://a/");
  }).finally(() => undici.setGlobalDispatcher(original));
  expect(problem?.message).toContain("load undici");
});

test("a body cannot be read after the signal has fired", async () => {
  const { reason } = await faultFreeReport(async (host) => {
    await serve(host, (_, response) => response.end("{}"));
    const response = await fetch("http://a/", { signal: AbortSignal.timeout(500) });
    await host.sleep(600);
    await response.json();
  });
  expect(reason).toContain("TimeoutError");
});

test("no run leaves anything for the next: ids, boundaries, masks, warnings or patches", async () => {
  const observe = () =>
    inHost(async (host) => {
      const seen: unknown[] = [Reflect.get(Response.prototype, "patch")];
      Reflect.set(Response.prototype, "patch", true);
      process.on("warning", ({ message }) => seen.push(message));
      seen.push(URL.createObjectURL(new Blob([])));
      seen.push(new Response(new FormData()).headers.get("content-type"));
      seen.push(new Request("http://a/", { method: "patch" }).method);

      const server = await serve(host, () => {});
      void new WebSocket("ws://a/");
      const [{ headers }] = await once(server, "upgrade");
      return [...seen, headers["sec-websocket-key"]];
    });
  const first = await observe();
  expect(first).toHaveLength(6);
  expect(await observe()).toEqual(first);
});

test("an EventSource connects again with the id of its last event", async () => {
  const received = await inHost(async (host) => {
    await serve(host, ({ headers }, response) => {
      response.setHeader("content-type", "text/event-stream");
      response.end(`id: 1\ndata: after ${String(headers["last-event-id"])}\n\n`);
    });
    const source = new EventSource("http://a/");
    const data: string[] = [];
    source.addEventListener("message", (event) => data.push(event.data) === 2 && source.close());
    await host.sleep(5_000);
    return data;
  });
  expect(received).toEqual(["after undefined", "after 1"]);
});

test("a trace shows the line of each call of fetch, and no line of undici", async () => {
  const subject = world((w) => {
    let count = 0;
    addApi(w, (_, response) => response.end(String(++count)));
    w.host("app", { start: 100 }, async () => {
      await (await fetch("http://api/first", { method: "POST", body: "a" })).text();
      await fetch("http://api/second");
    });
    w.always("one request", () => count < 2);
  });
  const steps = (await simulate(subject, SHORT)).counterexample?.steps ?? [];
  const lineOf = (path: string): number =>
    Number(
      /fetch\.test\.ts:(\d+)/.exec(steps.find(({ text }) => text.includes(path))!.source!)![1],
    );
  expect(lineOf("/second")).toBe(lineOf("/first") + 1);
  expect(steps.filter(({ source }) => source?.includes("undici"))).toEqual([]);
});

test("the search tries each of the servers that share a port", async () => {
  const subject = world((w) => {
    let served = 0;
    w.host("api", async (host) => {
      const { createServer } = await host.import<typeof Http>("node:http");
      for (const number of [1, 2])
        createServer((_, response) => response.end(String((served = number)))).listen({
          port: 80,
          reusePort: true,
        });
    });
    w.host("app", { start: 100 }, () => fetch("http://api/"));
    w.always("the first serves", () => served < 2);
  });
  const { schedule } = await simulate(subject, { delays: [5], deviations: 1 });
  expect(schedule?.token).toBe("v6; 1; listener api #1=2");
});

test("each of several hosts can use its own WebSocket and EventSource", async () => {
  let closed = 0;
  const clients = world((w) => {
    addApi(w, (_, response) => void response.writeHead(404).end());
    for (const name of ["a", "b"])
      w.host(name, { start: 50 }, async (host) => {
        const streams = [new WebSocket("ws://api/"), new EventSource("http://api/")];
        await host.sleep(100);
        for (const stream of streams) stream.close();
        closed++;
      });
  });

  const report = await simulate(clients, { replay: "v6; 1" });
  expect(report).toMatchObject({ problem: null, property: null });
  expect(closed).toBeGreaterThan(1);
});
