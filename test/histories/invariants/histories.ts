/** Builds histories for the checkers without search, by hand or from a simulated system. */
import type { Random } from "../../../checks/base/random.ts";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";
import type {
  Call,
  CheckHistoryOptions,
  Operation,
} from "../../../checks/histories/linearizability/history.ts";
import type { Json } from "../../../checks/results/trace.ts";

/** Without an answer, the call is pending. */
export type Step = Pick<Operation, "call"> & Partial<Operation>;

export const final = (step: Step, node = "n0"): Step => ({ ...step, isFinal: true, node });
export const pending = (step: Step): Step => ({ ...step, answer: undefined });
export const failed = (step: Step): Step => ({ ...step, answer: undefined, isFailed: true });
export const read = (answer: Json): Step => ({ call: { do: "read" }, answer });

/** Step number `n`, from 1, is on line `n`, and runs from `10 n` to `10 n + 5` unless it says so. */
export const inTurn = (...steps: readonly Step[]): readonly Operation[] =>
  steps.map((step, at) => ({
    client: "ann",
    key: null,
    answer: undefined,
    start: 10 * (at + 1),
    end: step.answer === undefined && !step.isFailed ? null : 10 * (at + 1) + 5,
    line: at + 1,
    ...step,
  }));

export const checkAll = (all: readonly Operation[], options: CheckHistoryOptions) =>
  checkHistory(
    all.filter(({ isFailed }) => !isFailed),
    { ...options, failed: all.filter(({ isFailed }) => isFailed) },
  );

/** The verdict, or for a violation each anomaly with the lines of its calls: `lost 1 3`. */
export const outcomeOf = async (options: CheckHistoryOptions, ...steps: readonly Step[]) => {
  const { verdict, anomalies } = await checkAll(inTurn(...steps), options);
  if (verdict !== "no") return verdict;
  return anomalies!
    .map(({ name, calls }) => [name, ...calls.map(({ line }) => line)].join(" "))
    .join(", ");
};

export interface System {
  readonly next: (client: string) => Call;
  readonly apply: (call: Call, node: string, isFinal: boolean) => Json;
  readonly observe?: (client: string, answer: Json, call: Call) => void;
  readonly finalReads: (node: string) => Generator<Call, void, Json>;
}

const NODES = ["n0", "n1", "n2"];

/**
 * Runs overlapping clients. A call takes effect between its invocation and its response; some fail
 * without effect, and some get no response, with or without effect. Each node then reads finally.
 */
export const simulate = (system: System, random: Random, steps: number): readonly Operation[] => {
  const operations: Operation[] = [];
  const running = new Map<number, { operation: Operation; call: Call; answer?: Json }>();
  const names = [0, 1, 2, 3, 4, 5];
  let time = 0;
  const invoke = (client: string, node: string, { key = null, ...call }: Call): Operation => {
    const when = { start: time++, end: null, line: time };
    return { client, node, key: key as string | null, call, answer: undefined, ...when };
  };
  for (let step = 0; step < steps; step++) {
    const worker = random.below(names.length);
    const [client, node] = [`c${names[worker]}`, NODES[worker % NODES.length]!];
    const current = running.get(worker);
    if (current === undefined) {
      const call = system.next(client);
      running.set(worker, { operation: invoke(client, node, call), call });
      continue;
    }
    const { operation, call, answer } = current;
    const luck = random.below(20);
    if (luck > 1 && answer === undefined) {
      current.answer = system.apply(call, node, false);
      continue;
    }
    running.delete(worker);
    if (luck === 0) {
      operations.push(operation);
      names[worker]! += names.length;
    } else if (answer === undefined) operations.push({ ...operation, end: time++, isFailed: true });
    else {
      operations.push({ ...operation, answer, end: time++ });
      system.observe?.(client, answer, call);
    }
  }
  for (const { operation } of running.values()) operations.push(operation);
  for (const node of NODES) {
    const reads = system.finalReads(node);
    for (let next = reads.next(); !next.done; next = reads.next(operations.at(-1)!.answer!)) {
      const operation = invoke(`final-${node}`, node, next.value);
      const answer = system.apply(next.value, node, true);
      operations.push({ ...operation, answer, end: time++, isFinal: true });
    }
  }
  return operations;
};

const SEEDS = Array.from({ length: 6 }, (_, seed) => seed);

/** The verdicts, or the gravest anomalies, of a system's runs with several seeds. */
export const outcomesOf = async (
  runOf: (seed: number) => readonly Operation[],
  options: CheckHistoryOptions,
): Promise<readonly string[]> => {
  const outcomes = new Set<string>();
  for (const seed of SEEDS) {
    const { verdict, anomalies, conflict } = await checkAll(runOf(seed), options);
    outcomes.add(anomalies?.[0]?.name ?? verdict);
    // The generated test checks the conflict alone.
    if (conflict !== null && (await checkAll(conflict, options)).verdict !== "no")
      outcomes.add("a conflict that is none");
  }
  return [...outcomes].toSorted();
};
