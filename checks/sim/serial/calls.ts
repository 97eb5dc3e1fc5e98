/**
 * Turns the calls of outside services into rows, one for each change that the service would make.
 * The service's function is opaque, so the conventions of HTTP APIs decide what a call changes.
 */
import { isDeepStrictEqual } from "node:util";
import { increase } from "../../base/collections.ts";
import { isCompound, isRecord } from "../../base/values.ts";
import type { ServiceCall } from "../app/service.ts";
import { type FlatRow, flattenRows, isPartOf, type TableCell } from "./cells.ts";
import { parsedIfCompound, withoutIdSegments, wordTest } from "./texts.ts";

/** Ids such as `ch_2`. Those that a service hands out depend on the order of the calls. */
const NUMBERED_IDS = /\b[a-z][a-z_]*[_-]\d+\b/gi;

const CREATED = 201;
const SAFE_METHODS = new Set(["GET", "HEAD", "OPTIONS"]);

/** Recognises the endpoints that only read. */
const isLookup = wordTest(`m?search query look-up find get list read fetch retrieve describe info
  check (?:site)?verify validate validation introspect resolve evaluate calculate estimate preview
  quote rate fx price pricing tax score availability suggest autocomplete classify predict
  geocode translate embedding completion moderation`);
/** Recognises the endpoints that hand out a token, take telemetry or clear a cache. */
const isHousekeeping = wordTest(`token oauth2? auth authenticate
  log-in log metric trace telemetry analytic track envelope ping heartbeat purge invalidate`);
/** Recognises those of these words that also name writes: `verify` may send a code, `auth` hold money. */
const isAmbiguous = wordTest("check verify resolve quote token auth track log");
/** Recognises verbs that mark an endpoint as a write: `sendQuote` writes, though `quote` reads. */
const isAction = wordTest(
  "send create add update set delete charge pay transfer mint redeem check-out check-in",
);

const isUndoing = wordTest("refund void cancel reverse reversal");
const isAmount = wordTest("amount total value cent quantity");
const isBatch = wordTest("batch bulk");
const isBatchField = wordTest("batch event message record entries notification email");
const isIdempotencyKey = wordTest("idempoten\\w+ dedup\\w* (?:paypal|repeatability)-request-id");

const endpointOf = ({ hostname, path }: ServiceCall): string =>
  hostname + withoutIdSegments(path).replace(/\/$/, "");

const bodyOf = ({ headers, body }: ServiceCall): unknown => {
  if (typeof body !== "string") return body;
  const isForm = headers["content-type"]?.includes("x-www-form-urlencoded");
  return isForm ? Object.fromEntries(new URLSearchParams(body)) : parsedIfCompound(body);
};

const fieldsOf = (call: ServiceCall) => {
  const body = bodyOf(call);
  return isRecord(body) ? body : {};
};

const isTokenFetch = (call: ServiceCall): boolean =>
  call.path.endsWith("/token") ||
  "grant_type" in fieldsOf(call) ||
  /"access_?token":/i.test(JSON.stringify(call.replyBody ?? null));

const isRead = (call: ServiceCall): boolean => {
  if (call.method !== "POST") return SAFE_METHODS.has(call.method);

  const { query } = fieldsOf(call);
  if (isTokenFetch(call) || /\/(?:search|query|lookup)\//.test(call.path)) return true;
  if (typeof query === "string" && query.includes("{")) return !/(?:^|})\s*mutation\b/m.test(query);

  const name = operationOf(call);
  if (isAction(name)) return false;
  return isHousekeeping(name) || (isLookup(name) && call.status !== CREATED);
};

