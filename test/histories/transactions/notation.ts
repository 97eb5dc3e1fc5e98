/**
 * Compact notation for transactions: `x+1` appends 1 to the list x, `x=12` reads [1, 2] from it,
 * and `x=` reads it as empty. `x<1` writes 1 to the register x, `x>1` reads 1, and `x>` null.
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
    if (how === "<") return ["w", list, Number(elements.join(""))];
    if (how === ">") return ["r", list, type === "ok" && elements[0] ? Number(elements[0]) : null];
    const read = type === "ok" ? elements.map(Number) : null;
    return how === "+" ? ["append", list, Number(elements.join(""))] : ["r", list, read];
  }),
});

/** Committed transactions of separate processes without invocations, and so without any order. */
export const committed = (...texts: readonly string[]): readonly Operation[] =>
  texts.map((text, process) => operation(text, "ok", process));

/** Transactions that are invoked and committed sequentially. */
export const inTurn = (...texts: readonly string[]): readonly Operation[] =>
  texts.flatMap((text, process) => [
    operation(text, "invoke", process),
    operation(text, "ok", process),
  ]);

/** Committed transactions of one process, without invocations. */
export const inSession = (...texts: readonly string[]): readonly Operation[] =>
  texts.map((text) => operation(text, "ok", 99));

/** A G2 cycle: each transaction finds one list empty, and appends to the next. */
export const ring = (keys: readonly string[]): readonly object[] =>
  keys.map((key, at) => ({
    type: "ok",
    value: [
      ["r", key, []],
      ["append", keys[(at + 1) % keys.length], 1],
    ],
  }));
