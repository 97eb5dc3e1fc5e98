/** Services without a race, in which a naive comparison with serial orders would find one. */
import { randomBytes, randomUUID } from "node:crypto";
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

const KEY = { headers: { "idempotency-key": "k1" } };

let rate: string | undefined;
let token: string | undefined;
const unsent: string[] = [];

/** Fills an entry unless a writer has revoked the reader's lease by deleting the key. */
const leasedCount = async () => {
  const lease = randomUUID();
  if (!(await redis("SET", "account:1", lease, "NX", "EX", 60))) return;
  const fill = `if redis.call("get", KEYS[1]) == ARGV[1] then redis.call("setex", KEYS[1], 60, ARGV[2]) end return 0`;
  await redis("EVAL", fill, 1, "account:1", lease, (await account()).n);
};

const TAKE_TOKEN = `local at = tonumber(redis.call("hget", KEYS[1], "at") or 0)
  local left = math.min(9, (redis.call("hget", KEYS[1], "left") or 9) + (ARGV[1] - at) / 5000) - 1
  redis.call("hset", KEYS[1], "left", left, "at", ARGV[1]) return redis.call("expire", KEYS[1], 60)`;

const OUTSIDE_CALLS: Record<string, Service> = {
  "a charge after an atomic claim": {
    handle: async () => (await claim()) && call("/charges"),
    says: "no request is retried",
  },
  "a charge with an idempotency key": {
    handle: racyOnce(() => call("/charges", {}, KEY)),
    says: "honour idempotency keys",
  },
  "a retried charge with a key in its body": {
    handle: () => call("/charges", { idempotencyKey: 7 }).then(claim),
    options: RETRY,
  },
  "a duplicate that the outside service rejects": { handle: racyOnce(() => call("/unique")) },
  "a repeated PUT": { handle: racyOnce(() => call("/files/1", {}, { method: "PUT" })) },
  "repeated reads and token fetches": {
    handle: racyOnce(async () => {
      await call("/prices", null, { method: "GET", body: null });
      await call("/customers/search");
      await call("/graphql", { query: "{ prices }" });
      await call("/oauth/token");
    }),
    says: "POST api.test/customers/search changes nothing",
  },
  "an ignored endpoint and key": {
    handle: racyOnce(() => call("/hooks/x").then(() => redis("INCR", "seen:x"))),
    options: { ignore: ["api.test/hooks", "redis:seen"] },
    says: "api.test/hooks and redis:seen do not matter",
  },
  "e-mails with ids, times and tokens": {
    handle: (who) =>
      crosswise(
        who,
        () => insert("orders", who),
        async (order) => {
          const seat = await insert("seats", who);
          const link = `https://shop.test/?t=${randomBytes(12).toString("base64url")}`;
          await call("/emails", {
            who,
            order,
            text: `Seat ${seat}, ${new Date().toUTCString()}: ${link}`,
          });
        },
      ),
  },
  "webhooks with the ids of several tables": {
    handle: (who) =>
      crosswise(
        who,
        () => insert("orders", who),
        async (id) => {
          await call("/hooks", { who, type: "order", ref: id });
          await call("/hooks", { who, type: "seat", ref: await insert("seats", who) });
        },
      ),
  },
  "ids of the outside service": {
    handle: (who) =>
      crosswise(
        who,
        () => call("/charges", { who }),
        (id) => call(`/charges/${id}/capture`, { who, n: 1 }).then(() => set("notes", who)),
      ),
  },
  "a cached exchange rate and token": {
    handle: async (who) => {
      rate ??= await call("/v1/fx");
      token ??= await call("/oauth/token");
      await call("/emails", { who, token }).then(add);
    },
    says: "POST api.test/v1/fx changes nothing",
  },
  "a charge that the loser refunds": {
    handle: chargeThenClaim((charge) => call("/refunds", { charge, amount: 10 })),
    says: "POST api.test/refunds fully undoes",
  },
  "a charge that the loser deletes": {
    handle: chargeThenClaim((charge) => call(`/charges/${charge}`, {}, { method: "DELETE" })),
  },
  "batched calls": {
    handle: async (who) => {
      if (unsent.push(who) === 1) after(100, () => call("/mail", { messages: unsent.splice(0) }));
      await add();
    },
  },
};

