import type { Types } from "../../core.ts";
import type { Api, HttpRequest, HttpResponse } from "../../services/api.ts";
import type { RunningNode } from "../running-node.ts";

/** Responds with JSON, or with `text` of a content `type`. Null for a path that is not its own. */
export type Route = (http: HttpRequest) => Reply | Promise<Reply> | null;
type Reply = HttpResponse | { readonly status: number; readonly type: string; readonly text: string };

export interface HttpOptions<T extends Types> {
  readonly api?: Api<T> | undefined;
  /** HTML to serve at `/`. */
  readonly page?: string | undefined;
  readonly routes?: Route | undefined;
  /** The address on which to listen. Default: 127.0.0.1. */
  readonly host?: string | undefined;
  /** Default: the node's `httpPort`. */
  readonly port?: number | undefined;
  /** Names that the Host header may have besides the node's `host`, localhost and IP addresses. */
  readonly allowedHosts?: readonly string[] | undefined;
  readonly bodyBytesMax?: number | undefined;
}

export interface HttpServer {
  readonly url: string;
  /** It also closes when the node stops. */
  close(): Promise<void>;
}

export declare const serveHttp: <T extends Types>(
  node: RunningNode<T>,
  options?: HttpOptions<T>,
) => Promise<HttpServer>;
