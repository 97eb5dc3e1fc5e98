import type { Defect } from "./defect.ts";

export const DEFECTS: readonly Defect[] = [
  {
    name: "promise-for-all-slots-is-not-written",
    part: "acceptor.ts",
    find: `this.#write({ kind: "promised", ballot });`,
    replace: `this.#promised = ballot;`,
    scenario: "two-ballots",
    shows: { node: "server1", event: "LeaderTimeout", after: 0, differs: ["durable.promised"] },
  },
  {
    name: "new-leader-leaves-holes",
    part: "campaign.ts",
    find: `entries.push(`,
    replace: `if (this.#found.has(slot)) entries.push(`,
    scenario: "two-ballots",
    shows: {
      node: "server2",
      event: "Promise from server3",
      after: 8,
      differs: ["state.accepted", "sends", "durable.accepted"],
    },
  },
  {
    name: "new-leader-takes-over-any-proposal",
    part: "campaign.ts",
    find: `ballot > (this.#found.get(slot)?.ballot ?? 0)`,
    replace: `!this.#found.has(slot)`,
    scenario: "three-ballots",
    isDeep: true,
    shows: {
      node: "server1",
      event: "Promise from server2",
      after: 11,
      differs: ["state.accepted[0][1].command", "sends", "durable.accepted[0][1].command"],
    },
    hiddenIn: "two-ballots",
  },
  {
    name: "promise-leaves-out-the-first-slot",
    part: "acceptor.ts",
    find: `slot >= first`,
    replace: `slot > first`,
    scenario: "two-ballots",
    shows: { node: "server2", event: "LeaderTimeout", after: 5, differs: ["state.found"] },
  },
  {
    name: "repeated-requests-are-applied-again",
    part: "log.ts",
    find: `this.#note(this.#clients, command)`,
    replace: `true`,
    scenario: "two-ballots",
    shows: {
      node: "server1",
      event: "Submit",
      after: 6,
      differs: ["state.accepted", "state.next", "sends", "durable.accepted"],
    },
  },
];
