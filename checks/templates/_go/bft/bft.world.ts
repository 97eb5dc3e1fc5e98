/**
 * Tests a BFT protocol against one node that equivocates, and sends malformed and inconsistent messages.
 * The guide is node_modules/strategos/docs/code/testing-bft.md.
 */
import { consensus } from "strategos/sim";

export default consensus({
  // Each search builds the Go package in the folder of this file. One process runs all nodes.
  go: ".",
  // Set this if your code starts goroutines, reads the clock or iterates over maps.
  goroutines: false,
  // Of four nodes, n1 is Byzantine.
  liars: 1,
  // The timeout of a round, in ms.
  electionTimeout: 100,
  // The stand-in stores nothing, so no node restarts. Delete this line if your code recovers.
  storage: "none",
});
