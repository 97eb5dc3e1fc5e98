/**
 * Reimplements Node's `Http2Session`, for clients and servers, on the framing layer of
 * `connection.ts`. It emits the same events as Node, in the same order.
 */
import { addAbortListener, EventEmitter } from "node:events";
import http2 from "node:http2";
import { AbortError } from "../../builtins/errors.ts";
import { refusingFunction } from "../../builtins/refusing.ts";
import { Timer } from "../../builtins/timers.ts";
import type { Incarnation } from "../../kernel/interfaces.ts";
import { nodeError } from "../errors.ts";
import type { Socket } from "../socket.ts";
import { type WireStream, H2Connection, callerStackIfTraced } from "./connection.ts";
import { ACK, FRAME, H2_ERROR, type H2Frame, uint32s } from "./frames.ts";
import { fieldsOf, type H2Headers, headersOf } from "./headers.ts";
import { IdleTimer } from "./idle-timer.ts";
import { ATTACH, Http2Stream, type StreamOptions, type StreamParent } from "./stream.ts";

/**
 * The transport of an HTTP/2 session. It may be any duplex stream, so socket fields may be missing.
 */
export type SessionSocket = Socket & {
  readonly encrypted?: boolean;
  readonly secureConnecting?: boolean;
  readonly alpnProtocol?: string | false | null;
};

type Callback = (error: Error | null, ...results: unknown[]) => void;

/**
 * The private symbol under which Node's `Http2ServerRequest` looks for a session's socket. It is
 * discovered by giving a request a proxy as its session, and recording the key that is read.
 */
const SOCKET = ((): symbol => {
  let found = Symbol();
  const session = new Proxy(
    {},
    {
      get: (_, key: symbol) => {
        found = key;
        return {};
      },
    },
  );
  const stream = Object.assign(new EventEmitter(), { session });
  void Reflect.construct(http2.Http2ServerRequest, [stream, {}]).socket.remoteAddress;
  return found;
})();

const METHODS_WITHOUT_BODY = new Set(["GET", "HEAD", "DELETE"]);

const sessionError = (code: number): Error =>
  nodeError("ERR_HTTP2_SESSION_ERROR", `Session closed with error code ${code}`);
const destroyedError = (): Error =>
  nodeError("ERR_HTTP2_INVALID_SESSION", "The session has been destroyed");

const goawayError = (): Error =>
  nodeError("ERR_HTTP2_GOAWAY_SESSION", "New streams cannot be created after receiving a GOAWAY");
const pingCancelledError = (): Error => nodeError("ERR_HTTP2_PING_CANCEL", "HTTP2 ping cancelled");

