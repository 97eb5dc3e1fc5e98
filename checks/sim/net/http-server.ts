/** Runs Node's own HTTP and HTTPS servers on simulated sockets and the host's virtual clock. */
import http from "node:http";
import https from "node:https";
import { currentIncarnation } from "../kernel/context.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { startListening } from "./server.ts";
import { INCARNATION, plainSubclass, subclass } from "./subclass.ts";
import { acceptTls, WITHOUT_CERTIFICATES } from "./tls-module.ts";
import { HttpConnections } from "./http-connections.ts";

const CONNECTIONS = Symbol("connections");

/**
 * Extends `http.Server` or `https.Server` with simulated listening and connection tracking. The
 * result is a shared base class. Each simulated process sees only its own subclass, so that its
 * patches affect no other process (`subclass.ts`).
 */
const simulatedServerClass = (Real: typeof http.Server<typeof http.IncomingMessage>) =>
  class Server extends Real {
    declare [INCARNATION]: Incarnation;
    declare [CONNECTIONS]: HttpConnections;

    override listen(...args: unknown[]): this {
      startListening(this, args);
      return this;
    }

    override close(callback?: (error?: Error) => void): this {
      this[CONNECTIONS].stop();
      return super.close(callback);
    }

    override closeAllConnections(): void {
      for (const socket of this[CONNECTIONS].open.keys()) if (socket.parser) socket.destroy();
    }

    override closeIdleConnections(): void {
      this[CONNECTIONS].closeIdle();
    }
  };

/**
 * A simulated HTTP server. The type is written out, since a `.d.ts` cannot name a class expression.
 */
type Server = http.Server & { [INCARNATION]: Incarnation; [CONNECTIONS]: HttpConnections };

const HttpServer = simulatedServerClass(http.Server);
const HttpsServer = simulatedServerClass(https.Server);
Object.assign(HttpsServer.prototype, WITHOUT_CERTIFICATES);

const STORE_HEADER: () => void = Reflect.get(http.OutgoingMessage.prototype, "_storeHeader");

/** The common base of each simulated process's own `http.ServerResponse` (see `subclass.ts`). */
class ServerResponse extends http.ServerResponse {
  declare _header: string;

  /**
   * Builds the response head with a `Date` header from the virtual clock. Node would read the real
   * clock, and cache the result with a real timer.
   */
  _storeHeader(...args: unknown[]): void {
    currentIncarnation()?.run.log?.context?.noteResponse(this.req);
    const { sendDate } = this;
    this.sendDate = false;
    try {
      Reflect.apply(STORE_HEADER, this, args);
    } finally {
      this.sendDate = sendDate;
    }

    if (!sendDate || /\r\ndate:/i.test(this._header)) return;
    const date = new Date(currentIncarnation()?.machine.wall() ?? 0).toUTCString();
    this._header = this._header.replace(/\r\n(?=Connection: |\r\n)/, `\r\nDate: ${date}\r\n`);
  }
}

export const incomingClassOf = plainSubclass(http.IncomingMessage, http.IncomingMessage);
export const responseClassOf = plainSubclass(http.ServerResponse, ServerResponse);

const initializeHttpServer = (
  server: Server,
  incarnation: Incarnation,
  first?: object | null,
  second?: unknown,
): void => {
  const [options, listener] = typeof first === "function" ? [{}, first] : [first, second];
  const serverOptions: http.ServerOptions = options ?? {};
  const IncomingMessage = serverOptions.IncomingMessage ?? incomingClassOf(incarnation);
  const ServerResponse = serverOptions.ServerResponse ?? responseClassOf(incarnation);
  const isSecure = server instanceof https.Server;
  const Real = isSecure ? https.Server : http.Server;
  Reflect.apply(Real, server, [{ ...serverOptions, IncomingMessage, ServerResponse }, listener]);

  const connections = new HttpConnections(incarnation, server);
  server[CONNECTIONS] = connections;
  server[INCARNATION] = incarnation;
  if (isSecure) acceptTls(server, incarnation, serverOptions);
  // The only `listening` listener so far is Node's, which would track connections on a real timer.
  server.removeAllListeners("listening");
  server.on(isSecure ? "secureConnection" : "connection", (socket) => connections.add(socket));
};

export const serverClassOf = subclass(http.Server, HttpServer, initializeHttpServer);
export const httpsServerClassOf = subclass(https.Server, HttpsServer, initializeHttpServer);