const REDIS: Record<string, Service> = {
  "atomic commands on all types of Redis": {
    handle: (who) =>
      crosswise(
        who,
        () => redis("RPUSH", "list", who),
        async () => {
          await set("notes", who);
          await redis("INCR", "n");
          await redis("HSET", "hash", randomUUID(), who);
          await redis("SADD", "set", who);
          await redis("ZADD", "zset", Date.now(), who);
          await redis("XADD", "stream", "*", "who", who);
          await redis("PFADD", "visitors", who);
        },
      ),
    options: { ignore: ["redis:list.position", "redis:stream.position"] },
  },
  "a cache that only expires": {
    handle: readAndWrite(() => cachedCount("account:1", "EX", "60"), add),
    says: "redis:account:* is a cache",
  },
  "a cache that is filled under a lease": {
    handle: readAndWrite(leasedCount, () => add().then(() => redis("DEL", "account:1"))),
  },
  "a cache with a version in its keys": {
    handle: readAndWrite(versionedCount, () => add().then(() => redis("INCR", "version"))),
  },
  "a cache with a random version in its keys": {
    start: () => redis("SET", "version", randomUUID()),
    handle: readAndWrite(versionedCount, () =>
      add().then(() => redis("SET", "version", randomUUID())),
    ),
  },
  "a cache with a version in its entries": {
    handle: readAndWrite(
      async () => {
        const version = `v${await redis("GET", "version")}/`;
        if ((await redis("GET", "cache:n"))?.startsWith(version)) return;
        await sleep(30);
        await redis("SET", "cache:n", version + (await account()).n);
      },
      () => add().then(() => redis("INCR", "version")),
    ),
  },
  "a cache of new rows": {
    handle: (who) =>
      crosswise(
        who,
        () => insert("orders", who),
        async (id) => {
          await redis("SET", `order:${id}`, JSON.stringify({ id, who, at: new Date() }), "EX", 60);
          await set("notes", who);
        },
      ),
  },
  "keys that expire between serial requests": {
    handle: (who) => redis("SET", `seen:${who}`, 1, "EX", 5).then(() => set("notes", who)),
  },
  "a cache that a refused request fills": {
    handle: async (who) => {
      if (!(await redis("GET", `name:${who}`))) await redis("SET", `name:${who}`, who, "EX", 60);
      return (await optimisticAdd()) ?? { status: 409 };
    },
  },
  "a cache that a retry fills": {
    handle: async () => {
      await cachedCount("account:1", "EX", "60");
      if (await claim()) await redis("DEL", "account:1");
    },
    options: RETRY,
  },
  "a token bucket": {
    handle: () => redis("EVAL", TAKE_TOKEN.replaceAll("\n", " "), 1, "ip", Date.now()).then(add),
    says: "redis:ip only keeps track of requests",
  },
  "a service that only counts": { handle: () => redis("INCR", "hits") },
  "a cache with statistics": {
    handle: async (who) => {
      if (await redis("GET", "page")) await redis("INCR", "stats:hits");
      else await redis("INCR", "stats:misses").then(() => redis("SET", "page", who));
      await add();
    },
  },
  sessions: {
    handle: async (who) => {
      await redis("SET", `sess:${randomBytes(24).toString("base64url")}`, who, "EX", 3600);
      await redis("GET", "shared");
      await redis("SET", "shared", JSON.stringify({ seen: new Date() }), "EX", 3600);
      await add();
    },
  },
  "a lock in Redis, and a count of requests": {
    handle: async () => {
      await redis("INCR", "requests");
      if (!(await redis("SET", "lock", randomUUID(), "NX", "PX", 5000))) return { status: 423 };
      await set("n", (await account()).n + 1);
      return redis("DEL", "lock");
    },
  },
  "rate limiters": {
    handle: async () => {
      if ((await redis("INCR", "ip")) === "1") await redis("EXPIRE", "ip", 10);
      await redis("ZADD", "window", Date.now(), Date.now());
      await redis("EXPIRE", "window", 60);
      return (await optimisticAdd()) ?? { status: 409 };
    },
  },
  "ids from Redis": {
    handle: (who) =>
      crosswise(
        who,
        () => redis("INCR", "next"),
        (id) => redis("HSET", `job:${id}`, "who", who).then(() => set("notes", who)),
      ),
  },
};

const REPLIES: Record<string, Service> = {
  "a conflict in GraphQL": {
    handle: async () => (await optimisticAdd()) ?? graphqlError("CONFLICT"),
  },
  "a conflict in a redirect": {
    handle: async () => redirect((await optimisticAdd()) ? "/cart" : "/cart?error=stale"),
    accepts: ["always-redirected"],
  },
  "a duplicate that is being processed": {
    handle: async () =>
      (await account()).done || ((await claim()) ?? { body: { error: "It is being processed" } }),
  },
  "one refusal in two wordings": {
    handle: async () =>
      (await account()).done
        ? graphqlError("USED")
        : ((await claim()) ?? graphqlError("DUPLICATE")),
    options: { bodies: false },
  },
  "a redirect to the new row": {
    handle: async (who) => redirect(`/orders/${await insert("orders", who)}?t=${randomUUID()}`),
    accepts: ["always-redirected"],
  },
  "a redirect to a random page": {
    handle: () => add().then(() => redirect(`/p/${randomUUID().replaceAll(/\d/g, "x")}`)),
    accepts: ["always-redirected"],
  },
  "a sign-up that leads to the login page": {
    handle: (who) => insert("users", who).then(() => redirect("/login")),
    accepts: ["always-redirected"],
  },
};

