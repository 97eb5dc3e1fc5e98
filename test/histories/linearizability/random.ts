/** Generates small random histories, about half of which are consistent. */
import * as fc from "fast-check";
import type { Call, Operation } from "../../../checks/histories/linearizability/history.ts";
import type { Json } from "../../../checks/results/trace.ts";
import type { Kind } from "./orders.ts";

interface Choice {
  readonly client: number;
  readonly call: number;
  readonly value: number;
  readonly answer: number;
  readonly key: number;
  /** 0 and 1 choose the calls that most histories lack, and that turn shortcuts off. */
  readonly rare: number;
  readonly isLost: boolean;
}

/** The size of a random history. With `isDistinct`, no value is written twice. */
interface Shape {
  readonly most: number;
  readonly clients: number;
  readonly isDistinct?: boolean;
}

type CallAndResponse = readonly [call: Call, answer: Json];

const VALUES = 3;

/**
 * Generates a call and its response for each type of object.
 * @param value the value to write; unique if values must be distinct.
 * @param before the number of earlier calls by the same client.
 */
const GENERATORS: Readonly<
  Record<
    Kind,
    (choice: Choice, value: number, written: readonly number[], before: number) => CallAndResponse
  >
> = {
  register: ({ call, answer, rare }, value, written) => {
    if (rare === 0) return [{ do: "delete" }, null];
    if (rare === 1) return [{ do: "increment", amount: 1 }, 1 + (answer % 3)];
    if (rare === 2 && written.length === VALUES) return [{ do: "read" }, null];
    if (call < 2) return [{ do: "read" }, written[answer % written.length]!];
    if (call < 4) return [{ do: "write", value }, null];
    const from = written[answer % written.length]!;
    return [{ do: "compare-and-set", from, to: value }, answer % 2 === 0];
  },
  store: ({ call, answer, rare }, value, written) => {
    if (rare === 0) return [{ do: "delete" }, null];
    if (rare === 1) return [{ do: "increment", amount: 1 }, 1 + (answer % 2)];
    const text = (number: number): string => (number === 0 ? "" : `${number};`);
    if (call < 2) {
      if (answer === 11) return [{ do: "get" }, value];
      const more = answer > 5 ? text(written[(answer * 7) % written.length]!) : "";
      return [{ do: "get" }, text(written[answer % written.length]!) + more];
    }
    if (call < 4) return [{ do: "append", value: text(value) }, null];
    // Sometimes put a number, which makes a later append illegal.
    return [{ do: "put", value: answer > 7 ? value : text(value) }, null];
  },
  queue: ({ call, answer }, value, written) =>
    call < 3
      ? [{ do: "enqueue", value }, null]
      : [{ do: "dequeue" }, written[answer % written.length]! || null],
  lock: ({ call }, _, __, before) => [
    { do: (before + Number(call === 0)) % 2 === 0 ? "acquire" : "release" },
    null,
  ],
  mutex: ({ call }, _, __, before) => [
    { do: (before + Number(call < 2)) % 2 === 0 ? "acquire" : "release" },
    null,
  ],
  counter: ({ call, value, answer, rare }) => {
    if (rare < 2) return [{ do: rare === 0 ? "add" : "increment", amount: value - 1 }, answer % 2];
    return call < 3 ? [{ do: "add", amount: value - 1 }, null] : [{ do: "read" }, answer % 3];
  },
  "multi-register": ({ call, answer, key, rare }, value) => {
    const first = call < 2 ? ["r", `x${key}`, answer % 2] : ["w", `x${key}`, value % 3];
    const second =
      rare % 2 === 0 ? ["r", `x${answer % 3}`, answer >> 3] : ["w", `x${answer % 3}`, 1];
    const steps = rare < 7 ? [first, second] : [first];
    const asked = steps.map((step) => (step[0] === "r" ? ["r", step[1]!, null] : step));
    return [{ do: "txn", value: asked }, steps];
  },
  own: ({ call, answer, rare }, value) => {
    if (rare === 0) return [{ do: "add" }, null];
    if (call < 3) return [{ do: "write", value }, answer < 9 ? 1 : 2];
    return call === 3 ? [{ do: "read" }, answer % 3] : [{ do: "get" }, { top: answer % 3 }];
  },
};

/** A fast-check arbitrary of histories. Written values start at 1; 0 is the initial value. */
export const historyOf = (
  object: Kind,
  { most, clients, isDistinct = false }: Shape,
): fc.Arbitrary<readonly Operation[]> =>
  fc
    .array(
      fc.record({
        client: fc.nat(clients - 1),
        call: fc.nat(4),
        value: fc.nat(VALUES - 1),
        answer: fc.nat(11),
        key: fc.nat(1),
        rare: fc.nat(11).map((roll) => (roll + 6) % 12),
        isLost: fc.nat(9).map((roll) => roll === 0),
      }),
      { minLength: 1, maxLength: 2 * most, size: "max" },
    )
    .map((choices) => played(object, choices, isDistinct));

/** Switches each client's key after every two calls, so that lock acquires and releases pair up. */
export const onTwoKeys = (operations: readonly Operation[]): readonly Operation[] =>
  operations.map((operation, index) => {
    const own = operations.slice(0, index).filter(({ client }) => client === operation.client);
    return { ...operation, key: `k${(own.length >> 1) % 2}` };
  });

/** Builds a history: each choice invokes an operation, or completes the client's pending one. */
const played = (
  object: Kind,
  choices: readonly Choice[],
  isDistinct: boolean,
): readonly Operation[] => {
  const written = isDistinct ? [0, ...choices.map((_, index) => index + 1)] : [0, 1, 2, 3];
  const likely = written.slice(0, isDistinct ? 2 + choices.length / 3 : VALUES);
  const operations: Operation[] = [];
  const waiting = new Map<number, { readonly index: number; readonly answer: Json }>();
  for (const [at, choice] of choices.entries()) {
    const { client, value, key, isLost } = choice;
    const pending = waiting.get(client);
    if (pending === undefined) {
      const before = operations.filter((operation) => operation.client === `c${client}`).length;
      const own = isDistinct ? operations.length + 1 : value + 1;
      const [call, answer] = GENERATORS[object](choice, own, likely, before);
      waiting.set(client, { index: operations.length, answer });
      operations.push({
        client: `c${client}`,
        key: object === "store" ? `k${key}` : null,
        call,
        answer: undefined,
        start: at,
        end: null,
        line: operations.length + 1,
      });
      continue;
    }
    waiting.delete(client);
    if (isLost) continue;
    const { index, answer } = pending;
    operations[index] = { ...operations[index]!, answer, end: at };
  }
  return operations;
};

export const onlyReadsAndWrites = (operations: readonly Operation[]): readonly Operation[] =>
  operations.filter(({ call }) => call.do === "read" || call.do === "write");

/** Converts a register history to a two-key store history, assigning each value to one key. */
export const inStore = (operations: readonly Operation[]): readonly Operation[] =>
  operations.map((operation) => {
    const { call, answer, line } = operation;
    const value = Number(call["value"] ?? answer ?? 0);
    return {
      ...operation,
      key: `k${(value === 0 ? line : value) % 2}`,
      call: call.do === "read" ? { do: "get" } : { ...call, do: "put" },
    };
  });
