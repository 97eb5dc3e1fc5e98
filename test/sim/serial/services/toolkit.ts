/** What the small services share: clients of PostgreSQL, Redis and an outside API, and replies. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import pg from "pg";
import type { RaceOptions } from "../../../../checks/sim.ts";

export interface Service {
  /** Serves the request `a` or `b`. A result with a `status` is the reply. */
  readonly handle: (who: string) => unknown;
  readonly start?: () => unknown;
  readonly options?: RaceOptions;
  readonly accepts?: readonly string[];
  /** The name of Redis's host. Default: `redis`. */
  readonly redisHost?: string;
  /** A text that the report's reason, vacuity or assumptions must contain. */
  readonly says?: string;
}

export const RETRY: RaceOptions = { pairs: [], retries: ["a"] };

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
export const sql = async (text: string, ...values: unknown[]) =>
  (await pool.query(text, values)).rows[0];

export const account = () => sql("SELECT * FROM accounts WHERE id = 1");
export const set = (column: string, value: unknown) =>
  sql(`UPDATE accounts SET ${column} = $1 WHERE id = 1`, value);
export const add = () => sql("UPDATE accounts SET n = n + 1 WHERE id = 1 RETURNING n");
export const racyAdd = async () => set("n", (await account()).n + 1);
export const optimisticAdd = async () =>
  sql("UPDATE accounts SET n = n + 1 WHERE id = 1 AND n = $1 RETURNING n", (await account()).n);
export const claim = () =>
  sql("UPDATE accounts SET done = true WHERE id = 1 AND NOT done RETURNING n");
export const log = (who: string) => sql("INSERT INTO log (who) VALUES ($1)", who);
export const insert = async (table: string, who: string): Promise<number> =>
  (await sql(`INSERT INTO ${table} (who) VALUES ($1) RETURNING id`, who)).id;

/** Acts once in every serial order, but twice if the requests overlap. */
export const racyOnce =
  (act: (who: string) => unknown, refusal?: object) => async (who: string) => {
    if ((await account()).done) return refusal;
    await act(who);
    return set("done", true);
  };

export const sleep = (ms: number) => new Promise((resolve) => void setTimeout(resolve, ms));
export const after = (ms: number, work: () => unknown) => void setTimeout(work, ms);
export const every = (ms: number, work: () => unknown) => () => void setInterval(work, ms);

/** Takes two steps, such that overlapping requests take the second in the opposite order. */
export const crosswise = async <T>(
  who: string,
  first: () => Promise<T>,
  second: (result: T) => unknown,
) => {
  const result = await first();
  if (who === "a") await sleep(30);
  await second(result);
};

export const call = async (path: string, body: unknown = {}, init: RequestInit = {}) =>
  (
    await fetch(`http://api.test${path}`, { method: "POST", body: JSON.stringify(body), ...init })
  ).text();

/** Charges before it claims, and lets the loser undo its charge. */
export const chargeThenClaim = (undo: (charge: string) => unknown) => async (who: string) => {
  if ((await account()).done) return;
  const charge = await call("/charges", { who, amount: 10 });
  if (!(await claim())) await undo(charge);
};

const idle: Socket[] = [];
/** Returns the last line of the reply, or null. */
export const redis = async (...words: (string | number)[]): Promise<string | null> => {
  const socket = idle.pop() ?? connect(6379, process.env["REDIS_HOST"]);
  socket.write(`${words.map((word) => `'${word}'`).join(" ")}\r\n`);
  let reply = "";
  while (!/^(?:\$\d+\r\n.*|(?!\$\d).+)\r\n$/.test(reply))
    reply += String(await once(socket, "data"));
  idle.push(socket);
  return reply.startsWith("$-1") ? null : reply.trim().replace(/^\$\d+\r\n|^./, "");
};

/** Returns the entry at `key`, which it first fills with the account's `n` if it is missing. */
export const cachedCount = async (key: string, ...expiry: string[]) =>
  (await redis("GET", key)) ?? redis("SET", key, (await account()).n, ...expiry);

/** Lets `a` read and `b` write. */
export const readAndWrite = (read: () => unknown, write: () => unknown) => (who: string) =>
  who === "a" ? read() : write();

/** Like `cachedCount`, but the key has a version. */
export const versionedCount = async () =>
  cachedCount(`account:${(await redis("GET", "version")) ?? 0}`, "EX", "600");

export const redirect = (location: string) => ({ status: 302, headers: { location } });
export const graphqlError = (code: string) => ({
  status: 200,
  body: { data: null, errors: [{ message: code, extensions: { code } }] },
});
