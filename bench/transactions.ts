/** Measures `strategos transactions` on long histories of lists and of registers. */
import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { simulated, type Simulation } from "../test/histories/transactions/simulated.ts";
import { type ProcessTiming, withHistoryFile } from "./history-file.ts";

export type TransactionsTiming = Simulation & ProcessTiming;

/** A serial store leaves no cycle to search for; a stale one has cycles throughout. */
const LEVELS = [
  ["serial", "strict-serializable"],
  ["stale", "read-committed"],
] as const;

/**
 * @param root the root of the built repository.
 * @param compiled the folder of the compiled benchmarks.
 */
export const measureTransactions = (
  root: string,
  compiled: string,
  transactions: number,
): Promise<readonly TransactionsTiming[]> =>
  withHistoryFile(compiled, async (file, time) => {
    const timings: TransactionsTiming[] = [];
    for (const writes of ["append", "w"] as const)
      for (const [store, level] of LEVELS) {
        const simulation = { writes, store, transactions };
        await pipeline(linesOf(simulated(simulation)), createWriteStream(file));
        const timing = await time(join(root, "dist"), [
          "transactions",
          file,
          "--consistency",
          level,
        ]);
        timings.push({ ...simulation, ...timing });
      }
    return timings;
  });

function* linesOf(records: Iterable<object>): Generator<string> {
  for (const record of records) yield `${JSON.stringify(record)}\n`;
}
