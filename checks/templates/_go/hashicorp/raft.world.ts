/**
 * Tests HashiCorp's Raft and a state machine under crashes, partitions and lost messages.
 * The guide is node_modules/strategos/docs/code/testing-go.md.
 */
import { consensus } from "strategos/sim";

export default consensus({
  // Each search builds the Go package in the folder of this file. One process runs all nodes.
  go: ".",
  goroutines: true,
  electionTimeout: 1000,
  // A fourth node waits to be added.
  spares: 1,
  // A leader that removes itself shuts down, and may be added again.
  supervised: true,
  // The library uses several TCP connections, which may lose and reorder calls, but repeat none.
  faults: { duplicate: 0 },
});
