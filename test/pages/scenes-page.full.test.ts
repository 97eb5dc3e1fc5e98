import { describe, expect, it } from "vitest";
import { withFourthGeneral } from "../../checks/analyses/scenes/fourth-general.ts";
import { scenes, type ScenesReport } from "../../checks/index.ts";
import { htmlOf } from "../../checks/reports/html.ts";
import type { RunPicture, ScenesPage } from "../../checks/reports/scenes/page-data.ts";
import { pageOfScenes } from "../../checks/reports/scenes/scenes-page.ts";
import { wholeText } from "../analyses/scenes/whole-text.ts";
import type { Model } from "../../models/language/protocol.ts";
import oralMessages from "../../models/traitors/oral-messages.ts";
import { highlightAfter } from "../../checks/pages/scenes/highlight.ts";
import signals from "../analyses/scenes/signals.ts";
import { documentIn } from "./page-in.ts";

const COMMAND = "npx strategos scenes oral-messages";
/** Searches for an impossibility proof, and zeroes the run time, which is not deterministic. */
const reportOf = async (parameters: Readonly<Record<string, number>>): Promise<ScenesReport> => ({
  ...(await scenes(oralMessages, { parameters })),
  seconds: 0,
});
const pageOf = async (parameters: Readonly<Record<string, number>>): Promise<ScenesPage> =>
  pageOfScenes(await reportOf(parameters), {}, COMMAND);
const three = { nodes: 3, traitors: 1 };

describe("the page of an indistinguishability chain", () => {
  it("shows the traitors and node views of each scene, and which views are identical", async () => {
    const { chain } = await pageOf(three);
    const [attack, retreat] = ["commander: attack", "commander: retreat"];
    const lieutenant1 = { node: "lieutenant1", lines: [retreat, `lieutenant2 says: ${attack}`] };
    const lieutenant2 = { node: "lieutenant2", lines: [attack, `lieutenant1 says: ${retreat}`] };
    const lie = { givers: ["commander"], lieCount: "1 lie" };
    const reported = (from: string, to: string, said: string, path = `[${from}]`): string =>
      `${from} tells ${to} Report {path: ${path}, order: ${said}}; a loyal node would say ` +
      `{path: ${path}, order: ${said === "attack" ? "retreat" : "attack"}}`;
    expect(chain).toEqual([
      {
        ...lie,
        traitors: ["lieutenant1"],
        titles: ["loyal commander, order attack", "traitor lieutenant1"],
        readings: [
          { node: "lieutenant1", lines: null, twin: null },
          { ...lieutenant2, twin: 2 },
        ],
        lies: [reported("lieutenant1", "lieutenant2", "retreat")],
      },
      {
        ...lie,
        traitors: ["commander"],
        titles: ["traitor commander"],
        readings: [
          { ...lieutenant1, twin: 3 },
          { ...lieutenant2, twin: 1 },
        ],
        lies: [reported("commander", "lieutenant2", "attack", "[]")],
      },
      {
        ...lie,
        traitors: ["lieutenant2"],
        titles: ["loyal commander, order retreat", "traitor lieutenant2"],
        readings: [
          { ...lieutenant1, twin: 2 },
          { node: "lieutenant2", lines: null, twin: null },
        ],
        lies: [reported("lieutenant2", "lieutenant1", "attack")],
      },
    ]);
  });

  it("links each sentence of the proof to its scenes and nodes", async () => {
    const { argument } = await pageOf(three);
    const summaries = argument.map(({ scenes: at, nodes, decides: { scene, node, order } }) =>
      [at.join(" and "), nodes.join(" and "), `${node} in ${scene} decides ${order}`].join("; "),
    );
    expect(summaries).toEqual([
      "1; commander and lieutenant2; lieutenant2 in 1 decides attack",
      "1 and 2; lieutenant2; lieutenant2 in 2 decides attack",
      "2; lieutenant2 and lieutenant1; lieutenant1 in 2 decides attack",
      "2 and 3; lieutenant1; lieutenant1 in 3 decides attack",
      "3; commander and lieutenant1; lieutenant1 in 3 decides retreat",
    ]);
  });

  it("has exactly the sentences of the terminal", async () => {
    const report = await reportOf({ nodes: 7, traitors: 2, m: 1 });
    const page = pageOfScenes({ ...report, minimal: false }, {}, COMMAND);
    const text = wholeText({ ...report, minimal: false }, {}).replaceAll(/\s+/g, " ");
    const { headline, looked, doubt, impossibility, bounds, chain, argument, duties } = page;
    const sentences = [
      page.title,
      bounds.join("; "),
      headline,
      ...page.sentences,
      ...looked,
      doubt,
      ...chain.flatMap(({ titles, lieCount, lies }) => [...titles, lieCount, ...lies]),
      ...argument.map(({ sentence }) => sentence),
      ...duties.map(({ name, text: condition }) => `${name} ${condition}`),
    ];
    expect(chain).toHaveLength(4);
    expect(sentences.filter((sentence) => !text.includes(sentence ?? "nothing"))).toEqual([]);
    // The terminal's headline states the impossibility, so only its limit is worded alike.
    for (const said of [impossibility, text])
      expect(said).toContain("other messages, such as signed ones");
  });

  it("uses the names of the model", async () => {
    const { chain } = pageOfScenes(await scenes(signals), {}, "again");
    expect(chain[0]).toMatchObject({
      titles: ["loyal lamp, order red", "traitor watcher1"],
      readings: [{ lines: null }, { lines: ["saw: red"], twin: 2 }],
    });
  });
});

