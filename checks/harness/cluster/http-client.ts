/** Requests to a node's HTTP interface. `node:http` starts faster than `fetch`, and costs less. */
import { type IncomingMessage, request } from "node:http";
import { json } from "node:stream/consumers";

export interface JsonResponse {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

/** Rejects unless a response with JSON arrives before the signal aborts. */
export const requestJson = async (
  method: string,
  url: string,
  signal: AbortSignal,
  body?: string,
): Promise<JsonResponse> => {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, { method, signal }, resolve).on("error", reject).end(body);
  });
  return { status: response.statusCode!, body: Object(await json(response)) };
};
