/** Counts the messages of a run. */
import type { Counterexample } from "../../results/report.ts";

export interface Messages {
  /** The number of messages that were sent and received, from one server to another. */
  readonly messages: number;
  /** The most of them of which each follows from the one before. */
  readonly chain: number;
}

/** @param serverOf names the server of a node. Messages within a server do not count. */
export const messagesIn = (
  { steps }: Counterexample,
  serverOf: (node: string) => string,
): Messages => {
  const heard = new Map<string, number>();
  /** The length of the chain that ends in the last message of a sender, tag and receiver. */
  const sent = new Map<string, number>();
  let messages = 0;
  for (const { action, node, from, counted = [], message, sends } of steps) {
    const passes = (sender: string): number => (serverOf(sender) === serverOf(node!) ? 0 : 1);
    for (const sender of action === "deliver" ? [from!, ...counted] : []) {
      const chain = sent.get(`${sender} ${message!.tag} ${node}`);
      if (chain === undefined) continue; // It was sent before the run.
      messages += passes(sender);
      heard.set(node!, Math.max(heard.get(node!) ?? 0, chain));
    }
    for (const { to, tag } of sends)
      sent.set(`${node} ${tag} ${to}`, (heard.get(node!) ?? 0) + passes(to));
  }
  return { messages, chain: Math.max(0, ...heard.values()) };
};