describe("the story of a page", () => {
  it.each([
    [three, /2 lieutenants an order, such as attack or retreat, but one .* no rule/],
    [{ nodes: 4, traitors: 1 }, /3 lieutenants .* they do so in every run\.$/],
    [{ nodes: 4, traitors: 1, m: 2 }, /hear enough .* oral-messages violates ic1/],
    [{ nodes: 3, traitors: 0 }, /nobody lies/],
    [{ nodes: 3, traitors: 2 }, /an order\. .* trivial/],
    [{ nodes: 6, traitors: 2 }, /5 lieutenants .* 2 participants .* unknown/],
  ])("has two sentences that fit the size %o", async (parameters, pattern) => {
    const { story } = await pageOf(parameters);
    expect(story).toMatch(pattern);
    expect(story.split(". ")).toHaveLength(2);
  });

  it("has the roles and orders of another model", async () => {
    const { story } = pageOfScenes(await scenes(signals), {}, COMMAND);
    expect(story).toMatch(/^The lamp gives 2 watchers an order, such as red or /);
    expect(story).not.toMatch(/commander|lieutenant|general/);
  });

  it("claims no success if the properties hold but the decisions disobey", async () => {
    const vote = { ...oralMessages.scenes!.vote!, decides: { lieutenant: () => "retreat" } };
    const timid = { ...oralMessages, scenes: { ...oralMessages.scenes!, vote } };
    const report = await scenes(timid, { parameters: { nodes: 4, traitors: 1 } });
    expect(pageOfScenes(report, {}, COMMAND).story).toContain("hear enough for some rule");
  });
});

