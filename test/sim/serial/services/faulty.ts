/** Services that must not pass. */
import { randomUUID } from "node:crypto";
import {
  account,
  add,
  after,
  cachedCount,
  call,
  chargeThenClaim,
  claim,
  crosswise,
  every,
  graphqlError,
  insert,
  log,
  optimisticAdd,
  racyAdd,
  racyOnce,
  readAndWrite,
  redirect,
  redis,
  RETRY,
  type Service,
  set,
  sleep,
  sql,
  versionedCount,
} from "./toolkit.ts";

const racyCount =
  (...expiry: string[]) =>
  async () =>
    redis("SET", "n", Number(await redis("GET", "n")) + 1, ...expiry);
const cacheAside = (key: string, ...expiry: string[]) =>
  readAndWrite(
    () => cachedCount(key, ...expiry),
    () => add().then(() => redis("DEL", key)),
  );
const startSession = () => redis("SET", `sess:${randomUUID()}`, "{}", "EX", 600);
const issueVoucher = () => redis("SET", `voucher:${randomUUID()}`, 50, "EX", 86_400);
let pipeline: Promise<unknown> = Promise.resolve();
/** Sends the commands of all requests in one order, as a shared connection does. */
const inOrder: typeof redis = (...words) =>
  (pipeline = pipeline.then(() => redis(...words))) as ReturnType<typeof redis>;
let latest = 0;
const stack: number[] = [];

