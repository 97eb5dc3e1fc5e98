/** Services whose statuses and data agree with a serial order, although something else does not. */
import { hash, randomBytes } from "node:crypto";
import {
  account,
  add,
  call,
  claim,
  crosswise,
  every,
  insert,
  racyOnce,
  redirect,
  redis,
  type Service,
  set,
  sleep,
  sql,
} from "./toolkit.ts";

const digestOf = (value: number): string => hash("sha1", String(value));

/** Inserts an order, and returns the latest, which may be that of the other request. */
const latestOrder = async (who: string) => {
  await insert("orders", who).then(() => sleep(30));
  return sql("SELECT * FROM orders ORDER BY id DESC LIMIT 1");
};

export const DIFFERING: Record<string, Service> = {
  "the same ticket": {
    handle: async () => {
      await add().then(() => sleep(30));
      return { status: 200, body: { ticket: (await account()).n } };
    },
  },
  "the same location": {
    handle: async () => {
      const { id } = await latestOrder("guest");
      return { status: 201, headers: { location: `/orders/${id}` } };
    },
  },
  "the same entity tag": {
    handle: async () => {
      await add().then(() => sleep(30));
      return { status: 200, headers: { etag: `"${(await account()).n}"` } };
    },
  },
  "the same token": {
    handle: async () => {
      const { who: token } = await latestOrder(randomBytes(12).toString("hex"));
      return { status: 201, body: { token } };
    },
  },
  "headers with new ids, and a token that depends on the time": {
    handle: async (who) => {
      const session = digestOf(Math.floor(Date.now() / 1000));
      const id = await insert("orders", who);
      if (who === "a") await sleep(30);
      await set("notes", who);
      const headers = { location: `/orders/${id}`, etag: `W/"${digestOf(id)}"` };
      return { status: 201, headers, body: { id, session } };
    },
  },
  "bodies with new ids and times": {
    handle: async (who) => {
      const id = await insert("orders", who);
      if (who === "a") await sleep(30);
      await set("notes", who);
      return { status: 201, body: { id, who, at: new Date(), key: crypto.randomUUID() } };
    },
  },
  "updates that are queued out of order": {
    handle: (who) =>
      crosswise(who, add, ({ n }) => redis("RPUSH", "updates", JSON.stringify({ n }))),
  },
  "a key that loses its expiry": {
    handle: async (who) => {
      if (who === "a")
        return set("notes", who).then(() => redis("SET", "cart", "full", "EX", 3600));
      await set("notes", who).then(() => sleep(30));
      return redis("SET", "cart", "full");
    },
  },
  "a code that is sent twice": { handle: racyOnce(() => call("/verify")) },
  "a job that polls": { start: every(700, () => call("/check")), handle: claim },
  "a retry that gets 500": { handle: async () => (await claim()) ?? { status: 500 } },
  "an e-mail that a crash loses": { handle: async () => (await claim()) && call("/emails") },
  "a gate that counts its visitors": {
    handle: (who) => insert("users", who).then(() => redirect("/anmelden")),
  },
};
