import type { Server } from "node:net";
import { type Address, addressText } from "./config.ts";
import { codeOf, messageOf, NodeError } from "./node-error.ts";

const REASONS = new Map<unknown, string>([
  ["EADDRINUSE", "the port is in use"],
  ["EADDRNOTAVAIL", "this machine does not have that address"],
  ["EACCES", "the port needs privileges"],
  ["ENOTFOUND", "the host name is unknown"],
]);

/**
 * Later errors of the server are ignored: they concern one connection, which was not accepted.
 * @throws NodeError that names the address
 */
export const listen = (server: Server, clients: string, address: Address): Promise<void> =>
  new Promise((listening, fail) => {
    server.on("error", (cause) => {
      const reason = REASONS.get(codeOf(cause)) ?? messageOf(cause);
      const message = `cannot listen for ${clients} on ${addressText(address)}: ${reason}`;
      fail(new NodeError(message, { cause }));
    });
    server.listen({ ...address }, listening);
  });
