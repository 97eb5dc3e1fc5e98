/** Serves JSON over HTTPS to two callers of `fetch`. */
import { world } from "strategos/sim";

export default world((w) => {
  const answers = new Map<number, unknown>();
  w.host("api", async (host) => {
    const { default: express } = await host.import("express");
    const { createServer } = await host.import<typeof import("node:https")>("node:https");
    const double = (request: { body: { n: number } }, response: { json(n: number): void }) =>
      response.json(2 * request.body.n);
    const app = express().use(express.json()).post("/double", double);
    createServer({ key: "not read", cert: "not read" }, app).listen(443);
  });
  for (const n of [1, 2])
    w.host(`app${n}`, { start: 100 }, async (host) => {
      const headers = { "content-type": "application/json" };
      await fetch("https://api/double", { method: "POST", headers, body: JSON.stringify({ n }) })
        .then(async (response) => answers.set(n, await response.json()))
        .catch((error) => host.note(`fails with ${error}`));
    });
  w.always("answers are right", () => [...answers].every(([n, answer]) => answer === 2 * n));
  w.sometimes("both are answered", () => answers.size === 2);
});
