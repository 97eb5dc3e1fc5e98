#!/usr/bin/env node
/**
 * Gossip along the given topology. Workload: broadcast.
 *
 * Each neighbour is sent, in batches, the messages that it has not yet acknowledged.
 *
 * Defect `no-retries`: each message is sent once, so a partition loses it.
 */
import { defect, node, on, rpc, serve } from "./node.mjs";

const known = new Set();
/** For each neighbour, the messages that it may lack. */
const pending = new Map();

const learn = (messages, src) => {
  for (const message of messages.filter((received) => !known.has(received))) {
    known.add(message);
    for (const [peer, unsent] of pending) if (peer !== src) unsent.add(message);
  }
};

const gossip = async (peer, unsent) => {
  const messages = [...unsent];
  if (defect === "no-retries") unsent.clear();
  const reply = await rpc(peer, { type: "gossip", messages }).catch(on(0, null));
  if (reply !== null) for (const one of messages) unsent.delete(one);
};

setInterval(() => {
  for (const [peer, unsent] of pending) if (unsent.size > 0) void gossip(peer, unsent);
}, 100).unref();

serve({
  topology: ({ topology }) => {
    for (const peer of topology[node.id]) pending.set(peer, new Set(known));
  },
  broadcast: ({ message }) => learn([message]),
  gossip: ({ messages }, src) => learn(messages, src),
  read: () => ({ messages: [...known] }),
});
