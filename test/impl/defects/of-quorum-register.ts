import type { Defect } from "./defect.ts";

export const DEFECTS: readonly Defect[] = [
  {
    name: "takes-the-last-answer-for-the-newest",
    find: `if (isNewer(content.copy, this.#copy)) this.#copy`,
    replace: `this.#copy`,
    scenario: "two-of-three",
    shows: {
      node: "coordinator1",
      event: "Holds from replica1",
      after: 10,
      differs: ["state.version.number"],
    },
  },
  {
    name: "keeps-the-answers-of-the-phase-before",
    find: `    this.#responders.clear();
`,
    replace: ``,
    scenario: "two-of-three",
    shows: {
      node: "coordinator1",
      event: "Holds from replica2",
      after: 4,
      differs: ["state.answers", "sends"],
    },
  },
  {
    name: "takes-any-version",
    find: `if (!isNewer(content.copy, this.#copy)) return send(stored);`,
    replace: ``,
    scenario: "two-writers",
    shows: {
      node: "replica1",
      event: "Store from coordinator1",
      after: 7,
      differs: ["state.version.number", "durable.version.number"],
    },
  },
  {
    name: "answers-before-it-is-on-the-disk",
    find: `records: [content.copy]`,
    replace: `records: []`,
    scenario: "restarts",
    shows: {
      node: "replica1",
      event: "Store from coordinator1",
      after: 3,
      differs: ["durable.version.number"],
    },
  },
];
