/** Runs with fixed times, whose verdicts come from the real checkers. */
import type { RankedMessage, ProgramRun } from "../../../checks/harness/maelstrom/report.ts";
import { checkRun } from "../../../checks/harness/run/check-run.ts";
import { Recorder, type Request } from "../../../checks/harness/run/recorder.ts";
import { statisticsOf } from "../../../checks/harness/run/statistics.ts";
import type { Workload } from "../../../checks/harness/run/workload.ts";
import type { FaultPeriod } from "../../../checks/results/test-report.ts";

/** A call that takes 10 ms. An error as its answer is thrown. */
type Scripted = readonly [at: number, client: string, node: string, Request, answer?: unknown];

interface Script {
  readonly check: Workload["check"];
  readonly calls: readonly Scripted[];
  readonly faults?: readonly FaultPeriod[];
  readonly messages?: readonly RankedMessage[];
}

export const runOf = async ({
  check,
  calls: script,
  faults = [],
  messages = [],
}: Script): Promise<ProgramRun> => {
  const recorder = new Recorder();
  for (const [, client, node, request, answer] of script) {
    const perform = () => (answer instanceof Error ? Promise.reject(answer) : answer);
    await recorder.record(client, request, perform, { node });
  }
  const calls = recorder.calls.map((call, at) => {
    const [invokedAt] = script[at]!;
    return { ...call, invokedAt, completedAt: invokedAt + 10 };
  });
  const workload = { name: "sample", check, start: () => ({ next: () => ({ do: "read" }) }) };
  const nodes = ["n0", "n1", "n2"];
  const kinds = [...new Set(faults.map(({ name }) => name))];
  const report: ProgramRun["report"] = {
    version: 1,
    workload: workload.name,
    ...(await checkRun(recorder, { workload }, [])),
    ...statisticsOf(calls),
    warnings: [],
    bounds: { seed: 7, seconds: 5, rate: 100, concurrency: 4, nodes, faults: kinds, interval: 1 },
    faults,
    program: ["./my node", "--fast"],
    problem: null,
    messages: { all: 1200, servers: 1000, perOperation: 12.5, lost: 2 },
    stableLatency: null,
  };
  const logs = nodes.map((node) => ({
    node,
    file: `${node}.log`,
    text: `${node} is up\n`,
    isCut: false,
  }));
  return { report, calls, messages, omitted: 0, logs };
};

/** A message that takes 1 ms, unless it is lost. */
export const sent = (
  sentAt: number,
  from: string,
  to: string,
  body: RankedMessage["body"],
  isLost = false,
): RankedMessage => ({
  from,
  to,
  body,
  sentAt,
  receivedAt: isLost ? null : sentAt + 1,
  relevance: from[0] === "c" || to[0] === "c" ? 100 : 1,
});

/** The write does not reach n2, which is cut off, and answers a later read. */
export const STALE_READ = {
  check: { object: "store" },
  calls: [
    [1000, "c1", "n0", { do: "put", key: "x", value: 4 }],
    [1500, "c3", "n1", { do: "put", key: "y", value: 1 }, new Error("timeout")],
    [3000, "c2", "n2", { do: "get", key: "x" }, null],
  ],
  faults: [
    { name: "partition", description: "n0 n1 | n2", from: 900, to: 2000 },
    { name: "crash", description: "n1", from: 2200, to: 2800 },
    { name: "crash", description: "n0", from: 4000, to: 5000 },
  ],
  messages: [
    sent(1000, "c1", "n0", { type: "write", msg_id: 1, key: "x", value: 4 }),
    sent(1002, "n0", "n1", { type: "copy", value: 4, turn: 1 }),
    sent(1002, "n0", "n2", { type: "copy", value: 4, turn: 2 }, true),
    sent(1004, "n0", "lin-kv", { type: "read", key: "epoch" }),
    sent(1009, "n0", "c1", { type: "write_ok", in_reply_to: 1 }),
    sent(3000, "c2", "n2", { type: "read", msg_id: 1, key: "x" }),
    sent(3009, "n2", "c2", { type: "error", in_reply_to: 1, code: 20 }),
  ],
} as const satisfies Script;

export const PASSING = {
  check: { object: "store" },
  calls: [STALE_READ.calls[0], [3000, "c2", "n2", { do: "get", key: "x" }, 4]],
} as const satisfies Script;

/** Each transaction reads what the other appends. */
export const CYCLE = {
  check: { levels: ["serializable"] },
  calls: [
    [
      1000,
      "c1",
      "n0",
      {
        do: "txn",
        value: [
          ["append", "x", 1],
          ["r", "y", null],
        ],
      },
      [
        ["append", "x", 1],
        ["r", "y", [2]],
      ],
    ],
    [
      2000,
      "c2",
      "n1",
      {
        do: "txn",
        value: [
          ["append", "y", 2],
          ["r", "x", null],
        ],
      },
      [
        ["append", "y", 2],
        ["r", "x", [1]],
      ],
    ],
  ],
} as const satisfies Script;

/** A violation with a given text wherever a program or its user can choose one. */
export const hostileRun = async (text: string): Promise<ProgramRun> => {
  const run = await runOf({
    check: { object: "store" },
    calls: [
      [1000, "c1", text, { do: "put", key: text, value: text }],
      [1500, "c3", text, { do: "put", key: "y", value: 1 }, new Error(text)],
      [3000, "c2", text, { do: "get", key: text }, null],
    ],
    faults: [{ name: text, description: text, from: 900, to: 2000 }],
    messages: [sent(1000, "c1", text, { type: text, [text]: text })],
  });
  const problem = { node: "n0", line: 3, message: text, stderr: [text] };
  const texts = { workload: text, program: [text], reasons: [text], warnings: [text], problem };
  const logs = [{ node: text, file: text, text, isCut: false }];
  return { ...run, report: { ...run.report, ...texts }, logs };
};
