/**
 * Tests a replicated log under crashes, partitions and lost messages.
 * The guide is node_modules/strategos/docs/code/testing-consensus.md.
 */
import { consensus } from "strategos/sim";

export default consensus({
  electionTimeout: 150,
  // Say what your code assumes: "ordered" links if it needs TCP, and "none" if it stores nothing.
  links: "unreliable",
  storage: "log",

  // This function starts one node, and is called again after each crash.
  async start(node) {
    // 1. Load your implementation. Each node gets its own copy, with simulated timers.
    const { createRaft } = await node.host.import<typeof import("./raft.js")>("./raft.js");

    // 2. Give it the test's transport, storage and state machine. Synchronous code uses node.storage.
    const raft = await createRaft({
      id: node.id,
      peers: node.peers,
      electionTimeout: node.electionTimeout,
      send: (to, message) => node.send(to, message),
      load: () => node.asyncStorage.get("state"),
      save: (state) => node.asyncStorage.set("state", state),
      apply: (command) => node.apply(command),
    });

    // 3. Return its operations. You can add read, compact, addMember, removeMember and others.
    return {
      receive: (from, message) => raft.receive(from, message),
      propose: (command) => raft.propose(command),
      status: () => ({ term: raft.term(), isLeader: raft.isLeader(), votedFor: raft.votedFor() }),
    };
  },
});
