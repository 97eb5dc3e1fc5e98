/** Tests that composition claims nothing that holds only of the states that it makes up. */
import { expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import { adviceText } from "../../../checks/reports/check/advice-text.ts";
import {
  always,
  atQuiescence,
  become,
  empty,
  type Model,
  type Property,
  Schema as S,
  sometimes,
} from "../../../models/language/protocol.ts";
import oral from "../../../models/traitors/oral-messages.ts";
import type { Any } from "../../laws/table-models.ts";
import { composed, generals, generalsWith } from "./generals.ts";

const ofLieutenants = (observe: (state: Any, context: Any) => unknown): Any => ({
  lieutenant: observe,
});
const decisions = ofLieutenants(({ decision }) => decision);
const ofDecisions = (holds: (all: Any) => boolean) =>
  always(decisions, ({ lieutenant }: Any) => holds(lieutenant));
const each = (observe: (state: Any, context: Any) => boolean) =>
  always(ofLieutenants(observe), ({ lieutenant }: Any) => lieutenant.every(Boolean));
const hearsNothing = each(({ heard }) => heard.size === 0);
const { ic1, ic2 } = oral.properties as Any;

const checkWith = (
  claim: Property,
  model: Model = oral,
  size = {},
  method: "search" | "composition" = "composition",
) =>
  check(
    { ...model, properties: { ...model.properties, claim } },
    { properties: ["claim"], parameters: { nodes: 4, traitors: 1, ...size }, method },
  );

/** Why composition itself leaves a property open, before any simulation. */
const whyOpen = async (claim: Property, model: Model, size = { nodes: 4, traitors: 1 }) => {
  const instance = generals(size, undefined, {
    ...model,
    properties: { ...model.properties, claim },
  });
  return (await composed(instance, ["claim"])).undecided[0]?.reason;
};
const SEVEN = { nodes: 7, traitors: 2 };

const showing = (shows: object) => generalsWith({ shows: { ...oral.recursion!.shows, ...shows } });
const opposite = (order: string) => (order === "attack" ? "retreat" : "attack");

/** Changes the state that a role's rule `Round` returns. */
const afterRound = (
  role: string,
  change: (state: Any, round: number) => object,
  model: Model = oral,
): Model => {
  const rules: Any = model.rules[role];
  const Round = (node: Any, event: Any, context: Any) => {
    const outcome = rules.Round(node, event, context);
    return (
      outcome &&
      become({ ...outcome.state, ...change(outcome.state, event.round) }, ...outcome.sends)
    );
  };
  return { ...model, rules: { ...model.rules, [role]: { ...rules, Round } } };
};

/** Gives lieutenants a field `extra`, which starts with one of `initial`. */
const withExtra = (
  shown: (order: string) => boolean,
  real: (state: Any, round: number) => boolean,
  initial = [false],
): Model => {
  const { roles }: Any = oral.vocabulary;
  const state = S.Struct({ ...roles.lieutenant.state.fields, extra: S.Boolean });
  return afterRound("lieutenant", (node, round) => ({ extra: real(node, round) }), {
    ...showing({
      lieutenant: (decision: string) => ({ heard: empty, decision, extra: shown(decision) }),
    }),
    vocabulary: {
      ...oral.vocabulary,
      roles: { ...roles, lieutenant: { ...roles.lieutenant, state } },
    },
    initial: {
      ...oral.initial,
      lieutenant: (): Any =>
        initial.map((extra) => become({ heard: empty, decision: null, extra })),
    },
  });
};
const extraIfDecided = each(({ extra, decision }) => extra === (decision !== null));
const wasToldToAttack = ({ heard, decision }: Any) =>
  decision !== null &&
  [...heard].some(({ path, order }) => path.length === 0 && order === "attack");

it.for<readonly [string, Property, Model]>([
  ["lieutenant.heard, which recursion.shows only fills", hearsNothing, oral],
  [
    "lieutenant.heard",
    sometimes(
      ofLieutenants((node) => ({ ...node })),
      () => true,
    ),
    oral,
  ],
  [
    "lieutenant.heard, which",
    each(({ heard, decision }) => !decision || [...heard][0].order === decision),
    oral,
  ],
  ["inboxEmpty", each((_, { inboxEmpty }) => inboxEmpty), oral],
  ["which lieutenant a node is", each((_, { self }) => self !== "lieutenant3"), oral],
  [
    "lieutenant.decision, which differs",
    ic1,
    showing({ lieutenant: () => ({ heard: empty, decision: "attack" }) }),
  ],
  [
    "lieutenant.extra, which differs",
    each(({ extra, decision }) => extra === (decision === "attack")),
    withExtra((order) => order === "attack", wasToldToAttack),
  ],
  [
    "lieutenant.extra, which changes outside",
    extraIfDecided,
    withExtra(
      () => true,
      () => true,
    ),
  ],
  [
    "lieutenant.extra, which has several",
    each(({ extra, decision }) => !extra || decision !== null),
    withExtra(
      (order) => order === "attack",
      ({ extra, decision }) => extra ?? decision === "attack",
      [false, true],
    ),
  ],
  ["commander.order, which changes", ic2, afterRound("commander", () => ({ order: "attack" }))],
  [
    "commander.order, which is not the order",
    ic2,
    showing({ commander: (order: string) => ({ order: opposite(order) }) }),
  ],
])("a property is unknown if it observes %s", async ([reason, claim, model]) => {
  expect(await whyOpen(claim, model)).toContain(reason);
});

it.for<readonly [string, string, Property, object?, Model?]>([
  ["the initial state", "violated", ofDecisions((all) => all.some(Boolean))],
  ["a half-finished round", "violated", ofDecisions((all) => new Set(all).size === 1)],
  ["the first decision", "violated", ofDecisions((all) => !all.includes("attack"))],
  [
    "the order of deciding",
    "holds-within-bounds",
    ofDecisions((all) => all[0] !== null || all[1] === null),
  ],
  [
    "who decides what",
    "violated",
    ofDecisions((all) => all.join() !== "retreat,attack,attack"),
    { m: 0 },
  ],
  [
    "an early witness",
    "holds-within-bounds",
    sometimes(decisions, ({ lieutenant }: Any) => new Set(lieutenant).size > 1),
  ],
  [
    "final states",
    "holds-within-bounds",
    atQuiescence(decisions, ({ lieutenant }: Any) => !lieutenant.includes(null)),
  ],
  [
    "a field that is shown correctly",
    "holds-within-bounds",
    extraIfDecided,
    {},
    withExtra(
      () => true,
      ({ decision }) => decision !== null,
    ),
  ],
])("composition agrees with the search on %s", async ([, verdict, claim, size, model]) => {
  expect((await checkWith(claim, model, size, "search")).verdict).toBe(verdict);
  expect((await checkWith(claim, model, size)).verdict).toBe(verdict);
});

it("a counterexample that ends before the last decision is not called minimal", async () => {
  const { counterexample } = await checkWith(ofDecisions((all) => !all.includes("attack")));
  expect(counterexample!.minimal).toBe(false);
});

it("a property is unknown if the decisions have too many arrangements", async () => {
  const { properties } = await checkWith(
    atQuiescence(decisions, ({ lieutenant }: Any) => lieutenant[0] !== null),
    oral,
    { nodes: 20, m: 0 },
  );
  expect(properties).toMatchObject([
    { status: "unknown", reason: expect.stringContaining("too many") },
  ]);
});

it("the other properties are still decided, also by induction, and the advice gives the reason", async () => {
  const model = { ...oral, properties: { ic1, ic2, hearsNothing } };
  const report = await check(model, { parameters: { nodes: 31, traitors: 10 } });
  expect(report.properties.map(({ status }) => status)).toEqual(["holds", "holds", "unknown"]);
  expect(adviceText(report).join(" ").replaceAll(/\s+/g, " ")).toMatch(
    /not decided by composition: .*lieutenant\.heard.*--method search/,
  );
  expect((await check(model, { method: "composition" })).verdict).toBe("violated");
});

it("a property that ignores the order of the decisions needs no arrangements of them", async () => {
  expect((await checkWith(ic2, oral, { nodes: 14, m: 0 })).verdict).toBe("holds-within-bounds");
});

it("agreement is unknown if lieutenants forget to relay", async () => {
  const rules: Any = oral.rules["lieutenant"];
  const Round = (...given: Any[]) => {
    const outcome = rules.Round(...given);
    return outcome && become(outcome.state);
  };
  const silent: Model = { ...oral, rules: { ...oral.rules, lieutenant: { ...rules, Round } } };
  expect(await whyOpen(ic1, silent, SEVEN)).toContain("the rules do not send");
});

it("a predicate that throws for some orders of the decisions does not hold", async () => {
  const flags = ofLieutenants(({ decision }) => (decision === "retreat" ? null : { ok: true }));
  const claim = atQuiescence(
    flags,
    ({ lieutenant }: Any) =>
      lieutenant.every((flag: Any) => flag === null) || lieutenant.some((flag: Any) => flag.ok),
  );
  expect((await checkWith(claim, oral, { nodes: 14, m: 0 })).verdict).toBe("budget-exceeded");
});

it("validity is violated if the commander sends a round late", async () => {
  const rules: Any = oral.rules["commander"];
  const Round = (node: Any, { round }: Any, context: Any) =>
    round === 0 ? become(node) : rules.Round(node, { round: round - 1 }, context);
  const late: Model = { ...oral, rules: { ...oral.rules, commander: { ...rules, Round } } };
  expect((await checkWith(ic2, late)).verdict).toBe("violated");
});

it("gives no pass to rules that believe a report from any sender", async () => {
  const { rules } = oral.bugs["believes-any-relayer"] as Any;
  const lieutenant = { ...oral.rules["lieutenant"], ...rules.lieutenant };
  const credulous = { ...oral, rules: { ...oral.rules, lieutenant } };
  expect((await checkWith(ic2, credulous, {}, "search")).verdict).toBe("violated");

  for (const size of [undefined, SEVEN])
    expect(await whyOpen(ic2, credulous, size)).toContain("another node's message");
});

/** Oral Messages, with another rule for a report that does not come from the last relay. */
const onForgery = (handle: (node: Any, event: Any, believe: () => Any) => Any): Model => {
  const rules: Any = oral.rules["lieutenant"];
  const Report = (node: Any, event: Any, context: Any) => {
    const from = event.path.at(-1) ?? "commander";
    const believe = () => rules.Report(node, { ...event, from }, context);
    return from === event.from ? believe() : handle(node, event, believe);
  };
  return { ...oral, rules: { ...oral.rules, lieutenant: { ...rules, Report } } };
};

it.each<[string, (event: Any) => boolean]>([
  ["from the commander", ({ from }) => from === "commander"],
  ["from the last lieutenant", ({ from }) => from === "lieutenant6"],
  ["from an earlier relay on its path", ({ from, path }) => path.includes(from)],
  ["of the default order", ({ order }) => order === "retreat"],
  ["of the other order", ({ order }) => order === "attack"],
])("gives no pass to rules that believe a forged report %s", async (_, isTrusted) => {
  const credulous = onForgery((_node, event, believe) => (isTrusted(event) ? believe() : null));
  expect(await whyOpen(ic1, credulous, SEVEN)).toContain("another node's message");
});

it("passes rules that only take note of a forgery, but does not trust the note", async () => {
  const noting = onForgery((node) => become({ ...node, isWarned: true }));
  const { roles } = oral.vocabulary as Any;
  const state = S.Struct({ ...roles.lieutenant.state.fields, isWarned: S.optional(S.Boolean) });
  const vocabulary = {
    ...oral.vocabulary,
    roles: { ...roles, lieutenant: { ...roles.lieutenant, state } },
  };
  const wary = { ...noting, vocabulary };

  expect((await checkWith(ic1, wary)).verdict).toBe("holds-within-bounds");
  const isUnwarned = each(({ isWarned }) => isWarned !== true);
  expect(await whyOpen(isUnwarned, wary)).toContain("lieutenant.isWarned");
});
