/** Several reads and writes as one PBFT operation, so that they share its signatures. */
import type { Event } from "../../core.ts";
import type { StateMachine } from "../../services/state-machine.ts";
import type { Service } from "./state.ts";

/** The first character of an item. A command follows, a query, or a text that is its own result. */
export const [WRITE, READ, ECHO] = ["w", "r", "e"];

/** An operation ends with the item whose result exceeds this total length, to bound the reply. */
const RESULTS_LENGTH = 2 ** 18;

/** A line of lengths, then the texts as they are: JSON would escape their quotes once more. */
export const pack = (texts: readonly string[]): string =>
  `${texts.map(({ length }) => length).join(" ")}\n${texts.join("")}`;

/** Returns no texts for anything that `pack` has not made: a faulty client can sign that too. */
export const unpack = (packed: string): readonly string[] => {
  let end = packed.indexOf("\n") + 1;
  const line = packed.slice(0, end);
  if (/[^\d \n]|^\D| \D/.test(line) || line === "") return [];
  const lengths = line.split(" ").map(Number);
  const texts = lengths.map((length) => packed.slice(end, (end += length)));
  return end === packed.length ? texts : [];
};

/** Executes operations on a state machine. A result has those of the items that were executed. */
export const serviceOf = (machine: StateMachine, emit: (event: Event<never>) => void): Service => ({
  execute: (operations, index) => {
    const commands: string[] = [];
    const replies = operations.map((operation) => {
      const results: string[] = [];
      let length = 0;
      for (const item of unpack(operation)) {
        const [kind, text] = [item[0], item.slice(1)];
        if (kind === WRITE) commands.push(text);
        if (kind === ECHO) results.push(text);
        else results.push(kind === WRITE ? machine.apply(text) : machine.query(text));
        length += results.at(-1)!.length + 2;
        if (length > RESULTS_LENGTH) break;
      }
      return pack(results);
    });
    emit({ kind: "apply", index, commands });
    return replies;
  },
  snapshot: () => machine.snapshot(),
  restore: (chunks, index) => {
    machine.restore(chunks);
    emit({ kind: "install", index, chunks });
  },
});
