/**
 * The HTTP client with which a test calls its application. The client is not under test, so it adds
 * no failures of its own: it has no timeout, and it reuses no connection that the server may close.
 */
import http from "node:http";
import type { Incarnation } from "../kernel/interfaces.ts";
import { openSocket } from "../net/net-module.ts";
import { PUBLISHED_PORT } from "../net/published.ts";
import { encodeBody, readHttpMessage } from "./messages.ts";
import type { AppClient, AppRequestOptions, AppResponse } from "./options.ts";

/**
 * The longest delay, in ms, that the search may give a client's message. It stays below the minute
 * after which Node's server would answer 408 to an incomplete request.
 */
const LONGEST_DELAY = 20_000;

/**
 * Creates a client in a simulated process, for the application on the host named `host`.
 * @param port the port on which the application itself listens.
 */
export const createClient = (incarnation: Incarnation, host: string, port: number): AppClient => {
  const send = (method: string, path: string, options: AppRequestOptions = {}) => {
    const call = `client.${method.toLowerCase()}`;
    if (typeof path !== "string" || !path.startsWith("/"))
      incarnation.refuse(`${call}: expected a path such as "/users", actual ${path}`);
    const unknown = Object.keys(options).find((key) => key !== "headers" && key !== "body");
    if (unknown !== undefined)
      incarnation.refuse(`${call}: expected options like { headers, body }, actual { ${unknown} }`);

    const { bytes, headers } = encodeBody(options.body);
    const { pathname, search } = new URL(`http://host${path}`);
    const socket = openSocket(incarnation, { host, port: PUBLISHED_PORT });
    socket._handle!.delayLimit = LONGEST_DELAY;
    const request = http.request({
      createConnection: () => socket,
      method,
      path: pathname + search,
      // Many applications accept only the `Host` header that they get in development.
      headers: { host: `localhost:${port}`, ...headers, ...options.headers },
    });
    return responseTo(request.end(bytes));
  };

  const withBody =
    (method: string): AppClient["post"] =>
    (path, body, options) =>
      send(method, path, { body, ...options });
  return {
    get: (path, options) => send("GET", path, options),
    delete: (path, options) => send("DELETE", path, options),
    post: withBody("POST"),
    put: withBody("PUT"),
    patch: withBody("PATCH"),
  };
};

const responseTo = async (request: http.ClientRequest): Promise<AppResponse> => {
  try {
    const message = await new Promise<http.IncomingMessage>((resolve, reject) => {
      request.on("response", resolve).on("error", reject);
    });
    const cookies = (message.headers["set-cookie"] ?? []).map((line) => line.split(";")[0]);
    return {
      status: message.statusCode!,
      ...(await readHttpMessage(message)),
      cookie: cookies.join("; "),
    };
  } catch (error) {
    return { status: 0, headers: {}, body: (error as Error).message, cookie: "" };
  }
};
