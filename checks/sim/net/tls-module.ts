/** The simulated `node:tls`. Keys and certificates are never read, so any text will do for them. */
import type net from "node:net";
import tls from "node:tls";
import type { Incarnation } from "../kernel/interfaces.ts";
import { nodeError } from "./errors.ts";
import { tryStopAtTimeout } from "./platform-timeouts.ts";
import { startListening } from "./server.ts";
import { INCARNATION, subclass } from "./subclass.ts";
import { openTlsSocket, tlsSocketClassOf } from "./tls-socket.ts";

/** The default of the option `handshakeTimeout` of Node's TLS servers, in ms. */
const HANDSHAKE_TIMEOUT = 120_000;

/** No-op replacements for the methods of a TLS server that would pass its keys to OpenSSL. */
export const WITHOUT_CERTIFICATES = { setSecureContext: () => {}, addContext: () => {} };

/**
 * The methods of the simulated `tls.Server`, shared by all simulated processes. Each process gets
 * its own subclass (see `subclass.ts`), so that patching its prototype affects no other process.
 * This class's constructor never runs; `serverClassOf` initialises the instances.
 */
class SharedServer extends tls.Server {
  declare [INCARNATION]: Incarnation;

  override listen(...args: unknown[]): this {
    startListening(this, args);
    return this;
  }
}
Object.assign(SharedServer.prototype, WITHOUT_CERTIFICATES);

/** Makes a newly constructed TLS or HTTPS server use simulated TLS for its connections. */
export const acceptTls = (
  server: net.Server & Pick<tls.TlsOptions, "ALPNCallback" | "ALPNProtocols" | "requestCert">,
  incarnation: Incarnation,
  { handshakeTimeout }: tls.TlsOptions,
): void => {
  server.removeAllListeners("connection").on("connection", (plain) => {
    const { ALPNCallback, ALPNProtocols, requestCert } = server;
    const options = { isServer: true, ALPNCallback, ALPNProtocols, requestCert };
    const socket = new (tlsSocketClassOf(incarnation))(plain, options);

    const timer = incarnation.setTimer(
      handshakeTimeout || HANDSHAKE_TIMEOUT,
      () => "TLS handshake times out",
      () => {
        if (!handshakeTimeout && tryStopAtTimeout(incarnation.run, HANDSHAKE_TIMEOUT)) return;
        fail(nodeError("ERR_TLS_HANDSHAKE_TIMEOUT", "TLS handshake timeout"));
      },
    );
    const fail = (error: Error): void => void server.emit("tlsClientError", error, socket);

    socket.on("error", fail).once("close", () => (timer.isCancelled = true));
    socket.once("secure", () => {
      timer.isCancelled = true;
      // As in Node, an error listener stays on the socket, so that its errors are never uncaught.
      socket.off("error", fail).on("error", () => {});
      server.emit("secureConnection", Object.assign(socket, { server }));
    });
  });
};

const serverClassOf = subclass(
  tls.Server,
  SharedServer,
  (server, incarnation, ...args: [options?: tls.TlsOptions, listener?: unknown]) => {
    server[INCARNATION] = incarnation;
    Reflect.apply(tls.Server, server, args);
    acceptTls(server, incarnation, args[0] ?? {});
  },
);

class SecureContext {
  readonly context = { addCACert: () => {} };
}

export const tlsModule = (incarnation: Incarnation): object => {
  const Server = serverClassOf(incarnation);
  return {
    SecureContext,
    Server,
    TLSSocket: tlsSocketClassOf(incarnation),
    checkServerIdentity: () => undefined,
    connect: (...args: unknown[]) => openTlsSocket(incarnation, ...args),
    createSecureContext: () => new SecureContext(),
    createServer: (options?: tls.TlsOptions, listener?: unknown) => new Server(options, listener),
    getCiphers: tls.getCiphers,
  };
};
