import type { Defect } from "./defect.ts";

export const DEFECTS: readonly Defect[] = [
  {
    name: "promise-leaves-before-it-is-on-the-disk",
    find: `return { records: [state], messages };`,
    replace: `return { records: messages[0]?.kind === "promise" ? [] : [state], messages };`,
    scenario: "two-ballots",
    shows: {
      node: "acceptor1",
      event: "Prepare from proposer1",
      after: 1,
      differs: ["durable.promised"],
    },
  },
  {
    name: "ballot-is-used-again-after-a-restart",
    find: `records: [this.#ballot]`,
    replace: `records: []`,
    scenario: "two-ballots",
    shows: { node: "proposer1", event: "Propose", after: 0, differs: ["durable.ballot"] },
  },
  {
    name: "proposes-its-own-value-in-any-case",
    find: `latest?.value ?? this.#value`,
    replace: `this.#value`,
    scenario: "two-ballots",
    shows: { node: "proposer2", event: "Promise from acceptor2", after: 10, differs: ["sends"] },
  },
  {
    name: "takes-over-the-oldest-proposal",
    find: `right.ballot - left.ballot`,
    replace: `left.ballot - right.ballot`,
    scenario: "three-ballots",
    shows: { node: "proposer3", event: "Promise from acceptor1", after: 16, differs: ["sends"] },
    hiddenIn: "two-ballots",
  },
  {
    name: "accepts-without-a-promise",
    find: `{ promised: ballot, accepted: proposal }`,
    replace: `{ promised: this.#state.promised, accepted: proposal }`,
    scenario: "two-ballots",
    shows: {
      node: "acceptor3",
      event: "Accept from proposer1",
      after: 5,
      differs: ["state.promised", "durable.promised"],
    },
  },
];
