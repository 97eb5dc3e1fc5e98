/** Runs Node's own `net.Server` on a simulated listening socket, by replacing only `listen`. */
import { addAbortListener } from "node:events";
import { type AddressInfo, isIP, type Server as NetServer } from "node:net";
import { deliverFromThreadPool } from "../builtins/thread-pool.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import {
  parseSocketArguments,
  type SocketAddressOptions,
  portOf,
  resolveHostName,
} from "./addresses.ts";
import { isBlocked } from "./block-lists.ts";
import { fillAddressInfo, type Endpoint } from "./endpoint.ts";
import { type Address, listenError, NO_PORT, nodeError, hostNotFoundError } from "./errors.ts";
import { type BindOptions, listen, type Listener } from "./handshake.ts";
import { publicationOf } from "./published.ts";
import { socketClassOf } from "./socket.ts";
import { INCARNATION } from "./subclass.ts";

/** A `net.Server` with the internal fields that Node's other methods, such as `close`, rely on. */
interface Server extends NetServer {
  [INCARNATION]: Incarnation;
  _handle: Listener | null;
  _connections: number;
  _pipeName?: string;
  /**
   * Incremented by `listen` and `close`, so that a pending DNS lookup can tell that it is obsolete.
   */
  _listeningId: number;
  readonly allowHalfOpen: boolean;
  readonly pauseOnConnect: boolean;
  readonly highWaterMark: number;
  readonly keepAlive: boolean;
  /** The idle time before the first keep-alive probe, which Node stores in seconds. */
  readonly keepAliveInitialDelay: number;
}

type ListenOptions = SocketAddressOptions &
  BindOptions & { readonly signal?: AbortSignal; readonly fd?: number };

/** Implements `listen` for the servers of `node:net` and `node:http`. */
export const startListening = (target: NetServer, args: readonly unknown[]): void => {
  const server = target as Server;
  const incarnation = server[INCARNATION];
  const [options, callback] = parseSocketArguments<ListenOptions>(args);
  const { host, path, port, signal } = options;
  if (server._handle !== null) {
    const message = "Listen method has been called more than once without closing.";
    throw nodeError("ERR_SERVER_ALREADY_LISTEN", message);
  }
  if (options.fd !== undefined || "_handle" in options || "handle" in options)
    incarnation.refuse(
      unsupportedFeature("listening on a file descriptor or a handle is not simulated"),
    );

  if (callback !== null) server.once("listening", callback);
  if (signal !== undefined) addAbortListener(signal, () => server.close());
  const listeningId = ++server._listeningId;

  if (!("port" in options)) {
    if (path) {
      server._pipeName = path;
      return bind(server, { address: path, port: NO_PORT });
    }
    const message = `The argument 'options' must have the property "port" or "path".`;
    throw nodeError("ERR_INVALID_ARG_VALUE", message, TypeError);
  }

  const portNumber = portOf(port ?? 0);
  if (!host) return bind(server, { address: "::", port: portNumber }, options);
  const resolveAndBind = (): void => {
    if (server._listeningId !== listeningId) return;
    const address = resolveHostName(incarnation.run, host);
    if (address === null) server.emit("error", hostNotFoundError(host));
    else bind(server, { address, port: portNumber }, options);
  };
  if (isIP(host) === 0 && incarnation.run.compatibility.resolvesListenHostInPool)
    deliverFromThreadPool(incarnation, `DNS answers for ${host}`, resolveAndBind);
  else process.nextTick(resolveAndBind);
};

const bind = (server: Server, address: Address, options: BindOptions = {}): void => {
  const onConnection = (endpoint: Endpoint): void => accept(server, endpoint);
  const listener = listen(server[INCARNATION], address, onConnection, options);
  if (typeof listener === "string")
    return process.nextTick(() => server.emit("error", listenError(listener, address)));
  server._handle = listener;
  process.nextTick(() => {
    if (server.listening) server.emit("listening");
    // A server that only probes for a free port has closed again by now.
    if (server.listening)
      publicationOf(server[INCARNATION]).onListening?.(listener.at, "keepAliveTimeout" in server);
  });
};

const accept = (server: Server, handle: Endpoint): void => {
  if (server._connections >= (server.maxConnections ?? Infinity)) return drop(server, handle);
  if (isBlocked(server, handle, handle.remote!)) return handle.close(() => {});
  const Socket = socketClassOf(handle.incarnation);
  const socket = new Socket({
    handle,
    allowHalfOpen: server.allowHalfOpen,
    keepAlive: server.keepAlive,
    keepAliveInitialDelay: server.keepAliveInitialDelay * 1000,
    pauseOnCreate: server.pauseOnConnect,
    readableHighWaterMark: server.highWaterMark,
    writableHighWaterMark: server.highWaterMark,
  });

  server._connections++;
  server.emit("connection", Object.assign(socket, { server, _server: server }));
};

const drop = (server: Server, handle: Endpoint): void => {
  const fieldsOf = (end: "local" | "remote"): object => {
    const info: Partial<AddressInfo> = {};
    fillAddressInfo(handle[end], info);
    const { address, port, family } = info;
    return { [`${end}Address`]: address, [`${end}Port`]: port, [`${end}Family`]: family };
  };
  server.emit("drop", { ...fieldsOf("local"), ...fieldsOf("remote") });
  handle.close(() => {});
};
