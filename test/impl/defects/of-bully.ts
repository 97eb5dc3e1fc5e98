import type { Defect } from "./defect.ts";

export const DEFECTS: readonly Defect[] = [
  {
    name: "leads-after-one-silence",
    find: `this.#pending.size === 0 ? this.#lead() : NOTHING`,
    replace: `this.#lead()`,
    scenario: "one-of-four-crashes",
    shows: {
      node: "node1",
      event: "AliveTimeout",
      after: 2,
      differs: ["state.phase", "state.leader", "state.awaited", "sends"],
    },
  },
  {
    name: "asks-again-whenever-it-is-asked",
    find: `isElecting ? NOTHING : this.elect()`,
    replace: `this.elect()`,
    scenario: "two-of-three-crash",
    shows: { node: "node2", event: "Election from node1", after: 3, differs: ["sends"] },
  },
  {
    name: "waits-for-late-answers",
    find: `if (this.#pending.size === 0) return;`,
    replace: ``,
    scenario: "false-alarm",
    shows: { node: "node1", event: "Alive from node3", after: 3, differs: ["state.awaited"] },
  },
  {
    name: "follows-a-lesser-winner",
    find: `from < this.#site`,
    replace: `from < 0`,
    scenario: "one-of-two-returns",
    shows: {
      node: "node2",
      event: "Victory from node1",
      after: 4,
      differs: ["state.leader", "sends"],
    },
    hiddenIn: "two-of-three-crash",
  },
];