export const RACY: Record<string, Service> = {
  "a double charge": {
    handle: racyOnce(() => call("/charges")),
    says: "2 calls to api.test/charges",
  },
  "a fresh idempotency key": {
    handle: racyOnce(() => call("/charges", {}, { headers: { "idempotency-key": randomUUID() } })),
    says: "2 calls",
  },
  "a double mutation": {
    handle: racyOnce(() => call("/graphql", { query: "mutation { pay }" })),
    says: "2 calls",
  },
  "a charge before a conflict": {
    handle: async () => (await call("/charges").then(optimisticAdd)) ?? { status: 409 },
    says: "2 calls",
  },
  "a retried charge": {
    handle: () => call("/charges").then(claim),
    options: RETRY,
    says: "2 calls",
  },
  "a stale PUT": {
    handle: (who) => crosswise(who, add, (row) => call("/stock", row, { method: "PUT" })),
    says: "body.n = 1",
  },
  "an e-mail with the other's id": {
    handle: (who) =>
      crosswise(
        who,
        async () => (latest = await insert("orders", who)),
        () => call("/emails", { who, text: `Order ${latest}` }),
      ),
    says: "Order 2",
  },
  "a charge of the wrong customer, whom the reply repeats": {
    handle: (who) =>
      crosswise(
        who,
        async () => (latest = who === "a" ? 1 : 2),
        () => call("/echo", { customer: `cus_${latest}` }),
      ),
    says: "cus_2",
  },
  "e-mails with swapped ids": {
    handle: async (who) => {
      stack.push(await insert("orders", who));
      await sleep(30);
      await call("/emails", { who, text: `Order ${stack.pop()}` });
    },
    says: "Order",
  },
  "a creation that sounds like a read": {
    handle: racyOnce(() => call("/checks")),
    says: "2 calls",
  },
  "a flag that is no idempotency key": {
    handle: racyOnce(() => call("/emails", { dedupeRecipients: true })),
    says: "2 calls",
  },
  "a partial refund": {
    handle: chargeThenClaim((charge) => call("/refunds", { charge, amount: 9 })),
    says: "2 calls",
  },
  "a refund of another charge": {
    handle: chargeThenClaim((charge) => call("/refunds", { charge: `${charge}0` })),
    says: "2 calls",
  },
  "a batch that is sent twice": { handle: racyOnce(() => call("/batch", [1])), says: "2 calls" },

  "a counter on a host named cache": { handle: racyCount(), redisHost: "cache", says: "cache:n" },
  "a counter in Redis": { handle: racyCount(), says: 'value = "1" in redis:n' },
  "a counter that expires": { handle: racyCount("EX", "60"), says: "redis:n" },
  "a slow and a fast count": {
    handle: (who) => sleep(who === "a" ? 200 : 1).then(racyCount()),
    says: "redis:n",
  },
  "a counter above its limit": {
    handle: async () => (await redis("GET", "n")) ?? redis("INCR", "n"),
    says: 'value = "2"',
  },
  "a field of a hash": {
    handle: async () => redis("HSET", "h", "n", Number(await redis("HGET", "h", "n")) + 1),
    says: "redis:h",
  },
  "a score": {
    handle: async () => redis("ZADD", "z", Number(await redis("ZSCORE", "z", "m")) + 1, "m"),
    says: "score",
  },
  "a set above its limit": {
    handle: async (who) => (await redis("SCARD", "s")) === "0" && redis("SADD", "s", who),
    says: "2 values in redis:s",
  },
  "a job that is queued twice": {
    handle: racyOnce(() => redis("RPUSH", "q", "job")),
    says: "2 values",
  },
  "an event that is streamed twice": {
    handle: racyOnce(() => redis("XADD", "x", "*", "is", "paid")),
    says: "2 values",
  },

  "a stale cache that expires": {
    handle: cacheAside("account:1", "EX", "60"),
    says: '"0" in redis:account:*',
  },
  "a stale cache that is only invalidated": {
    handle: cacheAside("account:1"),
    says: "redis:account:*",
  },
  "a stale cache that is named so": { handle: cacheAside("cache:n"), says: "redis:cache:n" },
  "a stale cache of exchange rates": {
    handle: cacheAside("rate:eur", "EX", "5"),
    says: "redis:rate:eur",
  },
  "a cache that is written through out of order": {
    handle: (who) => crosswise(who, add, ({ n }) => redis("SET", "balance", n, "EX", 60)),
    says: 'value = "1" in redis:balance',
  },
  "a stale cache on a shared connection": {
    start: () => redis("PING"),
    handle: readAndWrite(
      async () => (await inOrder("GET", "n")) ?? inOrder("SET", "n", (await account()).n, "EX", 60),
      () => add().then(() => inOrder("DEL", "n")),
    ),
    says: '"0" in redis:n',
  },
  "a cache that is written through on a shared connection": {
    handle: () => add().then(({ n }) => inOrder("SET", "n", n, "EX", 60)),
    says: '"1" in redis:n',
  },
  "a cache whose version changes too early": {
    handle: readAndWrite(versionedCount, () =>
      redis("INCR", "version")
        .then(() => sleep(30))
        .then(add),
    ),
    says: '"0" in redis:account:*',
  },
  "a cache whose random version changes too early": {
    start: () => redis("SET", "version", randomUUID()),
    handle: readAndWrite(versionedCount, () =>
      redis("SET", "version", randomUUID())
        .then(() => sleep(30))
        .then(add),
    ),
    says: "redis:account:*",
  },
  "a cache with a revoked token": {
    start: () => set("notes", randomUUID()),
    handle: readAndWrite(
      async () =>
        (await redis("GET", "token")) ?? redis("SET", "token", (await account()).notes, "EX", 60),
      () => set("notes", randomUUID()).then(() => redis("DEL", "token")),
    ),
    says: "redis:token",
  },
  "a cart that expires, and that is rewritten whole": {
    handle: async (who) => {
      const size = Number(await redis("HLEN", "cart"));
      await log(who);
      if (who === "a") await sleep(30);
      if (size === 0) await redis("DEL", "cart");
      await redis("HSET", "cart", who, 1).then(() => redis("EXPIRE", "cart", 86_400));
    },
    says: "redis:cart",
  },
  "two vouchers that expire": { handle: racyOnce(issueVoucher), says: "2 keys in redis:voucher:*" },
  "a retry that issues another voucher that expires": {
    handle: () => issueVoucher().then(claim),
    options: RETRY,
    says: "2 keys in redis:voucher:*",
  },
  "a stock that expires, and that a refused request takes": {
    handle: async () => {
      await redis("DECR", "stock").then(() => redis("EXPIRE", "stock", 600));
      return (await optimisticAdd()) ?? { status: 409 };
    },
    says: "redis:stock",
  },

  "a code that GraphQL redeems twice": {
    handle: racyOnce(() => {}, graphqlError("USED")),
    says: "got 200 and 200",
  },
  "a code that a form redeems twice": {
    handle: async (who) =>
      (await racyOnce(() => {}, redirect("/sorry"))(who)) ?? redirect("/thanks"),
    says: "302 to /thanks and 302 to /thanks",
  },
  "a code whose refusal is a flag in a redirect": {
    handle: async (who) =>
      (await racyOnce(() => {}, redirect("/?ok=0"))(who)) ?? redirect("/?ok=1"),
    says: "got 302",
  },
  "a code whose refusal is a status in the body": {
    handle: racyOnce(() => {}, { body: { status: "error", message: "used" } }),
    says: "got 200 and 200",
  },
  "a conflict in GraphQL with an effect": {
    handle: async (who) =>
      (await insert("orders", who).then(optimisticAdd)) ?? graphqlError("CONFLICT"),
    says: "left",
  },

  "a lost note with a time": {
    handle: async (who) =>
      set("notes", `${(await account()).notes}${new Date().toISOString()} ${who};`),
    says: "left notes",
  },
  "a lost count within a text": {
    handle: async (who) =>
      log(who).then(async () => set("notes", `v${Number((await account()).notes.slice(1)) + 1}`)),
    says: 'notes = "v1"',
  },
  "a count that equals a new id": {
    handle: async () => {
      await insert("seats", "guest");
      if (await claim())
        await log(`opened with ${(await sql("SELECT count(*) FROM seats")).count}`);
    },
    says: "opened with 2",
  },
  "a lost extension in milliseconds": {
    handle: async () => set("until", Number((await account()).until ?? Date.now()) + 86_400_000),
    says: "left until",
  },

  "a late lost update": {
    handle: (who) => log(who).then(() => after(10_000, racyAdd)),
    says: "n = 1",
  },
  "a late count that expires": {
    handle: (who) => log(who).then(() => after(10_000, racyCount("EX", "300"))),
    says: "redis:n",
  },
  "a double e-mail after five minutes": {
    handle: racyOnce(() => after(300_000, () => call("/emails"))),
    says: "2 calls",
  },
  "a double booking that expires": {
    handle: racyOnce((who) =>
      insert("seats", who).then(() => after(30_000, () => sql("DELETE FROM seats"))),
    ),
    says: "2 rows in seats",
  },
  "a lost update beside a job in its row": {
    start: () => after(2000 + Math.random() * 18_000, () => set("seen", new Date())),
    handle: racyAdd,
    says: "n = 1",
  },
  "a double insert beside a job in its table": {
    start: every(2000, () => log("tick")),
    handle: racyOnce(log),
    says: "2 rows in log",
  },
  "a lost update of what a rare job writes": {
    start: every(60_000, add),
    handle: (who) => log(who).then(racyAdd),
    says: "n = 1",
  },
};

