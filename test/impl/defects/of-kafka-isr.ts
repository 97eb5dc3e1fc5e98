import type { Defect } from "./defect.ts";

export const DEFECTS: readonly Defect[] = [
  {
    name: "truncates-to-the-end-of-the-leader-only",
    part: "replica.ts",
    find: `Math.min(diverging.end, this.#log.endOf(diverging.epoch).end)`,
    replace: `diverging.end`,
    scenario: "elections",
    shows: {
      node: "replica2",
      event: "Fetched from replica1",
      after: 9,
      differs: ["state.log", "sends", "durable.log"],
    },
  },
  {
    name: "cache-keeps-epochs-that-are-truncated",
    part: "epoch-cache.ts",
    find: `?? -1) >= end`,
    replace: `?? -1) > end`,
    scenario: "elections",
    shows: { node: "replica1", event: "Fetched from replica2", after: 6, differs: ["sends"] },
  },
  {
    name: "counts-old-members-only",
    part: "leadership.ts",
    find: `const sites = [...this.#isr, ...(this.#proposed ?? [])];`,
    replace: `const sites = [...this.#isr];`,
    scenario: "shrinks",
    shows: {
      node: "replica1",
      event: "Produce",
      after: 6,
      differs: ["state.highWatermark", "durable.highWatermark"],
    },
  },
  {
    name: "joins-before-the-start-of-the-epoch",
    part: "leadership.ts",
    find: `Math.max(this.#log.highWatermark, this.#start)`,
    replace: `this.#log.highWatermark`,
    scenario: "three-replicas",
    isDeep: true,
    shows: {
      node: "replica1",
      event: "Fetch from replica2",
      after: 7,
      differs: ["state.proposed", "sends"],
    },
  },
  {
    name: "answers-fetches-of-any-epoch",
    part: "replica.ts",
    find: `this.#leadership === null || epoch !== this.#epoch`,
    replace: `this.#leadership === null`,
    scenario: "elections",
    shows: {
      node: "replica1",
      event: "Fetch from replica2",
      after: 3,
      differs: ["state.ends", "sends"],
    },
  },
  {
    name: "leads-again-after-a-restart",
    part: "replica.ts",
    find: `if (replica.#leader === self) replica.#leader = null;`,
    replace: ``,
    scenario: "restarts",
    shows: {
      node: "replica1",
      event: "LeaderAndIsr from controller",
      after: 0,
      differs: ["durable.leader"],
    },
  },
];
