/** Maelstrom's workloads: our generators, with their calls translated to and from its messages. */
import { range } from "../../base/collections.ts";
import { listed, truncated } from "../../base/text.ts";
import { isRecord } from "../../base/values.ts";
import type { CasRefusal } from "../../histories/linearizability/history.ts";
import type { Json } from "../../results/trace.ts";
import { Failed, type RecordedCall, type Request } from "../run/recorder.ts";
import type { Workload } from "../run/workload.ts";
import { counter } from "../workloads/counter.ts";
import { keyValue } from "../workloads/key-value.ts";
import { log } from "../workloads/log.ts";
import { set } from "../workloads/set.ts";
import { echo, uniqueIds } from "../workloads/stateless.ts";
import { listAppend, rwRegister, type TransactionOptions } from "../workloads/transactions.ts";
import { type MessageBody, ERROR_CODES } from "./message.ts";
import type { TopologyName, WorkloadName } from "./names.ts";

/** By default, `levels` is strict-serializable. */
export interface WorkloadOptions extends TransactionOptions {
  readonly nodes: readonly string[];
  /** Default: grid. */
  readonly topology?: TopologyName | undefined;
  /** The mean latency of the network, in ms. */
  readonly latency?: number | undefined;
}

export interface WireWorkload {
  readonly workload: Workload;
  /** Seconds that a client waits for a reply. */
  readonly timeout: number;
  /** Sent to each node after `init`, also after a restart. */
  readonly setup: readonly MessageBody[];
  /** The request's message, without `msg_id`. */
  readonly bodyOf: (request: Request) => MessageBody;
  /** @throws Failed for a definite error, MalformedReply, or Error for an indefinite error. */
  readonly answerOf: (request: Request, reply: MessageBody) => unknown;
}

/** A reply of the wrong type or shape. */
export class MalformedReply extends Error {
  override readonly name = "MalformedReply";
}

const ERROR_NAMES = new Map(
  Object.entries<number>(ERROR_CODES).map(([name, code]) => [code, name]),
);

/**
 * What a pass assumes of failed calls whose error describes a key. Only where a workload defines such
 * an error is it an observation; elsewhere a node may have passed it on from a service.
 */
export const assumptionsOfErrors = (calls: readonly RecordedCall[]): readonly string[] =>
  (["key-does-not-exist", "key-already-exists", "precondition-failed"] as const).flatMap(
    (error) => {
      const name = `${error} (${ERROR_CODES[error]})`;
      const kinds = calls.flatMap(({ request, completion }) =>
        completion?.outcome === "failed" && completion.error.startsWith(name) ? [request.do] : [],
      );
      return kinds.length === 0
        ? []
        : [`the error ${name} of ${listed([...new Set(kinds)])} says nothing about the key`];
    },
  );

/** What the field of a reply must hold. */
interface Shape {
  readonly description: string;
  /** Returns the answer, or undefined if the value does not fit. */
  readonly parse: (value: Json, request: Request) => Json | undefined;
}

const ANY: Shape = { description: "a value", parse: (value) => value };

const integer = (value: Json): Json | undefined => (Number.isInteger(value) ? value : undefined);

const INTEGER: Shape = { description: "an integer", parse: integer };

/** Go encodes an empty slice or map as null. */
const listOf = (value: Json, fits: (item: Json) => boolean): readonly Json[] | undefined =>
  value === null ? [] : Array.isArray(value) && value.every(fits) ? value : undefined;

const LIST: Shape = { description: "a list", parse: (value) => listOf(value, () => true) };

const mapOf = (description: string, parse: (value: Json) => Json | undefined): Shape => ({
  description: `an object with ${description} for each key`,
  parse: (value) => {
    if (value !== null && !isRecord(value)) return undefined;
    const entries = Object.entries(value ?? {}).map(([key, item]) => [key, parse(item)]);
    return entries.some(([, item]) => item === undefined) ? undefined : Object.fromEntries(entries);
  },
});

const OFFSETS = mapOf("an integer", integer);

const MESSAGES = mapOf("a list of [offset, message]", (value) =>
  listOf(value, (pair) => Array.isArray(pair) && pair.length === 2 && Number.isInteger(pair[0])),
);

const stepsOf = (read: string, parse: (value: Json) => Json | undefined): Shape => ({
  description: `the steps of the request, with ${read} or null in each read`,
  parse: (value, request) => {
    const requested = request["value"] as readonly (readonly Json[])[];
    if (!Array.isArray(value) || value.length !== requested.length) return undefined;
    const steps = requested.map(([kind, key, written], index) => {
      const step: unknown = value[index];
      if (!Array.isArray(step) || step.length !== 3 || step[0] !== kind || step[1] !== key)
        return undefined;
      const result = kind === "r" ? parse(step[2]) : step[2] === written ? written : undefined;
      return result === undefined ? undefined : [kind!, key!, result];
    });
    return steps.every((step) => step !== undefined) ? steps : undefined;
  },
});

const LIST_STEPS = stepsOf("a list of integers", (value) => listOf(value, Number.isInteger));
const REGISTER_STEPS = stepsOf("an integer", (value) => (value === null ? null : integer(value)));

