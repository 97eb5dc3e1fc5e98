/**
 * Tests a BFT protocol against one node that equivocates, and sends malformed and inconsistent messages.
 * The guide is node_modules/strategos/docs/code/testing-bft.md.
 */
import { consensus } from "strategos/sim";

export default consensus({
  // Of four nodes, n1 is Byzantine.
  liars: 1,
  // The timeout of a round, in ms.
  electionTimeout: 100,
  // The stand-in stores nothing, so no node restarts. Delete this line if your code recovers.
  storage: "none",

  // This function starts one node.
  async start(node) {
    // 1. Load your implementation. Each node gets its own copy, with simulated timers.
    const { createBft } = await node.host.import<typeof import("./bft.js")>("./bft.js");

    // 2. Give it the test's transport, signatures and state machine.
    const bft = createBft({
      id: node.id,
      members: node.members,
      timeout: node.electionTimeout,
      send: node.send,
      sign: node.sign,
      verify: node.verify,
      nextCommand: node.nextCommand,
      apply: node.apply,
    });

    // 3. Return its operations. Messages must pass through your real checks of what arrives.
    return {
      receive: (_from, message) => bft.receive(message),
      status: () => ({ term: `${bft.height()}.${bft.round()}`, isLeader: bft.isProposer() }),
    };
  },
});
