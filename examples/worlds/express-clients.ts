/** express 5.3.0 serves `fetch`, axios 1.23.0 and undici 8.14.1: each gets the answer to its call. */
import { type Host, world } from "strategos/sim";

const URL = "http://api/double";
const headers = { "content-type": "application/json" };

const CLIENTS: Record<string, (host: Host, n: number) => Promise<unknown>> = {
  fetch: async (_, n) => {
    const response = await fetch(URL, { method: "POST", headers, body: JSON.stringify({ n }) });
    return response.json();
  },
  axios: async (host, n) => {
    const { default: axios } = await host.import("axios");
    return (await axios.post(URL, { n })).data;
  },
  undici: async (host, n) => {
    const { request } = await host.import("undici");
    const response = await request(URL, { method: "POST", headers, body: JSON.stringify({ n }) });
    return response.body.json();
  },
};

export default world((w) => {
  const answers = new Map<number, unknown>();
  w.host("api", async (host) => {
    const { default: express } = await host.import("express");
    const double = (request: { body: { n: number } }, response: { json(n: number): void }) =>
      response.json(2 * request.body.n);
    express().use(express.json()).post("/double", double).listen(80);
  });
  for (const [n, [name, post]] of Object.entries(CLIENTS).entries())
    w.host(name, { start: 100 }, (host) =>
      post(host, n).then(
        (answer) => answers.set(n, answer),
        // A long delay may exceed a timeout.
        (error) => host.note(`fails with ${error}`),
      ),
    );
  w.always("answers are right", () => [...answers].every(([n, answer]) => answer === 2 * n));
  w.sometimes("all are answered", () => answers.size === 3);
});
