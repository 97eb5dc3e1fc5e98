/**
 * Node's own `Socket` on a simulated endpoint. Only the methods that would reach libuv or a real
 * timer are replaced, so streams, getters and half-open connections behave as in Node.
 */
import type { LookupAddress } from "node:dns";
import net from "node:net";
import { isUint8Array } from "node:util/types";
import { deliverFromThreadPool } from "../builtins/thread-pool.ts";
import type { Incarnation, Run, SimEvent } from "../kernel/interfaces.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import {
  parseSocketArguments,
  type SocketAddressOptions,
  portOf,
  resolveHostName,
  warnOfUnknownHost,
} from "./addresses.ts";
import { isBlocked } from "./block-lists.ts";
import { Endpoint, type EndpointReader } from "./endpoint.ts";
import {
  type Address,
  connectError,
  datagramError,
  NO_PORT,
  nodeError,
  hostNotFoundError,
} from "./errors.ts";
import { bindClient, connect } from "./handshake.ts";
import { noteWrite, tryStopAtUndiciTimeout } from "./platform-timeouts.ts";
import { subclass } from "./subclass.ts";

export type SocketOptions = Omit<net.SocketConstructorOpts, "handle"> & {
  readonly onread?: net.OnReadOpts;
  readonly handle?: Endpoint;
  readonly keepAlive?: boolean;
  readonly keepAliveInitialDelay?: number;
  readonly pauseOnCreate?: boolean;
  readonly readableHighWaterMark?: number;
  readonly writableHighWaterMark?: number;
};

export type ConnectOptions = SocketAddressOptions &
  Pick<net.TcpSocketConnectOpts, "lookup" | "family" | "hints" | "localAddress" | "localPort">;
export type WriteCallback = (error?: Error | null) => void;

interface Chunk {
  readonly chunk: string | Buffer;
  readonly encoding: BufferEncoding;
}

/** Linux's default silence before keep-alive probes, in ms. */
const KEEP_ALIVE = 7_200_000;

/** The maximum number of bytes that Node takes from a socket in one read. */
const MAX_CHUNK = 1 << 16;

export const STATE = Symbol("simulated socket");

/**
 * The simulator's state of a socket. It passes received data to the socket, and runs its idle
 * timer.
 */
class State implements EndpointReader {
  keepAlive = 0;
  /**
   * While a TLS handshake is in progress, this function gets the received data instead of the
   * socket.
   */
  handshake: ((chunk: Buffer | null) => void) | null = null;
  /**
   * For a TLS socket, the state of the underlying TCP socket; otherwise null. Activity on the TLS
   * socket restarts the idle timers (`socket.setTimeout`) of both.
   */
  wrapped: State | null = null;
  /** For a trace, the stack of the call on whose behalf a library now uses the socket, if known. */
  caller: Error | undefined;
  /** Is asked when the idle timer expires. If it returns true, the timer starts again instead. */
  extendsTimeout: (() => boolean) | null = null;
  readonly incarnation: Incarnation;
  readonly #socket: Socket;
  /**
   * The socket's option `onread`, which reads into the user's buffer instead of emitting `data`.
   */
  readonly #onread: net.OnReadOpts | null;
  #buffer: Uint8Array | null = null;
  #timer: SimEvent | null = null;

  constructor(incarnation: Incarnation, socket: Socket, onread?: net.OnReadOpts) {
    this.incarnation = incarnation;
    this.#socket = socket;
    const hasBuffer = isUint8Array(onread?.buffer) || typeof onread?.buffer === "function";
    this.#onread = hasBuffer && typeof onread?.callback === "function" ? onread : null;
  }

  get capacity(): number {
    return this.#onread === null ? MAX_CHUNK : this.#bufferOf(this.#onread).length;
  }