/** How one kind of call appears on the wire. */
interface Rpc {
  readonly type: string;
  /** The fields of the call that have another name in the message. */
  readonly renamed?: Readonly<Record<string, string>>;
  /** The field of the reply that has the answer. Without it, the answer is `true`. */
  readonly answer?: readonly [field: string, shape: Shape];
  /** The errors that are observations of the state, with the answer that each stands for. */
  readonly observations?: Readonly<Record<string, Json>>;
}

type Rpcs = Readonly<Record<string, Rpc>>;

/** @param name Maelstrom's name for the workload. */
const wire = (name: string, workload: Workload, rpcs: Rpcs): WireWorkload => ({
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
    // After a definite error, a request has had no effect, and never will.
    const isDefinite = name !== "error" && name !== "timeout" && name !== "crash";
    const detail = typeof text === "string" && text !== "" ? `: ${truncated(text, 200)}` : "";
    throw new (isDefinite ? Failed : Error)(`${name} (${code})${detail}`);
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
  wire(name, counter({ guarantee: "eventual", decrements }), {
    add: { type: "add", renamed: { amount: "delta" } },
    read: { type: "read", answer: ["value", INTEGER] },
  });

const transactionsOf = (
  create: (options: TransactionOptions) => Workload,
  { keyCount, maxWritesPerKey, maxTxnLength, levels = ["strict-serializable"] }: TransactionOptions,
  steps: Shape,
): WireWorkload => {
  const workload = create({ keyCount, maxWritesPerKey, maxTxnLength, levels });
  return wire(`txn-${workload.name}`, workload, {
    txn: { type: "txn", renamed: { value: "txn" }, answer: ["txn", steps] },
  });
};

export const MAELSTROM_WORKLOADS: Readonly<
  Record<WorkloadName, (options: WorkloadOptions) => WireWorkload>
> = {
  echo: () =>
    wire("echo", echo(), {
      echo: { type: "echo", renamed: { value: "echo" }, answer: ["echo", ANY] },
    }),

  "unique-ids": () =>
    wire("unique-ids", uniqueIds(), { generate: { type: "generate", answer: ["id", ANY] } }),

  broadcast: ({ nodes, topology = "grid" }) => ({
    ...wire("broadcast", set({ guarantee: "eventual" }), {
      add: { type: "broadcast", renamed: { value: "message" } },
      read: { type: "read", answer: ["messages", LIST] },
    }),
    setup: [{ type: "topology", topology: TOPOLOGIES[topology](nodes) }],
  }),

  "g-set": () =>
    wire("g-set", set({ guarantee: "eventual" }), {
      add: { type: "add", renamed: { value: "element" } },
      read: { type: "read", answer: ["value", LIST] },
    }),

  "g-counter": () => counterOf("g-counter", false),

  "pn-counter": () => counterOf("pn-counter", true),

  "lin-kv": ({ keyCount, maxWritesPerKey, latency = 0 }) => ({
    ...wire("lin-kv", keyValue({ keyCount, maxWritesPerKey }), {
      get: { type: "read", answer: ["value", ANY], observations: { "key-does-not-exist": null } },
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

  "txn-list-append": (options) => transactionsOf(listAppend, options, LIST_STEPS),

  "txn-rw-register": (options) => transactionsOf(rwRegister, options, REGISTER_STEPS),

  kafka: ({ keyCount, maxWritesPerKey }) =>
    wire("kafka", log({ keyCount, maxWritesPerKey }), {
      send: { type: "send", renamed: { value: "msg" }, answer: ["offset", INTEGER] },
      poll: { type: "poll", answer: ["msgs", MESSAGES] },
      "commit-offsets": { type: "commit_offsets" },
      "list-committed-offsets": { type: "list_committed_offsets", answer: ["offsets", OFFSETS] },
    }),
};

/** The neighbours that the broadcast workload suggests to each node. Links are symmetric. */
type Topology = (nodes: readonly string[]) => Record<string, string[]>;

/** @param around the indices of a node's neighbours; those out of range are ignored. */
const topologyOf =
  (around: (index: number, count: number) => readonly number[]): Topology =>
  (nodes) =>
    Object.fromEntries(
      nodes.map((node, index) => [
        node,
        around(index, nodes.length).flatMap((other) => nodes[other] ?? []),
      ]),
    );

/** Laid out like a heap: the parent, then the children. */
const tree = (width: number): Topology =>
  topologyOf((index) => [
    Math.floor((index - 1) / width),
    ...range(width).map((child) => index * width + 1 + child),
  ]);

export const TOPOLOGIES: Readonly<Record<TopologyName, Topology>> = {
  grid: topologyOf((index, count) => {
    const side = Math.ceil(Math.sqrt(count));
    const inRow = [index + 1, index - 1].filter(
      (other) => Math.floor(other / side) === Math.floor(index / side),
    );
    return [index + side, index - side, ...inRow];
  }),
  line: tree(1),
  total: topologyOf((index, count) => range(count).toSpliced(index, 1)),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
};
