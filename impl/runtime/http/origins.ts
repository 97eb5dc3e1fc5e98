/**
 * Keeps web pages from using a node. A page of another site gives itself away by its Origin header,
 * and one that has rebound its own DNS name to the node's address by its Host header.
 */
import { isIP } from "node:net";
import { failure, type HttpRequest, type HttpResponse } from "../../services/api.ts";
import { quoted } from "../node-error.ts";

/** Returns a check of a request's headers, which gives the refusal or null. */
export const originCheck = (
  names: readonly string[],
): ((headers: HttpRequest["headers"]) => HttpResponse | null) => {
  const allowed = new Set(["localhost", ...names.map((name) => name.toLowerCase())]);
  const isAllowed = (host: unknown): host is string => {
    const parts = typeof host === "string" ? /^(?:\[(.+)\]|([^:]+))(?::\d+)?$/.exec(host) : null;
    const name = (parts?.[1] ?? parts?.[2] ?? "").toLowerCase();
    return allowed.has(name) || isIP(name) !== 0;
  };
  let lastAllowed = "localhost";
  return ({ host, origin }) => {
    if (host !== lastAllowed) {
      if (!isAllowed(host))
        return failure(403, "forbidden", `the Host header ${quoted(host)} does not name this node`);
      lastAllowed = host;
    }
    if (origin === undefined || origin === `http://${host}` || origin === `https://${host}`)
      return null;
    return failure(403, "forbidden", `pages of ${quoted(origin)} may not use this node`);
  };
};
