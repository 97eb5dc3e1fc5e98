/** Brute-force reference checker for session guarantees: tries every order of the writes. */
import type { Guarantee, Operation } from "../../../checks/histories/linearizability/history.ts";

const isWrite = ({ call }: Operation): boolean => call.do === "put";

const isBefore = (one: Operation, other: Operation): boolean =>
  one.client === other.client && one.end !== null && one.end < other.start;

const sourceOf = ({ answer }: Operation, all: readonly Operation[]): Operation | undefined =>
  all.find((operation) => isWrite(operation) && operation.call["value"] === answer);

const readsBefore = (operation: Operation, all: readonly Operation[]): readonly Operation[] =>
  all.filter((other) => !isWrite(other) && isBefore(other, operation));

/** All writes that must be visible to a read under a session guarantee. */
const seenBy = (
  read: Operation,
  all: readonly Operation[],
  guarantee: Guarantee,
): ReadonlySet<Operation> => {
  const seen = new Set([sourceOf(read, all)].flatMap((write) => write ?? []));
  const addAll = (reads: readonly Operation[]): void => {
    for (const one of reads) for (const write of seenBy(one, all, guarantee)) seen.add(write);
  };
  if (guarantee === "read-your-writes") {
    for (const one of all) if (isWrite(one) && isBefore(one, read)) seen.add(one);
    return seen;
  }
  addAll(readsBefore(read, all));
  for (const write of seen) {
    if (guarantee === "monotonic-writes")
      for (const one of all) if (isWrite(one) && isBefore(one, write)) seen.add(one);
    if (guarantee === "writes-follow-reads") addAll(readsBefore(write, all));
  }
  return seen;
};

export const holdsByDefinition = (all: readonly Operation[], guarantee: Guarantee): boolean => {
  const reads = all.filter((operation) => !isWrite(operation) && operation.end !== null);
  for (const read of reads) {
    const source = sourceOf(read, all);
    if (read.answer !== 0 && (source === undefined || source.start > read.end!)) return false;
  }
  const seen = reads.map((read) => ({ read, writes: seenBy(read, all, guarantee) }));
  const isAllowedNext = (write: Operation, placed: readonly Operation[]): boolean => {
    const before = new Set(
      all.filter(
        (operation) =>
          isWrite(operation) && operation.key === write.key && isBefore(operation, write),
      ),
    );
    if (guarantee === "monotonic-writes")
      for (const one of all) if (isWrite(one) && isBefore(one, write)) before.add(one);
    if (guarantee === "writes-follow-reads")
      for (const read of readsBefore(write, all))
        for (const one of seenBy(read, all, guarantee)) before.add(one);
    return [...before].every((operation) => placed.includes(operation));
  };
  const isRight = (order: readonly Operation[]): boolean =>
    seen.every(({ read, writes }) => {
      const last = order.findLast((write) => write.key === read.key && writes.has(write));
      return (last?.call["value"] ?? 0) === read.answer;
    });
  const isOrdered = (placed: readonly Operation[], left: readonly Operation[]): boolean =>
    left.length === 0
      ? isRight(placed)
      : left.some(
          (write) =>
            isAllowedNext(write, placed) &&
            isOrdered(
              [...placed, write],
              left.filter((other) => other !== write),
            ),
        );
  return isOrdered([], all.filter(isWrite));
};
