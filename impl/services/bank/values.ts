/** The requests, messages and records of the bank, and what its two roles have in common. */
import { codecOf, Natural, Positive, Schema as S, variant } from "../../codec.ts";
import type { Answer, Protocol, Types } from "../../core.ts";

/** The limits keep a read within one message, and all sums exact. */
export const BankOptions = S.Struct({
  /** The number of accounts. Node 1 keeps the even ones, from 0, and node 2 the odd. */
  accounts: S.Int.pipe(S.between(2, 1_000)),
  /** The opening balance of each account. */
  balance: S.Int.pipe(S.between(0, 1e9)),
  /**
   * The milliseconds after which the coordinator gives a request up. A bank that has forwarded it
   * waits half as long again.
   */
  timeout: Positive,
  /** The waiting requests of a node above which it refuses others as `busy`. */
  pendingMax: Positive,
  /** The records between two checkpoints. */
  checkpointAfter: Positive,
});
export type BankOptions = typeof BankOptions.Type;

export const BANKS: readonly number[] = [1, 2];

export const bankOf = (account: number): number => BANKS[account % BANKS.length]!;

/** Nodes count time in ticks of this many milliseconds, and only while they wait for something. */
export const TICK = 100;

/** Whether a message that was first sent `age` ticks ago is to be sent again. */
export const isDue = (age: number, period = 2): boolean => age % period === 0;

/** The incarnation of the node that made the id, and a number that increases within it. */
const Id = S.Tuple(Natural, Natural);
export type Id = typeof Id.Type;

export const compareIds = (one: Id, other: Id): number => one[0] - other[0] || one[1] - other[1];

export const keyOf = ([incarnation, number]: Id): string => `${incarnation}.${number}`;

export const Transfer = S.Struct({
  from: Natural,
  to: Natural,
  amount: Natural.pipe(S.filter((amount) => amount > 0, { description: "a whole number from 1" })),
});
export type Transfer = typeof Transfer.Type;

const BankRequest = S.Union(variant("transfer", Transfer.fields), variant("read", {}));
export type BankRequest = typeof BankRequest.Type;

/** Pairs of an account and its balance. */
const Balances = S.Array(S.Tuple(Natural, Natural));
export type Balances = typeof Balances.Type;

/** Why a bank votes no. A `conflict` means that the funds depend on transactions in doubt. */
const Objection = S.Literal("insufficient-funds", "no-such-account", "conflict");
export type Objection = typeof Objection.Type;

const BankResult = S.Union(
  /** Only a `committed` transfer has had an effect. */
  S.Struct({ kind: S.Literal("committed", ...Objection.literals) }),
  variant("balances", { balances: Balances }),
);
export type BankResult = typeof BankResult.Type;

/**
 * Every transaction below the `floor` is finished: it has aborted, or both banks have logged its
 * commit. So one number lets a bank forget them all, and still recognize their delayed messages.
 */
const stamp = { id: Id, floor: Id };

/** A message of presumed abort, for one transaction. */
const StepMessage = S.Union(
  variant("prepare", { ...stamp, transfer: Transfer }),
  variant("no", { ...stamp, objection: Objection }),
  S.Struct({ kind: S.Literal("yes", "commit", "abort", "ack", "inquiry"), ...stamp }),
);
export type StepMessage = typeof StepMessage.Type;

const Forward = variant("forward", {
  id: Id,
  /** The sender no longer waits for its requests with lower numbers than this. */
  oldest: Natural,
  /** The only incarnation of the coordinator that may execute the request; 0 for none. */
  addressee: Natural,
  request: BankRequest,
});
export type Forward = typeof Forward.Type;

const BankMessage = S.Union(
  ...StepMessage.members,
  variant("read", { id: Id }),
  variant("balances", { id: Id, balances: Balances }),
  Forward,
  /** The coordinator's response to a `forward` with another addressee. */
  variant("incarnation", { incarnation: Natural }),
  variant("answer", {
    id: Id,
    answer: S.Union(
      S.Struct({ outcome: S.Literal("done"), result: BankResult }),
      S.Struct({ outcome: S.Literal("refused", "unknown"), reason: S.String }),
    ),
  }),
);
export type BankMessage = typeof BankMessage.Type;

const BankRecord = S.Union(
  /** The first record of every log. */
  variant("open", { version: S.Literal(1), node: Natural, accounts: Natural, balance: Natural }),
  /** In a bank's checkpoint. Commits that follow it without their `yes` are in the balances. */
  variant("state", { balances: Balances, floor: Id }),
  variant("yes", { id: Id, transfer: Transfer }),
  S.Struct({ kind: S.Literal("commit", "abort", "end"), id: Id }),
);
export type BankRecord = typeof BankRecord.Type;

export interface BankTypes extends Types {
  readonly message: BankMessage;
  readonly record: BankRecord;
  readonly request: BankRequest;
  readonly result: BankResult;
}

export const codecs: Protocol<BankTypes>["codecs"] = {
  message: codecOf(BankMessage),
  record: codecOf(BankRecord),
  request: codecOf(BankRequest),
};

export type BankAnswer = Answer<BankResult>;

export type Respond = (answer: BankAnswer) => void;

export interface BankView {
  readonly role: "coordinator" | "bank";
  /** A bank's accounts, without the transactions in doubt. The coordinator has none. */
  readonly balances: Readonly<Record<number, number>>;
  /** The transactions that await a decision or, on the coordinator, its acknowledgement. */
  readonly inDoubt: readonly string[];
  /** The number of transactions in memory, finished ones included. */
  readonly remembered: number;
  /** The number of requests that wait for an answer. */
  readonly pending: number;
}

/** The coordinator or a bank. It adds what it does to the node's output. */
export interface Role {
  /** Whether it needs another `tick`. */
  readonly isWaiting: boolean;
  request(request: BankRequest, respond: Respond): void;
  receive(from: number, message: BankMessage): void;
  link(peer: number, up: boolean): void;
  tick(): void;
  flush?(): void;
  /** Records from which it recovers its present state. */
  checkpoint(): readonly BankRecord[];
  view(): BankView;
}
