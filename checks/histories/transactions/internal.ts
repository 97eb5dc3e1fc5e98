/** Checks internal consistency: a transaction's reads must agree with its own earlier steps. */
import { type Finding, listText } from "./finding.ts";
import type { Name, Step, Transaction } from "./history.ts";

/**
 * A transaction's view of a list: all of it after a read, otherwise just the suffix it appended.
 */
interface Known {
  readonly elements: readonly Name[];
  readonly isWhole: boolean;
}

export const internalFindings = ({ steps }: Transaction, by: number): readonly Finding[] => {
  const lists = new Map<Name, Known>();
  return steps.flatMap((step, at): readonly Finding[] => {
    const known = lists.get(step.list);
    if (step.do === "append") {
      const elements = [...(known?.elements ?? []), step.element];
      lists.set(step.list, { elements, isWhole: known?.isWhole ?? false });
      return steps.slice(0, at).some((read) => contains(read, step)) ? [futureRead(step, by)] : [];
    }
    lists.set(step.list, { elements: step.elements, isWhole: true });
    return known === undefined || agrees(step.elements, known)
      ? []
      : [inconsistentRead(step, known, by)];
  });
};

const contains = (read: Step, { list, element }: Append): boolean =>
  read.do === "read" && read.list === list && read.elements.includes(element);

const agrees = (elements: readonly Name[], { elements: known, isWhole }: Known): boolean => {
  const before = elements.length - known.length;
  const isLongEnough = isWhole ? before === 0 : before >= 0;
  return isLongEnough && known.every((element, at) => element === elements[before + at]);
};

type Append = Extract<Step, { readonly do: "append" }>;
type Read = Extract<Step, { readonly do: "read" }>;

const futureRead = ({ list, element }: Append, by: number): Finding => ({
  name: "future-read",
  transactions: [by],
  why: [`T1 read ${element} in ${list} before it appended it`],
});

const inconsistentRead = ({ list, elements }: Read, known: Known, by: number): Finding => {
  const expected = known.isWhole
    ? `it had to be ${listText(known.elements)}`
    : `it had to end with its own ${known.elements.join(", ")}`;
  const why = [
    `T1 read ${listText(elements)} in ${list}, but by its own reads and appends ${expected}`,
  ];
  return { name: "internal", transactions: [by], why };
};
