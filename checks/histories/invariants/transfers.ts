/**
 * Compares a bank's final balances with its transfers. The total stays right if a transfer is lost,
 * is applied twice, or takes effect although it failed.
 */
import { groupedBy } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import type { Operation } from "../linearizability/history.ts";
import { textOf } from "../linearizability/values.ts";
import type { Findings } from "./findings.ts";
import { subsetSums } from "./subset-sums.ts";

type Balances = Readonly<Record<string, number>>;

/** The steps that the sums of one bank may take: about a second. */
const STEPS = 2 ** 25;

/** What one transfer does to one account. */
interface Change {
  readonly account: string;
  readonly amount: number;
  readonly transfer: Operation;
}

/**
 * Other reads than final ones may be stale, and so show any subset of the transfers.
 * @param initial null if the balances before the first transfer are not known.
 */
export const checkTransfers = (
  part: readonly Operation[],
  reads: readonly Operation[],
  initial: Balances | null,
  findings: Pick<Findings<"wrong-balance">, "report" | "assume">,
): void => {
  const changes = part.filter(({ call }) => call.do === "transfer").flatMap(changesOf);
  const finals = reads.filter(({ isFinal }) => isFinal);
  const amounts = [...changes.map(({ amount }) => amount), ...Object.values(initial ?? {})];
  if (initial === null || finals.length === 0 || !amounts.every(Number.isSafeInteger))
    return findings.assume(UNCOMPARED);
  const [byAccount, budget] = [groupedBy(changes, ({ account }) => account), { steps: STEPS }];
  // Each account is checked alone, and the total ties together only the two sides of one transfer.
  if (part.filter(({ call, end }) => call.do === "transfer" && end === null).length > 1)
    findings.assume("one choice of the transfers of unknown outcome explains all accounts");
  for (const read of finals)
    for (const [account, balance] of Object.entries(read.answer as Balances)) {
      const begun = (byAccount.get(account) ?? []).filter(
        ({ transfer }) => transfer.start <= read.end!,
      );
      const isDone = ({ transfer: { end } }: Change): boolean => end !== null && end < read.start;
      const sum = begun.filter(isDone).reduce((all, { amount }) => all + amount, initial[account]!);
      const open = begun.filter((change) => !isDone(change)).map(({ amount }) => amount);
      const isSum = subsetSums(open, budget);
      if (isSum === null) return findings.assume(UNCOMPARED);
      if (isSum(balance - sum)) continue;
      findings.report("wrong-balance", () => [
        `the account ${account} ends with ${balance}, but its transfers leave ${sum}` +
          (open.length === 0 ? "" : ", and those of unknown outcome do not explain the difference"),
        [...begun.map(({ transfer }) => transfer), read],
      ]);
      break;
    }
};

const UNCOMPARED = "the balances match the transfers (only their total was checked)";

const changesOf = (transfer: Operation): readonly Change[] => {
  const { from, to, amount } = transfer.call;
  return [
    { account: nameOf(from!), amount: -(amount as number), transfer },
    { account: nameOf(to!), amount: amount as number, transfer },
  ];
};

const nameOf = (account: Json): string => (typeof account === "string" ? account : textOf(account));
