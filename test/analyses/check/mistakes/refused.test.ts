/** A mistake in a model, a property that cannot fail and a sample that misses a witness are no pass. */
import { describe, expect, it } from "vitest";
import { assertHolds, check, checkAll, simulate } from "../../../../checks/index.ts";
import { conclusionOfReport } from "../../../../checks/results/conclusion.ts";
import tryConfirmCancel from "../../../../models/commit/try-confirm-cancel.ts";
import { strategos, temporaryFolder, write } from "../../../cli/strategos.ts";
import { type Edit, edited, LEASE, WEBHOOK } from "./designs.ts";
import { modelOf, runOn } from "./load.ts";

const HOOK = 'to(nodes.receiver, "Hook", { id: node.last })';
const RETRY = `(node.phase === "sending" ? become(node, ${HOOK}) : null)`;
const DISCARDING = `{ if (node.phase !== "sending") return null; ${HOOK}; return become(node); }`;
const UNFAILING: Edit = ["receiver[0] <= sender[0]", "!(receiver.applied > sender.last)"];
const accepting = (kind: string): Edit => ["faults: {", `accepts: ["${kind}"], faults: {`];

/** Returns the conclusion of a check, followed by the kinds that refuse it. */
const outcomeOf = async (source: string, options = {}): Promise<readonly string[]> => {
  const report = await check(await modelOf(source), options);
  expect(report.verdict).toBe("holds-within-bounds");
  return [conclusionOfReport(report), ...(report.refused ?? []).map(({ kind }) => kind)];
};

describe("a discarded message", () => {
  it("is an error that cannot be accepted, if the rule's text discards it", async () => {
    const source = edited(WEBHOOK, [RETRY, DISCARDING], accepting("unsent-message"));
    expect(await outcomeOf(source)).toEqual(["invalid", "unsent-message"]);
  });

  it("is open and can be accepted, if a branch that no run takes would send it", async () => {
    const early = `{ const hook = ${HOOK}; return node.last > 9 ? become(node, hook) : become(node); }`;
    const source = edited(WEBHOOK, [RETRY, early]);
    expect(await outcomeOf(source)).toEqual(["incomplete", "unsent-message"]);
    expect(await outcomeOf(edited(source, accepting("unsent-message")))).toEqual(["passed"]);
  });

  it("is no error in a declared bug", async () => {
    const rules = `{ sender: { Retry: (node, _, { nodes }) => ${DISCARDING} } }`;
    const bugs = `bugs: { mute: { breaks: "once", in: "two", length: 1, rules: ${rules} } },`;
    const source = edited(WEBHOOK, ["  scenarios: {", `  ${bugs}\n  scenarios: {`]);
    expect(await outcomeOf(source, { bug: "mute" })).toEqual(["passed"]);
  });
});

it("an unknown name in accepts gets a suggestion, and no list of all names", async () => {
  const model = await modelOf(edited(WEBHOOK, accepting("allways-true")));
  await expect(check(model)).rejects.toThrow(
    /"allways-true" in accepts; did you mean "always-true"\? \([^,]*assumptions\.md\)$/,
  );
});

it("a resumed check refuses a misspelt read that only states before its checkpoint show", async () => {
  const reading = `(node.last === 0 && context.pears, ((node, _, { nodes }) => ${RETRY})(node, _, context))`;
  const source = edited(WEBHOOK, [`{ nodes }) => ${RETRY}`, `context) => ${reading}`]);
  const { states } = await check(await modelOf(source));
  const cwd = temporaryFolder();
  const command = ["check", write(cwd, "design.js", source), "--checkpoint", "saved"];

  const first = await strategos([...command, "--max-states", `${states - 1}`], { cwd });
  const second = await strategos([...command, "--resume"], { cwd });
  expect([first.status, second.status], first.err).toEqual([3, 2]);
  expect(second.out).toContain("pears");
});

