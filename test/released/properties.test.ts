/** Programs build their own properties from the observations and predicates of the catalogue's. */
import { expect, it } from "vitest";
import multiPaxos from "../../models/consensus/multi-paxos.ts";
import paxos from "../../models/consensus/paxos.ts";
import raft from "../../models/consensus/raft.ts";

it.each([
  ["agreement", paxos, [1], [1, 2]],
  ["chooses-the-first", paxos, [1], [2]],
  ["chooses-the-second", paxos, [2], [1]],
  ["election-safety", raft, [1, 2], [1, 1]],
  ["agreement", multiPaxos, [{ slot: 1 }], [{ slot: 1 }, { slot: 1 }]],
])("%s is a predicate over the history variable (%#)", (name, model, passing, failing) => {
  const property = model.properties[name]!;
  const holds = Reflect.get(property, "holds");
  expect(property.observation).toHaveProperty("history");
  expect([holds({ history: passing }), holds({ history: failing })]).toEqual([true, false]);
});