describe("the pictures of a chain", () => {
  const arrowsOf = ({ seats, arrows }: RunPicture): readonly string[] =>
    arrows
      .map(({ from, to, value, lie }) => `${seats[from]}>${seats[to]} ${value}${lie ? "!" : ""}`)
      .map((text) => text.replaceAll(/ommander|ieutenant/g, ""))
      .toSorted();
  const fourthOf = async (model: Model, parameters: Readonly<Record<string, number>>) => {
    const report = await scenes(model, { parameters });
    return pageOfScenes(report, {}, COMMAND, await withFourthGeneral(model, report, {})).fourth;
  };

  it("have every message of three generals, and seat equal views next to each other", async () => {
    const triangles = (await pageOf(three)).triangles!;
    expect(triangles.map(arrowsOf)).toEqual([
      ["c>l1 attack", "c>l2 attack", "l1>l2 retreat!", "l2>l1 attack"],
      ["c>l1 retreat", "c>l2 attack!", "l1>l2 retreat", "l2>l1 attack"],
      ["c>l1 retreat", "c>l2 retreat", "l1>l2 retreat", "l2>l1 attack!"],
    ]);
    expect(triangles.map(({ seats }) => seats.slice(1).join(" "))).toEqual([
      "lieutenant1 lieutenant2",
      "lieutenant2 lieutenant1",
      "lieutenant1 lieutenant2",
    ]);
  });

  it("follow the messages of another model", async () => {
    const { triangles } = pageOfScenes(await scenes(signals), {}, "again");
    expect(arrowsOf(triangles![0]!)).toEqual(["lamp>watcher1 red", "lamp>watcher2 red"]);
  });

  it("are left out if there are more generals, or two messages for one arrow", async () => {
    expect((await pageOf({ nodes: 4, traitors: 1, m: 0 })).triangles).toBeNull();
    const report = await reportOf(three);
    const chain = report.chain!.map((scene) => ({
      ...scene,
      messages: [...scene.messages, ...scene.messages.slice(-1)],
    }));
    expect(pageOfScenes({ ...report, chain }, {}, COMMAND).triangles).toBeNull();
  });

  it("repeat the same lies among four, where a majority outvotes them", async () => {
    const { runs, conclusion } = (await fourthOf(oralMessages, three))!;
    const arrows = runs.map(({ picture }) => arrowsOf(picture));
    expect(arrows.map(({ length }) => length)).toEqual([9, 9, 9]);
    expect(arrows.flat().filter((arrow) => arrow.endsWith("!"))).toEqual([
      "l1>l2 retreat!",
      "c>l2 attack!",
      "l2>l1 attack!",
    ]);
    const counted = runs.map(({ tallies }) =>
      tallies.map(
        ({ votes, decides }) => `${votes.map(({ value }) => value[0]).join("")} ${decides}`,
      ),
    );
    expect(counted).toEqual([
      ["ara attack", "aaa attack"],
      ["rar retreat", "arr retreat", "rra retreat"],
      ["rar retreat", "rrr retreat"],
    ]);
    expect(new Set(runs.map(({ picture }) => picture.seats.join())).size).toBe(1);
    expect(conclusion).toContain("all 32 runs");
  });

  it("promise nothing of a fourth general who does not help", async () => {
    for (const m of [0, 2]) expect(await fourthOf(oralMessages, { ...three, m })).toBeNull();
    // The properties hold, but the decisions that the page would show disobey an order to attack.
    const vote = { ...oralMessages.scenes!.vote!, decides: { lieutenant: () => "retreat" } };
    const timid = { ...oralMessages, scenes: { ...oralMessages.scenes!, vote } };
    expect(await fourthOf(timid, three)).toBeNull();
    const population = () => ({ commander: 1, lieutenant: 2 });
    expect(await fourthOf({ ...oralMessages, population }, three)).toBeNull();
  });
});

describe("the page of all traitor behaviours", () => {
  it("has a table for each choice of traitors, with the sentences of the terminal", async () => {
    const report = await reportOf({ nodes: 4, traitors: 1 });
    const page = pageOfScenes(report, {}, COMMAND);
    const text = wholeText(report, {}).replaceAll(/\s+/g, " ");
    const { title, headline, looked, cases } = page;
    const sentences = [title, headline, ...page.sentences, ...looked].concat(
      cases.flatMap((view) => [
        view.title,
        view.why ?? "nothing",
        ...view.cases.map((sceneCase) => sceneCase.title),
      ]),
    );
    expect(sentences.filter((sentence) => !text.includes(sentence))).toEqual([]);
    expect(cases.map((view) => view.cases.length)).toEqual([3, 2]);
    expect(cases[0]!.senders).toEqual(["commander", "lieutenant1", "lieutenant2", "lieutenant3"]);
    expect(cases[0]!.cases[1]).toEqual({
      title: "case 2: 12 runs",
      rows: [
        { node: "lieutenant1", votes: ["attack", null, "attack", "attack"], decides: "attack" },
        { node: "lieutenant2", votes: ["attack", "attack", null, "retreat"], decides: "attack" },
      ],
    });
  });
});