export const UNTESTABLE: Record<string, Service> = {
  "a GraphQL error for all": {
    handle: (who) => log(who).then(() => graphqlError("UNAUTHENTICATED")),
    says: "turned away",
  },
  "a login page for all": {
    handle: (who) => log(who).then(() => redirect("/login")),
    says: "turned away",
  },
  "a login page for all, with a table of visitors": {
    handle: (who) => insert("seats", who).then(() => redirect("/login")),
    says: "turned away",
  },
  "an identity provider for all": {
    handle: (who) =>
      log(who)
        .then(account)
        .then(() => redirect("https://id.test/sso?state=1")),
    says: "turned away",
  },
  "the home page for all": {
    handle: (who) =>
      log(who)
        .then(startSession)
        .then(() => redirect("/")),
    says: "turned away",
  },
  "a login form with 200 for all": {
    handle: (who) =>
      log(who)
        .then(account)
        .then(() => ({ body: '<input type="password">' })),
    says: "turned away",
  },
  "200 for all, with only a log and a count": {
    handle: (who) => log(who).then(() => redis("INCR", "requests")),
    says: "turned away",
  },
  "a neutral page for all, after a look at the account": {
    handle: (who) =>
      log(who)
        .then(account)
        .then(() => redirect("/welcome")),
    says: "turned away",
  },
  "401 for all": { handle: (who) => log(who).then(() => ({ status: 401 })), says: "turned away" },
  "a login page for one": {
    handle: (who) => (who === "a" ? add() : redirect("/users/sign_in")),
    says: "b fails in every serial order",
  },
  "a busy job in the same cell": {
    start: every(2000, add),
    handle: (who) => log(who).then(racyAdd),
    says: "work on accounts goes on",
  },
};
