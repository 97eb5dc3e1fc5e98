/**
 * Converts the arguments of `fetch` into a request that is ready to send. Node's own `Request`
 * validates them and encodes the body; simple requests skip it for speed.
 */
import type { Incarnation } from "../../kernel/interfaces.ts";
import { TICK } from "../../kernel/time.ts";

export interface FetchRequest {
  readonly url: URL;
  readonly method: string;
  /** The request headers, keyed by their names in lower case. */
  readonly headers: Map<string, string>;
  /** A body of unknown length is sent in chunks, and cannot be sent again after a redirect. */
  readonly body: Buffer | AsyncIterable<Uint8Array> | null;
  readonly redirect: Request["redirect"];
  readonly signal: AbortSignal | null;
}

type Reader = ReadableStreamDefaultReader<Uint8Array>;
type Read = ReturnType<Reader["read"]>;

const METHODS = new Set([undefined, "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"]);
const PLAIN_OPTIONS = new Set(["method", "headers", "body", "signal"]);

/**
 * Matches the multipart boundary of a `FormData` body. Its random digits do not come from the run's
 * seed, so it must be replaced to keep runs deterministic.
 */
const BOUNDARY = /----formdata-undici-\d+/;
const FIXED_BOUNDARY = "----formdata-undici-012345678901";

/**
 * Builds the request from the arguments of `fetch`. It returns a promise only if it must read the
 * body first, so that most requests are sent while their caller is on the stack, for the trace to
 * show.
 */
export const prepareFetchRequest = (
  incarnation: Incarnation,
  input: string | URL | Request,
  init: RequestInit | null = null,
): FetchRequest | Promise<FetchRequest> => {
  const { body = null, signal: initSignal } = init ?? {};
  const isText = typeof body === "string";
  const signal =
    initSignal === undefined && input instanceof Request ? input.signal : (initSignal ?? null);

  // Do not pass the abort signal to `Request`. How `Request` tracks a signal depends on garbage
  // collection, which is not deterministic.
  const options = init && { ...init, signal: null, body: isText ? null : body };
  const request = isSimpleRequest(input, options) ? null : new Request(input, options ?? undefined);
  const { method = "GET", redirect = "follow", headers: initialHeaders } = request ?? options ?? {};
  const headers = new Map(initialHeaders === undefined ? [] : new Headers(initialHeaders));
  const url = new URL(input instanceof Request ? input.url : (request?.url ?? input));
  const outgoing = { url, method, headers, redirect, signal };

  if (isText) {
    if (method === "GET" || method === "HEAD")
      throw new TypeError("Request with GET/HEAD method cannot have body.");
    if (!headers.has("content-type")) headers.set("content-type", "text/plain;charset=UTF-8");
    return { ...outgoing, body: Buffer.from(body) };
  }
  if (!request?.body) return { ...outgoing, body: null };
  if (Symbol.asyncIterator in Object(body)) return { ...outgoing, body: request.body };
  return bufferIfComplete(incarnation, request.body.getReader()).then((content) => ({
    ...outgoing,
    body: Buffer.isBuffer(content) ? withFixedBoundary(content, headers) : content,
  }));
};

/** Whether `new Request` can be skipped. Its validation and encoding cost as much as sending. */
const isSimpleRequest = (input: unknown, init: RequestInit | null): boolean =>
  typeof input === "string" &&
  !input.includes("@") &&
  URL.canParse(input) &&
  (init === null ||
    (init.body === null &&
      METHODS.has(init.method) &&
      Object.keys(init).every((key) => PLAIN_OPTIONS.has(key))));

/**
 * Returns a `fetch` body as a buffer if all of it can be read within the current simulated step,
 * and otherwise as a stream. `Request` presents every body as a stream, even a string. So a fixed
 * body can be told from one that the caller really streams only by being available at once.
 */
const bufferIfComplete = async (
  incarnation: Incarnation,
  reader: Reader,
): Promise<FetchRequest["body"]> => {
  const chunks: Uint8Array[] = [];
  let giveUp: (nothing: null) => void;
  const nextStep = new Promise<null>((resolve) => (giveUp = resolve));
  const label = (): string => "fetch streams its body";
  const run = (): void => giveUp(null);
  const event = incarnation.schedule(TICK, { kind: "immediate", phase: "pending", label, run });

  for (;;) {
    const next = reader.read();
    const result = await Promise.race([next, nextStep]);
    if (result === null) return streamRemainder(chunks, next, reader);
    if (result.done) break;
    chunks.push(result.value);
  }

  event.isCancelled = true;
  return Buffer.concat(chunks);
};

async function* streamRemainder(chunks: readonly Uint8Array[], next: Read, reader: Reader) {
  yield* chunks;
  for (let result = await next; !result.done; result = await reader.read()) yield result.value;
}

const withFixedBoundary = (body: Buffer, headers: FetchRequest["headers"]): Buffer => {
  const type = headers.get("content-type") ?? "";
  const [boundary] = BOUNDARY.exec(type) ?? [];
  if (boundary === undefined) return body;

  headers.set("content-type", type.replace(boundary, FIXED_BOUNDARY));
  return Buffer.from(body.toString("latin1").replaceAll(boundary, FIXED_BOUNDARY), "latin1");
};
