/** A correct server for each workload, whose nodes share their state, and a run without processes. */
import type { MessageBody } from "../../../checks/harness/maelstrom/message.ts";
import type { WorkloadName } from "../../../checks/harness/maelstrom/names.ts";
import {
  assumptionsOfErrors,
  MAELSTROM_WORKLOADS,
} from "../../../checks/harness/maelstrom/workloads.ts";
import { historyLines } from "../../../checks/harness/run/recorder.ts";
import type { RunReport } from "../../../checks/harness/run/report.ts";
import { runWorkload } from "../../../checks/harness/run/library.ts";
import { readHistory } from "../../../checks/histories/formats/read-history.ts";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";
import { transactions } from "../../../checks/histories/transactions/check-transactions.ts";
import { inVirtualTime } from "../run/systems.ts";

// oxlint-disable-next-line typescript/no-explicit-any -- a node reads JSON without declaring it
export type Fields = Record<string, any>;

/** Returns the fields of the reply, which is `TYPE_ok` unless they have a type. */
export type Server = (request: Fields, node: string) => Fields;

export const error = (code: number): Fields => ({ type: "error", code });

const setOf = (added: string, field: string) => (): Server => {
  const elements: unknown[] = [];
  return (request) => {
    if (request.type === "read") return { [field]: [...elements] };
    elements.push(request[added]);
    return {};
  };
};

const counter = (): Server => {
  let value = 0;
  return ({ type, delta }) => (type === "read" ? { value } : ((value += delta), {}));
};

const store = (): Server => {
  const values = new Map<number, number>();
  return ({ type, key, value, from, to }) => {
    if (type !== "write" && !values.has(key)) return error(20);
    if (type === "read") return { value: values.get(key) };
    if (type === "cas" && values.get(key) !== from) return error(22);
    values.set(key, value ?? to);
    return {};
  };
};

const database = (): Server => {
  const values = new Map<number, number | number[]>();
  return ({ txn }) => ({
    txn: txn.map(([kind, key, value]: [string, number, number]) => {
      if (kind === "w") values.set(key, value);
      if (kind === "append") values.set(key, [values.get(key) ?? [], value].flat());
      return [kind, key, value ?? values.get(key) ?? null];
    }),
  });
};

export const byKey = (keys: readonly string[], valueOf: (key: string) => unknown): Fields =>
  Object.fromEntries(keys.map((key) => [key, valueOf(key)]));

/** @param commit the offset that a commit leaves, given the one before it. */
export const broker = (commit: (before: number, offset: number) => number = Math.max): Server => {
  const logs: Record<string, [number, number][]> = {};
  const committed: Record<string, number> = {};
  return ({ type, key, msg, offsets, keys }) => {
    if (type === "send") {
      const log = (logs[key] ??= []);
      return { offset: log.push([log.length, msg]) - 1 };
    }
    if (type === "list_committed_offsets")
      return { offsets: byKey(keys, (name) => committed[name]) };
    const asked = Object.keys(offsets);
    if (type === "poll")
      return { msgs: byKey(asked, (name) => (logs[name] ?? []).slice(offsets[name]).slice(0, 3)) };
    for (const one of asked) committed[one] = commit(committed[one] ?? 0, offsets[one]);
    return {};
  };
};

export const SERVERS: Readonly<Record<WorkloadName, () => Server>> = {
  echo:
    () =>
    ({ echo }) => ({ echo }),
  "unique-ids": () => {
    let id = 0;
    return () => ({ id: ++id });
  },
  broadcast: setOf("message", "messages"),
  "g-set": setOf("element", "value"),
  "g-counter": counter,
  "pn-counter": counter,
  "lin-kv": store,
  "txn-list-append": database,
  "txn-rw-register": database,
  kafka: broker,
};

/** Runs about 150 calls and the final reads, and checks that their file gets the same result. */
export const runOn = async (
  name: WorkloadName,
  server: Server,
  nodes = ["n0", "n1"],
): Promise<RunReport & { readonly ofErrors: readonly string[] }> => {
  const { workload, bodyOf, answerOf } = MAELSTROM_WORKLOADS[name]({ nodes, keyCount: 2 });
  const { report, calls } = await inVirtualTime(() =>
    runWorkload({
      workload,
      nodes,
      seconds: 0.75,
      rate: 200,
      recovery: 0.5,
      seed: 1,
      invoke: (request, { node }) => {
        const body = bodyOf(request);
        const reply = { type: `${body["type"] as string}_ok`, ...server(body, node!) };
        return answerOf(request, JSON.parse(JSON.stringify(reply)) as MessageBody);
      },
    }),
  );
  const { check } = workload;
  const lines = [...historyLines(calls)];
  let again: { readonly verdict?: string; readonly assumptions?: readonly string[] };
  if ("levels" in check) {
    const records = lines.map((line): unknown => JSON.parse(line));
    again = transactions(records, { level: check.levels![0]! });
  } else {
    const history = readHistory(lines.join(""), check);
    again = await checkHistory(history.operations, { ...history, ...check, marksFinalReads: true });
  }
  const [first, second] = [report.history ?? report.transactions[0]!, again].map(
    ({ verdict, assumptions }) => JSON.stringify([verdict, assumptions]),
  );
  if (first !== second) throw new Error(`the run has ${first}, but its file ${second}`);
  return { ...report, ofErrors: assumptionsOfErrors(calls) };
};
