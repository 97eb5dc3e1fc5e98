/** A small service whose handlers come in racy and correct versions. */
import { randomBytes, randomUUID } from "node:crypto";
import { createServer, type ServerResponse } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
const sql = async (text: string, ...values: unknown[]) => (await pool.query(text, values)).rows[0];
const hash = () => randomBytes(12).toString("base64");

const signUp = async (table: string) => {
  if (await sql(`SELECT FROM ${table} WHERE email = 'ann'`)) return 422;
  await sql(`INSERT INTO ${table} (email, hash) VALUES ('ann', $1)`, hash());
  return 201;
};
const deposit = async () => {
  const { balance } = await sql("SELECT balance FROM accounts");
  await sql("UPDATE accounts SET balance = $1", balance + 10);
};
const add = () => sql("UPDATE accounts SET balance = balance + 10");
const order = (name: string) => sql("INSERT INTO orders (name) VALUES ($1) RETURNING *", name);
const browse = async () => {
  for (let page = 0; page < 8; page++) await sql("SELECT FROM items");
};
const carts: string[] = [];
let latest: { id: number };
let queue = Promise.resolve();
let currentUser = "";
let isBusy = false;
let firstCall: number | undefined;

const handlers: Record<string, (name: string) => unknown> = {
  signUp: () => signUp("users"),
  join500: () => signUp("members"),
  join409: () => signUp("members").catch(() => 409),
  joinWithBonus: () => signUp("members").catch(() => add().then(() => 409)),
  deposit,
  add,
  depositLater: () => void sleep(500).then(deposit),
  addLater: () => void sleep(500).then(add),
  addMuchLater: () => void sleep(5000).then(add),
  depositSlowly: () => sleep(70).then(deposit),
  depositInTurn: () => (queue = queue.then(deposit)),
  depositAmidReads: async () => {
    await browse();
    await deposit();
    await browse();
  },
  // These two use different tables, and race only through `currentUser`.
  orderAsAnn: async () => {
    currentUser = "ann";
    await sql("SELECT FROM orders");
    await order(currentUser);
  },
  readAsBob: async () => {
    await sql("SELECT FROM keys");
    currentUser = "bob";
  },
  order: async (name) => {
    const began = Date.now();
    const { id, uuid } = await order(name);
    const meta = { orderId: id, event: randomUUID(), took: Date.now() - began };
    await sql("INSERT INTO items VALUES (DEFAULT, $1, $2, $3, $4)", name, id, uuid, meta);
    return { id, uuid };
  },
  orderLatest: async (name) => {
    latest = await order(name);
    await sleep(20);
    await sql("INSERT INTO items (name, parent) VALUES ($1, $2)", name, latest.id);
  },
  setPassword: () => sql("UPDATE users SET hash = $1", hash()),
  rename: async () => {
    const user = await sql("SELECT * FROM users");
    await sql("UPDATE users SET email = 'bob', hash = $1", user.hash);
  },
  extend: async () => {
    const { at } = await sql("SELECT at FROM users");
    await sql("UPDATE users SET at = $1::timestamptz + '15 minutes'", at);
  },
  tip: async () => {
    const { coins } = await sql("SELECT coins FROM wallets");
    await sql("UPDATE wallets SET coins = $1::numeric + 1e-18", coins);
  },
  openCarts: () => sql("INSERT INTO carts VALUES (DEFAULT), (DEFAULT)"),
  fillCart: async (index) => {
    carts.push((await sql("SELECT id FROM carts ORDER BY id OFFSET $1", index)).id);
    await sleep(20);
    await sql("UPDATE carts SET item = $1 WHERE id = $2", index, carts.pop());
  },
  book: () => sql("INSERT INTO seats VALUES (1)").catch(() => 409),
  payOnce: () =>
    sql(`WITH key AS (INSERT INTO keys VALUES ('k') ON CONFLICT DO NOTHING RETURNING 1)
      UPDATE accounts SET balance = balance + 10 FROM key`),
  payThenKey: async () => {
    if (await sql("SELECT FROM keys")) return;
    await add();
    await sql("INSERT INTO keys VALUES ('k')");
  },
  hang: async () => {
    if (isBusy) await new Promise(() => {});
    isBusy = true;
    await add();
    isBusy = false;
  },
  throwIfLate: () => {
    firstCall ??= Date.now();
    if (Date.now() - firstCall > 1000) void Promise.reject(new Error("late"));
  },
  hourly: () =>
    sql(
      "INSERT INTO orders (name) SELECT 'x' FROM generate_series(0, $1)",
      new Date().getUTCHours(),
    ),
  read: () => sql("SELECT 1"),
  broken: () => sql("SELECT FROM nowhere"),
};

const serve = async (path: string, response: ServerResponse) => {
  const [, name = "", word = ""] = path.split("/");
  let result: unknown = 404;
  try {
    if (name in handlers) result = await handlers[name]!(word);
  } catch (error) {
    console.error(String(error));
    result = 500;
  }
  response.writeHead(typeof result === "number" ? result : 200, {
    "content-type": "application/json",
  });
  response.end(JSON.stringify(typeof result === "object" ? result : {}));
};

createServer((request, response) => void serve(request.url!, response)).listen(3000);
