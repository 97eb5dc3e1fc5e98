/** A cell of `bounds` claims no more than a search, and does not stay open where a search decides. */
import { expect, it } from "vitest";
import { bounds } from "../../checks/index.ts";
import { always, leadsTo } from "../../models/language/protocol.ts";
import oral from "../../models/traitors/oral-messages.ts";
import broadcast from "../../models/traitors/srikanth-toueg.ts";
import type { Any } from "../laws/table-models.ts";

it("a proved cell is vacuous if nothing triggers its property", async () => {
  const { observation }: Any = Object.values(broadcast.properties)[0];
  const model = {
    ...broadcast,
    properties: {
      idle: leadsTo(
        observation,
        () => false,
        () => false,
      ),
    },
    scenarios: Object.fromEntries(Object.entries(broadcast.scenarios).slice(0, 1)),
    bugs: {},
  };
  const { cells } = await bounds(model, { nodes: 5, traitors: 1 });
  expect(cells).toMatchObject([{ verdict: "vacuous", method: "proof" }]);
});

it("a property that composition leaves open is searched if that is feasible, or else explained", async () => {
  const heard: Any = { lieutenant: ({ heard }: Any) => heard.size < 999 };
  const model = {
    ...oral,
    recursion: { ...oral.recursion!, composedAbove: 0 },
    properties: {
      ...oral.properties,
      few: always(heard, ({ lieutenant }: Any) => lieutenant.every(Boolean)),
    },
  };
  expect((await bounds(model, { nodes: 4, traitors: 1 })).cells).toMatchObject([
    { verdict: "holds-within-bounds", method: "search" },
  ]);
  expect((await bounds(model, { nodes: 7, traitors: 2 })).cells).toMatchObject([
    { verdict: "budget-exceeded", reason: expect.stringContaining("heard") },
  ]);
});
