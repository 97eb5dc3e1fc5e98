/** Benchmark cases with extreme state graph shapes, whose counts have closed forms. */
import { grouped } from "../checks/base/text.ts";
import type { Case } from "./case.ts";

const shared = { explorer: "engine", when: "full, once" } as const;

const hub = (senders: number): Case => ({
  ...shared,
  name: `Hub, ${senders} senders`,
  model: "hub",
  scenario: `senders-${senders}`,
  // Each message is unsent, in flight or received; the first two each enable one transition.
  states: 3 ** senders,
  generated: 1 + 2 * senders * 3 ** (senders - 1),
  depth: 2 * senders + 1,
});

/** The expected state, transition and depth counts of a model whose states form one path. */
const path = (states: number) => ({ states, generated: states, depth: states });

const chain = (wheels: number): Case => ({
  ...shared,
  name: `Chain, ${wheels} digits`,
  model: "chain",
  scenario: `wheels-${wheels}`,
  // The model is a decimal counter with one node per digit. It has two states per number (before
  // and after a digit is incremented), and one more per carry.
  ...path(2 * 10 ** wheels - 1 + (10 ** wheels - 10) / 9),
});

const fan = (width: number, hours: number): Case => ({
  ...shared,
  name: `Fan of ${grouped(width)}`,
  model: "fan",
  scenario: `width-${width}`,
  // For each value of the model's clock: one state before the send, and two (in flight, received)
  // for each of the `width` possible messages.
  states: (1 + 2 * width) * (hours + 1),
  generated: 1 + 2 * width * (hours + 1) + (1 + 2 * width) * hours,
  depth: hours + 3,
});

const locals = (name: string, length: number): Case => ({
  ...shared,
  name: `${name} local states`,
  model: "locals",
  scenario: `length-${length}`,
  ...path(length),
});

/** Benchmarks with few local and many global states: they measure the search, not protocol code. */
export const STRESS: readonly Case[] = [hub(13), chain(6), fan(100_000, 12)];

/** A benchmark with a new node state in every step: measures rule calls, encoding, interning. */
export const LOCAL_STATES: Case = locals("Million", 1_000_000);

/** Small versions of the stress benchmarks, for `--smoke`. */
export const STRESS_SMOKE: readonly Case[] = [
  hub(9),
  chain(4),
  fan(1_000, 2),
  locals("1,000", 1_000),
].map((of) => ({ ...of, when: "smoke" }));
