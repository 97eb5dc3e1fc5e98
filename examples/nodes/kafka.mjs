#!/usr/bin/env node
/**
 * Logs that are kept in the service lin-kv, one list for each key. Workload: kafka.
 *
 * Defect `blind-writes`: updates without compare-and-set, so concurrent sends overwrite each other.
 * Defect `off-by-one`: a poll omits the message at the requested offset.
 */
import { defect, on, rpc, serve } from "./node.mjs";

const POLL_SIZE = 5;

const read = async (key) => (await rpc("lin-kv", { type: "read", key }).catch(on(20, {}))).value;

/** Changes a value atomically, and returns the new one. */
const update = async (key, change) => {
  for (;;) {
    const from = await read(key);
    const to = change(from);
    const request =
      defect === "blind-writes"
        ? { type: "write", key, value: to }
        : { type: "cas", key, from, to, create_if_not_exists: true };
    if (await rpc("lin-kv", request).catch(on(22, false))) return to;
  }
};

/** An object with a value for each key. JSON omits those that are undefined. */
const byKey = async (keys, valueOf) =>
  Object.fromEntries(await Promise.all(keys.map(async (key) => [key, await valueOf(key)])));

serve({
  send: async ({ key, msg }) => {
    const messages = await update(`log ${key}`, (before = []) => [...before, msg]);
    return { offset: messages.length - 1 };
  },
  poll: async ({ offsets }) => ({
    msgs: await byKey(Object.keys(offsets), async (key) => {
      const start = offsets[key] + (defect === "off-by-one" ? 1 : 0);
      const messages = (await read(`log ${key}`)) ?? [];
      return messages.slice(start, start + POLL_SIZE).map((msg, index) => [start + index, msg]);
    }),
  }),
  commit_offsets: async ({ offsets }) => {
    for (const [key, offset] of Object.entries(offsets))
      await update(`committed ${key}`, (before = 0) => Math.max(before, offset));
  },
  list_committed_offsets: async ({ keys }) => ({
    offsets: await byKey(keys, (key) => read(`committed ${key}`)),
  }),
});
