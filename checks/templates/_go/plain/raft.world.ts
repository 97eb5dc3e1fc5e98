/**
 * Tests a replicated log in Go under crashes, partitions and lost messages.
 * The guide is node_modules/strategos/docs/code/testing-go.md.
 */
import { consensus } from "strategos/sim";

export default consensus({
  // Each search builds the Go package in the folder of this file. One process runs all nodes.
  go: ".",
  // Set this if your code starts goroutines, reads the clock or iterates over maps.
  goroutines: false,
  electionTimeout: 150,
  // Say what your code assumes: "ordered" links if it needs TCP, and "none" if it stores nothing.
  links: "unreliable",
  storage: "log",
});
