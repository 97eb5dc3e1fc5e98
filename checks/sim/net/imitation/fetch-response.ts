/**
 * The `Response` that the simulated `fetch` returns. For speed, `text()` and `json()` read the body
 * without a web stream; the other methods delegate to a real `Response`.
 */
import type { Body } from "./fetch-body.ts";

export interface ResponseHead {
  readonly url: string;
  readonly redirected: boolean;
  readonly status: number;
  readonly statusText: string;
  /** The response headers as a flat list: `[name, value, name, value, ...]`. */
  readonly rawHeaders: readonly string[];
}

/**
 * The real `Response`. Node loads it on first use and then compiles WebAssembly in the background.
 * Reading it when this module loads keeps that real asynchronous work out of the hosts.
 */
const Base: new (body: null, init: ResponseInit) => Pick<Response, "headers"> = Response;

const decoder = new TextDecoder();

export class Fetched extends Base {
  readonly #head: ResponseHead;
  /**
   * The response body; null if there is none. It becomes `"used"` after `text()` or `json()`, or a
   * real `Response` once a caller has needed a web stream.
   */
  #content: Body | Response | "used" | null;

  constructor(head: ResponseHead, content: Body | Response | null) {
    const { status, statusText, rawHeaders } = head;
    // Node's constructor takes no status above 599, although a server can send one.
    super(null, { status: Math.min(status, 599), statusText });
    this.#head = head;
    this.#content = content;
    for (let index = 0; index < rawHeaders.length; index += 2)
      this.headers.append(rawHeaders[index]!, rawHeaders[index + 1]!);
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
    return this.#toNativeResponse().body;
  }

  get bodyUsed(): boolean {
    const content = this.#content;
    return content === "used" || (content instanceof Response && content.bodyUsed);
  }

  async text(): Promise<string> {
    const content = this.#content;
    if (content === null || content === "used" || content instanceof Response)
      return this.#toNativeResponse().text();
    this.#content = "used";
    return decoder.decode(await content.readAll());
  }

  async json(): Promise<unknown> {
    return JSON.parse(await Fetched.prototype.text.call(this));
  }

  arrayBuffer(): Promise<ArrayBuffer> {
    return this.#toNativeResponse().arrayBuffer();
  }

  async bytes(): Promise<Uint8Array> {
    return new Uint8Array(await this.#toNativeResponse().arrayBuffer());
  }

  textStream(): ReadableStream<string> {
    const response = this.#toNativeResponse();
    return Reflect.get(response, "textStream").call(response);
  }

  blob(): Promise<Blob> {
    return this.#toNativeResponse().blob();
  }

  formData(): Promise<FormData> {
    return this.#toNativeResponse().formData();
  }

  clone(): Fetched {
    return new Fetched(this.#head, this.#toNativeResponse().clone());
  }

  #toNativeResponse(): Response {
    const content = this.#content;
    if (content instanceof Response) return content;

    const body = content === "used" ? "" : (content?.stream() ?? null);
    const response = new Response(body, { headers: this.headers });
    this.#content = response;
    if (content === "used") void response.text();
    return response;
  }
}
