/**
 * One end of an HTTP/2 connection: framing and flow control, as nghttp2 does them for Node. Node's
 * implementation cannot be reused, since it writes from native immediates that the simulator cannot
 * schedule. `session.ts` and `stream.ts` build Node's API on top of this layer.
 */
import http2 from "node:http2";
import type { Duplex } from "node:stream";
import { taskWithAsyncContext } from "../../builtins/thread-pool.ts";
import { deepStack } from "../../kernel/log.ts";
import type { Incarnation } from "../../kernel/interfaces.ts";
import { unsupportedFeature } from "../../kernel/refusal-reason.ts";
import { TICK } from "../../kernel/time.ts";
import {
  ACK,
  decodeFields,
  decodeFrames,
  encodeFields,
  encodeFrame,
  END_HEADERS,
  END_STREAM,
  FRAME,
  H2_ERROR,
  type H2Frame,
  isHousekeepingFrame,
  PREFACE,
  uint32s,
} from "./frames.ts";

const INITIAL_WINDOW = 65_535;
/** How many concurrent streams a client allows itself until the server's SETTINGS frame arrives. */
const ASSUMED_STREAM_LIMIT = 100;

/** The callbacks by which an HTTP/2 connection passes a stream's events to its `Http2Stream`. */
export interface WireStreamOwner {
  readonly onHeaders: (fields: string[], flags: number) => void;
  /** Takes a chunk, or null at the end of the stream. */
  readonly onData: (chunk: Buffer | null) => void;
  readonly onWantTrailers: () => void;
  readonly onClose: (code: number) => void;
}

/** The callbacks by which an HTTP/2 connection passes events to its `Http2Session`. */
export interface ConnectionOwner {
  readonly onStream: (stream: WireStream, fields: string[], flags: number) => void;
  /** Receives a frame that belongs to no stream: SETTINGS, PING or GOAWAY. */
  readonly onControl: (frame: H2Frame) => void;
  readonly onProtocolError: (message: string) => void;
  readonly onActivity: () => void;
}

export const callerStackIfTraced = ({ run }: Incarnation): Error | null => run.log && deepStack();

/** The protocol state of one HTTP/2 stream: its unsent frames, flow-control window and closure. */
export class WireStream {
  owner: WireStreamOwner | null = null;
  /**
   * In a traced run, the stack of the code that caused the next frames. It is saved, since the
   * frames are written in a later step.
   */
  callerStack: Error | null = null;
  /** The encoded frames with headers or trailers that are yet to be sent. */
  readonly headerFrames: Buffer[] = [];
  /** The unsent rest of the current write to the body, with the write's callback. */
  pending: { rest: Buffer; readonly done: () => void } | null = null;
  /**
   * The stage of the outgoing message. In `ending`, the frame with END_STREAM is about to be sent.
   */
  sending: "idle" | "body" | "trailers" | "ending" | "ended" = "idle";
  /** Whether the outgoing body gets no further write after the `pending` write. */
  isComplete = false;
  hasTrailers = false;
  /**
   * Whether the peer knows the stream. It is false while a request waits for the concurrency limit.
   */
  isOpen = false;
  hasReceivedEnd = false;
  resetCode: number | null = null;
  /**
   * For HTTP/2 flow control: the bytes that the peer has granted by WINDOW_UPDATE, minus the bytes
   * sent. The stream may still send this many bytes plus the initial window size.
   */
  credit = 0;
  /** The number of received bytes for which no WINDOW_UPDATE has been sent yet. */
  unacknowledged = 0;
  isReading = false;
  readonly id: number;

  constructor(id: number) {
    this.id = id;
  }
}

export class H2Connection {
  readonly localSettings: http2.Settings = http2.getDefaultSettings();
  readonly remoteSettings: http2.Settings = {
    ...this.localSettings,
    maxConcurrentStreams: ASSUMED_STREAM_LIMIT,
  };
  nextId = 1;
  /** The id of the latest stream that the peer has opened. */
  lastId = 0;
  localWindow = INITIAL_WINDOW;
  remoteWindow = INITIAL_WINDOW;
  /**
   * The last stream id in the GOAWAY that this end has sent. New streams with higher ids are
   * ignored.
   */
  lastAllowed = Infinity;
  readonly #streams = new Map<number, WireStream>();
  readonly #incarnation: Incarnation;
  readonly #socket: Duplex;
  readonly #owner: ConnectionOwner;
  readonly #isServer: boolean;
  readonly #inbox: H2Frame[] = [];
  #received: Buffer = Buffer.alloc(0);
  /**
   * The part of the HTTP/2 connection preface that the peer must send next; null once it is
   * complete.
   */
  #awaits: "preface" | "settings" | null;
  #unacknowledged = 0;
  readonly #outbox: Buffer[] = [];
  /**
   * The callbacks of the stream writes whose frames are queued in `#outbox`. They are called once
   * those frames have been written to the socket.
   */
  readonly #writeCallbacks: (() => void)[] = [];
  #hasSettings = false;
  #isFlushDue = false;
  #isTerminated = false;

