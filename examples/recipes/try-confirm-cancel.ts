/**
 * Try-Confirm-Cancel (TCC): an order of 1,000 is paid with a voucher of 200 and 800 from an account,
 * each in a database of its own. If a try times out, its cancel may arrive first: an empty rollback.
 */
import type { ClientBase } from "pg";
import { world } from "strategos/sim";

const PARTS = { voucher: 200, account: 800 };
const TRY_TIMEOUT_MS = 500;

const schemaWith = (amount: number) => `CREATE TABLE funds (free int, frozen int);
  CREATE TABLE branches (id text PRIMARY KEY, state text);
  INSERT INTO funds VALUES (${amount}, 0)`;

const FREEZE = "UPDATE funds SET free = free - $1, frozen = frozen + $1";
const THAW = "UPDATE funds SET free = free + $1, frozen = frozen - $1";
const SPEND = "UPDATE funds SET frozen = frozen - $1";
const CLAIM = "INSERT INTO branches VALUES ($1, $2) ON CONFLICT DO NOTHING";
const FINISH = "UPDATE branches SET state = $2 WHERE id = $1 AND state = 'tried'";

/** Each phase is one local transaction. */
type Phase = (tx: ClientBase, id: string, amount: number) => Promise<unknown>;

const reserve: Phase = async (tx, id, amount) => {
  const isFirst = (await tx.query(CLAIM, [id, "tried"])).rowCount === 1;
  if (isFirst) await tx.query(FREEZE, [amount]);
  return isFirst;
};

const confirm: Phase = async (tx, id, amount) => {
  if ((await tx.query(FINISH, [id, "confirmed"])).rowCount === 1) await tx.query(SPEND, [amount]);
};

/** Wrong: it releases what was never reserved. */
const cancelBlindly: Phase = (tx, _, amount) => tx.query(THAW, [amount]);

/** Still wrong: an empty rollback leaves no record, so a late try reserves for ever. */
const cancelIfTried: Phase = async (tx, id, amount) => {
  if ((await tx.query(FINISH, [id, "cancelled"])).rowCount === 1) await tx.query(THAW, [amount]);
};

/** The row is a fence: it rejects a late try, and waits for one that has not committed yet. */
const cancelWithFence: Phase = async (tx, id, amount) => {
  if ((await tx.query(CLAIM, [id, "cancelled"])).rowCount === 0)
    await cancelIfTried(tx, id, amount);
};

const paying = (undo: Phase) =>
  world((w) => {
    const phases = { try: reserve, confirm, cancel: undo };
    let decision: string | undefined;
    let isLateTryRejected = false;

    const branches = Object.entries(PARTS).map(([name, amount]) => {
      const db = w.postgres({ name: `${name}-db`, schema: schemaWith(amount) });
      w.host(name, async (host) => {
        const { createServer } = await host.import<typeof import("node:http")>("node:http");
        const { Database } = await host.import<typeof import("./database.ts")>("./database.ts");
        const database = new Database(db.url);
        createServer(({ url = "" }, response) => {
          const [, id, phase] = url.split("/") as [string, string, keyof typeof phases];
          void database
            .transaction((tx) => phases[phase](tx, id, amount))
            .then((result) => {
              isLateTryRejected ||= result === false;
              response.writeHead(result === false ? 409 : 200).end();
            });
        }).listen(80);
      });
      return { name, amount, funds: () => db.query("SELECT free, frozen FROM funds")[0]! };
    });

    w.host("shop", { start: 50 }, async () => {
      const call = (name: string, phase: string, signal: AbortSignal | null = null) =>
        fetch(`http://${name}/order-1/${phase}`, { method: "POST", signal }).then(
          ({ ok }) => ok,
          () => false,
        );
      const signal = AbortSignal.timeout(TRY_TIMEOUT_MS);
      const tried = await Promise.all(branches.map(({ name }) => call(name, "try", signal)));
      decision = tried.every(Boolean) ? "confirm" : "cancel";
      for (const { name } of branches) while (!(await call(name, decision)));
    });

    w.always("only what is frozen is released", () =>
      branches.every(({ funds }) => funds()["frozen"] >= 0),
    );
    w.eventually("all pay or none, and nothing stays frozen", () =>
      branches.every(({ amount, funds }) => {
        const { free, frozen } = funds();
        return frozen === 0 && free === (decision === "cancel" ? amount : 0);
      }),
    );
    w.sometimes("the order is confirmed", () => decision === "confirm");
    w.sometimes("a late try is rejected", () => isLateTryRejected);
  });

export default paying(cancelBlindly);

export const withoutFence = paying(cancelIfTried);

export const fixed = paying(cancelWithFence);
