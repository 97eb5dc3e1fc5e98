/**
 * express-session 1.19.0 with connect-redis 11.0.0: a request loads the session before a logout
 * deletes it, and saves it at its end. The user is logged in again.
 * https://github.com/expressjs/session/issues/632
 * https://github.com/tj/connect-redis/issues/328
 */
import type { ServerResponse } from "node:http";
import { world } from "strategos/sim";

interface Request {
  readonly session: { user?: string; lastPage?: string; destroy: (done: () => void) => void };
}

const browsing = ({ resave, writes }: { resave: boolean; writes: boolean }) =>
  world((w) => {
    const cache = w.redis();
    let userAfterLogout = "";
    w.host("api", async (host) => {
      const { default: express } = await host.import("express");
      const { default: sessions } = await host.import("express-session");
      const { RedisStore } = await host.import("connect-redis");
      const { createClient } = await host.import<typeof import("@redis/client")>("@redis/client");
      const client = createClient({ url: cache.url }).on("error", () => {});
      const store = new RedisStore({ client: await client.connect() });
      const catalog = host.remote("catalog", { load: async () => "products" });
      express()
        .use(sessions({ store, secret: "example", resave, saveUninitialized: false }))
        .get("/login", ({ session }: Request, response: ServerResponse) => {
          session.user = "ann";
          response.end();
        })
        .get("/page", async ({ session }: Request, response: ServerResponse) => {
          if (writes) session.lastPage = "/page";
          response.end(await catalog.load());
        })
        .get("/logout", ({ session }: Request, response: ServerResponse) =>
          session.destroy(() => response.end()),
        )
        .get("/user", ({ session }: Request, response: ServerResponse) =>
          response.end(session.user ?? "nobody"),
        )
        .listen(80);
    });
    w.host("browser", { start: 100 }, async (host) => {
      let cookie = "";
      const get = async (path: string) => {
        const response = await fetch(`http://api${path}`, { headers: { cookie } });
        cookie ||= response.headers.get("set-cookie")!.split(";")[0]!;
        return response.text();
      };
      try {
        await get("/login");
        await Promise.all([get("/page"), get("/logout")]);
        userAfterLogout = await get("/user");
      } catch (error) {
        host.note(`fails with ${String(error)}`);
      }
    });
    w.always("a logout lasts", () => userAfterLogout !== "ann");
    w.sometimes("the user is logged out", () => userAfterLogout === "nobody");
  });

/** `resave` is on by default. */
export default browsing({ resave: true, writes: false });

/** The maintainer's remedy: a request that leaves the session unchanged does not save it. */
export const withoutResave = browsing({ resave: false, writes: false });

/** It does not help a request that changes the session. */
export const withWrite = browsing({ resave: false, writes: true });
