#!/usr/bin/env node
/**
 * Strictly serializable transactions. Workloads: txn-list-append and txn-rw-register.
 *
 * Values are immutable, and are stored in the service lww-kv under ids from lin-tso. A root in
 * lin-kv maps each key to the id of its value, and a transaction commits by replacing the root.
 *
 * Defect `blind-writes`: commits without compare-and-set, and so undoes concurrent transactions.
 * Defect `trusts-lww`: takes a value that has not yet reached a replica of lww-kv for null.
 */
import { defect, on, rpc, RpcError, serve } from "./node.mjs";

const load = async (id) => {
  if (id === undefined) return null;
  for (;;) {
    const { value } = await rpc("lww-kv", { type: "read", key: id }).catch(on(20, { value: null }));
    if (value !== null || defect === "trusts-lww") return value;
  }
};

const save = async (value) => {
  const { ts } = await rpc("lin-tso", { type: "ts" });
  await rpc("lww-kv", { type: "write", key: ts, value });
  return ts;
};

const commit = async (from, to) => {
  const request =
    defect === "blind-writes"
      ? { type: "write", key: "root", value: to }
      : { type: "cas", key: "root", from, to, create_if_not_exists: true };
  if (!(await rpc("lin-kv", request).catch(on(22, false))))
    throw new RpcError(30, "another transaction committed first");
};

serve({
  txn: async ({ txn }) => {
    const { value: root = {} } = await rpc("lin-kv", { type: "read", key: "root" }).catch(
      on(20, {}),
    );
    const written = new Map();
    const get = async (key) => written.get(key) ?? (await load(root[key]));
    for (const step of txn) {
      const [kind, key, value] = step;
      if (kind === "r") step[2] = await get(key);
      else written.set(key, kind === "w" ? value : [...((await get(key)) ?? []), value]);
    }
    const next = { ...root };
    for (const [key, value] of written) next[key] = await save(value);
    if (written.size > 0) await commit(root, next);
    return { txn };
  },
});
