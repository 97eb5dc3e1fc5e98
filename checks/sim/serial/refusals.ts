/** Finds the requests that an application turns away in every serial order, which test nothing. */
import { truncated } from "../../base/text.ts";
import { isRecord } from "../../base/values.ts";
import { UNKNOWN_FOOTPRINT } from "../postgres/footprints.ts";
import { changedRows, type FlatRow, rowsNotIn } from "./cells.ts";
import { countsRequests, isSessionName } from "./redis-rows.ts";
import {
  effectiveStatus,
  isIndefinite,
  isSoftRefusal,
  type RaceReply,
  raceReplyText,
} from "./replies.ts";
import type { TimedStatement } from "./conflicts.ts";
import { withoutTimes, wordTest } from "./texts.ts";

/** One request of a serial run, with the rows before and after it. */
export interface SerialCall {
  readonly name: string;
  readonly reply: RaceReply;
  readonly before: readonly FlatRow[];
  readonly after: readonly FlatRow[];
  /** The keys of Redis that the request has read. */
  readonly readKeys: readonly string[];
  readonly statements: readonly TimedStatement[];
}

/** Recognises the tables that an application writes even for a request that it turns away. */
const isRequestLog = wordTest("log audit session sess visit hit metric limit throttle");

/** Recognises a record that an application appends to for each request. */
const isAccessLog = wordTest("log audit page-view ^(?:redis-)?(?:http-|api-)?request");
const isGuardName = wordTest("session sess csrf limit limiter throttle rl");
const isMiddlewareName = (table: string): boolean => isAccessLog(table) || isGuardName(table);
/** Recognises what a sign-up, a logout or a new password changes, which lead to the login page. */
const isAccountName = wordTest(`user account member customer profile credential password identity
  identities invite invitation registration sign-up verification reset person people`);
/** Recognises login pages. It may guess freely, since a wrong guess only makes a search vacuous. */
const isGatePage = wordTest("log-on sign-on auth authenticate oauth2? sso saml oidc openid idp");
/** Matches the parameter with which a login page leads back, as in `/?next=/cart`. */
const RETURN_PARAMETER = /[?&](?:next|continue|(?:return|redirect|callback)[_-]?(?:to|ur[il]))=/i;
const asksToLogIn = wordTest(`type-password please-(?:log|sign)-in (?:log|sign)-in-required
  (?:title|h1)-(?:log|sign)-in not-(?:logged|signed)-in (?:un|not-)auth(?:orized|enticated)`);

const REDIRECTS = new Set([301, 302, 303, 307, 308]);

export const isData = ({ table, redis }: FlatRow): boolean =>
  !isRequestLog(table) && !redis?.expires;

/** Whether a request is redirected to log in, and has changed no account. */
const isSentToLogin = ({ reply, before, after }: SerialCall): boolean =>
  reply.location !== undefined &&
  (effectiveStatus(reply) === 401 ||
    isGatePage(reply.location) ||
    RETURN_PARAMETER.test(reply.location)) &&
  !changedRows(before, after, withoutTimes).some(
    (row) => isData(row) && (effectiveStatus(reply) !== 401 || isAccountName(row.table)),
  );

/**
 * Whether the application has refused a request. Some replies only look like refusals: a sign-up
 * may redirect to the login page, and a GraphQL reply may have data beside its errors. Such a
 * request counts as accepted if it has changed data.
 */
const isRefused = (call: SerialCall): boolean => {
  if (isSentToLogin(call)) return true;

  const { reply, before, after } = call;
  const { data, errors } = isRecord(reply.body) ? reply.body : {};
  const isPartial = errors !== undefined && isRecord(data) && Object.values(data).some(Boolean);
  const isAmbiguous = reply.status < 400 && (isPartial || reply.location !== undefined);
  return effectiveStatus(reply) >= 400 && !(isAmbiguous && changedRows(before, after).some(isData));
};

/** Whether a request is refused without changing existing data. */
const isRefusedInVain = (call: SerialCall): boolean =>
  isSentToLogin(call) ||
  (isRefused(call) &&
    !rowsNotIn(call.before, call.after, withoutTimes).some(
      (row) => isData(row) && !countsRequests(row),
    ));

