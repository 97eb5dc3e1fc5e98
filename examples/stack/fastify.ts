/** Validates two requests against a schema, over HTTP/2 and HTTP/1 on one port. */
import { json } from "node:stream/consumers";
import { world } from "strategos/sim";

const headers = { "content-type": "application/json" };

export default world((w) => {
  const answers = new Map<number, unknown>();
  w.host("api", async (host) => {
    const { fastify } = await host.import<typeof import("fastify")>("fastify");
    const app = fastify({ http2: true, https: { allowHTTP1: true } });
    const body = { type: "object", required: ["n"], properties: { n: { type: "integer" } } };
    app.post<{ Body: { n: number } }>("/double", { schema: { body } }, ({ body }) => 2 * body.n);
    await app.listen({ host: "0.0.0.0", port: 443 });
  });
  w.host("app1", { start: 100 }, async (host) => {
    await fetch("https://api/double", { method: "POST", headers, body: '{"n":1}' })
      .then(async (response) => response.ok && answers.set(1, await response.json()))
      .catch((error) => host.note(`fails with ${error}`));
  });
  w.host("app2", { start: 100 }, async (host) => {
    const { connect } = await host.import<typeof import("node:http2")>("node:http2");
    const session = connect("https://api").on("error", (error) => host.note(`${error}`));
    await json(
      session.request({ ":method": "POST", ":path": "/double", ...headers }).end('{"n":2}'),
    )
      .then((answer) => answers.set(2, answer))
      .catch((error) => host.note(`fails with ${error}`));
  });
  w.always("answers are right", () => [...answers].every(([n, answer]) => answer === 2 * n));
  w.sometimes("both are answered", () => answers.size === 2);
});
