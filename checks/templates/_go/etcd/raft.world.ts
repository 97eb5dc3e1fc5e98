/**
 * Tests etcd's Raft and a state machine under crashes, partitions and lost messages.
 * The guide is node_modules/strategos/docs/code/testing-go.md.
 */
import { consensus } from "strategos/sim";

export default consensus({
  // Each search builds the Go package in the folder of this file. One process runs all nodes.
  go: ".",
  // Set this if your state machine starts goroutines, reads the clock or iterates over maps.
  goroutines: false,
  electionTimeout: 1000,
  // A fourth node waits to be added, and followers forward requests to the leader.
  spares: 1,
  clients: "any",
});
