/** Services whose statuses and data agree with a serial order, although something else does not. */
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
} from "./toolkit.ts";

export const DIFFERING: Record<string, Service> = {
  "the same ticket": {
    handle: async () => {
      await add().then(() => sleep(30));
      return { status: 200, body: { ticket: (await account()).n } };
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
