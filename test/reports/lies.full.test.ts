/** A message of a traitor is marked as a lie only if no loyal node in its place would send it. */
import { describe, expect, it } from "vitest";
import { check, follow, simulate, type Counterexample } from "../../checks/index.ts";
import { plainTraceText } from "../../checks/reports/trace/counterexample-text.ts";
import {
  always,
  alwaysPossible,
  become,
  eventually,
  int,
  Schema as S,
  vocabulary,
  type Model,
  type Scenario,
} from "../../models/language/protocol.ts";
import pbft from "../../models/traitors/pbft.ts";
import { cachedCheck } from "../support/cached-check.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ traitors: int(0, 1) }),
  roles: {
    asker: {
      state: S.Struct({ phase: S.Literal("idle", "asked", "stuck", "done") }),
      receives: { Pong: { value: int(0, 2) } },
      timers: { Step: {} },
    },
    bystander: { state: S.Struct({}) },
    echo: {
      state: S.Struct({ value: int(1, 2) }),
      receives: { Ping: {} },
      timers: { Beat: {} },
    },
  },
});
const phases = observe({ asker: ({ phase }) => phase });

interface Echo {
  /** The replies that block the toy model's client forever. A loyal server replies with 1 or 2. */
  readonly fatal: readonly number[];
  /** A reply that the client only forwards to itself. It ignores all that are not fatal. */
  readonly forwarded?: number;
  /** Whether the toy model's server has a timer that sends an unbounded number of messages. */
  readonly beats?: boolean;
  readonly scenario?: Partial<Scenario>;
}

/** Toy model: a client pings a server (`echo`), and blocks forever on certain replies. */
const echoing = ({ fatal, forwarded, beats = false, scenario }: Echo): Model => ({
  ...model({
    name: "echo",
    source: "none",
    population: () => ({ asker: 1, bystander: 1, echo: 1 }),
    traitors: "traitors",
    initial: {
      asker: () => [become({ phase: "idle" })],
      bystander: () => [become({})],
      echo: () => [become({ value: 1 }), become({ value: 2 })],
    },
    rules: {
      asker: rules.asker({
        Step: ({ phase }, _, { nodes }) => {
          if (phase === "idle") return become({ phase: "asked" }, to(nodes.echo, "Ping"));
          return phase === "asked" ? become({ phase: "done" }) : null;
        },
        Pong: ({ phase }, { from, value }, { nodes, self }) => {
          if (phase !== "asked" || from !== nodes.echo[0]) return null;
          if (fatal.includes(value)) return become({ phase: "stuck" });
          if (forwarded === undefined) return null;
          return become({ phase }, ...(value === forwarded ? [to(self, "Pong", { value })] : []));
        },
      }),
      bystander: rules.bystander({}),
      echo: rules.echo({
        Ping: (node, { from }) => become(node, to(from, "Pong", node)),
        Beat: (node, _, { self }) => (beats ? become(node, to(self, "Ping")) : null),
      }),
    },
    properties: {
      safe: always(phases, ({ asker }) => !asker.includes("stuck")),
      live: eventually(phases, ({ asker }) => asker.every((phase) => phase === "done")),
      possible: alwaysPossible(phases, ({ asker }) => asker.every((phase) => phase === "done")),
    },
    scenarios: {},
  }),
  scenarios: { one: { parameters: { traitors: 1 }, ...scenario } },
});

/** Returns the payloads that the traitor sends, with `!` appended to lies. */
const forgedIn = ({ steps, traitors }: Counterexample): readonly string[] =>
  steps
    .filter(({ from }) => traitors.includes(from ?? ""))
    .map(({ message, lie }) => `${JSON.stringify(message?.payload)}${lie ? "!" : ""}`);

const traceOf = async (echo: Echo, property: string): Promise<Counterexample> =>
  (await check(echoing(echo), { properties: [property] })).counterexample!;

