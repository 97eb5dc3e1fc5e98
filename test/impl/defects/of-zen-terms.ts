import type { Defect } from "./defect.ts";

export const DEFECTS: readonly Defect[] = [
  {
    name: "counts-joins-of-nodes-that-know-more",
    find: ` || isAfter(last, state)`,
    replace: ``,
    scenario: "two-terms",
    shows: { node: "node2", event: "Join from node1", after: 7, differs: ["state.joins"] },
  },
  {
    name: "counts-joins-after-a-restart",
    find: `if (this.#joins === null || isAfter(last, state)) return;`,
    replace: `if (this.#published !== null || isAfter(last, state)) return;
    this.#joins ??= new Set();`,
    scenario: "restarts",
    shows: {
      node: "node1",
      event: "Join from node2",
      after: 4,
      differs: ["state.phase", "state.joins"],
    },
    hiddenIn: "two-terms",
  },
  {
    name: "own-candidacy-is-not-on-the-disk",
    find: `records: [saved]`,
    replace: `records: messages.length === 0 ? [] : [saved]`,
    scenario: "two-terms",
    shows: { node: "node1", event: "StartJoin", after: 0, differs: ["durable.term"] },
  },
  {
    name: "compares-versions-only",
    find: `one.term === other.term ? one.version > other.version : one.term > other.term`,
    replace: `one.version > other.version`,
    scenario: "two-terms",
    shows: {
      node: "node1",
      event: "Publish from node2",
      after: 10,
      differs: ["state.accepted[0].term", "sends", "durable.accepted[0].term"],
    },
  },
  {
    name: "publishes-before-it-has-accepted",
    find: `this.#published?.version !== state.version`,
    replace: `this.#published === null`,
    scenario: "two-terms",
    shows: { node: "node1", event: "Change", after: 4, differs: ["sends"] },
  },
];
