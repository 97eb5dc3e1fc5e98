/**
 * Reimplements Node's `Http2Stream`, the duplex stream of one request and its response, on the
 * framing layer of `connection.ts`. It emits the same events as Node, in the same order.
 */
import { AsyncResource } from "node:async_hooks";
import { Http2ServerRequest } from "node:http2";
import { Duplex } from "node:stream";
import { refusingFunction } from "../../builtins/refusing.ts";
import { Timer } from "../../builtins/timers.ts";
import type { Incarnation } from "../../kernel/interfaces.ts";
import { nodeError } from "../errors.ts";
import type { WriteCallback } from "../socket.ts";
import { type WireStream, type H2Connection, callerStackIfTraced } from "./connection.ts";
import { END_STREAM, H2_ERROR, H2_ERRORS } from "./frames.ts";
import { fieldsOf, type H2Headers, headersOf } from "./headers.ts";
import { IdleTimer } from "./idle-timer.ts";

/** The part of an HTTP/2 session that its streams use. */
export interface StreamParent {
  readonly incarnation: Incarnation;
  readonly session: object;
  readonly isServer: boolean;
  /** The HTTP/2 error code with which the session is ending; 0 if there is no error. */
  readonly errorCode: () => number;
  readonly onDestroy: (stream: Http2Stream) => void;
}

export interface StreamOptions {
  readonly endStream?: boolean;
  readonly waitForTrailers?: boolean;
  readonly sendDate?: boolean;
}

/**
 * The key of the method that binds an `Http2Stream` to its connection and gives it an id. It is a
 * symbol, so that the stream has no named method that Node's lacks.
 */
export const ATTACH = Symbol("attach");

const STATUSES_WITHOUT_BODY = new Set([204, 205, 304]);

const invalidStreamError = (): Error =>
  nodeError("ERR_HTTP2_INVALID_STREAM", "The stream has been destroyed");

const ignore = (): void => {};

/**
 * Finds the private symbols of the methods by which Node's `Http2ServerRequest` tells its stream
 * that data was consumed. It does so also when it closes, so a request on a fake stream shows them.
 */
const flowControlKeys = (): readonly symbol[] => {
  const keys: symbol[] = [];
  const get = (_: object, key: PropertyKey): unknown => {
    if (typeof key === "symbol") keys.push(key);
    return ignore;
  };
  Reflect.construct(Http2ServerRequest, [new Proxy({}, { get }), {}, undefined, []]).emit("close");
  return keys;
};

export class Http2Stream extends Duplex {
  declare _readableState: { readingMore: boolean };
  id: number | undefined;
  session: object | undefined;
  aborted = false;
  endAfterHeaders = false;
  headersSent = false;
  headRequest = false;
  rstCode = 0;
  sentHeaders: H2Headers | undefined;
  sentTrailers: H2Headers | undefined;
  readonly #parent: StreamParent;
  readonly #timer: IdleTimer;
  /** Keeps the `AsyncLocalStorage` context of a request for its response. */
  readonly #context = new AsyncResource("SimStream", { requireManualDestroy: true });
  #wire: { readonly connection: H2Connection; readonly wireStream: WireStream } | null = null;
  #isClosed = false;
  #hasResponse = false;
  #wasRead = false;
  /**
   * How many of the bytes announced by `content-length` have not arrived; NaN without that header.
   */
  #remainingBodyBytes = NaN;

