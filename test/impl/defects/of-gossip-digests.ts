import type { Defect } from "./defect.ts";

export const DEFECTS: readonly Defect[] = [
  {
    name: "sends-the-newest-first",
    find: `.slice(0, this.#options.maxChanges)`,
    replace: `.slice(-this.#options.maxChanges)`,
    scenario: "little-room",
    shows: { node: "node1", event: "Ask from node2", after: 3, differs: ["sends"] },
  },
  {
    name: "suspects-in-spite-of-news",
    find: `known.silence = 0;`,
    replace: ``,
    scenario: "little-room",
    shows: {
      node: "node1",
      event: "Answer from node2",
      after: 4,
      differs: ["state.silence[0][1]"],
    },
  },
  {
    name: "answers-who-knows-all",
    find: `if (digest.every((stamp, site) => compare(stamp, theirs[site]) === 0)) return NOTHING;`,
    replace: ``,
    scenario: "little-room",
    shows: { node: "node2", event: "Ask from node1", after: 1, differs: ["sends"] },
  },
  {
    name: "keeps-its-own-news",
    find: `if (content.kind === "news") return NOTHING;`,
    replace: `if (content.kind !== "ask") return NOTHING;`,
    scenario: "little-room",
    shows: { node: "node1", event: "Answer from node2", after: 3, differs: ["sends"] },
  },
];
