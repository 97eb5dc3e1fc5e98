/**
 * Compact notation for transactions: `x+1` appends 1 to the list x, `x=12` reads [1, 2] from it,
 * and `x=` reads it as empty.
 */
export interface Operation {
  readonly type: "invoke" | "ok" | "fail" | "info";
  readonly f: "txn";
  readonly process: number;
  readonly value: readonly (readonly unknown[])[];
}

export const operation = (
  text: string,
  type: Operation["type"] = "ok",
  process = 0,
): Operation => ({
  type,
  f: "txn",
  process,
  value: text.split(" ").map((step) => {
    const [list = "", how, ...elements] = step;
    const read = type === "ok" ? elements.map(Number) : null;
    return how === "+" ? ["append", list, Number(elements.join(""))] : ["r", list, read];
  }),
});

/** Committed transactions without invocations, and so without real-time order. */
export const committed = (...texts: readonly string[]): readonly Operation[] =>
  texts.map((text) => operation(text));

/** Transactions that are invoked and committed sequentially. */
export const inTurn = (...texts: readonly string[]): readonly Operation[] =>
  texts.flatMap((text, process) => [
    operation(text, "invoke", process),
    operation(text, "ok", process),
  ]);
