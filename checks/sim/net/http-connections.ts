/**
 * Tracks the connections of a simulated HTTP server, to close idle connections and to time out slow
 * requests. It replaces Node's own tracking, which uses the real clock and a real interval.
 */
import type http from "node:http";
import type { Socket } from "node:net";
import type { Incarnation, SimEvent } from "../kernel/interfaces.ts";
import type { Endpoint } from "./endpoint.ts";
import { nodeError } from "./errors.ts";
import { tryKeepIdleConnection, tryStopAtTimeout } from "./platform-timeouts.ts";
import { type Socket as SimulatedSocket, STATE } from "./socket.ts";

/** The defaults of Node's HTTP server for the time to receive the headers and a whole request. */
const DEFAULT_TIMEOUTS: ReadonlySet<number> = new Set([60_000, 300_000]);

interface Parser extends Record<number, () => void> {
  readonly constructor: { readonly kOnMessageBegin: number };
  onIncoming: (request: http.IncomingMessage, ...rest: unknown[]) => number;
}

/** A socket with the fields that `node:http` adds. `parser` is null after an upgrade or a close. */
type HttpSocket = Socket &
  Partial<Pick<SimulatedSocket, typeof STATE>> & {
    parser?: Parser | null;
    _httpMessage?: http.ServerResponse | null;
    _handle?: Endpoint | null;
  };

interface RequestProgress {
  /** When the connection was opened, or its latest request began. */
  since: number;
  /** The connection's latest request; null until its headers are complete. */
  request: http.IncomingMessage | null;
  /** Whether any request has begun to arrive. */
  isUsed: boolean;
}

export class HttpConnections {
  readonly #incarnation: Incarnation;
  readonly #server: http.Server & { connectionsCheckingInterval?: number };
  readonly open = new Map<HttpSocket, RequestProgress>();
  /**
   * The scheduled check for requests that have timed out. It is null while the server has no
   * connections, since a recurring event would keep an idle run from ending.
   */
  #sweep: SimEvent | null = null;

  constructor(incarnation: Incarnation, server: http.Server) {
    this.#incarnation = incarnation;
    this.#server = server;
  }

  add(socket: HttpSocket): void {
    const { run } = this.#incarnation;
    const parser = socket.parser!;
    const { onIncoming } = parser;
    const progress: RequestProgress = { since: run.now, request: null, isUsed: false };
    parser[parser.constructor.kOnMessageBegin] = () => {
      progress.since = run.now;
      progress.request = null;
      progress.isUsed = true;
    };
    parser.onIncoming = (request, ...rest) => {
      progress.request = request;
      const handler = (): number => onIncoming(request, ...rest);
      const context = run.log?.context;
      return context
        ? context.handle(request, `${request.method} ${request.url}`, handler)
        : handler();
    };

    this.open.set(socket, progress);
    // A user may hand the server any stream as a connection.
    if (socket[STATE]) socket[STATE].extendsTimeout = () => this.#tryExtendKeepAlive(socket);
    socket.on("close", () => {
      this.open.delete(socket);
      if (this.open.size === 0) this.stop();
    });
    if (this.#sweep === null) this.#scheduleSweep();
  }

  stop(): void {
    if (this.#sweep !== null) this.#sweep.isCancelled = true;
    this.#sweep = null;
  }

  /** Destroys the connections that neither receive a request nor send a response. */
  closeIdle(): void {
    const { closesUnusedConnections } = this.#incarnation.run.compatibility;
    for (const [socket, { request, isUsed }] of this.open) {
      const isReceiving = !request?.complete && (isUsed || !closesUnusedConnections);
      if (socket.parser && !isReceiving && socket._httpMessage?.writableEnded !== false)
        socket.destroy();
    }
  }

  #tryExtendKeepAlive({ timeout, parser, _handle, _httpMessage }: HttpSocket): boolean {
    const { keepAliveTimeout, keepAliveTimeoutBuffer } = this.#server;
    const isKeepAlive = timeout === keepAliveTimeout + keepAliveTimeoutBuffer;
    if (!isKeepAlive || !parser || !_handle || _httpMessage) return false;
    return tryKeepIdleConnection(_handle, timeout);
  }

  #scheduleSweep(): void {
    const interval = this.#server.connectionsCheckingInterval || 1;
    const label = (): string => "HTTP server checks for slow requests";
    this.#sweep = this.#incarnation.setTimer(interval, label, () => this.#timeOutSlowRequests());
  }

  #timeOutSlowRequests(): void {
    const { headersTimeout, requestTimeout } = this.#server;
    const { run } = this.#incarnation;
    this.#sweep = null;
    for (const [socket, { since, request, isUsed }] of this.open) {
      if (!socket.parser) this.open.delete(socket);
      if (!socket.parser || request?.complete) continue;
      const timeout = (request === null && headersTimeout) || requestTimeout;
      if (!(timeout > 0) || run.now - since < timeout) continue;
      if (DEFAULT_TIMEOUTS.has(timeout) && socket._handle) {
        if (isUsed && tryStopAtTimeout(run, run.now - since)) return;
        if (!isUsed && tryKeepIdleConnection(socket._handle, timeout)) continue;
      }
      socket.emit("error", nodeError("ERR_HTTP_REQUEST_TIMEOUT", "Request timeout"));
    }
    if (this.open.size > 0) this.#scheduleSweep();
  }
}
