import type { Defect } from "./defect.ts";

export const DEFECTS: readonly Defect[] = [
  {
    name: "orders-may-come-late",
    find: `signatures.size !== round ||`,
    replace: `signatures.size > round ||`,
    scenario: "three-generals-one-traitor",
    shows: {
      node: "lieutenant1",
      event: "Order from commander in 2",
      after: 4,
      differs: ["state.orders"],
    },
  },
  {
    name: "any-general-may-command",
    find: ` || !signatures.has(COMMANDER)`,
    replace: ``,
    scenario: "three-generals-one-traitor",
    // With this defect, an order with no signatures at all is accepted in round 0.
    shows: {
      node: "lieutenant1",
      event: "Order from commander",
      after: 0,
      differs: ["state.orders", "sends"],
    },
  },
  {
    name: "passes-on-the-first-order-only",
    find: `if (round > this.#relays || to.length === 0)`,
    replace: `if (this.#orders.size > 1 || round > this.#relays || to.length === 0)`,
    scenario: "three-generals-one-traitor",
    shows: {
      node: "lieutenant1",
      event: "Order from commander in 1",
      after: 2,
      differs: ["sends"],
    },
  },
  {
    name: "passes-on-in-the-last-round",
    find: `round > this.#relays ||`,
    replace: `round > this.#relays + 1 ||`,
    scenario: "fewer-rounds-than-traitors",
    shows: {
      node: "lieutenant2",
      event: "Order from commander in 2",
      after: 4,
      differs: ["sends"],
    },
    hiddenIn: "three-generals-one-traitor",
  },
  {
    name: "obeys-one-of-two-orders",
    find: `another === undefined ? order : RETREAT`,
    replace: `order`,
    scenario: "three-generals-one-traitor",
    shows: { node: "lieutenant1", event: "Round 2", after: 4, differs: ["state.decision"] },
  },
  {
    name: "tells-those-who-have-signed",
    find: `general !== self && !signatures.has(general)`,
    replace: `general !== self && general !== COMMANDER`,
    scenario: "four-generals-two-traitors",
    shows: {
      node: "lieutenant2",
      event: "Order from commander in 2",
      after: 4,
      differs: ["sends"],
    },
    hiddenIn: "three-generals-one-traitor",
  },
];
