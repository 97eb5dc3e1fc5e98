/** The body of a response as it arrives. A web stream is costly, so one is made only on demand. */

/** The bytes that are read before anybody asks for them. */
const READ_AHEAD = 65_536;

/** Where the bytes come from. */
export interface Source {
  readonly resume: () => void;
  readonly cancel: () => void;
}

export class Body {
  readonly #source: Source;
  readonly #chunks: Buffer[] = [];
  #size = 0;
  #end: "complete" | { readonly error: unknown } | null = null;
  /** Tells the consumer that something has arrived. Returns whether it wants more. */
  #notify = (): boolean => this.#size < READ_AHEAD;

  constructor(source: Source) {
    this.#source = source;
  }

  /** Returns false if the source should pause. */
  push(chunk: Buffer): boolean {
    if (this.#end !== null) return true;
    if (chunk.length > 0) this.#chunks.push(chunk);
    this.#size += chunk.length;
    return this.#notify();
  }

  /** Only the first end counts. */
  end(how: "complete" | { readonly error: unknown }): void {
    if (this.#end !== null) return;
    this.#end = how;
    this.#notify();
  }

  whole(): Promise<Buffer> {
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
    const start = (controller: ReadableByteStreamController): void => {
      this.#notify = () => {
        // A byte stream takes over the memory of a chunk, which may be shared.
        for (const chunk of this.#chunks.splice(0)) controller.enqueue(new Uint8Array(chunk));
        if (this.#end === "complete") {
          controller.close();
          controller.byobRequest?.respond(0);
        } else if (this.#end !== null) controller.error(this.#end.error);
        return controller.desiredSize! > 0;
      };
      this.#notify();
    };
    const { resume: pull, cancel } = this.#source;
    return new ReadableStream(
      { type: "bytes", start, pull, cancel },
      { highWaterMark: READ_AHEAD },
    );
  }
}