describe("a property that cannot fail", () => {
  it("is vacuous until the scenario accepts it", async () => {
    const source = edited(WEBHOOK, UNFAILING);
    expect(await outcomeOf(source)).toEqual(["vacuous", "always-true"]);
    expect(await outcomeOf(edited(source, accepting("always-true")))).toEqual(["passed"]);
  });

  it.each(["check", "check --all --jobs 1", "simulate --runs 100"])(
    "is printed as accepted by %s, which asks for no correction",
    async (command) => {
      const source = edited(WEBHOOK, UNFAILING, accepting("always-true"));
      const { status, text } = await runOn(source, ...(command.split(" ") as [string]));
      expect(text).toContain("(accepted as always-true)");
      expect(text).not.toMatch(/correct once|warning/);
      expect(status).toBe(0);
    },
  );

  it("is vacuous in the library's checkAll too", async () => {
    const { results } = await checkAll(await modelOf(edited(WEBHOOK, UNFAILING)));
    expect(results[0]!.refused).toMatchObject([{ kind: "always-true" }]);
  });

  it("is vacuous in a simulation too", async () => {
    const model = await modelOf(edited(WEBHOOK, UNFAILING));
    const report = await simulate(model, { runs: 100 });
    expect(report.refused).toMatchObject([{ kind: "always-true", conclusion: "vacuous" }]);
  });

  it("passes if it can fail in another scenario, although nothing can fail here", async () => {
    const lease = await modelOf(LEASE);
    const [name, scenario] = Object.entries(lease.scenarios)[0]!;
    const alone = { ...scenario, parameters: { ...scenario.parameters, clients: 1 } };
    const model = { ...lease, scenarios: { alone, [name]: scenario } };
    expect(conclusionOfReport(await check(model))).toBe("passed");
  });

  it("is only noted if it can fail in another scenario, and another property can here", async () => {
    const report = await check(tryConfirmCancel, { scenario: "one-branch" });
    expect(report.unexercised).toContainEqual({
      kind: "true-here",
      name: "atomic",
      of: "two-branches",
    });
    expect(conclusionOfReport(report)).toBe("passed");
  });
});

/** A lock server that grants every request, so that two clients hold the lock. */
const GRANTS_ALL = `import { always, become, int, Schema as S, vocabulary } from "strategos/model";
const { model, observe, rules, to } = vocabulary({
  roles: {
    client: { state: S.Struct({ phase: S.Literal("idle", "waiting", "holding") }), requests: { Want: {} }, receives: { Grant: {} } },
    server: { state: S.Struct({}), receives: { Ask: {} } },
  },
  history: S.Struct({ holders: int(0, 2) }),
});
const client = rules.client({
  Want: ({ phase }, _, { nodes }) => (phase === "idle" ? become({ phase: "waiting" }, to(nodes.server, "Ask")) : null),
  Grant: ({ phase }) => (phase === "waiting" ? become({ phase: "holding" }) : null),
});
const server = rules.server({ Ask: (node, { from }) => become(node, to(from, "Grant")) });
export default model({
  name: "lock", source: "none", population: () => ({ client: 2, server: 1 }),
  initial: { client: () => [become({ phase: "idle" })], server: () => [become({})] },
  rules: { client, server },
  history: { initial: { holders: 0 }, record: { client: (past, _, { after }) => (after.phase === "holding" ? { holders: past.holders + 1 } : past) } },
  properties: { mutex: always(observe({ history: ({ holders }) => holders }), ({ history }) => history <= 1) },
  scenarios: { two: {} },
});`;

describe("a rule that no scenario fires", () => {
  const DEAD = edited(GRANTS_ALL, ['phase === "waiting"', 'phase === "wait"']);

  it.each([[[]], [["--all", "--jobs", "1"]], [["--fastest"]], [["--all", "--fastest"]]])(
    "makes check %j of the only scenario vacuous",
    async (options) => {
      const { status, text } = await runOn(DEAD, "check", ...options);
      expect(text).toContain("no scenario fires client.Grant");
      expect(status).toBe(1);
    },
  );

  it("fails an assertion that has checked every scenario, and no other", async () => {
    const model = await modelOf(edited(DEAD, ["two: {}", "two: {}, again: {}"]));
    await expect(assertHolds(model)).rejects.toThrow("no scenario fires client.Grant");
    await expect(assertHolds(model, { scenario: "two" })).resolves.toBeUndefined();
  });

  it("is not dead if a bug fires it", async () => {
    const rules = '{ client: { Grant: () => become({ phase: "holding" }) } }';
    const bugs = `bugs: { eager: { breaks: "mutex", in: "two", length: 6, rules: ${rules} } },`;
    const source = edited(DEAD, ["  scenarios: {", `  ${bugs}\n  scenarios: {`]);
    expect((await runOn(source, "check")).status).toBe(0);
  });
});

