/** A store of texts by key, as a state machine with client sessions, and the requests for it. */
import { inSession, type Session, withSessions } from "./sessions.ts";
import type { ServiceRequest, StateMachine } from "./state-machine.ts";

/** A write sets a key, or deletes it with null. With a third element, only if it has that value. */
type Write = readonly [key: string, value: string | null, expected?: string | null];

/** The result of a write: `absent` and `different` are a compare-and-set that changed nothing. */
export type WriteResult = "ok" | "absent" | "different" | "malformed";

const write = (fields: Write, session?: Session): ServiceRequest => ({
  kind: "write",
  command: inSession(JSON.stringify(fields), session),
});

export const put = (key: string, value: string | null, session?: Session): ServiceRequest =>
  write([key, value], session);

/** Null stands for an absent key. */
export const compareAndSet = (
  key: string,
  from: string | null,
  to: string | null,
  session?: Session,
): ServiceRequest => write([key, to, from], session);

export const get = (key: string): ServiceRequest => ({ kind: "read", query: key });

/** Decodes the result of `get`: null if the key is absent. */
export const valueOf = (result: string): string | null => (result === "" ? null : result.slice(1));

export const keyValueStore = (): StateMachine => {
  const values = new Map<string, string>();
  const apply = (command: string): WriteResult => {
    const fields = parseWrite(command);
    if (fields === null) return "malformed";
    const [key, value, expected] = fields;
    if (expected !== undefined && expected !== (values.get(key) ?? null))
      return values.has(key) ? "different" : "absent";
    if (value === null) values.delete(key);
    else values.set(key, value);
    return "ok";
  };
  return withSessions({
    apply,
    query: (key) => (values.has(key) ? `=${values.get(key)}` : ""),
    snapshot: () => chunksOf([...values.keys()], [...values.values()]),
    restore: (chunks) => {
      values.clear();
      for (const chunk of chunks)
        for (const [key, value] of JSON.parse(chunk) as [string, string][]) values.set(key, value);
    },
  });
};

const parseWrite = (command: string): Write | null => {
  try {
    const fields: unknown = JSON.parse(command);
    const isWrite =
      Array.isArray(fields) &&
      fields.length >= 2 &&
      typeof fields[0] === "string" &&
      fields.every((field) => field === null || typeof field === "string");
    return isWrite ? (fields as unknown as Write) : null;
  } catch {
    return null;
  }
};

/** A chunk ends with the pair that exceeds this length. */
const CHUNK_LENGTH = 2 ** 17;

function* chunksOf(keys: readonly string[], values: readonly string[]): Iterable<string> {
  for (let at = 0; at < keys.length;) {
    const pairs = [];
    for (let length = 0; at < keys.length && length < CHUNK_LENGTH; at++) {
      pairs.push([keys[at], values[at]]);
      length += keys[at]!.length + values[at]!.length + 8;
    }
    yield JSON.stringify(pairs);
  }
}
