/** One TCP connection: its handshake, its frames of JSON arrays, and its keep-alives. */
import type { Socket } from "node:net";
import { frameOf, HEADER_BYTES } from "../frames.ts";
import { messageOf } from "../node-error.ts";
import { FrameReader } from "./frame-reader.ts";
import type { Handshake } from "./handshake.ts";

const FRAME_BYTES_MAX = 16 * 2 ** 20;
const HANDSHAKE_BYTES_MAX = 4096;
const QUEUE_BYTES_MAX = 64 * 2 ** 20;

/** Silence is counted in ticks, so that a pause of this process is not blamed on its peers. */
export const TICKS_MAX = 8;

const KEEP_ALIVE = "[]";

/** No method is called from within `send` or `close`. */
export interface ConnectionListener {
  /** Each side has accepted the other's signature. */
  opened(peer: number): void;
  /** An exception refuses the peer. */
  received(values: readonly unknown[], bytes: number): void;
  /** `isRefusal`: what arrived was wrong. */
  closed(reason: string, isRefusal: boolean): void;
}

export class Connection {
  readonly #socket: Socket;
  readonly #handshake: Handshake;
  readonly #listener: ConnectionListener;
  readonly #reader = new FrameReader(HANDSHAKE_BYTES_MAX);
  #peer: number | null = null;
  #isOpen = false;
  #end: { readonly reason: string; readonly isRefusal: boolean } | null = null;
  #silentTicks = 0;
  #hasSent = false;
  /** The bytes that have arrived since the last frame was passed on. */
  #unreported = 0;

  constructor(socket: Socket, handshake: Handshake, listener: ConnectionListener) {
    this.#socket = socket;
    this.#handshake = handshake;
    this.#listener = listener;
    socket.setNoDelay(true);
    socket.on("data", (chunk: Buffer) => this.#read(chunk));
    socket.on("error", (error) => this.close(error.message));
    socket.on("end", () => this.close("the other side closed the connection"));
    socket.on("close", () => {
      this.close("the connection was closed");
      listener.closed(this.#end!.reason, this.#end!.isRefusal);
    });
    this.send([JSON.stringify(handshake.hello())]);
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  get queuedBytes(): number {
    return this.#socket.writableLength;
  }

  /**
   * Writes a frame for each text, and returns their size. What cannot be sent closes the connection,
   * since the peer must receive a prefix of the messages.
   */
  send(texts: readonly string[]): number {
    if (this.queuedBytes > QUEUE_BYTES_MAX) this.close("the peer reads too slowly");
    const frames = texts.map((text) => frameOf(text));
    const oversized = frames.find(({ length }) => length > HEADER_BYTES + FRAME_BYTES_MAX);
    if (oversized !== undefined)
      this.close(`a message of ${oversized.length} bytes exceeds the limit of 16 MiB`);
    if (this.#end !== null) return 0;
    const bytes = frames.length === 1 ? frames[0]! : Buffer.concat(frames);
    this.#socket.write(bytes);
    this.#hasSent = true;
    return bytes.length;
  }

  tick(): void {
    if (!this.#socket.isPaused() && ++this.#silentTicks > TICKS_MAX)
      this.close(this.#isOpen ? "the peer is silent" : "the handshake timed out");
    if (this.#isOpen && !this.#hasSent) this.send([KEEP_ALIVE]);
    this.#hasSent = false;
  }

  setReading(isReading: boolean): void {
    if (isReading) this.#socket.resume();
    else this.#socket.pause();
  }

  close(reason: string, isRefusal = false): void {
    this.#end ??= { reason, isRefusal };
    this.#socket.destroy();
  }

  #read(chunk: Uint8Array): void {
    if (this.#isOpen) this.#silentTicks = 0;
    this.#unreported += chunk.length;
    try {
      this.#reader.read(chunk, this.#take);
    } catch (error) {
      this.close(error instanceof SyntaxError ? "a frame is not JSON" : messageOf(error), true);
    }
  }

  readonly #take = (text: string): void => {
    if (this.#end !== null) return;
    const json: unknown = JSON.parse(text);
    if (this.#peer === null) return this.#authenticate(json);
    if (!Array.isArray(json)) throw new Error("a frame is not a list of messages");
    if (!this.#isOpen) {
      this.#isOpen = true;
      this.#silentTicks = 0;
      this.#listener.opened(this.#peer);
    }
    const bytes = this.#unreported;
    this.#unreported = 0;
    if (this.#end === null) this.#listener.received(json, bytes);
  };

  #authenticate(json: unknown): void {
    const result = this.#handshake.take(json);
    if (typeof result === "object") return void this.send([JSON.stringify(result)]);
    this.#peer = result;
    this.#reader.limit = FRAME_BYTES_MAX;
    // The first frame after the handshake tells the other side that it was accepted.
    this.send([KEEP_ALIVE]);
  }
}