/** The name of a call's operation, which is usually the end of its path. */
const operationOf = (call: ServiceCall): string => {
  const { jsonrpc, method, Action: action } = fieldsOf(call);
  const segment = withoutIdSegments(call.path)
    .match(/[^/*]+/g)
    ?.at(-1);
  const name = call.headers["x-amz-target"] ?? action ?? (jsonrpc ? method : segment);
  return typeof name === "string" ? name : "";
};

/** Whether a POST is taken for a read only because of a word that may as well name a write. */
const isDoubtfulRead = (call: ServiceCall): boolean =>
  call.method === "POST" && isRead(call) && !isTokenFetch(call) && isAmbiguous(operationOf(call));

/** For each endpoint with doubtful reads, how many changes they would make if they were writes. */
export const countDoubtfulReads = (
  calls: readonly ServiceCall[],
  ignore: readonly string[],
): Map<string, number> => {
  const counts = new Map<string, number>();
  for (const call of changesAmong(calls.filter(isDoubtfulRead), () => false))
    if (!ignore.some((whole) => isPartOf(endpointOf(call), whole)))
      increase(counts, endpointOf(call));
  return counts;
};

/** Calls with equal identities count as one change. Null for a POST without an idempotency key. */
const identityOf = (call: ServiceCall): string | null => {
  const { hostname, method, path, query, headers } = call;
  const fields = Object.entries({ ...headers, ...query, ...fieldsOf(call) });
  const key = fields.find(
    ([name, value]) => value && value !== true && isIdempotencyKey(name),
  )?.[1];

  if (method === "POST") return key === undefined ? null : JSON.stringify([hostname, path, key]);
  const patched = method === "PATCH" && Object.keys(fieldsOf(call));
  return JSON.stringify([hostname, path, query, patched]);
};

/**
 * Returns the calls that change a service's state, which excludes reads and rejected calls. Keeps
 * only the last update of a resource, and the first POST with each idempotency key.
 */
const changesAmong = (
  calls: readonly ServiceCall[],
  isHarmless = isRead,
): readonly ServiceCall[] => {
  const changes = new Map<unknown, ServiceCall>();
  for (const call of calls) {
    if (call.status >= 400 || isHarmless(call)) continue;
    const identity = identityOf(call) ?? call;
    if (call.method !== "POST" || !changes.has(identity)) changes.set(identity, call);
  }
  return [...changes.values()];
};

/** The numbered ids that services have made up. An id that a reply only repeats is not among them. */
const issuedIdsIn = (calls: readonly ServiceCall[]): ReadonlySet<string> => {
  const idsIn = (...values: unknown[]) => JSON.stringify(values).match(NUMBERED_IDS) ?? [];
  const sent = new Set<string>();
  const issued = new Set<string>();
  for (const call of calls) {
    for (const id of idsIn(call.path, call.query, bodyOf(call))) sent.add(id);
    if (isRead(call) && !isTokenFetch(call)) continue;
    for (const id of idsIn(call.replyBody)) if (!sent.has(id)) issued.add(id);
  }
  return issued;
};

/** Whether a refund, cancellation or DELETE has the id and the whole amount of an earlier call. */
const undoes = (call: ServiceCall, made: ServiceCall): boolean => {
  const id = isRecord(made.replyBody) ? made.replyBody["id"] : made.replyBody;
  if (!id || isCompound(id) || made.method !== "POST" || isUndoing(made.path)) return false;

  const fields = Object.entries({ ...call.query, ...fieldsOf(call) });
  const values = [...call.path.split("/"), ...fields.map(([, value]) => value)];
  return (
    call.hostname === made.hostname &&
    (call.method !== "DELETE" || call.path.startsWith(made.path)) &&
    values.some((value) => value === id || value === JSON.stringify(id)) &&
    fields.every(
      ([name, value]) => !isAmount(name) || isDeepStrictEqual(value, fieldsOf(made)[name]),
    )
  );
};

/** Maps each call that is undone to the later call that undoes it. */
const findUndone = (changes: readonly ServiceCall[]): ReadonlyMap<ServiceCall, ServiceCall> => {
  const undone = new Map<ServiceCall, ServiceCall>();
  for (const [at, call] of changes.entries()) {
    if (call.method !== "DELETE" && !isUndoing(call.path)) continue;
    const made = changes
      .slice(0, at)
      .findLast((other) => !undone.has(other) && undoes(call, other));
    if (made !== undefined) undone.set(made, call);
  }
  return undone;
};

/** Splits a batch into bodies of one item each, since timing decides which items share a call. */
const unbatchedBodiesOf = (call: ServiceCall): readonly unknown[] => {
  const body = bodyOf(call);
  if (call.method !== "POST") return [body];
  if (Array.isArray(body) && body.length > 0) return body.map((item: unknown) => [item]);

  const fields = fieldsOf(call);
  for (const [name, items] of Object.entries(fields))
    if (Array.isArray(items) && items.length > 0 && (isBatch(call.path) || isBatchField(name)))
      return items.map((item: unknown) => ({ ...fields, [name]: [item] }));
  return [body];
};

export const callRowsOf = (
  calls: readonly ServiceCall[],
  ignore: readonly string[],
): readonly FlatRow[] => {
  const changes = changesAmong(calls);
  const undone = new Set([...findUndone(changes)].flat());
  const ids = issuedIdsIn(calls);
  const mask = (cell: TableCell): TableCell => ({
    ...cell,
    json: cell.json.replaceAll(NUMBERED_IDS, (id) => (ids.has(id) ? id.replace(/\d+/, "*") : id)),
  });

  return changes.flatMap((call) => {
    const { method, path, query } = call;
    const head = { method, path, ...(Object.keys(query).length > 0 && { query }) };
    const rows = unbatchedBodiesOf(call).map((body) => ({ ...head, body }));
    return flattenRows([[endpointOf(call), rows]], ignore).map(({ table, cells }): FlatRow => ({
      table,
      cells: cells.map(mask),
      origin: "call",
      isUndone: undone.has(call),
    }));
  });
};

/** The endpoints whose calls are taken to undo others, such as `POST api.example.com/refunds`. */
export const undoingEndpointsOf = (calls: readonly ServiceCall[]): readonly string[] =>
  [...findUndone(changesAmong(calls)).values()].map((call) => `${call.method} ${endpointOf(call)}`);

/** The endpoints whose calls are taken for reads, such as `POST api.example.com/search`. */
export const readEndpointsOf = (calls: readonly ServiceCall[]): readonly string[] =>
  calls.filter(isRead).map((call) => `${call.method} ${endpointOf(call)}`);
