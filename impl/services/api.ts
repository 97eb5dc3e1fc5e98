/** The HTTP interface of a service, without I/O. The runtime serves it. */
import type { Types } from "../core.ts";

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