const VALUES: Record<string, Service> = {
  "notes with times and durations": {
    handle: async (who) => {
      const start = Date.now();
      await account();
      const note = `${who} at ${new Date().toISOString()} in ${Date.now() - start} ms; `;
      await sql("UPDATE accounts SET notes = notes || $1 WHERE id = 1", note);
    },
  },
  "salted hashes": {
    handle: () =>
      insert(
        "users",
        `scrypt:${randomBytes(8).toString("hex")}:${randomBytes(20).toString("base64")}`,
      ),
  },
  "an invoice number": {
    handle: (who) =>
      crosswise(
        who,
        () => insert("orders", who),
        (id) => log(`INV-000${id} for ${who}`).then(() => set("notes", who)),
      ),
  },
  "references to several tables": {
    handle: (who) =>
      crosswise(
        who,
        () => insert("orders", who),
        async (order) =>
          sql(
            "INSERT INTO log VALUES (DEFAULT, $1, 'order', $2), (DEFAULT, $1, 'seat', $3)",
            who,
            order,
            await insert("seats", who),
          ),
      ),
  },
  "the latest order within a text": {
    handle: (who) =>
      crosswise(
        who,
        () => insert("orders", who),
        (id) => set("notes", `order ${id} of ${who} at ${Date.now()}`),
      ),
  },
  "a rare event": {
    handle: (who) => insert("seats", Math.random() < 0.1 ? `${who}, sampled` : who),
  },
};

const BACKGROUND: Record<string, Service> = {
  "late work": { handle: (who) => log(who).then(() => after(10_000, add)) },
  "a cache that is warmed late": {
    handle: () => add().then(() => after(10_000, () => cachedCount("page", "EX", "300"))),
  },
  "a late e-mail": { handle: (who) => log(who).then(() => after(8000, () => call("/emails"))) },
  "a reservation that expires": {
    handle: async () =>
      (await claim()) ? after(30_000, () => set("done", false)) : { status: 422 },
  },
  "a job that writes the same tables": {
    start: every(7000, () =>
      log("tick").then(() => sql("UPDATE accounts SET n = n + 1 WHERE id = 2")),
    ),
    handle: (who) => log(who).then(add),
    says: "what is written to log even without a request",
  },
  "a job that calls and counts": {
    start: every(2000, () => call("/status").then(() => redis("INCR", "beats"))),
    handle: add,
  },
  "a job that sends an outbox": {
    start: every(20_000, async () => {
      const row = await sql("DELETE FROM log WHERE id = (SELECT min(id) FROM log) RETURNING who");
      if (row) await call("/emails", row);
    }),
    handle: log,
  },
  "a job that fails minutes later": {
    start: () => void sleep(200_000).then(() => sql("SELECT FROM nowhere")),
    handle: add,
  },
};

/** Services in which the comparison has to leave out something that could hide a race. */
export const UNDECIDED: Record<string, Service> = {
  "a late count that expires unseen": {
    handle: (who) =>
      log(who).then(() =>
        after(10_000, () => redis("INCR", "n").then(() => redis("EXPIRE", "n", "30"))),
      ),
    says: "the later work on redis:n",
  },
  "failed logins that are counted": {
    handle: () => add().then(() => graphqlError("UNAUTHENTICATED")),
    says: "a is meant to be refused",
  },
  "a login form with 200 for one request": {
    handle: (who) => (who === "a" ? add() : { status: 200, body: '<input type="password">' }),
    says: "b is meant to be refused",
  },
  "sampled calls": {
    handle: (who) => add().then(async () => Math.random() < 0.3 && call("/events", { who })),
    says: "no race shows in api.test/events",
  },
  "a balance that grows by a random amount": {
    handle: async () => set("n", (await account()).n + Math.ceil(Math.random() * 1e6)),
    says: "no race shows in accounts.n",
  },
  "a growing balance that is named like a duration": {
    handle: async () => {
      const minutes = Number(await redis("GET", "minutes")) + Math.ceil(Math.random() * 1e6);
      await redis("SET", "minutes", minutes).then(add);
    },
    says: "no race shows in redis:minutes",
  },
  "a counter that a retry repeats, and that is named like a statistic": {
    handle: () => redis("INCR", "views").then(claim),
    options: RETRY,
    says: "no race shows in redis:views",
  },
  "a deadline that moves by a random time": {
    handle: async () =>
      set("until", Number((await account()).until ?? Date.now()) + Math.ceil(Math.random() * 1e9)),
    says: "no race shows in accounts.until",
  },
  "an entry that only a serial order with other data leaves": {
    handle: (who) =>
      who === "a"
        ? crosswise(
            who,
            () => set("notes", who),
            () => redis("SET", "notes", who, "EX", 60),
          )
        : set("notes", who).then(() => redis("DEL", "notes")),
    says: "no race shows in redis:notes",
  },
};

export const CORRECT = { ...OUTSIDE_CALLS, ...REDIS, ...REPLIES, ...VALUES, ...BACKGROUND };