describe("a property over the history", () => {
  it.each<Edit>([
    ['after.phase === "holding"', 'after.phase === "held"'],
    ["history <= 1", "history.holders !== 2"],
    ["history <= 1", "history <= 2"],
  ])("is vacuous with %s written as %s", async (...edit) => {
    expect(await outcomeOf(edited(GRANTS_ALL, edit))).toEqual(["vacuous", "always-true"]);
  });

  it("passes if only a step that no run takes would change the history", async () => {
    const source = edited(
      GRANTS_ALL,
      ["{ after }", "{ before, after }"],
      ['after.phase === "holding"', 'before.phase === "idle" && after.phase === "holding"'],
    );
    expect(await outcomeOf(source)).toEqual(["passed"]);
  });
});

/** The lock server, which now grants one request, with a property over facts or over records. */
const withProperty = (property: string): string =>
  edited(
    GRANTS_ALL,
    ["{ always,", "{ add, always, consistent, empty, facts, NodeId,"],
    ["server: { state: S.Struct({})", "server: { state: S.Struct({ isFree: S.Boolean })"],
    ["server: () => [become({})]", "server: () => [become({ isFree: true })]"],
    [
      'become(node, to(from, "Grant"))',
      '(node.isFree ? become({ isFree: false }, to(from, "Grant")) : null)',
    ],
    ["{ holders: int(0, 2) }", "{ log: S.ReadonlySet(S.Struct({ by: NodeId, did: S.String })) }"],
    ["{ holders: 0 }", "{ log: empty }"],
    ["{ after }", "{ after, self }"],
    ["{ holders: past.holders + 1 }", '{ log: add(past.log, { by: self, did: "a" }) }'],
    [
      "always(observe({ history: ({ holders }) => holders }), ({ history }) => history <= 1)",
      property,
    ],
  );

describe.each<[string, string, readonly Edit[]]>([
  [
    "facts that must be unique",
    'consistent(facts(S.String, observe({ client: ({ phase }, { self }) => (phase === "holding" ? ["lock"] : []) })), { unique: true })',
    [
      ['=== "holding" ? ["lock"]', '=== "held" ? ["lock"]'],
      ['["lock"]', "[self]"],
      ["})), {", "}), { holders: 3 }), {"],
    ],
  ],
  [
    "facts that may conflict",
    'consistent(facts(S.Struct({ by: NodeId }), observe({ client: ({ phase }, { self }) => (phase === "holding" ? [{ by: self }] : []) })), { conflict: (a, b) => a.by !== b.by })',
    [["a.by !== b.by", "a.node !== b.node"]],
  ],
  [
    "collected records",
    'always(observe({ history: ({ log }) => [...log].filter(({ did }) => did === "a") }), ({ history }) => history.length <= 1)',
    [
      ['did === "a")', 'did === "A")'],
      ["history.length <= 1", "!(history.size > 1)"],
    ],
  ],
])("a property over %s", (_, property, slips) => {
  it("passes if it can fail", async () => {
    expect(await outcomeOf(withProperty(property))).toEqual(["passed"]);
  });

  it.each(slips)("is vacuous with %s written as %s", async (...slip) => {
    expect(await outcomeOf(withProperty(edited(property, slip)))).toEqual([
      "vacuous",
      "always-true",
    ]);
  });
});

it("a property that declares several variables at once is probed too", async () => {
  const counting = `{ let waiting = Math.min(0, 1), holding = 0;
    for (const phase of client) if (phase === "held") holding++; else waiting++;
    return holding <= 1; }`;
  const source = edited(GRANTS_ALL, [
    "{ history: ({ holders }) => holders }), ({ history }) => history <= 1",
    `{ client: ({ phase }) => phase }), ({ client }) => ${counting}`,
  ]);
  expect(await outcomeOf(source)).toEqual(["vacuous", "always-true"]);
});

it("a sample that misses a witness is no pass, until it is larger or accepted", async () => {
  const model = await modelOf(WEBHOOK);
  const { refused = [] } = await simulate(model, { runs: 1, steps: 1 });
  expect(refused[0]).toMatchObject({ kind: "unmet-witness", conclusion: "incomplete" });
  expect(conclusionOfReport(await simulate(model, { runs: 100 }))).toBe("passed");

  // One step also leaves faults and rules untried.
  const kinds = refused.map(({ kind }) => kind).join('", "');
  const accepted = await modelOf(edited(WEBHOOK, accepting(kinds)));
  expect(conclusionOfReport(await simulate(accepted, { runs: 1, steps: 1 }))).toBe("passed");
});
