/** The marks, the layout and the moments of the stage. */
import { describe, expect, it } from "vitest";
import { modelDigest } from "../../checks/analyses/check/identity.ts";
import { validateParts } from "../../checks/model/validation/parts.ts";
import type { TraceView } from "../../checks/reports/trace/page-data.ts";
import { stateMarksOf } from "../../checks/reports/trace/stage/marks.ts";
import type { Model } from "../../models/language/protocol.ts";
import oralMessages from "../../models/traitors/oral-messages.ts";
import { arrange } from "../../checks/pages/stage/arrange.ts";
import { overlap, type Box, type Point } from "../../checks/pages/stage/boxes.ts";
import { drawingOf } from "../../checks/pages/stage/labels.ts";
import type { Cast, StageMessage } from "../../checks/pages/stage/moment.ts";
import { namesOf } from "../../checks/pages/stage/names.ts";
import { wallOf, type Line } from "../../checks/pages/stage/wires.ts";
import { stagingOf } from "../../checks/pages/trace/moments.ts";
import { situationsOf } from "../../checks/pages/trace/situations.ts";
import { withoutLongRecords } from "../../checks/pages/trace/values.ts";
import { viewOf } from "./views.ts";

const castOf = (count: number, rows = 4): Cast => ({
  nodes: Array.from({ length: count }, (_, at) => ({
    id: `node${at + 1}`,
    labels: Array.from({ length: rows }, String),
  })),
  logs: null,
  enumerations: [],
});

const ROOMS = [
  { width: 1240, height: 480 },
  { width: 833, height: 320 },
  { width: 340, height: 320 },
];

it("marks follow the kinds of fields, and hold no JSON", () => {
  const state = {
    vote: { term: 2, by: "a\u202e" },
    log: [{ value: "x", term: 1 }],
    commit: 1,
    match: [["n1", 0]],
    votes: ["n1"],
    lease: 2,
  };
  const kinds = { arrays: { log: "list", match: "map" }, countdowns: { lease: 3 } } as const;
  expect(stateMarksOf(state, kinds)).toEqual([
    { label: "vote", kind: "word", text: "term 2, by a\\u{202e}" },
    { label: "log", kind: "log", items: ["1·x"], committed: 1 },
    { label: "commit", kind: "word", text: "1" },
    { label: "match", kind: "set", items: ["n1→0"] },
    { label: "votes", kind: "set", items: ["n1"] },
    { label: "lease", kind: "countdown", left: 2, max: 3 },
  ]);
});

it("a sentence keeps its short records whole, and omits long ones", () => {
  const sentence = "a gets X {path: [], to: {b: [1]}}, sends Y {term: 1, lastIndex: 100} to {c";
  expect(withoutLongRecords(sentence, 24)).toBe("a gets X {path: [], to: {b: [1]}}, sends Y to {c");
});

it("short names differ, and so do the colours of an enumeration", () => {
  const nodes = ["proposer1", "participant1", "server2", "db"].map((id) => ({ id, labels: [] }));
  const enumerations = [
    ["attack", "retreat"],
    ["wait", "attack"],
  ];
  const { short, hue } = namesOf({ nodes, logs: null, enumerations });
  expect(short("proposer1 participant1 server2 server21 db")).toBe("Pr1 Pa1 S2 server21 db");
  expect(["attack", "retreat", "wait", "other"].map(hue)).toEqual(["hue1", "hue2", "hue2", ""]);
});

it.each([
  ["saga stock bank", "Sa St B"],
  ["coordinator client1 client2", "Co Cl1 Cl2"],
  ["db dbProxy", "Db DbP"],
  ["node Node", "node Node"],
])("no two of the nodes %s have the same badge", (names, badges) => {
  const nodes = names.split(" ").map((id) => ({ id, labels: [] }));
  const { badge } = namesOf({ nodes, logs: null, enumerations: [] });
  expect(nodes.map(({ id }) => badge(id)).join(" ")).toBe(badges);
});

