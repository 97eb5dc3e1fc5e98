/** Serves the service that the variable SERVICE names. */
import { createServer, type ServerResponse } from "node:http";
import type { ServiceReply } from "../../../../checks/sim.ts";
import { CORRECT, UNDECIDED } from "./correct.ts";
import { DIFFERING } from "./differing.ts";
import { RACY, UNTESTABLE } from "./faulty.ts";

const { start, handle } = { ...CORRECT, ...UNDECIDED, ...RACY, ...UNTESTABLE, ...DIFFERING }[
  process.env["SERVICE"]!
]!;

const serve = async (who: string, response: ServerResponse) => {
  const { status = 200, body = {}, headers } = ((await handle(who)) ?? {}) as ServiceReply;
  response.writeHead(status, { "content-type": "application/json", ...headers });
  response.end(JSON.stringify(body));
};

await start?.();
createServer((request, response) => void serve(request.url!.slice(1), response)).listen(3000);
