/** The HTTP interface of a service, without I/O. The runtime serves it. */
import type { Codec, Types } from "../core.ts";

/** Translates an HTTP request to one of the core, or responds at once. Null for an unknown path. */
export type Api<T extends Types> = (http: HttpRequest) => Call<T> | HttpResponse | null;

export interface HttpRequest {
  readonly method: string;
  /** The segments of the path, percent-decoded. */
  readonly path: readonly string[];
  /** By lower-case name. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body: string;
}

export interface HttpResponse {
  readonly status: number;
  /** Sent as JSON. */
  readonly body: object;
}

export interface Call<T extends Types> {
  readonly request: T["request"];
  /** Builds the response to a request that is done. The runtime reports the other outcomes. */
  respond(result: T["result"]): HttpResponse;
}

/**
 * The body of every error. Its `outcome` says whether a write may have happened: `failed` if it
 * has not and never will, else `unknown`.
 */
export const failure = (
  status: number,
  error: string,
  message: string,
  outcome: "failed" | "unknown" = "failed",
): HttpResponse => ({ status, body: { error, message, outcome } });

export const wrongMethod = (allowed: string): HttpResponse =>
  failure(405, "method-not-allowed", `this path takes ${allowed}`);

/** Decodes a JSON body and passes it on, or responds with what is wrong and an `example`. */
export const withBody = <Body, Reply>(
  { body }: HttpRequest,
  codec: Codec<Body>,
  example: string,
  use: (body: Body) => Reply,
): Reply | HttpResponse => {
  let decoded: Body;
  try {
    decoded = codec.decode(JSON.parse(body.replace(/^\uFEFF/, "")));
  } catch (error) {
    const { message } = error as Error;
    return failure(400, "bad-request", `the body must be JSON such as ${example}: ${message}`);
  }
  return use(decoded);
};
