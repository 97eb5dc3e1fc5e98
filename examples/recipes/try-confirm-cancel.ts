/**
 * Try-Confirm-Cancel (TCC): an order of 1,000 is paid with a voucher of 200 and 800 from an account,
 * each in a database of its own. If a try times out, its cancel may arrive first: an empty rollback.
 */
import { world } from "strategos/sim";
import type { Sql } from "./database.ts";

const PARTS = { voucher: 200, account: 800 };
const TRY_TIMEOUT_MS = 500;

const schemaWith = (amount: number) => `CREATE TABLE funds (free int, frozen int);
  CREATE TABLE branches (id text PRIMARY KEY, state text);
  INSERT INTO funds VALUES (${amount}, 0)`;

const FREEZE = "UPDATE funds SET free = free - $1, frozen = frozen + $1";
const THAW = "UPDATE funds SET free = free + $1, frozen = frozen - $1";
const SPEND = "UPDATE funds SET frozen = frozen - $1";
const CLAIM = "INSERT INTO branches VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING id";
const FINISH = "UPDATE branches SET state = $2 WHERE id = $1 AND state = 'tried' RETURNING id";

/** Each phase is one local transaction. */
type Phase = (sql: Sql, id: string, amount: number) => Promise<unknown>;

const reserve: Phase = async (sql, id, amount) => {
  const isFirst = (await sql(CLAIM, id, "tried")).length > 0;
  if (isFirst) await sql(FREEZE, amount);
  return isFirst;
};

const confirm: Phase = async (sql, id, amount) => {
  if ((await sql(FINISH, id, "confirmed")).length > 0) await sql(SPEND, amount);
};

/** Wrong: it releases what was never reserved. */
const cancelBlindly: Phase = (sql, _, amount) => sql(THAW, amount);

/** Still wrong: an empty rollback leaves no record, so a late try reserves for ever. */
const cancelIfTried: Phase = async (sql, id, amount) => {
  if ((await sql(FINISH, id, "cancelled")).length > 0) await sql(THAW, amount);
};

/** The row is a fence: it rejects a late try, and waits for one that has not committed yet. */
const cancelWithFence: Phase = async (sql, id, amount) => {
  if ((await sql(CLAIM, id, "cancelled")).length === 0) await cancelIfTried(sql, id, amount);
};

const paying = (cancel: Phase) =>
  world((w) => {
    const phases = { try: reserve, confirm, cancel };
    let decision: string | undefined;
    let isLateTryRejected = false;

    const branches = Object.entries(PARTS).map(([name, amount]) => {
      const db = w.postgres({ name: `${name}-db`, schema: schemaWith(amount) });
      w.host(name, async (host) => {
        const { createServer } = await host.import<typeof import("node:http")>("node:http");
        const { connect } = await host.import<typeof import("./database.ts")>("./database.ts");
        const { transaction } = connect(db.url);
        createServer(({ url = "" }, response) => {
          const [, id, phase] = url.split("/") as [string, string, keyof typeof phases];
          void transaction((sql) => phases[phase](sql, id, amount)).then((result) => {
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
