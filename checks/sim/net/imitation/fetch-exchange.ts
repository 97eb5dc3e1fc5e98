/**
 * Performs one HTTP request of the simulated `fetch`, without following redirects. It uses Node's
 * HTTP client, but imitates the timeouts and errors of undici, the library behind Node's real
 * `fetch`.
 */
import http from "node:http";
import { Readable } from "node:stream";
import zlib from "node:zlib";
import type { Incarnation, SimEvent } from "../../kernel/interfaces.ts";
import { Body } from "./fetch-body.ts";
import { openSocket } from "../net-module.ts";
import type { Socket } from "../socket.ts";
import { openTlsSocket } from "../tls-socket.ts";
import { limitHandshake, recordConnectTimeout } from "../connect-timeouts.ts";
import type { FetchRequest } from "./fetch-request.ts";

/** The default timeouts of undici (Node's `fetch`) for each stage of a request, in ms. */
const TIMEOUTS = { Connect: 10_000, Headers: 300_000, Body: 300_000 };
const IDLE_TIMEOUT_MS = 4000;
const KEEP_ALIVE_DELAY_MS = 60_000;

const DEFAULT_HEADERS = {
  accept: "*/*",
  "accept-language": "*",
  "sec-fetch-mode": "cors",
  "user-agent": "node",
  "accept-encoding": "gzip, deflate",
};

const DECODERS = new Map<string | undefined, (bytes: Buffer) => Buffer>([
  ["gzip", (bytes) => zlib.gunzipSync(bytes)],
  [
    "deflate",
    (bytes) => (bytes[0]! % 16 === 8 ? zlib.inflateSync(bytes) : zlib.inflateRawSync(bytes)),
  ],
  ["br", (bytes) => zlib.brotliDecompressSync(bytes)],
]);

/** The connection pool of `fetch`. As in Node, it is separate from the agents of `node:http`. */
class Pool extends http.Agent {
  /**
   * Keeps an idle connection until 2 s before the timeout in the server's `Keep-Alive` header, if
   * any.
   */
  override keepSocketAlive(
    socket: Socket & { _httpMessage: { res: http.IncomingMessage } },
  ): boolean {
    const hint = /timeout=(\d+)/.exec(String(socket._httpMessage.res.headers["keep-alive"]));
    const idle = hint === null ? IDLE_TIMEOUT_MS : Number(hint[1]) * 1000 - 2000;
    if (idle > 0) socket.setTimeout(idle);
    return idle > 0;
  }

  override reuseSocket(socket: Socket, request: http.ClientRequest): void {
    super.reuseSocket(socket.setTimeout(0), request);
  }
}

const createPool = (createConnection: (options: object) => Socket): Pool =>
  Object.assign(new Pool({ keepAlive: true, keepAliveMsecs: KEEP_ALIVE_DELAY_MS }), {
    createConnection,
  });

/** Limits the delays of a socket's handshake, unless its request has an abort signal. */
const limitUnlessAbortable = (socket: Socket, lastEvent: string, options: object): Socket =>
  "hasSignal" in options ? socket : limitHandshake(socket, lastEvent);

const createHttpPool = (incarnation: Incarnation): Pool =>
  createPool((options) =>
    limitUnlessAbortable(openSocket(incarnation, options), "connect", options),
  );

const createHttpsPool = (incarnation: Incarnation): Pool =>
  createPool((options) =>
    limitUnlessAbortable(
      openTlsSocket(incarnation, { ...options, ALPNProtocols: ["http/1.1"] }),
      "secureConnect",
      options,
    ),
  );

const undiciError = (name: string, code: string, message: string): Error =>
  Object.assign(new Error(message), { name, code });

/**
 * Converts the error for a connection that the server closed early into undici's "other side
 * closed". `node:http` reports that case as `ECONNRESET` without a `syscall`. A failed TLS
 * handshake looks similar but has a `host`, and is left unchanged.
 */
const toUndiciError = (error: NodeJS.ErrnoException): Error =>
  error.code === "ECONNRESET" && error.syscall === undefined && !("host" in error)
    ? undiciError("SocketError", "UND_ERR_SOCKET", "other side closed")
    : error;

export const fetchFailed = (cause: unknown): TypeError => new TypeError("fetch failed", { cause });

