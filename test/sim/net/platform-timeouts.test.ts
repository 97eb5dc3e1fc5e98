/** Default delays alone cause no violation through a timeout that the user has not written. */
import type Http from "node:http";
import type Http2 from "node:http2";
import { fileURLToPath } from "node:url";
import type * as Undici from "undici";
import { expect, test } from "vitest";
import { type Host, simulate, world, type WorldOptions } from "../../../checks/sim.ts";

const UNDICI = fileURLToPath(import.meta.resolve("undici"));

type Send = (host: Host) => Promise<unknown>;

const byFetch: Send = async () => {
  const response = await fetch("http://api/", { method: "POST" });
  if (!response.ok) throw new Error(response.statusText);
};

const byHttp: Send = async (host) => {
  const { get } = await host.import<typeof Http>("node:http");
  await new Promise((resolve, reject) => {
    get("http://api/", (response) => response.resume().on("end", resolve)).on("error", reject);
  });
};

const byAgent =
  (options: Undici.Agent.Options): Send =>
  async (host) => {
    const { Agent, request } = await host.import<typeof Undici>(UNDICI);
    await (await request("http://api/", { dispatcher: new Agent(options) })).body.text();
  };

/** @param timer the length of an unrelated timer, from which the search derives a delay. */
const twice = (send: Send, timer = 1) =>
  world((w) => {
    let failures = 0;
    let isDone = false;
    w.host("api", async (host) => {
      const { createServer } = await host.import<typeof Http>("node:http");
      createServer((_, response) => response.end()).listen(80);
      clearTimeout(setTimeout(() => {}, timer));
    });
    w.host("app", { start: 50 }, async (host) => {
      await send(host).catch(() => failures++);
      await send(host);
      isDone = true;
    });
    w.always("no failure", () => failures === 0);
    w.eventually("done", () => isDone);
  });

test.for<[string, Send, number]>([
  ["the keep-alive, with fetch", byFetch, 1],
  ["the keep-alive, with node:http", byHttp, 1],
  ["all timeouts, with fetch", byFetch, 400_000],
  ["all timeouts, with node:http", byHttp, 400_000],
])("a correct client passes, although delays outlast %s", async ([, send, timer]) => {
  const { verdict, assumptions, warnings } = await simulate(twice(send, timer), { runs: 300 });
  expect([verdict, warnings]).toEqual(["holds-within-bounds", []]);
  expect(assumptions.join()).toContain("a timeout of the platform");
});

test.for<[string, Send, string, boolean]>([
  ["the default to connect", byAgent({}), "net app>api #1=20000", false],
  ["the default for headers", byAgent({}), "net api>app #2=400000", false],
  ["its own to connect", byAgent({ connectTimeout: 2_000 }), "net app>api #1=20000", true],
  ["its own for headers", byAgent({ headersTimeout: 2_000 }), "net api>app #2=4000", true],
])("with the package undici, a timeout counts only if written: %s", async (row) => {
  const [, send, delay, isViolation] = row;
  const { verdict } = await simulate(twice(send), { replay: `v6; 1; ${delay}` });
  expect(verdict === "violated").toBe(isViolation);
});

test.for<WorldOptions>([
  { delays: [7_000] },
  { faults: { pause: 1 } },
  { faults: { crash: { api: 1 } } },
  { replay: "v4; 1; net api>app #2=race" },
])("a request still fails with %j", async (options) => {
  expect((await simulate(twice(byFetch), options)).verdict).toBe("violated");
});

test("a default delay still makes the client's own timeout fire", async () => {
  const send: Send = () => fetch("http://api/", { signal: AbortSignal.timeout(20_000) });
  expect((await simulate(twice(send), { deviations: 1 })).verdict).toBe("violated");
});

test.for<Undici.Agent.Options>([
  { headersTimeout: 10_000 },
  { headersTimeout: 30_000 },
  { connectTimeout: 30_000 },
])("a default delay outlasts the client's own %j", async (options) => {
  expect((await simulate(twice(byAgent(options)), { deviations: 1 })).verdict).toBe("violated");
});

test("a server that never answers is to blame, even if a delay has made it hang", async () => {
  const subject = world((w) => {
    w.host("api", async (host) => {
      const { createServer } = await host.import<typeof Http>("node:http");
      createServer((_, response) => performance.now() < 70 && response.end()).listen(80);
    });
    w.host("app", { start: 50 }, byFetch);
  });
  expect((await simulate(subject, { deviations: 1 })).reason).toContain("Headers Timeout");
});

test("a delay beyond the keep-alive still shows a write with an expired lease", async () => {
  const subject = world((w) => {
    let isStale = false;
    w.host("api", async (host) => {
      const { createServer } = await host.import<typeof Http>("node:http");
      let isLeased = false;
      createServer(({ url }, response) => {
        if (url === "/write") isStale = !isLeased;
        else {
          isLeased = true;
          setTimeout(() => (isLeased = false), 20_000);
        }
        response.end();
      }).listen(80);
    });
    w.host("app", { start: 50 }, async (host) => {
      await fetch("http://api/lease");
      await host.sleep(5);
      await fetch("http://api/write");
    });
    w.always("leased", () => !isStale);
  });
  expect((await simulate(subject, { deviations: 1 })).property).toBe("leased");
});

test("a correct client of HTTP/2 passes", async () => {
  const subject = world((w) => {
    w.host("api", async (host) => {
      const { createSecureServer } = await host.import<typeof Http2>("node:http2");
      createSecureServer({}, (_, response) => response.end("ok")).listen(443);
    });
    w.host("app", { start: 50 }, async () => {
      for (const path of ["a", "b"]) await (await fetch(`https://api/${path}`)).text();
    });
  });
  const { reason, warnings } = await simulate(subject, { runs: 300 });
  expect([reason, warnings]).toEqual([null, []]);
});
