/** Reads the arguments of `fetch`. Node's own `Request` validates them and encodes the body. */
import { type Life, TICK } from "../kernel/run.ts";

export interface Outgoing {
  readonly url: URL;
  readonly method: string;
  /** By lower-case name. */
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

/** Node draws the digits of a boundary from the real generator. */
const BOUNDARY = /----formdata-undici-\d+/;
const FIXED_BOUNDARY = "----formdata-undici-012345678901";

/** Returns at once if it can, so that a request is sent with its caller still on the stack. */
export const outgoingOf = (
  life: Life,
  input: string | URL | Request,
  init: RequestInit | null = null,
): Outgoing | Promise<Outgoing> => {
  const { body = null, signal: own } = init ?? {};
  const isText = typeof body === "string";
  const signal = own === undefined && input instanceof Request ? input.signal : (own ?? null);
  // Node's own way to follow a signal depends on the garbage collector.
  const options = init && { ...init, signal: null, body: isText ? null : body };
  const request = isPlain(input, options) ? null : new Request(input, options ?? undefined);
  const { method = "GET", redirect = "follow", headers: given } = request ?? options ?? {};
  const headers = new Map(given === undefined ? [] : new Headers(given));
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
  return gather(life, request.body.getReader()).then((all) => ({
    ...outgoing,
    body: Buffer.isBuffer(all) ? withFixedBoundary(all, headers) : all,
  }));
};

/** Whether a request needs neither validation nor encoding, which cost as much as sending it. */
const isPlain = (input: unknown, init: RequestInit | null): boolean =>
  typeof input === "string" &&
  !input.includes("@") &&
  URL.canParse(input) &&
  (init === null ||
    (init.body === null &&
      METHODS.has(init.method) &&
      Object.keys(init).every((key) => PLAIN_OPTIONS.has(key))));

/** A `Request` does not tell whether its body is a stream. One that ends in this step is not. */
const gather = async (life: Life, reader: Reader): Promise<Outgoing["body"]> => {
  const chunks: Uint8Array[] = [];
  let giveUp: (nothing: null) => void;
  const later = new Promise<null>((resolve) => (giveUp = resolve));
  const label = (): string => "fetch streams its body";
  const event = life.schedule(TICK, { kind: "immediate", label, run: () => giveUp(null) });
  for (;;) {
    const next = reader.read();
    const result = await Promise.race([next, later]);
    if (result === null) return remainder(chunks, next, reader);
    if (result.done) break;
    chunks.push(result.value);
  }
  event.isCancelled = true;
  return Buffer.concat(chunks);
};

async function* remainder(chunks: readonly Uint8Array[], next: Read, reader: Reader) {
  yield* chunks;
  for (let result = await next; !result.done; result = await reader.read()) yield result.value;
}

const withFixedBoundary = (body: Buffer, headers: Outgoing["headers"]): Buffer => {
  const type = headers.get("content-type") ?? "";
  const [boundary] = BOUNDARY.exec(type) ?? [];
  if (boundary === undefined) return body;
  headers.set("content-type", type.replace(boundary, FIXED_BOUNDARY));
  return Buffer.from(body.toString("latin1").replaceAll(boundary, FIXED_BOUNDARY), "latin1");
};
