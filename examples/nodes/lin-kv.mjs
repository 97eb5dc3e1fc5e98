#!/usr/bin/env node
/**
 * A key-value store that survives crashes. Workload: lin-kv.
 *
 * The first node is the primary, and logs each write in its working folder before it replies. The
 * others forward requests to it, and so are unavailable while they are cut off from it.
 *
 * Defect `forgets`: the primary keeps no log, and loses its data in a crash.
 * Defect `stale-reads`: the others answer reads from a cache.
 * Defect `split-brain`: a node that gets no reply from the primary takes over.
 */
import { appendFileSync, readFileSync } from "node:fs";
import { defect, node, rpc, RpcError, serve } from "./node.mjs";

const LOG = "writes.log";

// A record starts with a newline and ends with a bracket, so one that a crash cut short is skipped.
const records = readFileSync(LOG, { encoding: "utf8", flag: "a+" }).split("\n");
const values = new Map(
  records.filter((line) => line.endsWith("]")).map((line) => JSON.parse(line)),
);

const read = ({ key }) => {
  if (!values.has(key)) throw new RpcError(20, "no such key");
  return { value: values.get(key) };
};

const write = ({ key, value }) => {
  if (defect !== "forgets") appendFileSync(LOG, `\n${JSON.stringify([key, value])}`);
  values.set(key, value);
};

const cas = ({ key, from, to }) => {
  if (read({ key }).value !== from) throw new RpcError(22, "another value");
  write({ key, value: to });
};

const onPrimary = (apply) => async (request) => {
  const [primary] = node.ids;
  if (node.id === primary) return apply(request);
  if (defect === "stale-reads" && apply === read && values.has(request.key)) return read(request);
  try {
    const { value } = await rpc(primary, request, 300);
    if (defect === "stale-reads" && apply === read) values.set(request.key, value);
    return { value };
  } catch (error) {
    if (defect === "split-brain" && error.code === 0) return apply(request);
    throw error;
  }
};

serve({ read: onPrimary(read), write: onPrimary(write), cas: onPrimary(cas) });