export class Http2Session extends EventEmitter {
  closed = false;
  destroyed = false;
  encrypted: boolean | undefined;
  alpnProtocol: SessionSocket["alpnProtocol"];
  socket: SessionSocket | undefined;
  /** As in Node, this is 0 for a server's session and 1 for a client's. */
  readonly type: number;
  readonly #socket: SessionSocket;
  readonly #parent: StreamParent;
  /** The default pseudo-headers of a client's requests, such as `:authority`; null on a server. */
  readonly #origin: H2Headers | null;
  readonly #timer: IdleTimer;
  readonly #streams = new Set<Http2Stream>();
  /** The pings that the peer has not acknowledged yet, oldest first. */
  readonly #pendingPings: { readonly since: number; readonly callback: Callback }[] = [];
  readonly #pendingSettings: {
    readonly payload: Buffer;
    readonly callback: Callback | undefined;
  }[] = [];
  /** The actions that were requested before the socket connected, and run as soon as it has. */
  readonly #deferred: ((connection: H2Connection) => void)[] = [];
  #connection: H2Connection | null = null;
  #goawayCode: number | null = null;
  #destroyCode = 0;

  constructor(
    incarnation: Incarnation,
    socket: SessionSocket,
    settings: http2.Settings = {},
    origin: H2Headers | null = null,
  ) {
    super();
    this.type = Number(origin !== null);
    this.socket = socket;
    this.#socket = socket;
    this.#origin = origin;
    this.#timer = new IdleTimer(incarnation, this);
    this.#parent = {
      incarnation,
      session: this,
      isServer: origin === null,
      errorCode: () => this.#goawayCode || this.#destroyCode,
      onDestroy: (stream) => {
        this.#streams.delete(stream);
        if (this.closed) this.#setImmediate(() => this.#destroyIfDone());
      },
    };
    Reflect.set(this, SOCKET, socket);

    socket.on("close", () => this.#onSocketClose());
    socket.on("error", (error: NodeJS.ErrnoException) =>
      this.destroy(error.code === "ECONNRESET" && this.#goawayCode !== null ? undefined : error),
    );
    if (!socket.connecting && !socket.secureConnecting) this.#start(settings);
    else socket.once(socket.encrypted ? "secureConnect" : "connect", () => this.#start(settings));
  }

  static {
    for (const name of ["altsvc", "origin", "setNextStreamID"])
      Reflect.set(this.prototype, name, refusingFunction(`node:http2.Http2Session.${name}`));
  }

  get connecting(): boolean {
    return this.#connection === null;
  }

  get pendingSettingsAck(): boolean {
    return this.#pendingSettings.length > 0;
  }

  get localSettings(): http2.Settings {
    return { ...this.#connection?.localSettings };
  }

  get remoteSettings(): http2.Settings {
    return { ...this.#connection?.remoteSettings };
  }

  get state(): http2.SessionState {
    if (this.#connection === null || this.destroyed) return {};
    const { localWindow, remoteWindow, nextId, lastId } = this.#connection;
    return {
      effectiveLocalWindowSize: localWindow,
      localWindowSize: localWindow,
      remoteWindowSize: remoteWindow,
      nextStreamID: nextId,
      lastProcStreamID: lastId,
    };
  }

  #start(settings: http2.Settings): void {
    if (this.destroyed) return;
    const socket = this.#socket;
    this.encrypted = socket.encrypted === true;
    this.alpnProtocol = this.encrypted ? socket.alpnProtocol : "h2c";

    this.#connection = new H2Connection(this.#parent.incarnation, socket, this.#parent.isServer, {
      onStream: (wireStream, fields, flags) => this.#accept(wireStream, fields, flags),
      onControl: (frame) => this.#onControl(frame),
      onProtocolError: (message) => this.destroy(nodeError("ERR_HTTP2_ERROR", message)),
      onActivity: () => {
        this.#timer.touch();
        this.#destroyIfDone();
      },
    });

    this.settings(settings);
    for (const action of this.#deferred.splice(0)) action(this.#connection);
    process.nextTick(() => this.emit("connect", this, socket));
  }

  #whenConnected(action: (connection: H2Connection) => void): void {
    if (this.destroyed) throw destroyedError();
    if (this.#connection !== null) action(this.#connection);
    else this.#deferred.push(action);
  }

  #setImmediate(callback: () => void): void {
    void new Timer(this.#parent.incarnation, callback, [], null);
  }

  request(userHeaders: H2Headers = {}, options: StreamOptions & { signal?: AbortSignal } = {}) {
    const method = String(userHeaders[":method"] ?? "GET");
    const isTunnel = method === "CONNECT" && userHeaders[":protocol"] === undefined;
    const defaults: H2Headers = { ":method": method, ...(!isTunnel && this.#origin) };
    if (userHeaders["host"] !== undefined) delete defaults[":authority"];
    const headers: H2Headers = Object.assign(Object.create(null), userHeaders);
    for (const [name, value] of Object.entries(defaults)) headers[name] ??= value;
    const fields = fieldsOf(headers, "request");

    const {
      endStream = METHODS_WITHOUT_BODY.has(method),
      waitForTrailers = false,
      signal,
    } = options;
    const stream = new Http2Stream(this.#parent, headers);
    const callerStack = callerStackIfTraced(this.#parent.incarnation);
    const open = (connection: H2Connection): void => {
      if (stream.destroyed) return;
      if (this.closed) return void stream.destroy(goawayError());
      const wireStream = connection.open();
      wireStream.callerStack = callerStack;
      wireStream.hasTrailers = waitForTrailers && !endStream;
      connection.sendHeaders(wireStream, fields, endStream ? "ending" : "body");
      stream[ATTACH](connection, wireStream);
    };
    // As in Node, a request on a session that has ended does not throw, but fails its stream.
    if (this.destroyed || this.closed) {
      const error = this.destroyed ? destroyedError() : goawayError();
      process.nextTick(() => stream.destroy(error));
    } else this.#whenConnected(open);

    this.#streams.add(stream);
    if (endStream) stream.end();
    if (signal === undefined) return stream;
    const listener = addAbortListener(signal, () => stream.destroy(new AbortError(signal)));
    return stream.once("close", () => listener[Symbol.dispose]());
  }

  #accept(wireStream: WireStream, fields: string[], flags: number): void {
    const headers = headersOf(fields);
    const stream = new Http2Stream(this.#parent, headers);
    this.#streams.add(stream);
    stream[ATTACH](this.#connection!, wireStream);
    process.nextTick(() => this.emit("stream", stream, headers, flags, fields));
  }

  settings(values: http2.Settings = {}, callback?: Callback): void {
    const payload = http2.getPackedSettings(values);
    this.#whenConnected((connection) => {
      this.#pendingSettings.push({ payload, callback });
      // The stream limit applies at once, whereas other settings wait for the peer's
      // acknowledgement.
      connection.localSettings.maxConcurrentStreams =
        values.maxConcurrentStreams ?? connection.localSettings.maxConcurrentStreams;
      connection.send(FRAME.settings, 0, 0, payload);
    });
  }

  setLocalWindowSize(size: number): void {
    this.#whenConnected((connection) => {
      if (size <= connection.localWindow) return;
      connection.send(FRAME.window, 0, 0, uint32s(size - connection.localWindow));
      connection.localWindow = size;
    });
  }

  ping(...args: [Callback] | [Buffer | undefined, Callback]): boolean | undefined {
    const [payload = Buffer.alloc(8), callback] = args.length === 1 ? [undefined, args[0]] : args;
    if (payload.byteLength !== 8)
      throw nodeError("ERR_HTTP2_PING_LENGTH", "HTTP2 ping payload must be 8 bytes", RangeError);
    if (!this.destroyed && (this.connecting || this.closed)) {
      process.nextTick(callback, pingCancelledError());
      return undefined;
    }

    this.#whenConnected((connection) => connection.send(FRAME.ping, 0, 0, payload));
    this.#pendingPings.push({ since: this.#parent.incarnation.machine.monotonic(), callback });
    return true;
  }

  goaway(code = 0, lastId = 0, data: Uint8Array = Buffer.alloc(0)): void {
    this.#whenConnected((connection) => {
      connection.lastAllowed = lastId > 0 ? lastId : connection.lastId;
      const head = uint32s(connection.lastAllowed, code);
      connection.send(FRAME.goaway, 0, 0, Buffer.concat([head, data]));
    });
  }

  #onControl({ type, flags, payload }: H2Frame): void {
    if (type === FRAME.goaway) this.#onGoaway(payload);
    else if (type === FRAME.ping && flags !== ACK) this.emit("ping", payload);
    else if (type === FRAME.ping) {
      const ping = this.#pendingPings.shift();
      ping?.callback(null, this.#parent.incarnation.machine.monotonic() - ping.since, payload);
    } else if (flags !== ACK) this.emit("remoteSettings", this.remoteSettings);
    else {
      const sent = this.#pendingSettings.shift();
      if (sent === undefined) return;
      Object.assign(this.#connection!.localSettings, http2.getUnpackedSettings(sent.payload));
      sent.callback?.(null, this.localSettings, 0);
      this.emit("localSettings", this.localSettings);
    }
  }

  #onGoaway(payload: Buffer): void {
    const code = payload.readUInt32BE(4);
    this.#goawayCode = code;
    const data = payload.length > 8 ? payload.subarray(8) : undefined;
    this.emit("goaway", code, payload.readUInt32BE(), data);
    if (code === H2_ERROR.none) this.close();
    else this.destroy(sessionError(code), H2_ERROR.none);
  }

  setTimeout(timeout: number, callback?: () => void): this {
    if (!this.destroyed) this.#timer.set(timeout, callback);
    return this;
  }

  /** Does nothing, since a simulated process never exits for being idle. */
  ref(): void {}

  unref(): void {}

  close(callback?: () => void): void {
    if (this.closed || this.destroyed) return;
    this.closed = true;
    if (callback !== undefined) this.once("close", callback);
    this.goaway();
    this.#destroyIfDone();
  }

  #destroyIfDone(): void {
    if (this.closed && this.#streams.size === 0 && !this.#connection?.hasPendingData)
      this.destroy();
  }

  #onSocketClose(): void {
    if (this.destroyed) return;
    for (const stream of this.#streams) stream.close(H2_ERROR.cancel);
    this.closed = true;
    this.destroy(this.connecting ? nodeError("ERR_SOCKET_CLOSED", "Socket is closed") : null, 0);
  }

  destroy(reason: Error | number | null = H2_ERROR.none, explicitCode?: number): void {
    if (this.destroyed) return;
    const [error, code] = parseDestroyArguments(reason, explicitCode);
    this.destroyed = true;
    this.#destroyCode = code;
    this.#timer.set(0);

    if (this.#streams.size > 0) this.#connection?.flush();
    for (const stream of this.#streams)
      stream.destroy(stream.pending ? streamCancelledError(error) : error);
    this.#connection?.terminate(code);
    for (const { callback } of this.#pendingPings.splice(0))
      this.#setImmediate(() => callback(pingCancelledError()));
    this.#closeSocket(error);
  }

  #closeSocket(error: Error | undefined): void {
    const socket = this.#socket;
    const emitClose = (): void => {
      if (error !== undefined) this.emit("error", error);
      this.emit("close");
    };
    this.socket = undefined;
    if (socket.destroyed) return process.nextTick(emitClose);
    socket.once("close", emitClose).resume();
    // After a graceful `close()` the socket is only ended, since the peer may still be reading.
    socket.end(() => this.closed || this.#setImmediate(() => socket.destroy(error)));
  }
}

/** Reads the arguments of `destroy`: an error with or without a code, or only a code. */
const parseDestroyArguments = (
  reason: Error | number | null,
  code?: number,
): [Error | undefined, number] => {
  if (typeof reason === "number") return [reason > 0 ? sessionError(reason) : undefined, reason];
  return [reason ?? undefined, code ?? (reason ? H2_ERROR.internal : H2_ERROR.none)];
};

const streamCancelledError = (cause: Error | undefined): Error => {
  const message = `The pending stream has been canceled${cause ? ` (caused by: ${cause.message})` : ""}`;
  return Object.assign(nodeError("ERR_HTTP2_STREAM_CANCEL", message), cause && { cause });
};
