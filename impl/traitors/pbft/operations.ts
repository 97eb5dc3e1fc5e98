/** Several reads and writes as one PBFT operation, so that they share its signatures. */
import type { Event } from "../../core.ts";
import type { StateMachine } from "../../services/state-machine.ts";
import type { Service } from "./state.ts";

/** The first character of an item that holds a command. */
export const WRITE = "w";
/** The first character of an item that holds a query. */
export const READ = "r";
/** The first character of an item whose text is its own result. */
export const ECHO = "e";

/** An operation ends with the item whose result exceeds this total length, to bound the reply. */
const RESULTS_LENGTH = 2 ** 18;

/**
 * Joins texts: a line of their lengths, then the texts. JSON would escape their quotes once more.
 */
export const pack = (texts: readonly string[]): string =>
  `${texts.map(({ length }) => length).join(" ")}\n${texts.join("")}`;

/** Inverts `pack`. Returns no texts for malformed input, which a faulty client can sign too. */
export const unpack = (packed: string): readonly string[] => {
  let end = packed.indexOf("\n") + 1;
  const line = packed.slice(0, end);
  if (/[^\d \n]|^\D| \D/.test(line) || line === "") return [];

  const lengths = line.split(" ").map(Number);
  const texts = lengths.map((length) => {
    const start = end;
    end += length;
    return packed.slice(start, end);
  });
  return end === packed.length ? texts : [];
};

/** Executes operations on a state machine. Each result packs the results of the executed items. */
export const serviceOf = (machine: StateMachine, emit: (event: Event<never>) => void): Service => ({
  execute: (operations, index) => {
    const commands: string[] = [];
    const replies = operations.map((operation) => {
      const results: string[] = [];
      let length = 0;
      for (const item of unpack(operation)) {
        const kind = item[0];
        const text = item.slice(1);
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
