/**
 * Buffers the body of a `fetch` response as it arrives, with backpressure. It can be read whole, or
 * as a web stream, which is slow to create and so is made only on demand.
 */
import { currentIncarnation } from "../../kernel/context.ts";

/** How many unread bytes of a response body are buffered before the connection is paused. */
const READ_AHEAD = 65_536;

/** Lets the reader of a response body resume or cancel the HTTP response that supplies it. */
export interface BodySource {
  readonly resume: () => void;
  readonly cancel: () => void;
}

export class Body {
  readonly #source: BodySource;
  readonly #chunks: Buffer[] = [];
  #size = 0;
  #end: "complete" | { readonly error: unknown } | null = null;
  /**
   * Notifies the consumer of a new chunk, or of the body's end. Returns whether it wants more data.
   */
  #notify = (): boolean => this.#size < READ_AHEAD;

  constructor(source: BodySource) {
    this.#source = source;
  }

  /** Adds a received chunk to the body. Returns false if the source should pause. */
  push(chunk: Buffer): boolean {
    if (this.#end !== null) return true;
    if (chunk.length > 0) this.#chunks.push(chunk);
    this.#size += chunk.length;
    return this.#notify();
  }

  /** Ends the body, successfully or with an error. Later calls are ignored. */
  end(outcome: "complete" | { readonly error: unknown }): void {
    if (this.#end !== null) return;
    this.#end = outcome;
    this.#notify();
  }

  readAll(): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      this.#notify = () => {
        if (this.#end === "complete") resolve(Buffer.concat(this.#chunks));
        else if (this.#end !== null) reject(this.#end.error);
        return true;
      };
      this.#notify();
      this.#source.resume();
    });
  }

  stream(): ReadableStream<Uint8Array> {
    // Node's `fetch` joins the HTTP chunks that arrive in one socket read into one chunk of the
    // stream.
    const mergesChunks = currentIncarnation()?.run.compatibility.mergesFetchChunks === true;
    let isOver = false;

    const start = (controller: ReadableByteStreamController): void => {
      const flush = (): void => {
        if (isOver) return;
        isOver = this.#end !== null;
        const chunks = this.#chunks.splice(0);
        // Chunks are copied, since a byte stream detaches their memory, which other buffers may
        // share.
        for (const chunk of mergesChunks && chunks.length > 1 ? [Buffer.concat(chunks)] : chunks)
          controller.enqueue(new Uint8Array(chunk));
        if (this.#end === "complete") {
          controller.close();
          controller.byobRequest?.respond(0);
        } else if (this.#end !== null) controller.error(this.#end.error);
      };
      this.#notify = () => {
        if (mergesChunks) queueMicrotask(flush);
        else flush();
        return controller.desiredSize! > 0;
      };
      this.#notify();
    };

    const cancel = (): void => {
      isOver = true;
      this.#source.cancel();
    };
    return new ReadableStream(
      { type: "bytes", start, pull: this.#source.resume, cancel },
      { highWaterMark: READ_AHEAD },
    );
  }
}
