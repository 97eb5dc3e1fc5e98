import type { Defect } from "./defect.ts";

export const DEFECTS: readonly Defect[] = [
  {
    name: "switches-on-a-tie",
    find: `lead > 0 ||`,
    replace: `lead >= 0 ||`,
    scenario: "three-blocks-against-three",
    shows: {
      node: "miner",
      event: "Block from attacker",
      after: 2,
      differs: ["state.chain[0]"],
    },
    hiddenIn: "ties-go-to-the-attacker",
  },
  {
    name: "takes-a-block-without-those-before-it",
    find: `!this.#heights.has(block.previous) || `,
    replace: ``,
    scenario: "three-blocks-against-three",
    shows: { node: "miner", event: "Block from attacker", after: 2, differs: ["state.blocks"] },
  },
  {
    name: "begins-a-new-chain-each-time",
    find: `solved(this.#last,`,
    replace: `solved(START,`,
    scenario: "three-blocks-against-three",
    shows: { node: "miner", event: "Find", after: 1, differs: ["state.chain", "state.blocks"] },
  },
  {
    name: "follows-the-most-blocks",
    find: `this.#heights.get(block.previous)! + 1`,
    replace: `this.#blocks.size`,
    scenario: "three-blocks-against-three",
    shows: { node: "miner", event: "Block from attacker", after: 2, differs: ["state.chain[0]"] },
  },
];
