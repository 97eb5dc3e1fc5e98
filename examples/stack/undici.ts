/** Sends two requests at once over HTTPS: from a pool of HTTP/1, and from one of HTTP/2. */
import { text } from "node:stream/consumers";
import { world } from "strategos/sim";

export default world((w) => {
  const answers = new Map<string, string>();
  w.host("api", async (host) => {
    const { createSecureServer } = await host.import<typeof import("node:http2")>("node:http2");
    createSecureServer({ allowHTTP1: true }, (request, response) => {
      text(request).then(
        (body) => response.end(`${request.httpVersion} ${body}`),
        (error) => host.note(`${error}`),
      );
    }).listen(443);
  });
  w.host("app", { start: 100 }, async (host) => {
    const { Pool } = await host.import<typeof import("undici")>("undici");
    for (const version of ["1.1", "2.0"]) {
      const pool = new Pool("https://api", { allowH2: version === "2.0", connections: 2 });
      for (const body of ["a", "b"])
        pool
          .request({ method: "POST", path: "/echo", body })
          .then(async (response) => {
            const answer = await response.body.text();
            if (response.statusCode === 200) answers.set(`${version} ${body}`, answer);
          })
          .catch((error) => host.note(`fails with ${error}`));
    }
  });
  w.always("answers are right", () => [...answers].every(([expected, got]) => got === expected));
  w.sometimes("all are answered", () => answers.size === 4);
});