export class Exchange {
  /** Settles when the headers of the response have arrived. */
  readonly response: Promise<http.IncomingMessage>;
  readonly body = new Body({ resume: () => this.#resume(), cancel: () => this.#abort(undefined) });
  readonly #incarnation: Incarnation;
  readonly #signal: AbortSignal | null;
  readonly #request: http.ClientRequest;
  #timer: SimEvent | null = null;
  #message: http.IncomingMessage | null = null;
  #reject: (error: unknown) => void = () => {};

  constructor(incarnation: Incarnation, { url, method, headers, body, signal }: FetchRequest) {
    const fields = { ...Object.fromEntries(headers), host: url.host };
    const isSecure = url.protocol === "https:";
    const request = http.request({
      agent: incarnation.extension(isSecure ? createHttpsPool : createHttpPool),
      host: url.hostname.replace(/^\[(.*)]$/, "$1"),
      port: url.port || (isSecure ? 443 : 80),
      path: url.pathname + url.search,
      method,
      ...(signal !== null && { hasSignal: true }),
      headers: { connection: "keep-alive", ...DEFAULT_HEADERS, ...fields },
    });

    this.#incarnation = incarnation;
    this.#signal = signal;
    this.#request = request;

    this.response = new Promise((resolve, reject) => {
      this.#reject = reject;
      request.on("response", (message) => {
        this.#message = message;
        this.#read(message);
        resolve(message);
      });
    });
    request.on("error", (error) => this.#fail(error));
    request.on("socket", (socket) => {
      this.#restartTimeout(socket.connecting ? "Connect" : "Headers");
      if (socket.connecting)
        socket.once(isSecure ? "secureConnect" : "connect", () => this.#restartTimeout("Headers"));
    });

    signal?.addEventListener("abort", this.#onAbort);
    this.#send(body);
  }

  #send(body: FetchRequest["body"]): void {
    const request = this.#request;
    if (body === null) return void request.end();
    if (Buffer.isBuffer(body))
      return void request.setHeader("content-length", body.length).end(body);

    if (!request.hasHeader("content-length")) request.setHeader("transfer-encoding", "chunked");
    Readable.from(body)
      .on("error", (error) => this.#fail(error))
      .pipe(request);
  }

  #read(message: http.IncomingMessage): void {
    const decode = DECODERS.get(message.headers["content-encoding"]);
    const encoded: Buffer[] = [];
    this.#restartTimeout("Body");

    message.on("error", (error) => this.#fail(error));
    message.on("data", (chunk: Buffer) => {
      if (decode !== undefined) encoded.push(chunk);
      else if (!this.body.push(chunk)) message.pause();
      this.#restartTimeout(message.isPaused() || message.complete ? null : "Body");
    });
    message.on("end", () => {
      try {
        if (encoded.length > 0) this.body.push(decode!(Buffer.concat(encoded)));
      } catch (error) {
        return this.#fail(error as Error);
      }
      this.#finish();
      this.body.end("complete");
    });
  }

  #resume(): void {
    if (this.#message?.isPaused() !== true) return;
    this.#restartTimeout("Body");
    this.#message.resume();
  }

  /** Cancels the running timeout, and starts the timeout of the given stage unless that is null. */
  #restartTimeout(stage: keyof typeof TIMEOUTS | null): void {
    if (this.#timer !== null) this.#timer.isCancelled = true;
    if (stage === null || this.#request.destroyed) return;

    const code = `UND_ERR_${stage.toUpperCase()}_TIMEOUT`;
    const label = (): string => `fetch times out after ${TIMEOUTS[stage]} ms`;
    this.#timer = this.#incarnation.setTimer(TIMEOUTS[stage], label, () => {
      const error = undiciError(`${stage}TimeoutError`, code, `${stage} Timeout Error`);
      if (stage === "Connect" && this.#signal === null)
        recordConnectTimeout(this.#incarnation.run, error, TIMEOUTS.Connect);
      this.#fail(error);
    });
  }

  readonly #onAbort = (): void => this.#abort(this.#signal!.reason);

  #fail(error: Error): void {
    const cause = toUndiciError(error);
    this.#abort(
      this.#message === null ? fetchFailed(cause) : new TypeError("terminated", { cause }),
    );
  }

  #abort(reason: unknown): void {
    this.#reject(reason);
    this.#finish();
    this.body.end({ error: reason });
    this.#request.destroy();
  }

  #finish(): void {
    this.#restartTimeout(null);
    this.#signal?.removeEventListener("abort", this.#onAbort);
  }
}
