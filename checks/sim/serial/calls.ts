/**
 * Turns the calls of outside services into rows, one for each change that the service would make.
 * The service's function is opaque, so the conventions of HTTP APIs decide what a call changes.
 */
import { isRecord } from "../../base/values.ts";
import type { ServiceCall } from "../app/service.ts";
import { type FlatRow, flattenRows, type TableCell } from "./cells.ts";
import { parsedIfCompound, withoutIdSegments, wordTest } from "./texts.ts";

/** Ids such as `ch_2`. Those that a service hands out depend on the order of the calls. */
const NUMBERED_IDS = /\b[a-z][a-z_]*[_-]\d+\b/gi;

const SAFE_METHODS = new Set(["GET", "HEAD", "OPTIONS"]);

/** Recognises the endpoints that only read, hand out a token, or take telemetry. */
const isHarmless = wordTest(`m?search query look-up find get list read fetch retrieve describe info
  check (?:site)?verify validate validation introspect resolve evaluate calculate estimate preview
  quote rate price pricing tax score availability
  geocode translate embedding completion moderation token oauth2? auth authenticate
  log-in log metric trace telemetry analytic track envelope ping heartbeat purge invalidate`);
/** Recognises the verbs that outweigh those words, as in `sendQuote`. */
const isAction = wordTest(
  "send create add update set delete charge pay transfer mint redeem check-out check-in",
);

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

const isRead = (call: ServiceCall): boolean => {
  if (call.method !== "POST") return SAFE_METHODS.has(call.method);

  const { query, grant_type: grant, jsonrpc, method, Action: action } = fieldsOf(call);
  const isTokenFetch =
    grant !== undefined || /"access_?token":/i.test(JSON.stringify(call.replyBody ?? null));
  if (isTokenFetch || /\/(?:search|query|lookup)\//.test(call.path)) return true;
  if (typeof query === "string" && query.includes("{")) return !/(?:^|})\s*mutation\b/m.test(query);

  const segment = withoutIdSegments(call.path)
    .match(/[^/*]+/g)
    ?.at(-1);
  const name = call.headers["x-amz-target"] ?? action ?? (jsonrpc ? method : segment);
  return typeof name === "string" && isHarmless(name) && !isAction(name);
};

/** A text that all calls share which together make one change; null if each call makes its own. */
const identityOf = (call: ServiceCall): string | null => {
  const { hostname, method, path, query, headers } = call;
  const fields = Object.entries({ ...headers, ...query, ...fieldsOf(call) });
  const key = fields.find(([name, value]) => value && isIdempotencyKey(name))?.[1];

  if (method === "POST") return key === undefined ? null : JSON.stringify([hostname, path, key]);
  const patched = method === "PATCH" && Object.keys(fieldsOf(call));
  return JSON.stringify([hostname, path, query, patched]);
};

/** A call that the service has rejected changes nothing. Of a resource's updates, the last counts. */
export const callRowsOf = (
  calls: readonly ServiceCall[],
  ignore: readonly string[],
): readonly FlatRow[] => {
  const changes = new Map<unknown, ServiceCall>();
  for (const call of calls) {
    if (call.status >= 400 || isRead(call)) continue;
    const identity = identityOf(call) ?? call;
    if (call.method !== "POST" || !changes.has(identity)) changes.set(identity, call);
  }

  const tables = [...changes.values()].map((call) => {
    const { method, path, query } = call;
    const row = {
      method,
      path,
      ...(Object.keys(query).length > 0 && { query }),
      body: bodyOf(call),
    };
    return [endpointOf(call), [row]] as const;
  });
  const replies = [...changes.values()].map(({ replyBody }) => replyBody);
  const ids = new Set(JSON.stringify(replies).match(NUMBERED_IDS));
  const mask = (cell: TableCell): TableCell => ({
    ...cell,
    json: cell.json.replaceAll(NUMBERED_IDS, (id) => (ids.has(id) ? id.replace(/\d+/, "*") : id)),
  });
  return flattenRows(tables, ignore).map(({ table, cells }) => ({
    table,
    cells: cells.map(mask),
    origin: "call",
  }));
};

/** The endpoints whose calls are taken for reads, such as `POST api.example.com/search`. */
export const readEndpointsOf = (calls: readonly ServiceCall[]): readonly string[] =>
  calls.filter(isRead).map((call) => `${call.method} ${endpointOf(call)}`);