describe("the page without an indistinguishability chain", () => {
  it.each([
    ["passed", "no chain: some decision rule works", { nodes: 4, traitors: 1, m: 2 }],
    ["vacuous", "vacuous", { nodes: 3, traitors: 2 }],
    ["incomplete", "stopped at a limit", { nodes: 6, traitors: 2 }],
  ])("shows the outcome and no proof: %s, %s", async (conclusion, headline, parameters) => {
    const page = await pageOf(parameters);
    expect(page).toMatchObject({ conclusion, headline, chain: [], argument: [], duties: [] });
    expect(page).toMatchObject({ doubt: null, impossibility: null, command: COMMAND });
  });

  it("names the limit that ended the search", async () => {
    const report = await scenes(oralMessages, { maxStates: 20 });
    expect(pageOfScenes(report, { maxStates: 20 }, COMMAND).sentences.join()).toBe(
      "Stopped by --max-states 20. Whether there is a chain is unknown.",
    );
  });
});

describe("names in the page of scenes", () => {
  it("cannot inject markup or hide text", async () => {
    const evil = '</script><script>alert(1)</script><img src="x">\u202e\u0007';
    const report = await reportOf(three);
    const chain = report.chain!.map((scene) => ({
      ...scene,
      views: { lieutenant1: [evil], lieutenant2: { [evil]: evil } },
    }));
    const page = pageOfScenes({ ...report, model: evil, chain }, {}, evil);
    const html = htmlOf(page);
    expect(documentIn(html)).toEqual(page);
    expect(html).not.toContain("<script>alert");
    expect(html).not.toContain("<img");
    expect(JSON.stringify(page)).not.toMatch(/\p{Cc}|\p{Cf}/u);
    expect(page.title).toContain("\\u{202e}\\u{7}");
  });
});

describe("the highlight of a proof sentence", () => {
  const known = (
    decisions: readonly { readonly order: string; readonly isKnown: boolean }[],
  ): readonly string[] => decisions.map(({ order, isKnown }) => `${order} ${isKnown}`);

  it("is initially empty, and shows all decisions", async () => {
    const highlight = highlightAfter((await pageOf(three)).argument, 0);
    expect([
      highlight.isEmpty,
      highlight.mentions(1, "commander"),
      highlight.concludes(1, "lieutenant2"),
    ]).toEqual([true, false, false]);
    expect(known(highlight.decisionsOf(3, "lieutenant1"))).toEqual(["attack true", "retreat true"]);
    expect(highlight.decisionsOf(3, "lieutenant2")).toEqual([]);
  });

  it("covers the nodes that it mentions, in its scenes only", async () => {
    const highlight = highlightAfter((await pageOf(three)).argument, 2);
    const places = [1, 2, 3].flatMap((scene) =>
      ["commander", "lieutenant1", "lieutenant2"].map((node) => [scene, node] as const),
    );
    expect(places.filter(([scene, node]) => highlight.mentions(scene, node))).toEqual([
      [1, "lieutenant2"],
      [2, "lieutenant2"],
    ]);
    expect(places.filter(([scene, node]) => highlight.concludes(scene, node))).toEqual([
      [2, "lieutenant2"],
    ]);
  });

  it("ends with the contradiction: two decisions of one node in one scene", async () => {
    const { argument } = await pageOf(three);
    const before = highlightAfter(argument, 4).decisionsOf(3, "lieutenant1");
    const after = highlightAfter(argument, 5).decisionsOf(3, "lieutenant1");
    expect(known(before)).toEqual(["attack true", "retreat false"]);
    expect(known(after)).toEqual(["attack true", "retreat true"]);
  });
});