const showsLoginForm = ({ body }: RaceReply): boolean =>
  typeof body === "string" && asksToLogIn(body);

/** Whether a request has got a login form, and has changed no data. */
const isAskedToLogIn = ({ reply, before, after }: SerialCall): boolean =>
  showsLoginForm(reply) &&
  !changedRows(before, after, withoutTimes).some((row) => isData(row) && !countsRequests(row));

/**
 * Whether a request shows no sign of having got past the middleware, whatever its status: it has
 * got a login form and changed no data, or written only logs, or used only those, sessions and
 * rate limiters.
 */
const staysInMiddleware = (call: SerialCall): boolean => {
  const { reply, before, after, statements } = call;
  if (showsLoginForm(reply)) return isAskedToLogIn(call);

  const changes = changedRows(before, after, withoutTimes);
  const isLogged = ({ origin, table }: FlatRow): boolean => !origin && isAccessLog(table);
  if (changes.length > 0 && changes.every(isLogged)) return rowsNotIn(before, after).length === 0;

  const used = statements.flatMap(({ footprint }) =>
    footprint === "commit" || footprint === UNKNOWN_FOOTPRINT
      ? []
      : [...footprint.reads, ...footprint.writes],
  );
  // An atomic counter alone may be what the service is for.
  const isCounted = ({ redis }: FlatRow): boolean => redis?.isCounter === true;
  const isCounterService = reply.status < 300 && changes.length > 0 && changes.every(isCounted);
  return (
    !isCounterService &&
    !rowsNotIn(before, after, withoutTimes).some(({ table }) => isSessionName(table)) &&
    used.every(isMiddlewareName) &&
    changes.every((row) => isMiddlewareName(row.table) || (isCounted(row) && countsRequests(row)))
  );
};

const byRequest = (calls: readonly SerialCall[]) => [...Map.groupBy(calls, ({ name }) => name)];

export const alwaysRefusedAmong = (calls: readonly SerialCall[]): readonly string[] =>
  byRequest(calls).flatMap(([name, own]) =>
    own.every((call) => isRefused(call) || isAskedToLogIn(call)) ? name : [],
  );

/**
 * Whether every request is redirected. A gate such as a login check may then have answered them all,
 * and neither the name of its page nor what it writes can rule that out.
 */
export const areAllRedirected = (calls: readonly SerialCall[]): boolean =>
  calls.every(({ reply }) => REDIRECTS.has(reply.status));

/**
 * Whether no request reaches the code under test. Refusals that update data or affect each other,
 * such as failed logins that lock an account, are worth a test.
 * @param hasLateWork whether a request leaves work behind, which middleware does not.
 */
export const areAllTurnedAway = (calls: readonly SerialCall[], hasLateWork: boolean): boolean => {
  const traceOf = ({ reply, before, after }: SerialCall): string =>
    reply.status < 400 && !isSoftRefusal(reply)
      ? `${reply.status} ${changedRows(before, after).length > 0}`
      : `${effectiveStatus(reply)}`;
  return (
    calls.every((call) => isRefusedInVain(call) || (!hasLateWork && staysInMiddleware(call))) &&
    byRequest(calls).every(([, own]) => new Set(own.map(traceOf)).size === 1)
  );
};

/**
 * Describes a request that fails in every serial order; null if there is none. A refusal that
 * writes, such as a failed login that is counted, can race, and so is not taken as a failure.
 */
export const findFailingRequest = (calls: readonly SerialCall[]): string | null => {
  const failing = byRequest(calls).find(([, own]) => own.every(hasFailed));
  if (failing === undefined) return null;

  const { name, reply } = failing[1][0]!;
  const showsBody = reply.body && !isSoftRefusal(reply);
  const body = showsBody ? ` ${truncated(JSON.stringify(reply.body), 200)}` : "";
  return `${name} fails in every serial order, with ${raceReplyText(reply)}${body}`;
};

const hasFailed = (call: SerialCall): boolean => {
  const { reply, before, after } = call;
  if (isIndefinite(reply) || reply.status === 404) return true;

  const changes = changedRows(before, after);
  if (reply.status < 400)
    return (effectiveStatus(reply) === 401 || isSentToLogin(call)) && changes.length === 0;
  return !changes.some((row) => row.origin === undefined || isData(row));
};
