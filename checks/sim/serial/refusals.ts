/** Finds the requests that an application turns away in every serial order, which test nothing. */
import { groupedBy } from "../../base/collections.ts";
import { truncated } from "../../base/text.ts";
import { isRecord } from "../../base/values.ts";
import { changedRows, type FlatRow, rowsNotIn } from "./cells.ts";
import { countsRequests } from "./redis-rows.ts";
import {
  effectiveStatus,
  isIndefinite,
  isSoftRefusal,
  type RaceReply,
  raceReplyText,
} from "./replies.ts";
import { withoutTimes, wordTest } from "./texts.ts";

/** One request of a serial run, with the rows before and after it. */
export interface SerialCall {
  readonly name: string;
  readonly reply: RaceReply;
  readonly before: readonly FlatRow[];
  readonly after: readonly FlatRow[];
}

/** Recognises the tables that an application writes even for a request that it turns away. */
const isRequestLog = wordTest("log audit session sess visit hit metric limit throttle");

const isData = ({ table, redis }: FlatRow): boolean => !isRequestLog(table) && !redis?.expires;

/**
 * Whether the application has refused a request. Some replies only look like refusals: a sign-up
 * may redirect to the login page, and a GraphQL reply may have data beside its errors. Such a
 * request counts as accepted if it has changed data.
 */
const isRefused = ({ reply, before, after }: SerialCall): boolean => {
  const { data, errors } = isRecord(reply.body) ? reply.body : {};
  const isPartial = errors !== undefined && isRecord(data) && Object.values(data).some(Boolean);
  const isAmbiguous = reply.status < 400 && (isPartial || reply.location !== undefined);
  return effectiveStatus(reply) >= 400 && !(isAmbiguous && changedRows(before, after).some(isData));
};

const byRequest = (calls: readonly SerialCall[]) => [...groupedBy(calls, ({ name }) => name)];

export const alwaysRefusedAmong = (calls: readonly SerialCall[]): readonly string[] =>
  byRequest(calls).flatMap(([name, own]) => (own.every(isRefused) ? name : []));

/**
 * Whether all requests are refused without changing existing data. Refusals that update data or
 * affect each other, such as failed logins that lock an account, are worth a test.
 */
export const areAllTurnedAway = (calls: readonly SerialCall[]): boolean =>
  calls.every(isRefused) &&
  !calls.some(({ before, after }) =>
    rowsNotIn(before, after, withoutTimes).some((row) => isData(row) && !countsRequests(row)),
  ) &&
  byRequest(calls).every(
    ([, own]) => new Set(own.map(({ reply }) => effectiveStatus(reply))).size === 1,
  );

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

const hasFailed = ({ reply, before, after }: SerialCall): boolean => {
  if (isIndefinite(reply) || reply.status === 404) return true;

  const changes = changedRows(before, after);
  if (reply.status < 400) return effectiveStatus(reply) === 401 && changes.length === 0;
  return !changes.some((row) => row.origin === undefined || isData(row));
};
