import { describe, expect, it } from "vitest";
import { followLink } from "../../../checks/analyses/play/follow-link.ts";
import { Game } from "../../../checks/analyses/play/game.ts";
import { fragmentOf, parsePlayLink, type PlaySetting } from "../../../checks/analyses/play/link.ts";
import { searchOutlook } from "../../../checks/analyses/play/outlook.ts";
import { check } from "../../../checks/index.ts";
import { Session } from "../../../checks/reports/explore/session.ts";
import { catalogue } from "../../../models/index.ts";
import {
  alwaysPossible,
  atQuiescence,
  become,
  eventually,
  int,
  type Model,
  noDeadlock,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { logged, mail } from "../../support/toys.ts";

const modelNamed = (name: string) => catalogue.find((model) => model.name === name)!;
const gameOf = (setting: PlaySetting): Game => new Game(modelNamed(setting.model), setting);
const outlookAfter = (setting: PlaySetting, moves: readonly string[], maxStates = 100_000) => {
  const game = gameOf(setting);
  return searchOutlook(game, game.play(moves), { maxStates });
};

const THREE = { model: "oral-messages", scenario: "three-generals-one-traitor" };
const FOUR = { model: "oral-messages", scenario: "four-generals-one-traitor" };
const OPENING = [
  "start; betray with lieutenant2; give commander {order: attack}",
  "turn commander",
  "turn lieutenant1",
];
const relayed = (order: string): string =>
  `turn lieutenant1; say Report {path: [lieutenant2], order: ${order}} from lieutenant2`;
const CRASHES = { model: "two-phase-commit", scenario: "coordinator-crashes" };

describe("a link of version 1", () => {
  // These strings are stored by users: they must keep their meaning.
  it.each([
    [
      "#v=1&model=oral-messages&do=start;+betray+with+lieutenant2;+give+commander+%7Border:+attack%7D" +
        "&do=turn+commander&do=turn+lieutenant1" +
        "&do=turn+lieutenant1;+say+Report+%7Bpath:+%5Blieutenant2%5D,+order:+retreat%7D+from+lieutenant2",
      "ic2",
    ],
    [
      "#v=1&model=two-phase-commit&scenario=coordinator-crashes&do=request+Begin+at+coordinator" +
        "&do=crash+coordinator&do=deliver+Prepare+from+coordinator+to+participant1" +
        "&do=request+VoteYes+at+participant1&do=timer+CoordinatorTimeout+at+participant2",
      "nobody-blocked",
    ],
  ])("replays %s", (fragment, property) => {
    const link = parsePlayLink(`https://example.org/play.html${fragment}`);
    expect(fragmentOf(link)).toBe(fragment);
    expect(followLink(modelNamed(link.model), link)).toMatchObject({
      outcome: "violates",
      property,
    });
  });

  it("keeps any text, and needs no escaping inside single quotes", () => {
    const text = `a&b=c+d#e 'f' %41;\n拜`;
    const link = { model: text, bug: text, parameters: { p: text }, moves: [text, text] };
    expect(parsePlayLink(fragmentOf(link))).toEqual(link);
    expect(fragmentOf(link)).toMatch(/^#[\w%&=+:,;.*-]+$/);
  });

  it("is told from a later version", () => {
    expect(() => parsePlayLink("#v=2&model=paxos")).toThrow('link: expected version 1, actual "2"');
  });
});

describe("a play", () => {
  it("stops before the first move that is not enabled", () => {
    const { moves, refusal } = gameOf(THREE).play([
      OPENING[0]!,
      "turn lieutenant1",
      "turn commander",
    ]);
    expect([moves.length, refusal]).toEqual([1, '"turn lieutenant1" is not enabled']);
  });

  it("lets no traitor forge a signature", () => {
    const game = gameOf({ model: "signed-messages", parameters: { nodes: "3", traitors: "1" } });
    const offered = JSON.stringify(game.play(OPENING).run.moves[0]!.choices);
    expect(offered).toContain("attack");
    expect(offered).not.toContain("retreat");
  });

  it("with a bug is replayed against the other properties too", () => {
    const moves = [
      "request Begin at coordinator",
      "deliver Prepare from coordinator to participant1",
      "request VoteYes at participant1",
      "deliver Yes from participant1 to coordinator",
    ];
    const link = { model: "two-phase-commit", bug: "decides-on-first-vote", moves };
    expect(gameOf(link).play(moves).end).toBeNull();
    expect(followLink(modelNamed(link.model), link)).toMatchObject({
      property: "validity-commit",
      faultyStep: { step: 4, node: "coordinator" },
    });
  });

  it("ends where a goal becomes unreachable, although a fault leads out again", () => {
    const { model, observe, rules } = vocabulary({
      parameters: S.Struct({}),
      roles: { a: { state: S.Struct({ x: int(0, 2) }), durable: [], timers: { A: {}, B: {} } } },
    });
    const set = (x: number) => (node: { x: number }) => (node.x === 0 ? become({ x }) : null);
    const trap = model({
      name: "trap",
      source: "this test",
      population: () => ({ a: 1 }),
      initial: { a: () => [become({ x: 0 })] },
      rules: { a: rules.a({ A: set(1), B: set(2) }) },
      properties: { p: alwaysPossible(observe({ a: ({ x }) => x }), ({ a }) => a[0] === 2) },
      scenarios: { s: { parameters: {}, faults: { crash: 1, restart: 1 } } },
      bugs: {},
    });
    const moves = ["timer A at a", "crash a", "restart a", "timer B at a"];
    expect(followLink(trap, { model: "trap", moves })).toMatchObject({
      outcome: "violates",
      trace: { length: 1 },
    });
  });
});

describe("the outlook", () => {
  it("of three generals is one lie, and is gone after the truth", async () => {
    expect(await outlookAfter(THREE, OPENING)).toMatchObject({
      property: "ic2",
      moves: [expect.any(String)],
    });
    expect(gameOf(THREE).play([...OPENING, relayed("retreat")]).end?.property.name).toBe("ic2");
    expect(await outlookAfter(THREE, [...OPENING, relayed("attack")])).toEqual({
      verdict: "unreachable",
    });
  });

  it("of four generals is no violation, before and after the choice of the traitor", async () => {
    expect(await outlookAfter(FOUR, [])).toEqual({ verdict: "unreachable" });
    expect(await outlookAfter(FOUR, OPENING)).toEqual({ verdict: "unreachable" });
  });

  it.each([
    [FOUR, []],
    [FOUR, OPENING],
    [{ model: "two-phase-commit" }, []],
  ])("is unknown if a limit stops the search: %j %j", async (setting, moves) => {
    expect(await outlookAfter(setting, moves, 2)).toMatchObject({
      verdict: "unknown",
      isCut: true,
    });
  });

  it.each([
    CRASHES,
    { model: "dueling-proposers", scenario: "two-proposers" },
    { model: "cap-register", scenario: "cut-keeps-availability" },
    { model: "oral-messages", bug: "one-round-too-few" },
    { model: "two-phase-commit", property: "commits" },
  ])("gives hints that end at the goal: %j", async (setting) => {
    const session = new Session(async (name) => modelNamed(name), Infinity);
    const link = { ...setting, moves: [] as string[] };
    const outlook = () => session.outlook(link, "short", new AbortController().signal);
    for (let left = (await outlook()).moves!.length; left > 0; left--) {
      expect((await session.position(link)).isOver).toBe(false);
      link.moves.push((await outlook()).moves![0]!);
    }
    expect(followLink(modelNamed(link.model), link).outcome).not.toBe("holds");
  });
});

describe.each(Object.entries({ atQuiescence, noDeadlock, eventually }))(
  "in a lossy play, %s",
  (_, kind) => {
    const played = async (property: Model["properties"][string], takes = (): boolean => true) => {
      const model = mail([[1]], { lossy: true, takes, properties: { property } });
      return [
        (await check(model)).verdict === "violated",
        new Game(model, {}).play([]).end !== null,
      ];
    };
    const isDrained = kind({ reader: (__, { inboxEmpty }) => inboxEmpty }, ({ reader }) =>
      reader.every(Boolean),
    );

    it("sees no message that would have to be lost", async () => {
      expect(await played(isDrained)).toEqual([false, false]);
    });

    it("sees a message that is declined", async () => {
      expect(await played(isDrained, () => false)).toEqual([true, true]);
    });

    it("is violated by a loss", async () => {
      expect(await played(kind(logged, ({ reader: [log] }) => log!.length > 0))).toEqual([
        true,
        true,
      ]);
    });
  },
);