  /**
   * @param request the request headers, which a server has received or a client is about to send.
   */
  constructor(parent: StreamParent, request: H2Headers) {
    super({ autoDestroy: false });
    this.#parent = parent;
    this.#timer = new IdleTimer(parent.incarnation, this);
    this.session = parent.session;
    this.headRequest = request[":method"] === "HEAD";
    if (parent.isServer) this.#remainingBodyBytes = Number(request["content-length"]);
    else {
      this.sentHeaders = request;
      this.headersSent = true;
    }

    // As in Node, this flag keeps the stream from reading ahead until the user first reads.
    this._readableState.readingMore = true;
    this.on("pause", () => {
      if (this.#wire !== null) this.#wire.wireStream.isReading = false;
    });
  }

  get pending(): boolean {
    return this.id === undefined;
  }

  get bufferSize(): number {
    return this.writableLength;
  }

  get state(): object {
    if (this.#wire === null || this.destroyed) return {};
    const { sending, hasReceivedEnd } = this.#wire.wireStream;
    return { localClose: Number(sending === "ended"), remoteClose: Number(hasReceivedEnd) };
  }

  static {
    // `Duplex` is typed with `closed` as a field, so TypeScript forbids overriding it with a
    // getter.
    Object.defineProperty(this.prototype, "closed", {
      get(this: Http2Stream) {
        return this.#isClosed;
      },
    });
    for (const name of ["pushStream", "respondWithFD", "respondWithFile"])
      Reflect.set(this.prototype, name, refusingFunction(`node:http2.Http2Stream.${name}`));
    // The simulated flow control needs no such report, since it follows pauses and reads.
    for (const key of flowControlKeys()) Reflect.set(this.prototype, key, ignore);
  }

  [ATTACH](connection: H2Connection, wireStream: WireStream): void {
    this.#wire = { connection, wireStream };
    this.id = wireStream.id;
    wireStream.owner = {
      onHeaders: (fields, flags) =>
        this.#context.runInAsyncScope(() => this.#onHeaders(fields, flags)),
      onData: (chunk) => this.#context.runInAsyncScope(() => this.#onData(chunk)),
      onWantTrailers: () => this.#isClosed || this.emit("wantTrailers") || this.sendTrailers({}),
      onClose: (code) => this.#context.runInAsyncScope(() => this.#onWireClose(code)),
    };

    if (this.#parent.isServer && wireStream.hasReceivedEnd) this.endAfterHeaders = !this.push(null);
    if (this.#parent.isServer && this.headRequest) this.end();
    this.emit("ready");
  }

  setTimeout(timeout: number, callback?: () => void): this {
    if (!this.destroyed) this.#timer.set(timeout, callback);
    return this;
  }

  priority(): void {}

  respond(userHeaders: H2Headers = {}, options: StreamOptions = {}): void {
    const { connection, wireStream } = this.#beforeResponse();
    const status = Number(userHeaders[":status"]) || 200;
    if (status < 200 || status > 599)
      throw nodeError("ERR_HTTP2_STATUS_INVALID", `Invalid status code: ${status}`, RangeError);

    const headers: H2Headers = Object.assign(Object.create(null), userHeaders, {
      ":status": status,
    });
    if (options.sendDate !== false)
      headers["date"] ??= new Date(this.#parent.incarnation.machine.wall()).toUTCString();
    const fields = fieldsOf(headers, "response");
    this.sentHeaders = headers;
    this.headersSent = true;

    if (options.endStream || STATUSES_WITHOUT_BODY.has(status)) this.end();
    const isEmpty = this.writableEnded && this.writableLength === 0;
    wireStream.hasTrailers = options.waitForTrailers === true && !isEmpty;
    connection.sendHeaders(wireStream, fields, isEmpty ? "ending" : "body");
  }

  additionalHeaders(headers: H2Headers): void {
    const { connection, wireStream } = this.#beforeResponse();
    connection.sendHeaders(wireStream, fieldsOf(headers, "response"), "idle");
  }

  #beforeResponse(): { readonly connection: H2Connection; readonly wireStream: WireStream } {
    if (this.destroyed || this.#isClosed) throw invalidStreamError();
    if (this.headersSent)
      throw nodeError("ERR_HTTP2_HEADERS_SENT", "Response has already been initiated.");
    this.#timer.touch();
    this.#recordCallerStack();
    return this.#wire!;
  }

  sendTrailers(headers: H2Headers): void {
    if (this.destroyed || this.#isClosed) throw invalidStreamError();
    if (this.sentTrailers !== undefined)
      throw nodeError("ERR_HTTP2_TRAILERS_ALREADY_SENT", "Trailing headers have already been sent");
    if (this.#wire?.wireStream.sending !== "trailers") {
      const message =
        "Trailing headers cannot be sent until after the wantTrailers event is emitted";
      throw nodeError("ERR_HTTP2_TRAILERS_NOT_READY", message);
    }

    const { connection, wireStream } = this.#wire;
    connection.sendHeaders(wireStream, fieldsOf(headers, "trailers"), "ending");
    this.sentTrailers = headers;
    wireStream.hasTrailers = false;
    this.#destroyIfDone();
  }

  close(code: number = H2_ERROR.none, callback?: () => void): void {
    if (this.#isClosed) return;
    if (callback !== undefined) this.once("close", callback);
    const waitsForFinish = this.writableEnded && !this.writableFinished && code === H2_ERROR.none;
    const reset = (): void =>
      this.#whenReady((connection, wireStream) => connection.reset(wireStream, code));

    this.#recordCallerStack();
    this.#markClosed(code);
    if (this.pending) this.push(null);
    if (waitsForFinish) this.once("finish", reset);
    else reset();
  }

  #recordCallerStack(): void {
    if (this.#wire !== null)
      this.#wire.wireStream.callerStack ??= callerStackIfTraced(this.#parent.incarnation);
  }

  #markClosed(code: number): void {
    this.#isClosed = true;
    this.rstCode = code;
    this.#timer.set(0);
    if (this.writableEnded) return;
    this.aborted = true;
    this.emit("aborted");
    this.end();
  }

  #whenReady(action: (connection: H2Connection, wireStream: WireStream) => void): void {
    if (this.#wire === null) this.once("ready", () => this.#whenReady(action));
    else action(this.#wire.connection, this.#wire.wireStream);
  }

  override _writev(chunks: { chunk: Buffer }[], done: WriteCallback): void {
    const rest = Buffer.concat(chunks.map(({ chunk }) => chunk));
    this.#recordCallerStack();
    this.#whenReady((connection, wireStream) => {
      if (wireStream.resetCode !== null) return done();
      if (!this.headersSent) this.respond();
      this.#timer.touch();
      wireStream.pending = { rest, done };
      connection.flushSoon();
      // Wait to see whether the user calls `end()` synchronously after this write. If so, the last
      // frame of this chunk also carries END_STREAM.
      process.nextTick(() => {
        wireStream.isComplete ||= this.writableEnded && this.writableLength === rest.length;
      });
    });
  }

  override _final(done: WriteCallback): void {
    this.#whenReady((connection, wireStream) => {
      wireStream.isComplete = true;
      if (wireStream.sending === "body") connection.flushSoon();
      this.once("finish", () => this.#destroyIfDone());
      done();
    });
  }

  override _read(): void {
    if (!this.#wasRead) this._readableState.readingMore = false;
    this.#wasRead = true;
    this.#whenReady((connection, wireStream) => {
      wireStream.isReading = true;
      connection.acknowledge(wireStream);
    });
  }

  override _destroy(error: Error | null, done: WriteCallback): void {
    const sessionCode = this.#parent.errorCode();
    const codeOfError = error?.name === "AbortError" ? H2_ERROR.cancel : H2_ERROR.internal;
    let code = this.#isClosed ? this.rstCode : sessionCode;
    if (error !== null) code = sessionCode || codeOfError;

    if (!this.#isClosed) this.#markClosed(code);
    this.#wire?.connection.reset(this.#wire.wireStream, this.rstCode);
    if (this.#wire !== null) this.#wire.wireStream.owner = null;
    this.push(null);
    this.session = undefined;
    this.#parent.onDestroy(this);

    if (error !== null || code === H2_ERROR.none || code === H2_ERROR.cancel) return done(error);
    const name = code < H2_ERRORS.length ? `NGHTTP2_${H2_ERRORS[code]}` : code;
    done(nodeError("ERR_HTTP2_STREAM_ERROR", `Stream closed with error code ${name}`));
  }

  #onHeaders(fields: string[], flags: number): void {
    const headers = headersOf(fields);
    const status = Number(headers[":status"]);
    const emit = (event: string): void =>
      process.nextTick(() => this.emit(event, headers, flags, fields));
    this.#timer.touch();

    if (this.#parent.isServer || this.#hasResponse) return emit("trailers");
    if (status < 200 && (flags & END_STREAM) === 0) {
      if (status === 100) process.nextTick(() => this.emit("continue"));
      return emit("headers");
    }

    this.#hasResponse = true;
    if (!this.headRequest && !STATUSES_WITHOUT_BODY.has(status))
      this.#remainingBodyBytes = Number(headers["content-length"]);
    emit("response");
  }

  #onData(chunk: Buffer | null): void {
    const { connection, wireStream } = this.#wire!;
    this.#timer.touch();
    this.#remainingBodyBytes -= chunk?.length ?? 0;
    if (this.#remainingBodyBytes < 0 || (chunk === null && this.#remainingBodyBytes > 0))
      return connection.reset(wireStream, H2_ERROR.protocol);
    if (chunk === null) this.#endReading();
    else if (!this.push(chunk)) wireStream.isReading = false;
  }

  #endReading(): void {
    this.once("end", () => this.#destroyIfDone());
    this.push(null);
    this.read(0);
  }

  #onWireClose(code: number): void {
    if (!this.#isClosed) this.#markClosed(code);
    if (!this.readable || code !== H2_ERROR.none) return void this.destroy();
    if (this.#isRequestBodyIgnored()) this.resume();
    this.#endReading();
  }

  /** Whether this is a server's stream whose request body was never read, resumed or paused. */
  #isRequestBodyIgnored(): boolean {
    return this.#parent.isServer && !this.#wasRead && this.readableFlowing === null;
  }

  #destroyIfDone(): void {
    if (!this.writableFinished) return;
    if (this.#isClosed && !this.readable) this.destroy();
    else if (
      this.headersSent &&
      this.#wire?.wireStream.hasTrailers === false &&
      this.#isRequestBodyIgnored()
    )
      void new Timer(this.#parent.incarnation, () => this.close(), [], null);
  }
}
