/**
 * Simulates `TLSSocket` without cryptography. The socket exchanges the hello messages of
 * `tls-handshake.ts`, which negotiate the server name and protocol, and then sends plain data.
 */
import { PassThrough } from "node:stream";
import type tls from "node:tls";
import { refusingFunction } from "../builtins/refusing.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import { parseSocketArguments } from "./addresses.ts";
import {
  type CertificateOptions,
  createCertificate,
  inspectClient,
  noteCertificateUse,
  requestCertificate,
} from "./certificates.ts";
import { nodeError } from "./errors.ts";
import {
  type ConnectOptions,
  type WriteCallback,
  initializeSocket,
  Socket,
  STATE,
} from "./socket.ts";
import { subclass } from "./subclass.ts";
import {
  type ClientHello,
  decodeHello,
  encodeHello,
  type Hello,
  protocolsOf,
  type ServerHello,
  wrongVersionError,
} from "./tls-handshake.ts";

const OVER_STREAM = "TLS over a stream that is no socket";
const CIPHER = "TLS_AES_256_GCM_SHA384";

export type TlsOptions = ConnectOptions &
  CertificateOptions &
  Pick<tls.TlsOptions, "ALPNCallback" | "ALPNProtocols" | "allowHalfOpen" | "requestCert"> &
  Pick<tls.ConnectionOptions, "servername" | "socket" | "timeout"> & {
    readonly isServer?: boolean;
  };

const WRAPPED = Symbol("wrapped socket");

class TLSSocket extends Socket {
  declare [WRAPPED]: Socket | null;
  declare _tlsOptions: TlsOptions;
  declare encrypted: true;
  declare secureConnecting: boolean;
  declare authorized: boolean;
  declare authorizationError: null;
  declare alpnProtocol: string | false | null;
  declare servername: string | false | null;

  override _writeGeneric(
    isList: boolean,
    data: unknown,
    encoding: BufferEncoding,
    done: WriteCallback,
  ): void {
    whenSecure(this, () => super._writeGeneric(isList, data, encoding, done), done);
  }

  override _final(done: WriteCallback): void {
    whenSecure(this, () => super._final(done), done);
  }

  override _destroy(error: Error | null, done: WriteCallback): void {
    this[WRAPPED]?.destroy();
    super._destroy(error, done);
  }

  getCipher(): tls.CipherNameAndProtocol {
    return { name: CIPHER, standardName: CIPHER, version: "TLSv1.3" };
  }

  getProtocol(): string {
    return "TLSv1.3";
  }

  getCertificate(): object {
    return createCertificate(this[STATE].incarnation);
  }

  getPeerCertificate(): object {
    return createCertificate(this[STATE].incarnation);
  }

  getPeerX509Certificate(): void {
    noteCertificateUse(this[STATE].incarnation, "reads one");
  }

  getSession(): void {}

  isSessionReused(): boolean {
    return false;
  }

  setServername(name: string): void {
    this._tlsOptions.servername = name;
  }

  disableRenegotiation(): void {}

  /**
   * Older libraries call this internal method to start the handshake, which here starts by itself.
   */
  _start(): void {}
}

for (const name of ["exportKeyingMaterial", "getFinished", "getPeerFinished", "renegotiate"])
  Reflect.set(TLSSocket.prototype, name, refusingFunction(`node:tls.TLSSocket.${name}`));

const whenSecure = (socket: TLSSocket, proceed: () => void, done: WriteCallback): void => {
  if (!socket.secureConnecting) return proceed();
  const cancel = (): void => done(nodeError("ECANCELED", "write ECANCELED"));
  socket.once("close", cancel).prependOnceListener("secure", () => {
    socket.off("close", cancel);
    proceed();
  });
};

const initialize = (
  socket: TLSSocket,
  incarnation: Incarnation,
  wrapped?: unknown,
  options: TlsOptions = {},
): void => {
  // When the package `got` loads, it wraps a dummy stream in a `TLSSocket`, to reach an internal
  // class of Node as `_handle._parentWrap.constructor`. A stand-in there lets the package load.
  if (wrapped instanceof PassThrough)
    return void Object.defineProperty(socket, "_handle", {
      value: { _parentWrap: { constructor: refusingFunction(OVER_STREAM) } },
    });
  if (wrapped && !(wrapped instanceof Socket))
    incarnation.refuse(unsupportedFeature(`${OVER_STREAM} is not simulated`));

  const plain = wrapped instanceof Socket ? wrapped : null;
  initializeSocket(socket, incarnation, {
    ...options,
    allowHalfOpen: (plain ?? options).allowHalfOpen ?? false,
  });

  socket[WRAPPED] = plain;
  socket._tlsOptions = { ...options };
  socket.encrypted = true;
  socket.secureConnecting = true;
  socket.authorized = false;
  socket.servername = null;
  socket.alpnProtocol = null;
  socket.authorizationError = null;

  incarnation.run.assume({ kind: "valid-certificates" });
  if (plain === null) socket.once("connect", () => startHandshake(socket));
  else wrap(socket, plain);
};

/**
 * Upgrades a plain socket to TLS by taking over its TCP endpoint. Closing either closes the other.
 */
