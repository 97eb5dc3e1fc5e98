/**
 * Tests the memo of how a sent message changes its receiver, on a node with more (state, inbox)
 * pairs than the memo's directly indexed table holds.
 */
import { describe, expect, it } from "vitest";
import { become, int, Schema as S, vocabulary } from "../../../models/language/protocol.ts";
import { tablesOf, type Tables } from "../../../checks/engine/states/tables.ts";
import { instanceOf } from "../../../checks/model/instance.ts";

/** Ids of (state, inbox) pairs below this bound index a table directly; all others use a cache. */
const tabled = 2 ** 17;
const notes = 2 ** 17;
/** The number of cache slots: with one more key than this, two keys must collide. */
const places = 2 ** 18;

const { model, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: { hub: { state: S.Struct({}), receives: { Note: { n: int(0, notes - 1) } } } },
});
const hub = model({
  name: "hub",
  source: "a post office",
  population: () => ({ hub: 1 }),
  initial: { hub: () => [become({})] },
  rules: { hub: rules.hub({ Note: () => null }) },
  properties: {},
  scenarios: { only: { parameters: {} } },
});

/** Builds the engine's intern tables, with `locals` local states of one node and empty inboxes. */
const hubOf = (locals: number): Tables => {
  const tables = tablesOf(instanceOf(hub, {}), false);
  for (let local = 0; local < locals; local++) tables.cells[0]!.intern(local, 0, true);
  return tables;
};

describe("a send that is memoised in the direct-mapped cache", () => {
  it("adds the right message, whichever messages were cached for that receiver before", () => {
    const { cells, envelopes, sending } = hubOf(tabled + 1);
    const table = cells[0]!;
    const wrong: number[] = [];
    for (let n = 0; n < notes; n++) {
      const envelope = envelopes.intern(0, 0, 0, { n });
      const after = table.inbox(sending.send(envelope, tabled));
      if (table.inboxes.messages(after).join() !== String(envelope)) wrong.push(n);
    }
    expect(wrong).toEqual([]);
  });

  it("keeps the receiver's local state, whichever receiver states were cached before", () => {
    const { cells, envelopes, sending } = hubOf(tabled + places + 1);
    const table = cells[0]!;
    const envelope = envelopes.intern(0, 0, 0, { n: 0 });
    const wrong: number[] = [];
    for (let cell = tabled; cell <= tabled + places; cell++)
      if (table.local(sending.send(envelope, cell)) !== cell) wrong.push(cell);
    expect(wrong).toEqual([]);
  });
});
