/**
 * Tests that a traitor's possible messages grow with its knowledge, and that traitors are not
 * treated as crashed nodes.
 */
import { describe, expect, it } from "vitest";
import { ActionsWalk } from "../../../checks/conform/actions-walk.ts";
import { noEvents } from "../../../checks/conform/test-cases.ts";
import { TurnTestCases } from "../../../checks/conform/turns-walk.ts";
import { host } from "../../../checks/base/host/host.ts";
import { MenuEffects } from "../../../checks/engine/rounds/menu-effects.ts";
import { Turns } from "../../../checks/engine/rounds/turns.ts";
import { Search } from "../../../checks/engine/search/search.ts";
import { successors } from "../../../checks/engine/states/successors.ts";
import { distinctStarts } from "../../../checks/engine/states/start-table.ts";
import { tablesOf } from "../../../checks/engine/states/tables.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import type { AdversaryMenus } from "../../../checks/semantics/adversary/menus.ts";
import presumedAbort from "../../../models/commit/presumed-abort.ts";
import { calls } from "../round-toys.ts";

/**
 * Builds an adversary that can send only the first few messages, and one more after each call of
 * `learn`.
 */
const learning = () => {
  const takes = (): boolean => true;
  const instance = instanceOf(
    calls({ notes: [[1]], listeners: 2, traitors: 1, most: 2, takes }),
    {},
  );
  const tables = tablesOf(instance, false);
  let known = 1;
  const adversary: AdversaryMenus = {
    menu: (reader, speaker) => {
      const { offers } = tables.adversary.menu(reader, speaker);
      return { key: known, offers: offers.slice(0, known) };
    },
    menuOf: (...args) => tables.adversary.menuOf(...args),
    widths: new Map(),
    onEntry: null,
    restore: () => {},
  };
  const { columns } = distinctStarts(tables).at(0)!;
  const reader = instance.nodes.find(
    (node) => tables.turns.of(node, columns[node.index]!).length > 0,
  )!;
  const cell = columns[reader.index]!;
  // Use a fresh cache of the effects of Byzantine messages: the existing one was filled for the
  // default adversary.
  const effects = new MenuEffects(instance, tables.steps);
  return { tables: { ...tables, adversary, effects }, reader, cell, learn: () => known++ };
};

describe("a traitor's menu of messages that has grown", () => {
  it("has more outcomes than a shorter menu with the same first entries", () => {
    const { tables, reader, cell, learn } = learning();
    const outcomes = (): number =>
      new Turns({ ...tables, counting: false }).of(reader, cell).length;
    expect(outcomes()).toBe(2);
    learn();
    expect(outcomes()).toBe(5);
  });

  it("adds conformance test cases only for its new entries", () => {
    const { tables, reader, cell, learn } = learning();
    const countTested = (testCases: TurnTestCases): number =>
      [...testCases.of(reader, cell, { initial: 0, at: 0, past: noEvents })].flatMap(
        (inquiry) => inquiry.expectations,
      ).length;
    const inParts = new TurnTestCases(tables, false);
    const first = countTested(inParts);
    learn();
    expect(first + countTested(inParts)).toBe(countTested(new TurnTestCases(tables, false)));
  });
});

describe("a traitor in an asynchronous model", () => {
  const loyal = instanceOf(presumedAbort, { scenario: "everybody-restarts" });
  const instance = { ...loyal, traitors: 1 };

  it("does not restart, since it has not crashed", () => {
    const tables = tablesOf(instance, false);
    const kinds = [...distinctStarts(tables)].flatMap(({ columns }) =>
      [...successors(tables, columns)].map(({ action }) => action.kind),
    );
    expect(kinds).toContain("crash");
    expect(kinds).not.toContain("restart");
  });

  it("is not part of conformance checks", async () => {
    const limits = { maxStates: 100, maxDepth: 1, maxMemory: Infinity, timeout: Infinity };
    const search = new Search(tablesOf(instance, false), [], limits, host);
    await search.run({});
    const walk = new ActionsWalk(search, new Set());
    for (let row = 0; row < search.found.starts.length; row++)
      for (const { node } of walk.visit(row))
        expect(search.tables.cells[node.index]!.isUp(search.found.columns(row)[node.index]!)).toBe(
          true,
        );
  });
});
