/** Checks internal consistency: a transaction's reads of a list must agree with its own steps. */
import type { Finding } from "./finding.ts";
import { haveSameStart, type List } from "./lists.ts";
import { listText, type Name, nameText, type Prefix, type Step, whole } from "./steps.ts";

export function* internalFindings(list: List): Generator<Finding> {
  /** The current transaction's last read, and what it has appended since. */
  let read: Step | null = null;
  let appended: Name[] = [];
  const early = new Set<Name | null>();
  for (const [at, step] of list.steps.entries()) {
    const { by, value } = step;
    if (by !== list.steps[at - 1]?.by) [read, appended] = [null, []];
    if (step.isWrite) {
      appended.push(value!);
      if (!early.has(value)) continue;
      const why = [`T1 read ${nameText(value)} in ${list.name} before it appended it`];
      yield { name: "future-read", transactions: [by], why };
    } else {
      if (!agrees(step, read, appended)) yield inconsistentRead(step, read, appended, list);
      if (step.at < (list.lastOf.get(by)?.at ?? 0)) addLaterAppends(step, list, early);
      [read, appended] = [step, []];
    }
  }
}

/** Collects the elements of a read that its own transaction appends only later. */
const addLaterAppends = (read: Step, { writeOf }: List, found: Set<Name | null>): void => {
  for (let at = 0; at < read.length; at++) {
    const append = writeOf.get(read.source[at]!);
    if (append?.by === read.by && append.at > read.at) found.add(append.value);
  }
};

const agrees = (
  { source, length }: Prefix,
  read: Prefix | null,
  appended: readonly Name[],
): boolean => {
  const before = length - appended.length;
  const startsRight =
    read === null
      ? before >= 0
      : before === read.length && haveSameStart(source, read.source, before);
  return startsRight && appended.every((element, at) => element === source[before + at]);
};

const inconsistentRead = (
  step: Step,
  read: Prefix | null,
  appended: readonly Name[],
  { name }: List,
): Finding => {
  const expected =
    read === null
      ? `it had to end with its own ${listText(whole(appended)).slice(1, -1)}`
      : `it had to be ${listText(whole([...read.source.slice(0, read.length), ...appended]))}`;
  const why = [
    `T1 read ${listText(step)} in ${name}, but by its own reads and appends ${expected}`,
  ];
  return { name: "internal", transactions: [step.by], why };
};
