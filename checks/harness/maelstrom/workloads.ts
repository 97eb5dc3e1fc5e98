/**
 * Maelstrom's workloads. Each pairs a call generator from `../workloads` with the translation of
 * its calls to Maelstrom's request messages, and of the replies to responses.
 */
import { listed, truncated } from "../../base/text.ts";
import type { CasRefusal } from "../../histories/linearizability/history.ts";
import { runCaveat } from "../../results/run-caveats.ts";
import type { Json } from "../../results/trace.ts";
import { Failed, type RecordedCall, type Request, thrownBy } from "../run/recorder.ts";
import type { Workload } from "../run/workload.ts";
import { counter } from "../workloads/counter.ts";
import { keyValue } from "../workloads/key-value.ts";
import { log } from "../workloads/log.ts";
import { set } from "../workloads/set.ts";
import { echo, uniqueIds } from "../workloads/stateless.ts";
import { listAppend, rwRegister, type TransactionOptions } from "../workloads/transactions.ts";
import { type MessageBody, ERROR_CODES } from "./message.ts";
import type { TopologyName, WorkloadName } from "./names.ts";
import {
  ANY_REPLY,
  INTEGER_REPLY,
  LIST_REPLY,
  LIST_STEPS_REPLY,
  MESSAGES_REPLY,
  OFFSETS_REPLY,
  REGISTER_STEPS_REPLY,
  type ReplyShape,
} from "./reply-shapes.ts";
import { TOPOLOGIES } from "./topologies.ts";

/**
 * The options of Maelstrom's workloads. Here the isolation `levels` default to strict-serializable.
 */
export interface WorkloadOptions extends TransactionOptions {
  readonly nodes: readonly string[];
  /** The graph of neighbours that the broadcast workload suggests to the nodes. Default: grid. */
  readonly topology?: TopologyName | undefined;
  /** The mean latency of the network, in ms. */
  readonly latency?: number | undefined;
}

export interface WireWorkload {
  readonly workload: Workload;
  /** Seconds that a client waits for a reply. */
  readonly timeout: number;
  /**
   * The requests, such as `topology`, that each node gets after `init`, on every start and restart.
   */
  readonly setup: readonly MessageBody[];
  /** Translates a call to the body of a Maelstrom request. The caller adds `msg_id`. */
  readonly bodyOf: (request: Request) => MessageBody;
  /**
   * Translates a node's reply to the call's response.
   * @throws Failed if the reply is an error that means the call had no effect
   * @throws MalformedReply if the reply has the wrong type or shape
   * @throws Error if the reply is an error that leaves the outcome unknown
   */
  readonly answerOf: (request: Request, reply: MessageBody) => unknown;
}

/** A reply of the wrong type or shape. */
export class MalformedReply extends Error {
  override readonly name = "MalformedReply";
}

/** An error reply whose code says that the request has had no effect, and never will. */
class DefiniteError extends Failed {
  readonly code: number;
  constructor(message: string, code: number) {
    super(message);
    this.code = code;
  }
}

const ERROR_NAMES = new Map(
  Object.entries<number>(ERROR_CODES).map(([name, code]) => [code, name]),
);

/**
 * Returns the assumptions to print about errors whose meaning was not checked, such as
 * `key-does-not-exist` in reply to a write. The workload does not define that error for that call,
 * and the node may just have passed it on from a service. So the call counts as failed, and the
 * verdict assumes that the error says nothing about the key.
 */
export const assumptionsOfErrors = (calls: readonly RecordedCall[]): readonly string[] =>
  (["key-does-not-exist", "key-already-exists", "precondition-failed"] as const).flatMap(
    (error) => {
      const name = `${error} (${ERROR_CODES[error]})`;
      const kinds = calls.flatMap((call) => {
        const thrown = thrownBy(call);
        return thrown instanceof DefiniteError && thrown.code === ERROR_CODES[error]
          ? [call.request.do]
          : [];
      });
      return kinds.length === 0
        ? []
        : [runCaveat("unchecked-error", name, listed([...new Set(kinds)])).text];
    },
  );

/** How one kind of call appears on the wire. */
interface Rpc {
  readonly type: string;
  /** The fields of the call that have another name in the message. */
  readonly renamed?: Readonly<Record<string, string>>;
  /** The field of the reply that has the answer. Without it, the answer is `true`. */
  readonly answer?: readonly [field: string, shape: ReplyShape];
  /**
   * The error replies that count as a successful call, each with the result to record. For example,
   * a read that gets `key-does-not-exist` is recorded as having read null.
   */
  readonly observations?: Readonly<Record<string, Json>>;
}

type Rpcs = Readonly<Record<string, Rpc>>;

/**
 * Combines a workload with the message format of each of its calls.
 * @param name Maelstrom's name for the workload.
 */
const createWireWorkload = (name: string, workload: Workload, rpcs: Rpcs): WireWorkload => ({
  workload: { ...workload, name },
  timeout: 5,
  setup: [],
  bodyOf: ({ do: kind, ...fields }) => {
    const { type, renamed } = rpcs[kind]!;
    const entries = Object.entries(fields).map(([key, value]) => [renamed?.[key] ?? key, value]);
    return { type, ...Object.fromEntries(entries) };
  },
  answerOf: (request, reply) => answerOf(rpcs[request.do]!, request, reply),
});

