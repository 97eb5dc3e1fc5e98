/** Conformance adapter for try-confirm-cancel: one transaction, in which each branch pays 1. */
import type { Context, Send } from "../../../models/language/protocol.ts";
import type { Adapter, RunningNode, StartNode } from "../../adapter.ts";
import {
  type Reply,
  Branch,
  type Call,
  Manager,
  type Phase,
  type Row,
} from "../../commit/try-confirm-cancel.ts";
import { carryOut, sitesOf } from "../../sites.ts";

const TRANSACTION = "payment";

const TAGS: Readonly<Record<(Reply | Call)["kind"], string>> = {
  try: "Try",
  reserved: "Reserved",
  refused: "Refused",
  confirm: "Confirm",
  cancel: "Cancel",
  done: "Done",
};
const KINDS = new Map(Object.entries(TAGS).map(([kind, tag]) => [tag, kind]));

const hostOf = (context: Context) => {
  const { ids, siteOf, idsOf } = sitesOf(context, "manager", "branch");
  const sendOf = ({ to, kind }: Reply | Call): Send => ({
    to: idsOf(to),
    tag: TAGS[kind],
    payload: {},
  });
  return { amounts: ids.slice(1).map(() => 1), siteOf, idsOf, sendOf };
};

const manager: StartNode = (context) => {
  const { amounts, siteOf, idsOf, sendOf } = hostOf(context);
  const run = (log: readonly Phase[]): RunningNode => {
    const disk = [...log];
    const core = Manager.recover(TRANSACTION, amounts, disk);
    const handle = (tag: string, from: number) => {
      if (tag === "Begin") return core.begin();
      if (tag === "TryTimeout") return core.tryTimeout();
      if (tag === "Retry") return core.retry();
      const kind = KINDS.get(tag) as Reply["kind"];
      return core.receive(from, { to: [0], kind, transaction: TRANSACTION });
    };
    return {
      take: ({ tag, from }) => carryOut(handle(tag, siteOf(from)), disk, sendOf),
      state: () => ({ phase: core.phase, done: new Set(idsOf(core.responded)) }),
      restarted: () => run(disk),
    };
  };
  return run([]);
};

const branch: StartNode = (context, initial) => {
  const { siteOf, sendOf } = hostOf(context);
  const { available: deposit } = initial as { readonly available: number };
  const run = (rows: readonly Row[]): RunningNode => {
    const disk = [...rows];
    const core = new Branch(deposit, disk);
    return {
      take: ({ tag, from }) => {
        const kind = KINDS.get(tag) as Call["kind"];
        const call = { to: [], kind, transaction: TRANSACTION, amount: 1 };
        return carryOut(core.receive(siteOf(from), call), disk, sendOf);
      },
      state: () => ({
        available: core.available,
        reserved: core.reserved,
        spent: core.spent,
        fence: core.statusOf(TRANSACTION) ?? "none",
      }),
      restarted: () => run(disk),
    };
  };
  return run([]);
};

const adapter: Adapter = { roles: { manager, branch } };
export default adapter;
