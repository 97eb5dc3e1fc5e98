import { describe, expect, it } from "vitest";
import { keyValueApi } from "../../../impl/services/key-value-api.ts";
import { keyValueStore } from "../../../impl/services/key-value.ts";
import { inSession, OPEN_SESSION, withSessions } from "../../../impl/services/sessions.ts";

/** Serves the API from one state machine, as a cluster of one node would. */
const served = (machine = keyValueStore()) => {
  const call = (method: string, path: string, body = "", headers = {}) => {
    const reply = keyValueApi({ method, path: path.split("/").slice(1), headers, body });
    if (reply === null || !("request" in reply))
      return reply && { status: reply.status, ...reply.body };
    const { request } = reply;
    if (request.kind !== "read" && request.kind !== "write") return request;
    const response = reply.respond(
      request.kind === "read" ? machine.query(request.query) : machine.apply(request.command),
    );
    return { status: response.status, ...response.body };
  };
  return { machine, call };
};

const swap = (from: string | null, to: string | null) => JSON.stringify({ from, to });

describe("the store", () => {
  it.each(["hello", "", "=", "#open", '"\\\n\0', "\u{1F600}", "null"])(
    "keeps the text %j as a key and a value",
    (text) => {
      const { call } = served();
      for (const key of [`k${text}`, "__proto__", "a/b"]) {
        expect(call("GET", `/kv/${key}`)).toMatchObject({ status: 404, error: "no-such-key" });
        expect(call("PUT", `/kv/${key}`, text)).toEqual({ status: 200, ok: true });
        expect(call("GET", `/kv/${key}`)).toEqual({ status: 200, value: text });
      }
    },
  );

  it("compares and sets, with null for an absent key", () => {
    const { call } = served();
    expect(call("POST", "/kv/k", swap("a", "b"))).toMatchObject({
      status: 409,
      error: "no-such-key",
    });
    expect(call("POST", "/kv/k", `\uFEFF${swap(null, "a")}`)).toMatchObject({ status: 200 });
    for (const from of [null, "b"])
      expect(call("POST", "/kv/k", swap(from, "c"))).toMatchObject({
        error: "precondition-failed",
        outcome: "failed",
      });
    expect(call("POST", "/kv/k", swap("a", null))).toMatchObject({ status: 200 });
    expect(call("GET", "/kv/k")).toMatchObject({ status: 404 });
    call("PUT", "/kv/k", "d");
    expect([call("DELETE", "/kv/k"), call("GET", "/kv/k")]).toMatchObject([
      { status: 200 },
      { status: 404 },
    ]);
  });

  it.each([
    ["POST", "/kv/k", "hello", {}, 400, /such as \{"from"/],
    ["POST", "/kv/k", '{"from": 1, "to": "b"}', {}, 400, /from: /],
    ["POST", "/kv/k", '{"to": "b"}', {}, 400, /from: is missing/],
    ["PUT", "/kv/", "a", {}, 400, /no key/],
    ["PUT", "/kv/k", "a", { session: "1" }, 400, /Sequence/],
    ["PATCH", "/kv/k", "", {}, 405, /PUT/],
    ["PUT", "/members", '{"voters": []}', {}, 400, /voters/],
  ])("refuses %s %s %s", (method, path, body, headers, status, message) => {
    expect(served().call(method, path, body, headers)).toMatchObject({
      status,
      outcome: "failed",
      message: expect.stringMatching(message),
    });
  });

  it.each(["", "{", "[]", '["k"]', '[1, "a"]', '["k", 1]', "#", "#x"])(
    "does not throw on the command %j",
    (command) => {
      const { machine } = served();
      expect(machine.apply(command)).toMatch(/^(?:malformed|#expired)$/);
    },
  );

  it("takes a snapshot in chunks, which later writes do not change", () => {
    const { call, machine } = served();
    for (let key = 0; key < 10; key++) call("PUT", `/kv/${key}`, String(key).repeat(100_000));
    const snapshot = machine.snapshot();
    call("PUT", "/kv/9", "later");
    const [chunks, copy] = [[...snapshot], served()];
    copy.call("PUT", "/kv/other", "a");
    copy.machine.restore(chunks);
    expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThan(250_000);
    expect([copy.call("GET", "/kv/9"), copy.call("GET", "/kv/other")]).toMatchObject([
      { value: "9".repeat(100_000) },
      { status: 404 },
    ]);
  });
});

describe("a session", () => {
  it("repeats the result of its latest write, also from a snapshot, and refuses others", () => {
    const first = served();
    const { session } = first.call("POST", "/sessions") as { session?: number };
    const at = (sequence: number) => ({ session: String(session), sequence: String(sequence) });
    first.call("POST", "/kv/k", swap(null, "a"), at(2));
    const { call, machine } = served();
    machine.restore([...first.machine.snapshot()]);
    expect(call("POST", "/kv/k", swap(null, "a"), at(2))).toEqual({ status: 200, ok: true });
    expect(call("PUT", "/kv/k", "b", at(2))).toMatchObject({
      error: "sequence-reused",
      outcome: "failed",
    });
    expect(call("PUT", "/kv/k", "b", at(1))).toMatchObject({
      error: "stale-sequence",
      outcome: "unknown",
    });
    expect(call("PUT", "/kv/k", "b", { ...at(1), session: "9" })).toMatchObject({
      error: "session-expired",
    });
    expect(call("GET", "/kv/k")).toMatchObject({ value: "a" });
    expect(call("POST", "/sessions")).toMatchObject({ session: session! + 1 });
  });

  it("expires when it is the least recently used of too many", () => {
    const machine = withSessions({ ...keyValueStore(), apply: () => "applied" }, 2);
    const use = (id: number, sequence: number) => machine.apply(inSession("a", { id, sequence }));
    for (const _ of [1, 2]) machine.apply(OPEN_SESSION);
    use(1, 1);
    machine.apply(OPEN_SESSION);
    expect([1, 2, 3].map((id) => use(id, 2))).toEqual(["applied", "#expired", "applied"]);
  });
});
