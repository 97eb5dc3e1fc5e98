/** The HTTP interface of the key-value store. `docs/reference/cluster-http.md` describes it. */
import { codecOf, Natural, Schema as S } from "../codec.ts";
import {
  type Api,
  type Call,
  failure,
  type HttpRequest,
  type HttpResponse,
  withBody,
  wrongMethod,
} from "./api.ts";
import { compareAndSet, get, put, valueOf } from "./key-value.ts";
import { OPEN_SESSION, type Session, SESSION_ERRORS } from "./sessions.ts";
import type { ServiceRequest, ServiceTypes } from "./state-machine.ts";

type Reply = Call<ServiceTypes> | HttpResponse;

const swaps = codecOf(S.Struct({ from: S.NullOr(S.String), to: S.NullOr(S.String) }));
const members = codecOf(
  S.Struct({ voters: S.NonEmptyArray(Natural), learners: S.optional(S.Array(Natural)) }),
);
const leaders = codecOf(S.Struct({ leader: Natural }));

const OK: HttpResponse = { status: 200, body: { ok: true } };

export const keyValueApi: Api<ServiceTypes> = (http) => {
  const { method, path } = http;
  if (path[0] === "kv") return onKey(http, path.slice(1).join("/"));
  const route = path.length === 1 ? ROUTES.get(path[0]!) : undefined;
  if (route === undefined) return null;
  return method === route.method ? route.call(http) : wrongMethod(route.method);
};

const admin = (request: ServiceRequest): Reply => ({ request, respond: () => OK });

const ROUTES = new Map<string, { method: string; call: (http: HttpRequest) => Reply }>(
  Object.entries({
    sessions: {
      method: "POST",
      call: () => ({
        request: { kind: "write", command: OPEN_SESSION },
        respond: (id) => ({ status: 200, body: { session: Number(id) } }),
      }),
    },
    members: {
      method: "PUT",
      call: (http) =>
        withBody(
          http,
          members,
          '{"voters": [0, 1, 2], "learners": []}',
          ({ voters, learners = [] }) => admin({ kind: "change-members", voters, learners }),
        ),
    },
    leader: {
      method: "PUT",
      call: (http) =>
        withBody(http, leaders, '{"leader": 1}', ({ leader }) =>
          admin({ kind: "transfer-leadership", to: leader }),
        ),
    },
  } satisfies Record<string, { method: string; call: (http: HttpRequest) => Reply }>),
);

const onKey = (http: HttpRequest, key: string): Reply => {
  if (key === "") return failure(400, "bad-request", "the path names no key: /kv/KEY");
  if (http.method === "GET") return { request: get(key), respond: respondToRead };
  const session = sessionOf(http);
  if (session === null)
    return failure(
      400,
      "bad-request",
      "the headers Session and Sequence must both be numbers from 1",
    );
  const write = (request: ServiceRequest): Reply => ({ request, respond: respondToWrite });
  if (http.method === "PUT") return write(put(key, http.body, session));
  if (http.method === "DELETE") return write(put(key, null, session));
  if (http.method !== "POST") return wrongMethod("GET, PUT, POST or DELETE");
  return withBody(http, swaps, '{"from": "old", "to": "new"}', ({ from, to }) =>
    write(compareAndSet(key, from, to, session)),
  );
};

/** Undefined if the request is in no session; null if its headers are malformed. */
const sessionOf = ({ headers }: HttpRequest): Session | undefined | null => {
  const id = headers["session"];
  const sequence = headers["sequence"];
  if (id === undefined && sequence === undefined) return undefined;
  const isValid = [id, sequence].every((text) => /^[1-9]\d{0,14}$/.test(String(text)));
  return isValid ? { id: Number(id), sequence: Number(sequence) } : null;
};

const respondToRead = (result: string): HttpResponse => {
  const value = valueOf(result);
  return value === null
    ? failure(404, "no-such-key", "the key is absent")
    : { status: 200, body: { value } };
};

const WRITE_RESPONSES: Readonly<Record<string, HttpResponse>> = {
  ok: OK,
  absent: failure(409, "no-such-key", "the key is absent"),
  different: failure(409, "precondition-failed", "the key has another value"),
  [SESSION_ERRORS.reused]: failure(
    422,
    "sequence-reused",
    "another write of the session had this sequence number",
  ),
  [SESSION_ERRORS.stale]: failure(
    410,
    "stale-sequence",
    "the session has a later write; an earlier attempt of this one may have been applied",
    "unknown",
  ),
  [SESSION_ERRORS.expired]: failure(
    410,
    "session-expired",
    "there is no such session; an earlier attempt of this write may have been applied",
    "unknown",
  ),
};

const respondToWrite = (result: string): HttpResponse => WRITE_RESPONSES[result]!;