const wrap = (socket: TLSSocket, plain: Socket): void => {
  const takeOver = (): void => {
    const state = socket[STATE];
    state.wrapped = plain[STATE];
    state.keepAlive ||= state.wrapped.keepAlive;
    socket._handle = plain._handle!;
    socket._handle.reader = state;
    socket.connecting = false;
    startHandshake(socket, plain.readableLength > 0 ? plain.read() : undefined);
  };

  plain.on("error", (error) => socket.destroy(error)).on("close", () => socket.destroy());
  if (plain.destroyed) return process.nextTick(() => socket.destroy());
  if (!plain.pending) return takeOver();
  socket.connecting = true;
  plain.once("connect", () => {
    takeOver();
    socket.emit("connect");
  });
};

const sendHello = (socket: TLSSocket, hello: Hello): void =>
  socket._handle?.write(encodeHello(hello), (error) => error && socket.destroy(error));

/** @param unread data that the plain socket had buffered before it was upgraded to TLS. */
const startHandshake = (socket: TLSSocket, unread?: Buffer): void => {
  const state = socket[STATE];
  const endpoint = socket._handle!;
  const {
    isServer = false,
    servername = "",
    ALPNProtocols,
    host = "localhost",
  } = socket._tlsOptions;
  if (!isServer) inspectClient(endpoint, servername || host, socket._tlsOptions);

  // Skip the TLS handshake if the peer is a real server behind the simulator's proxy, such as
  // PostgreSQL. That server runs without TLS, so just tell the client that the connection is
  // secure.
  if (endpoint.session !== null)
    return endpoint.scheduleInPhase("poll", "TLS connects", () => {
      if (!socket.destroyed) establish(socket, servername, false);
    });

  let received: Buffer = Buffer.alloc(0);
  state.handshake = (chunk) => {
    if (chunk === null) {
      socket.prependOnceListener("end", () =>
        socket.destroy(disconnectedError(socket._tlsOptions)),
      );
      socket.push(null);
      return void socket.read(0);
    }

    received = Buffer.concat([received, chunk]);
    const decoded = decodeHello(received);
    if (decoded === "incomplete") return;
    if (decoded === "invalid" || (decoded.hello[0] === "client") !== isServer)
      return void socket.destroy(wrongVersionError());

    const { hello, rest } = decoded;
    const serverHello = hello[0] === "client" ? serverHelloFor(hello, socket._tlsOptions) : hello;
    if (isServer) sendHello(socket, serverHello);
    if (serverHello[1] === null) return void socket.destroy(noProtocolError(isServer));

    state.handshake = null;
    establish(socket, hello[0] === "client" ? hello[1] : servername, serverHello[1]);
    if (rest.length > 0 && !socket.destroyed) state.read(rest);
  };

  if (!isServer) sendHello(socket, ["client", servername, protocolsOf(ALPNProtocols)]);
  if (unread !== undefined) process.nextTick(() => state.read(unread));
  endpoint.readStart();
};

const serverHelloFor = ([, servername, offers]: ClientHello, options: TlsOptions): ServerHello => {
  const { ALPNCallback, ALPNProtocols } = options;
  if (offers.length === 0 || !(ALPNCallback ?? ALPNProtocols)) return ["server", false];
  const protocol = ALPNCallback
    ? ALPNCallback({ servername, protocols: [...offers] })
    : protocolsOf(ALPNProtocols).find((name) => offers.includes(name));
  return ["server", protocol ?? null];
};

const establish = (socket: TLSSocket, servername: string, protocol: string | false): void => {
  const { isServer = false, requestCert = false } = socket._tlsOptions;
  if (isServer && requestCert && socket._handle !== null) requestCertificate(socket._handle);
  socket.secureConnecting = false;
  socket.authorized = !isServer || requestCert;
  socket.servername = servername || false;
  socket.alpnProtocol = protocol;

  socket.emit("secure");
  if (!isServer) socket.emit("secureConnect");
  if (!socket.isPaused()) socket.read(0);
};

const noProtocolError = (isServer: boolean): Error =>
  nodeError(
    `ERR_SSL_${isServer ? "" : "TLSV1_ALERT_"}NO_APPLICATION_PROTOCOL`,
    "no application protocol",
  );

const disconnectedError = ({ isServer, host, port, path }: TlsOptions): Error => {
  if (isServer === true) return nodeError("ECONNRESET", "socket hang up");
  const message = "Client network socket disconnected before secure TLS connection was established";
  return Object.assign(nodeError("ECONNRESET", message), { host, port, path });
};

export const tlsSocketClassOf = subclass(TLSSocket, TLSSocket, initialize);

/** Implements `tls.connect`, whose options may also follow a port, a host or a path. */
export const openTlsSocket = (incarnation: Incarnation, ...args: unknown[]): Socket => {
  const [addressOptions, callback] = parseSocketArguments<TlsOptions>(args);
  const extraOptions = args.slice(1).find((argument) => typeof argument === "object");
  const options: TlsOptions = { ...addressOptions, ...extraOptions, isServer: false };

  const socket = new (tlsSocketClassOf(incarnation))(options.socket, options);
  if (callback !== null) socket.once("secureConnect", callback);
  if (options.socket) return socket;
  if (options.timeout) socket.setTimeout(options.timeout);
  return socket.connect(options);
};
