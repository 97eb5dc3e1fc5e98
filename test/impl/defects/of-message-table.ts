import type { Defect } from "./defect.ts";

export const DEFECTS: readonly Defect[] = [
  {
    name: "rolled-back-letter-is-kept",
    find: `  rollBack(): void {
    this.#drafts = [];`,
    replace: `  rollBack(): void {`,
    scenario: "two-orders",
    shows: { node: "producer", event: "RollBack", after: 1, differs: ["state.open"] },
  },
  {
    name: "relay-sends-a-letter-once",
    find: `    return send(...letters.map(`,
    replace: `    for (const { id } of letters) this.#rows.delete(id);
    return send(...letters.map(`,
    scenario: "two-orders",
    shows: { node: "producer", event: "Relay", after: 2, differs: ["state.outbox"] },
  },
  {
    name: "delete-is-not-written",
    find: `{ records: [{ kind: "delete", id }], messages: [] }`,
    replace: `NOTHING`,
    scenario: "two-orders",
    shows: {
      node: "producer",
      event: "Stored from broker",
      after: 4,
      differs: ["durable.outbox"],
    },
  },
  {
    name: "inbox-knows-the-last-letter-only",
    find: `    this.#seen.add(letter.id);`,
    replace: `    this.#seen.clear();
    this.#seen.add(letter.id);`,
    scenario: "two-orders",
    shows: {
      node: "consumer",
      event: "Placed from broker",
      after: 9,
      differs: ["state.seen"],
    },
  },
];
