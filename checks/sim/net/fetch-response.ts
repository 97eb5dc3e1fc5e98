/** The `Response` that `fetch` returns. It reads text and JSON without a web stream. */
import type { Body } from "./fetch-body.ts";

export interface Head {
  readonly url: string;
  readonly redirected: boolean;
  readonly status: number;
  readonly statusText: string;
  /** Names and values, alternating. */
  readonly rawHeaders: readonly string[];
}

/**
 * Node loads this class on first use, and then compiles WebAssembly. That must happen now, since no
 * host may wait for it.
 */
const Base: new (body: null, init: ResponseInit) => Pick<Response, "headers"> = Response;

const decoder = new TextDecoder();

export class Fetched extends Base {
  readonly #head: Head;
  /** `used` after `text` or `json`; one of Node's own responses once a stream was needed. */
  #content: Body | Response | "used" | null;

  constructor(head: Head, content: Body | Response | null) {
    const { status, statusText, rawHeaders } = head;
    // Node's constructor takes no status above 599, although a server can send one.
    super(null, { status: Math.min(status, 599), statusText });
    this.#head = head;
    this.#content = content;
    for (let at = 0; at < rawHeaders.length; at += 2)
      this.headers.append(rawHeaders[at]!, rawHeaders[at + 1]!);
  }

  get url(): string {
    return this.#head.url;
  }

  get redirected(): boolean {
    return this.#head.redirected;
  }

  get status(): number {
    return this.#head.status;
  }

  get type(): string {
    return "basic";
  }

  get body(): Response["body"] {
    return this.#streamed().body;
  }

  get bodyUsed(): boolean {
    const content = this.#content;
    return content === "used" || (content instanceof Response && content.bodyUsed);
  }

  async text(): Promise<string> {
    const content = this.#content;
    if (content === null || content === "used" || content instanceof Response)
      return this.#streamed().text();
    this.#content = "used";
    return decoder.decode(await content.whole());
  }

  async json(): Promise<unknown> {
    return JSON.parse(await Fetched.prototype.text.call(this));
  }

  arrayBuffer(): Promise<ArrayBuffer> {
    return this.#streamed().arrayBuffer();
  }

  async bytes(): Promise<Uint8Array> {
    return new Uint8Array(await this.#streamed().arrayBuffer());
  }

  blob(): Promise<Blob> {
    return this.#streamed().blob();
  }

  formData(): Promise<FormData> {
    return this.#streamed().formData();
  }

  clone(): Fetched {
    return new Fetched(this.#head, this.#streamed().clone());
  }

  #streamed(): Response {
    const content = this.#content;
    if (content instanceof Response) return content;
    const body = content === "used" ? "" : (content?.stream() ?? null);
    const response = (this.#content = new Response(body, { headers: this.headers }));
    if (content === "used") void response.text();
    return response;
  }
}
