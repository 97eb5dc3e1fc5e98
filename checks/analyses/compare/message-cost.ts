/** Measures a run's message complexity: the total count, and the longest causal chain. */
import type { Counterexample } from "../../results/report.ts";

export interface MessageCost {
  /** The number of messages delivered from one server to another. */
  readonly messages: number;
  /** The length of the longest causal chain of messages, i.e. the number of message delays. */
  readonly chain: number;
}

/** @param serverOf maps a node to its server. Messages within one server are not counted. */
export const messageCostOf = (
  { steps }: Counterexample,
  serverOf: (node: string) => string,
): MessageCost => {
  const chainAt = new Map<string, number>();
  /**
   * By sender, tag and receiver: the length of the causal chain that ends in the latest message.
   */
  const sent = new Map<string, number>();
  let messages = 0;
  for (const { action, node, from, counted = [], message, sends } of steps) {
    const hops = (sender: string): number => (serverOf(sender) === serverOf(node!) ? 0 : 1);
    for (const sender of action === "deliver" ? [from!, ...counted] : []) {
      const chain = sent.get(`${sender} ${message!.tag} ${node}`);
      if (chain === undefined) continue; // Sent before the measured steps.
      messages += hops(sender);
      chainAt.set(node!, Math.max(chainAt.get(node!) ?? 0, chain));
    }
    for (const { to, tag } of sends)
      sent.set(`${node} ${tag} ${to}`, (chainAt.get(node!) ?? 0) + hops(to));
  }
  return { messages, chain: Math.max(0, ...chainAt.values()) };
};