describe.each(ROOMS)("in %o", (room) => {
  it("cards and labels stay inside and apart, and every message is labelled or counted", () => {
    for (const count of [1, 2, 3, 4, 5, 8, 9, 20, 60]) {
      const cast = castOf(count);
      const stage = arrange(cast, room);
      const messages = Array.from({ length: 3 * count }, (_, at): StageMessage => {
        const [from, to] = [at % count, (at * at) % count].map((index) => `node${index + 1}`);
        const status = at === 1 ? "delivered" : "waiting";
        return { key: String(at), from: from!, to: to!, tag: "Vote", payload: { at }, status };
      });
      const moment = { nodes: new Map(), messages, partitions: [], observed: [] };
      const drawing = drawingOf(moment, stage, namesOf(cast));
      const labels = drawing.messages.flatMap(({ label }) => label?.box ?? []);
      const boxes = [...stage.cards.values(), ...labels];
      const isMisplaced = (box: Box, at: number): boolean =>
        Math.abs(2 * box.x - stage.width) + box.width > stage.width ||
        Math.abs(2 * box.y - stage.height) + box.height > stage.height ||
        boxes.slice(0, at).some((other) => overlap(box, other));
      expect([count, boxes.filter(isMisplaced)]).toEqual([count, []]);
      expect(labels.length + drawing.unlabelled).toBe(messages.length);
    }
  });

  it("a wall lies between two nodes exactly if they are on different sides", () => {
    const stage = arrange(castOf(5), room);
    const cards = [...stage.cards];
    const turn = (a: Point, b: Point, c: Point): number =>
      Math.sign((b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x));
    for (let set = 1; set < 31; set++) {
      const side = cards.filter((_, at) => set & (1 << at)).map(([id]) => id);
      const wall = wallOf(side, stage);
      const [[first, centre], ...others] = cards as [[string, Box], ...[string, Box][]];
      // Off centre, so that no line of sight passes through a corner of the wall.
      const a = { x: centre.x + 1.3, y: centre.y + 0.7 };
      for (const [id, b] of others) {
        const crosses = ([c, d]: Line): boolean =>
          turn(a, b, c!) !== turn(a, b, d!) && turn(c!, d!, a) !== turn(c!, d!, b);
        const isApart = side.includes(first) !== side.includes(id);
        expect([side, id, wall.filter(crosses).length % 2 === 1]).toEqual([side, id, isApart]);
      }
    }
  });
});

describe("a model's own view", () => {
  const THREE = { scenario: "three-generals-one-traitor" };
  const withView = (view: unknown): Model => ({ ...oralMessages, view }) as Model;
  const lastMarksOf = (view: TraceView) =>
    stagingOf(view, situationsOf(view)).momentAt(view.steps.length).nodes.get("lieutenant1")!.marks;

  it("replaces the fields of the state, with sets and lists as such", async () => {
    const lieutenant = (
      { heard }: { heard: ReadonlySet<{ order: string }> },
      { self }: { self: string },
    ) => ({
      orders: Array.from(heard, ({ order }) => order),
      self: new Set([self]),
    });
    expect(lastMarksOf(await viewOf(withView({ lieutenant }), THREE))).toEqual([
      { label: "orders", kind: "log", items: ["attack", "retreat"], committed: null },
      { label: "self", kind: "set", items: ["lieutenant1"] },
    ]);
  });

  it.each([
    [() => JSON.parse("") as unknown, /^view\.lieutenant is not used: it throws: /],
    [() => 3, /^view\.lieutenant is not used: expected \{ label: value \}, actual 3$/],
  ])("is reported if it has a defect, and the fields are drawn", async (lieutenant, problem) => {
    const view = await viewOf(withView({ lieutenant }), THREE);
    expect(view.ownView?.problem).toMatch(problem);
    expect(lastMarksOf(view).map(({ label }) => label)).toEqual(["heard", "decision"]);
  });

  it("changes no digest, not even as part of a specification", () => {
    const { view: _, ...plain } = oralMessages as Model;
    const refining = (specification: Model) =>
      modelDigest({ ...plain, properties: { refines: { specification } } } as never);
    expect(modelDigest(oralMessages)).toBe(modelDigest(plain));
    expect(refining(oralMessages)).toBe(refining(plain));
  });

  it("must be a function, of a known role", () => {
    expect(() => validateParts(withView({ general: () => ({}) }))).toThrow(/view: .*general/);
    expect(() => validateParts(withView({ commander: 1 }))).toThrow("expected a function");
  });
});
