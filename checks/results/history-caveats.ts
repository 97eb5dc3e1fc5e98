/**
 * The caveats of a pass of `linearize` or `transactions`, each with its class and its words.
 *
 * A `bound` is only what the user has stated: by an option, by the format of the file, or by the
 * choice of the data type. If a default leaves out a comparison whose data is in the history, the
 * comparison is made, and a difference is `open` until the user states the option.
 */
import { listed } from "../base/text.ts";
import { acceptableKindsOf, refusalsUnlessAccepted } from "./accepts-option.ts";
import { bound, type Caveat, type CaveatKind, open, vacuous } from "./caveats.ts";

/**
 * `assumed` follows "assuming that". A caveat that refuses a pass also has a `text`, which follows
 * "but", and a remedy.
 */
type Wording = readonly [assumed: string, text?: string, remedy?: string];

const FINAL_READS = "end the history with a final read on every node";

const OF_ANY_HISTORY = {
  "no-reads": vacuous(() => [
    "reads would have shown no anomaly (there are none)",
    "it has no successful read that could show a violation",
    "record calls that read",
  ]),
  "no-writes": vacuous(() => [
    "writes would have been kept (the history shows none)",
    "it shows no write that has taken effect",
    "record writes that succeed, and then read them",
  ]),
  "file-guess": open((warning: string) => [
    `the warning hides no violation (line ${warning})`,
    `that rests on a guess in reading the file (line ${warning})`,
    "correct the file",
  ]),
} satisfies Table;

const OF_CALLS = {
  "initial-value": bound((value: string) => [`the initial value is ${value}`]),
  "skipped-responses": bound((responses: string) => [`skipping ${responses} hides no violation`]),
  "reads-of-nil": open((otherwise: string) => [
    "a read of nil says nothing about the value",
    `only if reads of nil are skipped: ${otherwise}`,
    "if nil means that there was no value, add --reads-of-nil observed",
  ]),
  "failed-cas": open((otherwise: string) => [
    "a failed compare-and-set says nothing about the value",
    `only if failed compare-and-sets are skipped: ${otherwise}`,
    "if they fail only when the value differs, add --failed-cas observed",
  ]),

  "no-sessions": vacuous((doing: string) => [
    `sessions would have kept the guarantee (no client ${doing})`,
    `no client ${doing}, so the guarantee was not tested`,
    "give all calls of one session the same client",
  ]),

  "last-read-as-final": bound(() => ["all replicas agree with the last read"]),
  "no-final-read": open((writes: string, ...nodes: string[]) => {
    const where = nodes.length === 0 ? "" : ` on ${listed(nodes, "or")}`;
    return [
      `the ${writes} that no final read followed${where} are not lost`,
      `no final read shows whether some ${writes} were lost${where}`,
      FINAL_READS,
    ];
  }),
  "replicas-differ": open((reads: string) => [
    `the replicas whose ${reads} differ will still converge`,
    `the replicas' ${reads} differ`,
    "give the replicas more time to converge before the final reads",
  ]),

  "initial-total": bound((total: string) => [`the initial total is ${total}`]),
  "uncompared-total": open((total: string) => [
    `the initial total is ${total}`,
    `the total of the reads, ${total}, was not compared across any transfer`,
    "give the initial total with --initial",
  ]),
  "no-transfers": vacuous(() => [
    "transfers would have kept the total (none succeeded)",
    "no transfer succeeded",
    "record transfers that succeed",
  ]),
  "only-total": bound(() => ["the balances match the transfers (only their total was checked)"]),
  "uncompared-balances": open((reason: string) => [
    "the balances match the transfers (only their total was checked)",
    `the balances were not compared with the transfers, since ${reason}`,
    "give the balances with --initial, or only the total to check no more than that",
  ]),
  "stale-balances": open((difference: string) => [
    "a read that does not match the transfers is only stale",
    `${difference}, so a transfer is lost or the read is stale`,
    "mark a final read, or give only the total with --initial",
  ]),
  "unordered-balances": open((difference: string) => [
    "a read may show any choice of the transfers that have begun",
    difference,
    "if the bank promises no order of its reads, give only the total with --initial",
  ]),
  "unread-transfers": bound(() => ["the transfers after the last read are not lost"]),
  "unknown-transfers": open(() => [
    "one choice of the transfers of unknown outcome explains all accounts",
    "too many transfers have an unknown outcome to find a choice that explains all accounts",
    "record fewer such transfers, or give only the total with --initial",
  ]),

  retention: open(() => [
    "the committed messages that polls left out were discarded on purpose",
    "polls left out committed messages, which were lost or discarded",
    "turn the log's retention off",
  ]),
  "lagging-offsets": open(() => [
    "a list that lacks a committed offset only lags",
    "the last list of a node lacks a committed offset, which may be lost",
    "list the committed offsets again once the nodes have converged",
  ]),
  "next-offset": bound(() => ["a list may give the offset after the committed one"]),
} satisfies Table;

