/** Finds the anomalies that show in the steps on one register, without a dependency cycle. */
import { type TxnFinding, lostUpdate } from "./finding.ts";
import type { TxnHistory } from "./history.ts";
import { type Name, nameText, type TxnStep } from "./steps.ts";
import type { Writes } from "./writes.ts";

export interface Register extends Writes {
  /** The value before the first write. */
  readonly initial: Name | null;
}

/** Whether each value that is read needs a write. A history may record nothing but reads. */
export const tracesReads = ({ writes, initial }: TxnHistory): boolean =>
  writes !== null || initial !== undefined;

export function* findingsInRegister(
  register: Register,
  history: TxnHistory,
): Generator<TxnFinding> {
  const { name, steps, writeOf, lastOf } = register;
  const updaters = new Map<Name | null, number>();
  for (const [at, read] of steps.entries()) {
    if (read.isWrite) continue;
    history.poll();
    const { by, value } = read;
    const previous = steps[at - 1]?.by === by ? steps[at - 1]! : null;
    if (previous !== null && previous.value !== value) {
      const own = `${previous.isWrite ? "written" : "read"} ${nameText(previous.value)}`;
      const why = [`T1 read ${nameText(value)} in ${name}, although it had just ${own} there`];
      yield { name: "internal", transactions: [by], why };
    }
    if (tracesReads(history)) yield* invalidRead(read, register, history);
    if (previous !== null || !lastOf.has(by) || writeOf.get(value)?.by === by) continue;
    const other = updaters.get(value) ?? by;
    updaters.set(value, other);
    if (other !== by) yield lostUpdate([other, by], `${nameText(value)} in ${name}`, "wrote");
  }
}

const invalidRead = (
  { at, by, value }: TxnStep,
  { name: key, writeOf, lastOf, initial }: Register,
  { outcomes }: TxnHistory,
): readonly TxnFinding[] => {
  const write = writeOf.get(value);
  const found = (name: TxnFinding["name"], rest: string, ...others: number[]) => [
    { name, transactions: [by, ...others], why: [`T1 read ${nameText(value)} in ${key}${rest}`] },
  ];
  if (write === undefined)
    return value === initial ? [] : found("garbage-read", ", but that was never written");
  if (write.by === by) return write.at > at ? found("future-read", " before it wrote it") : [];
  if (outcomes[write.by] === "aborted")
    return found("G1a", ", although T2, which wrote it, was aborted", write.by);
  const final = lastOf.get(write.by)!;
  if (final === write) return [];
  const rest = `, although T2, which wrote it, later wrote ${nameText(final.value)}`;
  return found("G1b", rest, write.by);
};