  constructor(incarnation: Incarnation, socket: Duplex, isServer: boolean, owner: ConnectionOwner) {
    this.#incarnation = incarnation;
    this.#socket = socket;
    this.#isServer = isServer;
    this.#owner = owner;
    this.#awaits = isServer ? "preface" : "settings";
    if (!isServer) this.#outbox.push(PREFACE);
    socket.on("data", (chunk: Buffer) => this.#receive(chunk)).resume();
  }

  get hasPendingData(): boolean {
    return this.#isFlushDue;
  }

  /**
   * Registers a new HTTP/2 stream. `peerId` is the stream's id if the peer has opened it. Without
   * `peerId`, this end opens the stream, with its next free id.
   */
  open(peerId?: number): WireStream {
    const id = peerId ?? this.nextId;
    if (peerId === undefined) this.nextId += 2;

    const stream = new WireStream(id);
    this.#streams.set(id, stream);
    return stream;
  }

  send(type: number, flags: number, id: number, payload: Buffer): void {
    this.#outbox.push(encodeFrame(type, flags, id, payload));
    this.flushSoon();
  }

  /** Queues headers or trailers, and moves the stream's `sending` stage to `nextState`. */
  sendHeaders(
    stream: WireStream,
    fields: readonly string[],
    nextState: WireStream["sending"],
  ): void {
    const block = encodeFields(fields);
    if (block.length > this.remoteSettings.maxFrameSize!)
      this.#incarnation.refuse(
        unsupportedFeature("HTTP/2 headers that exceed one frame are not simulated"),
      );

    const end = nextState === "ending" ? END_STREAM : 0;
    const [type, flags] = fields.length > 0 ? [FRAME.headers, END_HEADERS] : [FRAME.data, 0];
    stream.headerFrames.push(encodeFrame(type, flags | end, stream.id, block));
    stream.sending = nextState;
    this.flushSoon();
  }