const OF_TRANSACTIONS = {
  "skipped-calls": bound((calls: string) => [`skipping ${calls} hides no anomaly`]),
  "unchecked-calls": open((calls: string) => [
    `skipping ${calls} hides no anomaly`,
    `it has ${calls} outside of transactions, which the check skips`,
    "record each read and write as a step of a transaction",
  ]),
  "unstated-level": open((level: string) => [
    `the database does not promise ${level}`,
    `it violates ${level}, and no level was stated`,
    "name the level that the database promises with --consistency (in code, `level` or `levels`)",
  ]),
  "unread-appends": open(() => [
    "the appends that nobody read can be ordered",
    "no valid order was found for the appends that nobody read",
    "end the history with a read of every list",
  ]),
  "unordered-writes": open(() => [
    "the writes whose order is unknown can be ordered",
    "no valid order of the writes was found, and the history is too long to try them all",
    "check a shorter history, or one that appends to lists",
  ]),
  "unwritten-value": open((value: string) => [
    `the initial value is ${value}`,
    `only if the registers start as ${value}, which was read but never written`,
    "state the initial value with --initial",
  ]),
  "unrecorded-writes": open(() => [
    "the values that were read are initial, or come from unrecorded writes",
    "it has no writes, so its reads were compared only with each other",
    "record the writes",
  ]),
  "altered-steps": open(() => [
    "the steps that a completion lacks did not take effect",
    "some completions do not have the steps of their invocations",
    "record every step in both",
  ]),
  "no-invocations": open(() => [
    "the transactions without an invocation respect real time",
    "real-time order was not checked for the transactions without an invocation",
    "record the invocations, or name a level without real time with --consistency",
  ]),
  "no-processes": open(() => [
    "the transactions without a process keep the order of their clients",
    "the order of sessions was not checked for the transactions without a process",
    "record the processes, or name a level without sessions with --consistency",
  ]),
} satisfies Table;

type Table = Record<string, CaveatKind<(...about: string[]) => Wording>>;

const CAVEATS = { ...OF_ANY_HISTORY, ...OF_CALLS, ...OF_TRANSACTIONS };

/** The names that `accepts` takes for a history of calls, and for one of transactions. */
export const HISTORY_ACCEPTS = acceptableKindsOf({ ...OF_ANY_HISTORY, ...OF_CALLS });
export const TRANSACTIONS_ACCEPTS = acceptableKindsOf({ ...OF_ANY_HISTORY, ...OF_TRANSACTIONS });

export interface HistoryCaveat extends Caveat {
  readonly assumed: string;
}

export const historyCaveat = <Kind extends keyof typeof CAVEATS>(
  kind: Kind,
  ...about: Parameters<(typeof CAVEATS)[Kind]["word"]>
): HistoryCaveat => {
  const entry: Table[string] = CAVEATS[kind];
  const [assumed, text = assumed, remedy] = entry.word(...about);
  return { kind, class: entry.class, assumed, text, remedy };
};

/** The fields `assumptions` and `refused` of a pass that has these caveats. */
export const historyCaveatFields = (
  caveats: readonly HistoryCaveat[],
  accepts: readonly string[] | undefined,
) => ({
  ...(caveats.length > 0 && { assumptions: [...new Set(caveats.map(({ assumed }) => assumed))] }),
  ...refusalsUnlessAccepted(caveats, accepts),
});