const answerOf = (
  { type, answer, observations }: Rpc,
  request: Request,
  reply: MessageBody,
): Json => {
  if (reply["type"] === "error") {
    const { code, text } = reply;
    if (typeof code !== "number") throw malformed("error", "code", "an integer", code);
    const name = ERROR_NAMES.get(code) ?? "error";
    if (observations?.[name] !== undefined) return observations[name];

    const isDefinite = name !== "error" && name !== "timeout" && name !== "crash";
    const detail = typeof text === "string" && text !== "" ? `: ${truncated(text, 200)}` : "";
    const message = `${name} (${code})${detail}`;
    throw isDefinite ? new DefiniteError(message, code) : new Error(message);
  }

  if (reply["type"] !== `${type}_ok`)
    throw malformed(`the reply to ${type}`, "type", `"${type}_ok" or "error"`, reply["type"]);
  if (answer === undefined) return true;

  const [field, { description, parse }] = answer;
  const parsed = reply[field] === undefined ? undefined : parse(reply[field], request);
  if (parsed === undefined) throw malformed(`${type}_ok`, field, description, reply[field]);
  return parsed;
};

const malformed = (what: string, field: string, expected: string, actual?: Json): Error => {
  const found =
    actual === undefined ? "is missing" : `is ${truncated(JSON.stringify(actual), 200)}`;
  return new MalformedReply(`"${field}" of ${what} ${found}: expected ${expected}`);
};

const counterOf = (name: WorkloadName, decrements: boolean): WireWorkload =>
  createWireWorkload(name, counter({ guarantee: "eventual", decrements }), {
    add: { type: "add", renamed: { amount: "delta" } },
    read: { type: "read", answer: ["value", INTEGER_REPLY] },
  });

const transactionsOf = (
  create: (options: TransactionOptions) => Workload,
  { keyCount, maxWritesPerKey, maxTxnLength, levels = ["strict-serializable"] }: TransactionOptions,
  steps: ReplyShape,
): WireWorkload => {
  const workload = create({ keyCount, maxWritesPerKey, maxTxnLength, levels });
  return createWireWorkload(`txn-${workload.name}`, workload, {
    txn: { type: "txn", renamed: { value: "txn" }, answer: ["txn", steps] },
  });
};

export const MAELSTROM_WORKLOADS: Readonly<
  Record<WorkloadName, (options: WorkloadOptions) => WireWorkload>
> = {
  echo: () =>
    createWireWorkload("echo", echo(), {
      echo: { type: "echo", renamed: { value: "echo" }, answer: ["echo", ANY_REPLY] },
    }),

  "unique-ids": () =>
    createWireWorkload("unique-ids", uniqueIds(), {
      generate: { type: "generate", answer: ["id", ANY_REPLY] },
    }),

  broadcast: ({ nodes, topology = "grid" }) => ({
    ...createWireWorkload("broadcast", set({ guarantee: "eventual" }), {
      add: { type: "broadcast", renamed: { value: "message" } },
      read: { type: "read", answer: ["messages", LIST_REPLY] },
    }),
    setup: [{ type: "topology", topology: TOPOLOGIES[topology](nodes) }],
  }),

  "g-set": () =>
    createWireWorkload("g-set", set({ guarantee: "eventual" }), {
      add: { type: "add", renamed: { value: "element" } },
      read: { type: "read", answer: ["value", LIST_REPLY] },
    }),

  "g-counter": () => counterOf("g-counter", false),

  "pn-counter": () => counterOf("pn-counter", true),

  "lin-kv": ({ keyCount, maxWritesPerKey, latency = 0 }) => ({
    ...createWireWorkload("lin-kv", keyValue({ keyCount, maxWritesPerKey }), {
      get: {
        type: "read",
        answer: ["value", ANY_REPLY],
        observations: { "key-does-not-exist": null },
      },
      put: { type: "write" },
      "compare-and-set": {
        type: "cas",
        observations: {
          "key-does-not-exist": "absent",
          "precondition-failed": "mismatch",
        } satisfies Record<string, CasRefusal>,
      },
    }),
    timeout: Math.max(1, (10 * latency) / 1000),
  }),

  "txn-list-append": (options) => transactionsOf(listAppend, options, LIST_STEPS_REPLY),

  "txn-rw-register": (options) => transactionsOf(rwRegister, options, REGISTER_STEPS_REPLY),

  kafka: ({ keyCount, maxWritesPerKey }) =>
    createWireWorkload("kafka", log({ keyCount, maxWritesPerKey }), {
      send: { type: "send", renamed: { value: "msg" }, answer: ["offset", INTEGER_REPLY] },
      poll: { type: "poll", answer: ["msgs", MESSAGES_REPLY] },
      "commit-offsets": { type: "commit_offsets" },
      "list-committed-offsets": {
        type: "list_committed_offsets",
        answer: ["offsets", OFFSETS_REPLY],
      },
    }),
};