  read(chunk: Buffer | null): boolean {
    const socket = this.#socket;
    this.touch();
    if (this.handshake !== null) {
      this.handshake(chunk);
      return true;
    }

    if (chunk !== null && this.#onread !== null)
      return this.#readIntoUserBuffer(this.#onread, chunk);
    const wantsMore = socket.push(chunk);
    if (chunk === null) socket.read(0);
    return wantsMore;
  }

  #bufferOf({ buffer }: net.OnReadOpts): Uint8Array {
    return (this.#buffer ??= typeof buffer === "function" ? buffer() : buffer);
  }

  #readIntoUserBuffer(onread: net.OnReadOpts, chunk: Buffer): boolean {
    const buffer = this.#bufferOf(onread);
    this.#buffer = null;
    const result: unknown = onread.callback.call(this.#socket, chunk.copy(buffer), buffer);
    return result !== false;
  }

  fail(error: Error): void {
    this.#socket.destroy(error);
  }

  /** Calls `send`, and attributes the messages that it sends to `caller`. */
  sendForCaller(send: () => void): void {
    const sendings = this.incarnation.run.log?.sendings;
    if (sendings === undefined || this.caller === undefined) return send();
    const { length } = sendings;
    send();
    for (const { origin } of sendings.slice(length)) origin.stack = this.caller;
  }

  /** Restarts the idle timer. */
  touch(): void {
    const socket = this.#socket;
    const { timeout, destroyed } = socket;
    this.wrapped?.touch();
    if (this.#timer !== null) this.#timer.isCancelled = true;
    if (!timeout || destroyed) return;

    const { incarnation } = this;
    const emit = (): void => (this.extendsTimeout?.() ? this.touch() : void socket.emit("timeout"));
    const label = (): string => `socket is idle for ${timeout} ms`;
    const run = () => (socket._handle === null ? emit() : socket._handle.runInAsyncScope(emit));
    const delay = timeout / incarnation.machine.clockRate;
    this.#timer = incarnation.setTimer(delay, label, run, timeout);
  }
}

const bufferOf = ({ chunk, encoding }: Chunk): Buffer =>
  typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk;

export class Socket extends net.Socket {
  declare [STATE]: State;
  declare connecting: boolean;
  declare timeout: number;
  declare _handle: Endpoint | null;
  declare _undestroy: () => void;
  /** The HTTP parser that `node:http` attaches to the socket until it closes. */
  declare parser?: { readonly close: () => void } | null;

  override connect(...args: unknown[]): this {
    const [options, callback] = parseSocketArguments<ConnectOptions>(
      Array.isArray(args[0]) ? args[0] : args,
    );
    const { path, port } = options;
    if (callback !== null) this.once("connect", callback);
    if (port === undefined && !path) {
      const message = 'The "options" or "port" or "path" argument must be specified';
      throw nodeError("ERR_MISSING_ARGS", message, TypeError);
    }
    const portNumber = path ? NO_PORT : portOf(port);
    if (this._handle !== null)
      this[STATE].incarnation.refuse(
        unsupportedFeature("connect on a socket that is already open is not simulated"),
      );

    const from = path ? UNBOUND : localAddressOf(this[STATE].incarnation, options);
    const endpoint = attachEndpoint(this);
    if (path) connectToAddress(this, endpoint, { address: path, port: portNumber }, from);
    else resolveAndConnect(this, endpoint, options, portNumber, from);
    return this;
  }

  override setTimeout(timeout: number, callback?: () => void): this {
    if (this.destroyed) return this;
    // Leave a timeout of 0 and invalid values to Node's own `setTimeout` method, which disables the
    // timer or throws. In neither case does it start a real timer.
    if (typeof timeout !== "number" || !(timeout > 0 && timeout < Infinity))
      super.setTimeout(timeout, callback);
    else if (callback !== undefined) this.once("timeout", callback);

    this.timeout = timeout;
    if (timeout > 0) this[STATE].incarnation.run.timers.add(Math.ceil(timeout));
    this[STATE].touch();
    return this;
  }

  override setKeepAlive(enable: boolean | net.SetKeepAliveOptions = false, initialDelay = 0): this {
    const { enable: isEnabled = false, initialDelay: delay = 0 } =
      typeof enable === "object" && enable !== null ? enable : { enable, initialDelay };
    const state = this[STATE];
    const roundedDelay = Math.max(0, Math.floor(delay / 1000) * 1000);
    state.keepAlive = isEnabled ? roundedDelay || state.keepAlive || KEEP_ALIVE : 0;
    this._handle?.updateSilenceTimeout();
    return this;
  }

  override resetAndDestroy(): this {
    if (this._handle === null) return super.resetAndDestroy();
    if (this.connecting) return this.once("connect", () => this.resetAndDestroy());
    this._handle.resetsOnClose = true;
    return this.destroy();
  }

  /** Replaces the internal method through which Node's `_write` and `_writev` both send data. */
  _writeGeneric(
    isList: boolean,
    data: unknown,
    encoding: BufferEncoding,
    done: WriteCallback,
  ): void {
    if (this.connecting)
      return Reflect.apply(realWriteGeneric, this, [isList, data, encoding, done]);
    Object.assign(this, NOTHING_PENDING);
    if (this._handle === null) return done(nodeError("ERR_SOCKET_CLOSED", "Socket is closed"));

    this[STATE].touch();
    const bytes = isList
      ? Buffer.concat((data as Chunk[]).map(bufferOf))
      : bufferOf({ chunk: data as Chunk["chunk"], encoding });
    const endpoint = this._handle;
    noteWrite(endpoint);
    this[STATE].sendForCaller(() => endpoint.write(bytes, done));
  }

  override _final(done: WriteCallback): void {
    if (this.connecting) return void this.once("connect", () => this._final(done));
    const endpoint = this._handle;
    endpoint?.shutdown();
    if (endpoint?.incarnation.run.compatibility.defersSocketShutdown)
      endpoint.scheduleInPhase("pending", "socket finishes", done);
    else done();
  }

  override _destroy(error: Error | null, done: WriteCallback): void {
    if (error !== null && tryStopAtUndiciTimeout(this[STATE].incarnation, this, error)) return;
    this[STATE].touch();
    const sockets = this[STATE].incarnation.run.extension(createOpenSocketSet);
    this.once("close", () => sockets.delete(this));
    super._destroy(error, done);
  }
}

/**
 * Node's original method for socket writes. A simulated socket may call it while it is still
 * connecting, since the method then only defers the write, and does no real I/O.
 */
const realWriteGeneric: () => void = Reflect.get(net.Socket.prototype, "_writeGeneric");
const NOTHING_PENDING = { _pendingData: null, _pendingEncoding: "" };

/**
 * Creates the set of a run's open sockets. When the run ends, their native HTTP parsers are closed,
 * since these would keep the whole run in memory.
 */
const createOpenSocketSet = (run: Run): Set<Socket> => {
  const sockets = new Set<Socket>();
  run.onEnd.push(() => {
    for (const { parser } of sockets) if (parser?.constructor.name === "HTTPParser") parser.close();
  });
  return sockets;
};

/** Gives a socket a new endpoint. A socket that was closed can connect again. */
const attachEndpoint = (socket: Socket): Endpoint => {
  const state = socket[STATE];
  const endpoint = new Endpoint(state.incarnation);
  endpoint.reader = state;
  if (socket.destroyed) {
    Reflect.deleteProperty(socket, "write");
    Object.assign(socket, { _peername: null, _sockname: null, timeout: undefined });
    socket._undestroy();
  }

  socket._handle = endpoint;
  socket.connecting = true;
  state.touch();
  return endpoint;
};

const UNBOUND: Address = { address: "0.0.0.0", port: 0 };

const localAddressOf = (
  { run }: Incarnation,
  { localAddress, localPort }: ConnectOptions,
): Address => {
  if (!run.compatibility.hasUndici) return UNBOUND;
  if (localAddress && net.isIP(localAddress) === 0)
    throw nodeError("ERR_INVALID_IP_ADDRESS", `Invalid IP address: ${localAddress}`, TypeError);
  return { address: localAddress || UNBOUND.address, port: localPort || UNBOUND.port };
};

const resolveAndConnect = (
  socket: Socket,
  endpoint: Endpoint,
  options: ConnectOptions,
  port: number,
  from: Address,
): void => {
  const { incarnation } = endpoint;
  const { lookup, family, hints = 0 } = options;
  const host = options.host || "localhost";
  const isName = net.isIP(host) === 0;
  const onResolved = (error: Error | null, found?: string | LookupAddress[]): void => {
    if (!endpoint.isOpen) return;
    const address = Array.isArray(found) ? found[0]?.address : found;
    if (isName) socket.emit("lookup", error, address, address && net.isIP(address), host);
    if (error || address === undefined) socket.destroy(error ?? hostNotFoundError(host));
    else if (endpoint.isOpen)
      socket[STATE].sendForCaller(() =>
        connectToAddress(socket, endpoint, { address, port }, from),
      );
  };

  if (isName && lookup) return lookup(host, { family, hints, all: true }, onResolved);
  const address = resolveHostName(incarnation.run, host);
  if (address !== null) return process.nextTick(onResolved, null, address);
  warnOfUnknownHost(incarnation, host);
  deliverFromThreadPool(incarnation, `cannot resolve ${host}`, () =>
    onResolved(hostNotFoundError(host)),
  );
};

const connectToAddress = (socket: Socket, endpoint: Endpoint, to: Address, from: Address): void => {
  const bindCode = bindClient(endpoint.incarnation, from);
  if (bindCode !== null) return void socket.destroy(datagramError("bind", bindCode, from));

  const attempt = [to.address, to.port, net.isIP(to.address)];
  if (to.port !== NO_PORT) socket.emit("connectionAttempt", ...attempt);
  if (!endpoint.isOpen) return;
  if (isBlocked(socket, endpoint, to))
    return void socket.destroy(
      nodeError("ERR_IP_BLOCKED", `IP(${to.address}) is blocked by net.BlockList`),
    );

  connect(endpoint, to, from, (code) => {
    socket.connecting = false;
    if (code !== null) {
      const error = connectError(code, to);
      if (to.port !== NO_PORT) socket.emit("connectionAttemptFailed", ...attempt, error);
      return void socket.destroy(error);
    }

    socket[STATE].touch();
    socket.emit("connect");
    socket.emit("ready");
    if (!socket.isPaused()) socket.read(0);
  });
};

/**
 * Node's `Socket` constructor copies its options and then sets these four. That is faster if the
 * object has the keys already, since V8 then need not change its hidden class.
 */
const presetOptions = (): object => ({
  allowHalfOpen: false,
  autoDestroy: true,
  decodeStrings: false,
  emitClose: false,
});

// Node's `Socket._destroy` reads `process.stderr`, whose first use opens a real stream. Read it
// here, so that this never happens inside a host.
void process.stderr;

export const initializeSocket = (
  socket: Socket,
  incarnation: Incarnation,
  options?: SocketOptions,
): void => {
  if (typeof options === "number" || options?.fd !== undefined)
    incarnation.refuse(unsupportedFeature("a socket on a file descriptor is not simulated"));

  const state = new State(incarnation, socket, options?.onread);
  socket[STATE] = state;
  incarnation.run.extension(createOpenSocketSet).add(socket);
  if (options?.handle) options.handle.reader = state;
  Reflect.apply(net.Socket, socket, [Object.assign(presetOptions(), options)]);
  if (options?.keepAlive) socket.setKeepAlive(true, options.keepAliveInitialDelay);
};

export const socketClassOf = subclass(net.Socket, Socket, initializeSocket);
