/**
 * The `fetch` of replay tokens before version 6: an imitation on Node's HTTP client, which must
 * never change. This file follows redirects; `fetch-exchange.ts` performs each single request.
 */
import type { IncomingMessage } from "node:http";
import type { Incarnation } from "../../kernel/interfaces.ts";
import { unsupportedFeature } from "../../kernel/refusal-reason.ts";
import { Exchange, fetchFailed } from "./fetch-exchange.ts";
import { type FetchRequest, prepareFetchRequest } from "./fetch-request.ts";
import { Fetched } from "./fetch-response.ts";

const MAX_REDIRECTS = 20;
const REDIRECTS = new Set([301, 302, 303, 307, 308]);
const WITHOUT_BODY = new Set([204, 205, 304]);
const BODY_HEADERS = ["encoding", "language", "length", "location", "type"].map(
  (name) => `content-${name}`,
);
const CREDENTIALS = ["authorization", "proxy-authorization", "cookie"];

export const fetchIn = async (
  incarnation: Incarnation,
  input: string | URL | Request,
  init?: RequestInit,
): Promise<Fetched> => {
  // These checks precede the first `await`, so that their reports can show the caller's line.
  assertSimulated(incarnation, input instanceof Request ? input.url : String(input));
  if (Reflect.get(Object(init), "dispatcher"))
    incarnation.refuse(unsupportedFeature("the option dispatcher of fetch is not simulated"));

  const prepared = prepareFetchRequest(incarnation, input, init);
  let request = prepared instanceof Promise ? await prepared : prepared;
  for (let redirects = 0; ; redirects++) {
    request.signal?.throwIfAborted();
    if (!/^https?:$/.test(request.url.protocol)) throw fetchFailed(new Error("unknown scheme"));

    const exchange = new Exchange(incarnation, request);
    const message = await exchange.response;
    const { location } = message.headers;
    const isRedirect = REDIRECTS.has(message.statusCode!) && request.redirect !== "manual";
    if (!isRedirect || location === undefined)
      return responseOf(exchange, message, request, redirects > 0);

    exchange.body.readAll().catch(() => {});
    if (request.redirect === "error") throw fetchFailed(new Error("unexpected redirect"));
    if (redirects === MAX_REDIRECTS) throw fetchFailed(new Error("redirect count exceeded"));
    request = requestAfterRedirect(request, message.statusCode!, location);
    assertSimulated(incarnation, request.url.href);
  }
};

const assertSimulated = (incarnation: Incarnation, url: string): void => {
  if (/^\s*(?:data|blob):/i.test(url))
    incarnation.refuse(unsupportedFeature("fetch of data: and blob: URLs is not simulated"));
};

const requestAfterRedirect = (
  request: FetchRequest,
  status: number,
  location: string,
): FetchRequest => {
  const { method, body } = request;
  if (!URL.canParse(location, request.url.href)) throw fetchFailed(new TypeError("Invalid URL"));
  if (status !== 303 && body !== null && !Buffer.isBuffer(body))
    throw fetchFailed(new Error("a streamed body cannot be sent again"));

  const url = new URL(location, request.url);
  const headers = new Map(request.headers);
  if (url.origin !== request.url.origin) for (const name of CREDENTIALS) headers.delete(name);

  const becomesGet = status === 303 ? method !== "HEAD" : status < 303 && method === "POST";
  if (!becomesGet) return { ...request, url, headers };
  for (const name of BODY_HEADERS) headers.delete(name);
  return { ...request, url, headers, method: "GET", body: null };
};

const responseOf = (
  exchange: Exchange,
  { statusCode, statusMessage: statusText = "", rawHeaders }: IncomingMessage,
  { url, method }: FetchRequest,
  redirected: boolean,
): Fetched => {
  const status = statusCode!;
  const head = { url: url.href.replace(/#.*/, ""), redirected, status, statusText, rawHeaders };
  return new Fetched(head, method === "HEAD" || WITHOUT_BODY.has(status) ? null : exchange.body);
};