  /**
   * Sends as much of a stream's data as flow control allows, and then RST_STREAM if it is still
   * open.
   */
  reset(stream: WireStream, code: number): void {
    if (stream.resetCode !== null || !this.#streams.has(stream.id)) return;
    this.#queueSendableFrames(stream);
    stream.resetCode = code;
    if (stream.isOpen && !(stream.sending === "ended" && stream.hasReceivedEnd))
      this.send(FRAME.reset, 0, stream.id, uint32s(code));
    this.flushSoon();
  }

  /** Sends WINDOW_UPDATE for a stream that is being read, once half of its window is used up. */
  acknowledge(stream: WireStream): void {
    const { id, isReading, unacknowledged, hasReceivedEnd } = stream;
    if (!isReading || hasReceivedEnd || unacknowledged === 0) return;
    if (unacknowledged < this.localSettings.initialWindowSize! >> 1) return;
    this.send(FRAME.window, 0, id, uint32s(unacknowledged));
    stream.unacknowledged = 0;
  }

  /** Sends a final GOAWAY immediately. Unsent frames are dropped, and further input is ignored. */
  terminate(code: number): void {
    if (this.#socket.writable)
      this.#socket.write(encodeFrame(FRAME.goaway, 0, 0, uint32s(this.lastId, code)));
    this.#isTerminated = true;
  }

  /**
   * Schedules a flush. As in Node, all frames of one turn of the event loop go out in one write.
   */
  flushSoon(): void {
    if (this.#isFlushDue || this.#isTerminated) return;
    this.#isFlushDue = true;
    this.#incarnation.schedule(
      TICK,
      taskWithAsyncContext("check", "HTTP/2 writes", () => this.flush()),
    );
  }

  flush(): void {
    this.#isFlushDue = false;
    if (this.#isTerminated) return;

    const streams = [...this.#streams.values()];
    for (const stream of streams) this.#queueSendableFrames(stream);
    const bytes = Buffer.concat(this.#outbox.splice(0));
    const callbacks = this.#writeCallbacks.splice(0);
    const done = (): void => callbacks.forEach((callback) => callback());
    if (bytes.length > 0 && this.#socket.writable) this.#write(bytes, streams, done);
    else done();

    for (const stream of streams) {
      if (stream.isOpen && stream.pending === null) stream.callerStack = null;
      this.#closeIfFinished(stream);
      if (stream.sending !== "body" || !stream.hasTrailers || !isDrained(stream)) continue;
      stream.sending = "trailers";
      stream.owner?.onWantTrailers();
    }
    this.#owner.onActivity();
  }

  #write(bytes: Buffer, streams: readonly WireStream[], done: () => void): void {
    const sendings = this.#incarnation.run.log?.sendings ?? [];
    const before = sendings.length;
    this.#socket.write(bytes, done);
    const callerStack = streams.find((stream) => stream.callerStack !== null)?.callerStack;
    for (const { origin } of sendings.slice(before)) origin.stack = callerStack ?? origin.stack;
  }

  /**
   * Queues a stream's headers and data for the next socket write, as far as the flow-control
   * windows and the limit on concurrent streams allow.
   */
  #queueSendableFrames(stream: WireStream): void {
    if (stream.resetCode !== null) return;
    stream.isOpen ||= this.#openCount() < this.remoteSettings.maxConcurrentStreams!;
    if (!stream.isOpen) return;

    this.#outbox.push(...stream.headerFrames.splice(0));
    while (
      stream.sending === "body" &&
      (stream.pending || (stream.isComplete && !stream.hasTrailers))
    ) {
      const { rest, done } = stream.pending ?? { rest: Buffer.alloc(0), done: () => {} };
      const window = Math.min(
        this.remoteWindow,
        this.remoteSettings.initialWindowSize! + stream.credit,
      );
      const part = rest.subarray(
        0,
        Math.max(0, Math.min(window, this.remoteSettings.maxFrameSize!)),
      );
      if (part.length === 0 && rest.length > 0) return;

      stream.pending =
        part.length < rest.length ? { rest: rest.subarray(part.length), done } : null;
      if (stream.pending === null) this.#writeCallbacks.push(done);
      stream.credit -= part.length;
      this.remoteWindow -= part.length;

      const flags = isDrained(stream) && !stream.hasTrailers ? END_STREAM : 0;
      if (flags !== 0) stream.sending = "ending";
      if (flags !== 0 || part.length > 0)
        this.#outbox.push(encodeFrame(FRAME.data, flags, stream.id, part));
    }
    if (stream.sending === "ending") stream.sending = "ended";
  }

  #openCount(): number {
    return [...this.#streams.values()].filter(({ isOpen }) => isOpen).length;
  }

  #closeIfFinished(stream: WireStream): void {
    const isOver =
      stream.resetCode !== null || (stream.sending === "ended" && stream.hasReceivedEnd);
    if (!isOver || !this.#streams.delete(stream.id)) return;
    if ([...this.#streams.values()].some(({ isOpen }) => !isOpen)) this.flushSoon();
    stream.owner?.onClose(stream.resetCode ?? H2_ERROR.none);
    stream.pending?.done();
  }

  #receive(chunk: Buffer): void {
    if (this.#isTerminated) return;
    let bytes = Buffer.concat([this.#received, chunk]);
    if (this.#awaits === "preface") {
      if (!PREFACE.subarray(0, bytes.length).equals(bytes.subarray(0, PREFACE.length)))
        return this.#owner.onProtocolError("Received bad client magic byte string");
      if (bytes.length < PREFACE.length) {
        this.#received = bytes;
        return;
      }
      bytes = bytes.subarray(PREFACE.length);
      this.#awaits = "settings";
    }

    if (this.#awaits === "settings" && bytes.length > 3) {
      if (bytes[3] !== FRAME.settings) return this.#owner.onProtocolError("Protocol error");
      this.#awaits = null;
    }

    const { frames, rest } = decodeFrames(bytes);
    const wasIdle = this.#inbox.length === 0;
    this.#received = rest;
    this.#inbox.push(...frames);
    if (wasIdle) this.#handleNextFrames();
  }

  /**
   * Handles received frames up to and including the first that is not SETTINGS or WINDOW_UPDATE.
   * The other frames wait for a later step of the simulator, so that `process.nextTick` callbacks
   * and microtasks run between frames, as in Node.
   */
  #handleNextFrames(): void {
    const end = this.#inbox.findIndex((frame) => !isHousekeepingFrame(frame)) + 1;
    const frames = this.#inbox.splice(0, end || this.#inbox.length);
    // Schedule the handling of the remaining frames first. Otherwise they would be left unhandled
    // if a user's listener throws below.
    if (this.#inbox.length > 0) {
      const task = taskWithAsyncContext("poll", "HTTP/2 reads on", () => this.#handleNextFrames());
      this.#incarnation.schedule(TICK, { ...task, continues: true });
    }
    for (const frame of frames) if (!this.#isTerminated) this.#handle(frame);
    this.#owner.onActivity();
  }

  #handle(frame: H2Frame): void {
    const { type, flags, id, payload } = frame;
    const stream = this.#streams.get(id);
    if (type === FRAME.window) {
      if (id === 0) this.remoteWindow += payload.readUInt32BE();
      else if (stream !== undefined) stream.credit += payload.readUInt32BE();
      return this.flushSoon();
    }

    if (id === 0) return this.#handleControl(frame);
    if (type === FRAME.data) this.#acknowledgeConnectionBytes(payload.length);
    if (type === FRAME.headers && this.#isServer && id > this.lastId) return this.#accept(frame);
    if (stream === undefined || stream.resetCode !== null) return;

    if (type === FRAME.reset) stream.resetCode = payload.readUInt32BE();
    else stream.hasReceivedEnd = (flags & END_STREAM) !== 0;
    if (type === FRAME.headers) stream.owner?.onHeaders(this.#fieldsOf(frame), flags);
    if (type === FRAME.data && payload.length > 0) {
      stream.unacknowledged += payload.length;
      stream.owner?.onData(payload);
      this.acknowledge(stream);
    }
    if (type !== FRAME.reset && stream.hasReceivedEnd) stream.owner?.onData(null);
    this.#closeIfFinished(stream);
  }

  /**
   * Counts received DATA against the connection's window, and sends WINDOW_UPDATE once half is used
   * up, whether or not the streams are being read.
   */
  #acknowledgeConnectionBytes(length: number): void {
    this.#unacknowledged += length;
    if (this.#unacknowledged < this.localWindow >> 1) return;
    this.send(FRAME.window, 0, 0, uint32s(this.#unacknowledged));
    this.#unacknowledged = 0;
  }

  #fieldsOf({ payload }: H2Frame): string[] {
    return (
      decodeFields(payload) ??
      this.#incarnation.refuse(unsupportedFeature("HPACK compression is not simulated"))
    );
  }

  #accept(frame: H2Frame): void {
    const { id, flags } = frame;
    if (id > this.lastAllowed) return;
    this.lastId = id;
    if (this.#streams.size >= this.localSettings.maxConcurrentStreams!)
      return this.send(FRAME.reset, 0, id, uint32s(H2_ERROR.refused));

    const stream = this.open(id);
    stream.isOpen = true;
    stream.hasReceivedEnd = (flags & END_STREAM) !== 0;
    this.#owner.onStream(stream, this.#fieldsOf(frame), flags);
  }

  #handleControl(frame: H2Frame): void {
    const { type, flags, payload } = frame;
    if (type === FRAME.ping && flags !== ACK) this.send(type, ACK, 0, payload);
    if (type === FRAME.settings && flags !== ACK) {
      if (!this.#hasSettings) this.remoteSettings.maxConcurrentStreams = 2 ** 32 - 1;
      this.#hasSettings = true;
      Object.assign(this.remoteSettings, http2.getUnpackedSettings(payload));
      this.send(type, ACK, 0, Buffer.alloc(0));
    }
    this.#owner.onControl(frame);

    if (type !== FRAME.goaway || this.#isServer || this.#isTerminated) return;
    for (const stream of this.#streams.values()) {
      if (stream.id > payload.readUInt32BE()) stream.resetCode ??= H2_ERROR.refused;
      this.#closeIfFinished(stream);
    }
  }
}

const isDrained = ({ isComplete, pending }: WireStream): boolean => isComplete && pending === null;