describe("a message of a traitor in a counterexample to a liveness property", () => {
  it.each(["live", "possible"])(
    "is not marked as a lie if a loyal node could send it too: %s",
    async (property) => {
      const trace = await traceOf({ fatal: [2] }, property);
      expect(trace.traitors).toEqual(["echo"]);
      expect([trace.lies, forgedIn(trace), trace.initial["echo"]]).toEqual([
        0,
        ['{"value":2}'],
        { value: 2 },
      ]);
    },
  );

  it.each([0, 2])(
    "is marked identically when the counterexample's path is replayed: %i",
    async (value) => {
      const { path, steps } = await traceOf({ fatal: [value] }, "live");
      const { trace } = follow(echoing({ fatal: [value] }), path!, { properties: ["live"] });
      expect(trace.steps).toEqual(steps);
    },
  );

  it("is marked as a lie if no loyal node would send it", async () => {
    const trace = await traceOf({ fatal: [0] }, "live");
    expect([trace.lies, forgedIn(trace)]).toEqual([1, ['{"value":0}!']]);
  });

  it("is an honest message if one has the same effect as a lie", async () => {
    expect(forgedIn(await traceOf({ fatal: [0, 1] }, "live"))).toEqual(['{"value":1}']);
  });

  it("is classified correctly even if a loyal node could send messages forever", async () => {
    const unbounded = { beats: true, scenario: { limits: { Beat: 0 }, unfair: ["Beat"] } };
    expect(forgedIn(await traceOf({ fatal: [2], ...unbounded }, "live"))).toEqual(['{"value":2}']);
    expect(forgedIn(await traceOf({ fatal: [0], ...unbounded }, "live"))).toEqual(['{"value":0}!']);
  });
});

it("an honest message does not replace a lie that makes its receiver send to itself", async () => {
  const inboxes = observe({ asker: (_, { inboxEmpty }) => inboxEmpty, echo: () => true });
  const drained = always(inboxes, ({ asker, echo }) => echo.length > 0 || asker.every(Boolean));
  const forwarding = { ...echoing({ fatal: [], forwarded: 0 }), properties: { drained } };
  const { counterexample } = await simulate(forwarding, { guided: true, runs: 2_000 });
  expect(forgedIn(counterexample!)).toEqual(['{"value":0}!']);
});

it("messages to and from a traitor do not count towards caps when lies are minimised", async () => {
  const trace = await traceOf({ fatal: [2], scenario: { caps: { inFlight: 0 } } }, "safe");
  expect([trace.minimal, forgedIn(trace)]).toEqual([true, ['{"value":2}']]);
});

it("sample traces never mark an honest message as a lie", async () => {
  const passing = { ...echoing({ fatal: [2] }), properties: { fine: always(phases, () => true) } };
  const { samples } = await check(passing, { samples: 50 });
  expect(new Set(samples.flatMap(forgedIn))).toEqual(new Set(['{"value":2}']));
});

it("random schedules never mark an honest message as a lie", async () => {
  const said: string[] = [];
  for (let seed = 1; seed <= 20; seed++) {
    const found = await simulate(echoing({ fatal: [2] }), {
      guided: false,
      seed,
      properties: ["safe"],
    });
    said.push(...forgedIn(found.counterexample!));
  }
  expect(new Set(said)).toEqual(new Set(['{"value":2}']));
});

describe("under the vote-counting reduction", () => {
  const trace = async (): Promise<Counterexample> =>
    (await cachedCheck(pbft, { bug: "prepares-too-few" })).counterexample!;

  it("one of a primary's two conflicting proposals is a lie; votes need not be", async () => {
    const { steps, traitors } = await trace();
    const said = steps.filter(({ from }) => traitors.includes(from ?? ""));
    const marksOf = (tag: string) =>
      new Set(said.filter(({ message }) => message?.tag === tag).map(({ lie }) => lie));
    expect(marksOf("PrePrepare")).toEqual(new Set([true, false]));
    expect(marksOf("Commit")).toContain(false);
  });

  it("a step that delivers a forged message is marked once", async () => {
    const story = plainTraceText(await trace(), { title: "", end: "" }, false);
    const marked = story
      .replaceAll(/[\s│]+/g, " ")
      .match(/(?<=LIE: \w+ receives (?:(?! from ).)* )from \w+/g);
    expect(new Set(marked)).toEqual(new Set(["from replica1"]));
    expect(story).not.toContain("(a lie)");
  });
});
