/** Translates Maelstrom's workload `lin-kv` to requests of the store, and their answers to replies. */
import type { Answer } from "../../../impl/core.ts";
import { compareAndSet, get, put, valueOf } from "../../../impl/services/key-value.ts";
import type { ServiceRequest } from "../../../impl/services/state-machine.ts";
import type { Message } from "../maelstrom/message.ts";

export type Body = Message["body"];

/** Maelstrom's codes. All but `timeout` say that the request has had no effect. */
const CODES = {
  timeout: 0,
  "not-supported": 10,
  "temporarily-unavailable": 11,
  "malformed-request": 12,
  "key-does-not-exist": 20,
  "precondition-failed": 22,
} as const;

export const error = (name: keyof typeof CODES, text: string = name): Body => ({
  type: "error",
  code: CODES[name],
  text,
});

interface Operation {
  readonly fields: readonly string[];
  /** Gets the fields as JSON, since keys and values may be any. */
  readonly request: (...fields: string[]) => ServiceRequest;
  readonly reply: (result: string) => Body;
}

const OPERATIONS = new Map<unknown, Operation>(
  Object.entries({
    read: {
      fields: ["key"],
      request: (key) => get(key),
      reply: (result) => {
        const value = valueOf(result);
        if (value === null) return error("key-does-not-exist");
        return { type: "read_ok", value: JSON.parse(value) };
      },
    },
    write: {
      fields: ["key", "value"],
      request: (key, value) => put(key, value),
      reply: () => ({ type: "write_ok" }),
    },
    cas: {
      fields: ["key", "from", "to"],
      request: (key, from, to) => compareAndSet(key, from, to),
      reply: (result) =>
        result === "ok"
          ? { type: "cas_ok" }
          : error(result === "absent" ? "key-does-not-exist" : "precondition-failed"),
    },
  } satisfies Record<string, Operation>),
);

/** Performs a client's request, and returns the body of the reply. */
export const perform = async (
  body: Body,
  ask: (request: ServiceRequest) => Promise<Answer<string>>,
): Promise<Body> => {
  const operation = OPERATIONS.get(body["type"]);
  if (operation === undefined)
    return error("not-supported", "this node serves the workload lin-kv: read, write and cas");
  const missing = operation.fields.find((field) => body[field] === undefined);
  if (missing !== undefined) return error("malformed-request", `"${missing}" is missing`);
  const fields = operation.fields.map((field) => JSON.stringify(body[field]));
  const answer = await ask(operation.request(...fields));
  if (answer.outcome === "done") return operation.reply(answer.result);
  return error(answer.outcome === "refused" ? "temporarily-unavailable" : "timeout", answer.reason);
};
