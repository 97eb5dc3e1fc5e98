/**
 * Says how a request has ended. An application may refuse a request with a status, a redirect or
 * an error in the body. The latter two are translated to the status that has the same meaning.
 */
import { truncated } from "../../base/text.ts";
import { isRecord } from "../../base/values.ts";
import { type FlatRow, flattenRows } from "./cells.ts";
import { withoutIdSegments, wordTest } from "./texts.ts";

export interface RaceReply {
  /** 0 if there was no reply. */
  readonly status: number;
  readonly body?: unknown;
  /** The target of a redirect, without its origin. */
  readonly location?: string;
  /** The headers that are compared like fields of the body. */
  readonly headers?: { readonly location?: string; readonly etag?: string };
}

/** Matches a hash. Frameworks compute it from the body, so it differs whenever a generated id does. */
const DIGEST = /[a-z\d+/]{6}/i;

export const raceReplyOf = (
  response: Pick<RaceReply, "status" | "body" | "headers">,
): RaceReply => {
  const { status, headers: { location: target, etag } = {} } = response;
  const body: unknown = JSON.parse(JSON.stringify(response.body ?? null));
  const location = target?.replace(/^\w+:\/\/[^/]*/, "");
  const isRedirect = status >= 300 && status < 400;
  const hasOwnTag = etag !== undefined && !(body && DIGEST.test(etag));
  const headers = { ...(location && { location }), ...(hasOwnTag && { etag }) };
  return { status, body, headers, ...(isRedirect && location && { location }) };
};

export const replyTable = (at: number): string => `reply #${at + 1}`;
export const isReply = (table: string): boolean => table.startsWith("reply #");

/** The body and the compared headers as one row, with columns such as `buy.body.id` and `buy.etag`. */
export const replyRows = (
  name: string,
  { body, headers }: RaceReply,
  ignore: readonly string[],
): readonly FlatRow[] => flattenRows([[name, [{ body, ...headers }]]], ignore);

const isLoginPage = wordTest("log-in sign-in sessions?-new authorize");
const isErrorPage = wordTest(
  `error err failed failure denied forbidden unauthorized invalid expired already conflict busy
  (?:ok|success)-(?:0|false)`,
);

/** The status that an error stands for, by the words in it. Any other error stands for 400. */
const ERROR_STATUSES = [
  [429, wordTest("429 too-many rate-limit(?:ed)? throttled")],
  [
    409,
    wordTest(`409 412 423 conflict(?:ing)? concurren\\w+ optimistic stale outdated version
      precondition lock(?:ed)? busy in-progress being-processed
      try-again retry aborted modified changed ^unexplained`),
  ],
  [401, wordTest("401 403 (?:un|not-)auth\\w+ forbidden logged-in signed-in log-in sign-in")],
  [500, wordTest("500 internal")],
] as const;

/** The code and the message of an error; null for an empty value. */
const errorText = (error: unknown): string | null => {
  if (Array.isArray(error)) return errorText(error[0]);
  if (!isRecord(error)) return typeof error === "string" && error !== "" ? error : null;

  const { code } = isRecord(error["extensions"]) ? error["extensions"] : error;
  const parts = [code, error["message"]].filter((part) => part !== undefined && part !== null);
  return [...new Set(parts.map(String))].join(": ") || null;
};

/** Finds the error of GraphQL, of a mutation's payload, of JSON-RPC, or of `{ ok: false }`. */
const errorIn = (body: unknown): string | null => {
  if (!isRecord(body)) return null;
  const { data, error, errors, userErrors, ok, success, status, __typename: type } = body;
  const isFailure =
    ok === false ||
    success === false ||
    error === true ||
    status === "error" ||
    String(type).endsWith("Error");
  const candidates = [
    ...[errors, userErrors, error].map(errorText),
    isFailure ? (errorText(body) ?? errorText(body["reason"] ?? type) ?? "unexplained") : null,
    ...(isRecord(data) ? Object.values(data).map(errorIn) : []),
  ];
  return candidates.find((text) => text !== null) ?? null;
};

/** The status that a reply stands for, such as 401 for a redirect to a login page. */
export const effectiveStatus = ({ status, body, location }: RaceReply): number => {
  if (status === 0 || status >= 400) return status;
  if (location !== undefined && !isErrorPage(location)) return isLoginPage(location) ? 401 : status;

  const error = location ?? errorIn(body);
  if (error === null) return status;
  return ERROR_STATUSES.find(([, matches]) => matches(error))?.[0] ?? 400;
};

/** Whether a reply is a refusal although its status is that of a success or a redirect. */
export const isSoftRefusal = (reply: RaceReply): boolean => effectiveStatus(reply) !== reply.status;

/** Whether a reply leaves it open if the request has taken effect. */
export const isIndefinite = ({ status }: RaceReply): boolean => status === 0 || status >= 500;

/**
 * The text by which replies are compared. It leaves out the wording of an error, since a check and
 * the constraint behind it often word one refusal differently.
 * @param varying the indices of the random segments of a redirect's target.
 */
export const replyKey = (reply: RaceReply, varying: readonly number[] = []): string => {
  const { status } = reply;
  if (isSoftRefusal(reply))
    return `${status} ${effectiveStatus(reply) < 500 ? "refused" : "failed"}`;
  return `${status} ${segmentsOf(reply)
    .map((segment, at) => (varying.includes(at) ? "*" : segment))
    .join("/")}`;
};

const segmentsOf = ({ location = "" }: RaceReply): readonly string[] =>
  withoutIdSegments(location).split(/[/?&=#]/);

/** The indices of the segments in which the targets of two redirects differ. */
export const differingSegments = (reply: RaceReply, other: RaceReply): readonly number[] => {
  const others = segmentsOf(other);
  return segmentsOf(reply).flatMap((segment, at) => (segment === others[at] ? [] : at));
};

export const raceReplyText = (reply: RaceReply): string => {
  const { status, body, location } = reply;
  if (location !== undefined) return `${status} to ${truncated(withoutIdSegments(location), 80)}`;
  if (isSoftRefusal(reply)) return `${status} (${truncated(errorIn(body)!, 80)})`;
  return status === 0 ? "no reply" : `${status}`;
};
