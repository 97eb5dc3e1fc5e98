/** Generates linearizable histories by simulating clients of an atomic object. */
import type {
  Call,
  SearchedKind,
  Operation,
} from "../../../checks/histories/linearizability/history.ts";
import type { Json } from "../../../checks/results/trace.ts";

/** A seeded linear congruential generator of integers below a limit. */
const prngOf = (seed: number) => {
  let state = seed;
  return (limit: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
};

/** An operation in progress; `isDone` is set at its linearization point. */
interface Underway {
  readonly at: number;
  isDone: boolean;
  answer: Json;
}

const VALUES = 5;
const KEYS = 10;

interface Size {
  readonly object: SearchedKind;
  readonly clients: number;
  /** The total number of calls, not counting a final release of a lock that is still held. */
  readonly calls: number;
  /** For a store: the calls after which all keys are replaced by new ones. Default: never. */
  readonly epoch?: number;
}

export const simulated = (
  seed: number,
  { object, clients, calls, epoch = Infinity }: Size,
): readonly Operation[] => {
  const random = prngOf(seed);
  const values = new Map<string | null, Json>();
  const operations: Operation[] = [];
  const underway = new Map<number, Underway>();
  const holder = (): Json => (isLock(object) ? (values.get(null) ?? null) : null);
  const isBusy = (): boolean => underway.size > 0 || holder() !== null;
  for (let moment = 0; operations.length < calls || isBusy(); moment++) {
    const client = random(clients);
    const own = underway.get(client);
    if (own === undefined) {
      if (operations.length >= calls && holder() !== client) continue;
      const retired = KEYS * Math.floor(operations.length / epoch);
      const key = object === "store" ? `k${retired + random(KEYS)}` : null;
      underway.set(client, { at: operations.length, isDone: false, answer: null });
      operations.push({
        client: `c${client}`,
        key,
        call: holder() === client ? { do: "release" } : callOf(random, object, moment),
        answer: undefined,
        start: moment,
        end: null,
        line: moment + 1,
      });
    } else if (own.isDone) {
      underway.delete(client);
      operations[own.at] = { ...operations[own.at]!, answer: own.answer, end: moment };
    } else {
      const { key, call } = operations[own.at]!;
      if (call.do === "acquire" && holder() !== null) continue;
      const before = values.get(key) ?? (object === "counter" ? 0 : null);
      const [answer, value] = call.do === "acquire" ? [null, client] : effectOf(call, before);
      values.set(key, value);
      own.answer = answer;
      own.isDone = true;
    }
  }
  return operations;
};

const isLock = (object: SearchedKind): boolean => object === "lock" || object === "mutex";

const callOf = (random: (limit: number) => number, object: SearchedKind, moment: number): Call => {
  const [kind, isStore] = [random(4), object === "store"];
  if (isLock(object)) return { do: "acquire" };
  if (object === "multi-register") {
    const stepOf = () =>
      random(2) === 0 ? ["r", random(3), null] : ["w", random(3), random(VALUES)];
    return { do: "txn", value: [stepOf(), stepOf()] };
  }
  if (object === "queue") return kind < 2 ? { do: "dequeue" } : { do: "enqueue", value: moment };
  if (kind < 2) return { do: isStore ? "get" : "read" };
  if (object === "counter") return { do: "add", amount: 1 + random(VALUES) };
  if (kind === 2) return { do: isStore ? "put" : "write", value: random(VALUES) };
  return { do: "compare-and-set", from: random(VALUES), to: random(VALUES) };
};

/** Applies a call to the object's value; returns the response and the new value. */
const effectOf = (call: Call, value: Json): readonly [answer: Json, value: Json] => {
  if (call.do === "get" || call.do === "read") return [value, value];
  if (call.do === "add") return [null, Number(value) + Number(call["amount"])];
  if (call.do === "txn") {
    const registers = [...((value ?? [null, null, null]) as Json[])];
    const steps = (call["value"] as [string, number, Json][]).map(([kind, at, written]) => {
      if (kind === "w") registers[at] = written;
      return [kind, at, registers[at]!];
    });
    return [steps, registers];
  }
  const queued = Array.isArray(value) ? value : [];
  if (call.do === "enqueue") return [null, [...queued, call["value"]!]];
  if (call.do === "dequeue") return [queued[0] ?? null, queued.slice(1)];
  if (call.do !== "compare-and-set") return [null, call["value"] ?? null];
  return call["from"] === value ? [true, call["to"]!] : [false, value];
};

/** Maps a queue history's values onto a small range, to create duplicates. */
export const withEqualValues = (all: readonly Operation[], values: number): readonly Operation[] =>
  all.map(({ call, answer, ...rest }) => ({
    ...rest,
    call: call.do === "enqueue" ? { ...call, value: Number(call["value"]) % values } : call,
    answer: answer === null ? null : Number(answer) % values,
  }));

/** Builds a sequential history: non-overlapping calls, each by a different client. */
export const inTurn = (
  calls: readonly (readonly [call: Call, answer?: Json])[],
  { key, since }: { readonly key: string | null; readonly since: number },
): readonly Operation[] =>
  calls.map(([call, answer = null], at) => {
    const start = since + 2 * at;
    return { client: `c${at}`, key, call, answer, start, end: start + 1, line: start + 1 };
  });

/** Serializes a history without pending operations as JSON Lines. */
export const jsonLinesOf = (operations: readonly Operation[]): string =>
  operations
    .flatMap(({ client, key, call, answer, start, end }) => [
      { at: start, event: { client, key, ...call } },
      { at: end!, event: { client, answer } },
    ])
    .toSorted((one, other) => one.at - other.at)
    .map(({ event }) => `${JSON.stringify(event)}\n`)
    .join("");
