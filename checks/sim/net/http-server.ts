/** Node's own HTTP server, on simulated sockets and the host's clock. */
import http from "node:http";
import type { Socket } from "node:net";
import { currentLife } from "../kernel/context.ts";
import type { Life } from "../kernel/run.ts";
import { HttpConnections } from "./http-connections.ts";
import { startListening } from "./server.ts";
import { LIFE, plainSubclass, subclass } from "./subclass.ts";

const CONNECTIONS = Symbol("connections");

class Server extends http.Server {
  declare [LIFE]: Life;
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
    this[CONNECTIONS].closeAll();
  }

  override closeIdleConnections(): void {
    this[CONNECTIONS].closeIdle();
  }
}

const STORE_HEADER: () => void = Reflect.get(http.OutgoingMessage.prototype, "_storeHeader");

class ServerResponse extends http.ServerResponse {
  declare _header: string;

  /** Node would take the date from the real clock, and cache it with a real timer. */
  _storeHeader(...args: unknown[]): void {
    const { sendDate } = this;
    this.sendDate = false;
    try {
      Reflect.apply(STORE_HEADER, this, args);
    } finally {
      this.sendDate = sendDate;
    }
    if (!sendDate || /\r\ndate:/i.test(this._header)) return;
    const date = new Date(currentLife()?.machine.wall() ?? 0).toUTCString();
    this._header = this._header.replace(/\r\n(?=Connection: |\r\n)/, `\r\nDate: ${date}\r\n`);
  }
}

export const incomingClassOf = plainSubclass(http.IncomingMessage, http.IncomingMessage);
export const responseClassOf = plainSubclass(http.ServerResponse, ServerResponse);

const initialize = (server: Server, life: Life, first?: object | null, second?: unknown): void => {
  const [options, listener] = typeof first === "function" ? [{}, first] : [first, second];
  const given: http.ServerOptions = options ?? {};
  const IncomingMessage = given.IncomingMessage ?? incomingClassOf(life);
  const ServerResponse = given.ServerResponse ?? responseClassOf(life);
  Reflect.apply(http.Server, server, [{ ...given, IncomingMessage, ServerResponse }, listener]);
  const connections = (server[CONNECTIONS] = new HttpConnections(life, server));
  server[LIFE] = life;
  // Node's only listener starts its own tracking of connections.
  server.removeAllListeners("listening");
  server.on("connection", (socket: Socket) => connections.add(socket));
};

export const serverClassOf = subclass(http.Server, Server, initialize);
