/**
 * Tracks the connections of an HTTP server, to close idle ones and to time out slow requests. Node's
 * own tracking reads the real clock, and sweeps on a real interval.
 */
import type http from "node:http";
import type { Socket } from "node:net";
import type { Life, SimEvent } from "../kernel/run.ts";
import { nodeError } from "./errors.ts";

interface Parser extends Record<number, () => void> {
  readonly constructor: { readonly kOnMessageBegin: number };
  onIncoming: (request: http.IncomingMessage, ...rest: unknown[]) => number;
}

/** Node takes the parser away when a connection is upgraded or closed. */
type HttpSocket = Socket & { parser?: Parser | null; _httpMessage?: http.ServerResponse | null };

interface Progress {
  /** When the connection was opened, or its latest request began. */
  since: number;
  /** Null until the headers are complete. */
  request: http.IncomingMessage | null;
}

export class HttpConnections {
  readonly #life: Life;
  readonly #server: http.Server & { connectionsCheckingInterval?: number };
  readonly #open = new Map<HttpSocket, Progress>();
  /** Scheduled only while there are connections, so that an idle server lets a run end. */
  #sweep: SimEvent | null = null;

  constructor(life: Life, server: http.Server) {
    this.#life = life;
    this.#server = server;
  }

  add(socket: HttpSocket): void {
    const { run } = this.#life;
    const parser = socket.parser!;
    const { onIncoming } = parser;
    const progress: Progress = { since: run.now, request: null };
    parser[parser.constructor.kOnMessageBegin] = () => {
      progress.since = run.now;
      progress.request = null;
    };
    parser.onIncoming = (request, ...rest) => onIncoming((progress.request = request), ...rest);
    this.#open.set(socket, progress);
    socket.on("close", () => {
      this.#open.delete(socket);
      if (this.#open.size === 0) this.stop();
    });
    if (this.#sweep === null) this.#schedule();
  }

  closeAll(): void {
    for (const socket of this.#open.keys()) if (socket.parser) socket.destroy();
  }

  closeIdle(): void {
    for (const [socket, { request }] of this.#open)
      if (socket.parser && request?.complete && socket._httpMessage?.writableEnded !== false)
        socket.destroy();
  }

  stop(): void {
    if (this.#sweep !== null) this.#sweep.isCancelled = true;
    this.#sweep = null;
  }

  #schedule(): void {
    this.#sweep = this.#life.schedule(this.#server.connectionsCheckingInterval || 1, {
      kind: "timer",
      label: () => "HTTP server checks for slow requests",
      run: () => this.#expire(),
    });
  }

  #expire(): void {
    const { headersTimeout, requestTimeout } = this.#server;
    this.#sweep = null;
    for (const [socket, { since, request }] of this.#open) {
      if (!socket.parser) this.#open.delete(socket);
      if (!socket.parser || request?.complete) continue;
      const timeout = (request === null && headersTimeout) || requestTimeout;
      if (timeout > 0 && this.#life.run.now - since >= timeout)
        socket.emit("error", nodeError("ERR_HTTP_REQUEST_TIMEOUT", "Request timeout"));
    }
    if (this.#open.size > 0) this.#schedule();
  }
}
