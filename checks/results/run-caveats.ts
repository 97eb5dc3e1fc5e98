/**
 * The caveats of a test of a real system, each with its class and its words. The checks of the
 * run's history and logs have tables of their own.
 */
import { acceptableKindsOf } from "./accepts-option.ts";
import { bound, type Caveat, type CaveatKind, open, vacuous } from "./caveats.ts";
import { HISTORY_ACCEPTS, TRANSACTIONS_ACCEPTS } from "./history-caveats.ts";

type Table = Record<string, CaveatKind<(...about: string[]) => readonly [string, remedy?: string]>>;

const CAVEATS = {
  // These complete "assuming that".
  "one-sample": bound(() => ["other runs are like this one, which is one sample"]),
  "other-faults": bound((tried: string, untried: string) => [
    (tried === "" ? "no fault occurs" : `no fault occurs but ${tried}, one at a time`) +
      (untried === "" ? "" : ` (not tried: ${untried})`),
  ]),
  fsync: bound(() => ["nodes fsync what must survive a power loss (SIGKILL keeps unsynced files)"]),
  "unchecked-error": bound((error: string, calls: string) => [
    `the error ${error} of ${calls} says nothing about the key`,
  ]),

  "uninjected-fault": vacuous((fault: string) => [
    `the run ended before any fault of the kind ${fault}`,
    "let the test run longer, or shorten the interval between faults",
  ]),
  "ineffective-fault": vacuous((fault: string, reason: string) => [
    `the fault ${fault} had no effect: ${reason}`,
    "let the test run longer, or leave that fault out",
  ]),
  "declined-fault": bound((fault: string, error: string) => [
    `a fault of the kind ${fault} was not carried out: ${error}`,
  ]),
  "silent-node": open((node: string) => [
    `no call to ${node} succeeded, even without a fault`,
    "let every node serve calls, or forward them to one that does",
  ]),
  "unreached-node": bound((node: string) => [`no call to ${node} succeeded`]),
} satisfies Table;

/** The names that `accepts` takes for a run: its own, and those of its history. */
export const RUN_ACCEPTS: readonly string[] = [
  ...new Set([...acceptableKindsOf(CAVEATS), ...HISTORY_ACCEPTS, ...TRANSACTIONS_ACCEPTS]),
];

export const runCaveat = <Kind extends keyof typeof CAVEATS>(
  kind: Kind,
  ...about: Parameters<(typeof CAVEATS)[Kind]["word"]>
): Caveat => {
  const entry: Table[string] = CAVEATS[kind];
  const [text, remedy] = entry.word(...about);
  return { kind, class: entry.class, text, remedy };
};
