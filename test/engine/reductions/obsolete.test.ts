import { describe, expect, it } from "vitest";
import { check, simulate } from "../../../checks/index.ts";
import paxos from "../../../models/consensus/paxos.ts";
import {
  always,
  become,
  int,
  Schema as S,
  sometimes,
  vocabulary,
  type Model,
} from "../../../models/language/protocol.ts";
import quorumRegister from "../../../models/replication/quorum-register.ts";
import type { Any } from "../../laws/table-models.ts";

const Term = int(0, 3);
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(1, 3) }),
  roles: {
    node: {
      state: S.Struct({ term: Term, heard: S.Boolean }),
      durable: ["term"],
      receives: { Ping: { term: Term } },
      requests: { Next: {} },
    },
  },
});
/** Each node increments its term and pings its peers, which ignore pings from older terms. */
const node = rules.node({
  Next: ({ term }, _, { peers }) =>
    term < 3 ? become({ term: term + 1, heard: false }, to(peers, "Ping", { term })) : null,
  Ping: (state, { term }) =>
    term < state.term || state.heard ? null : become({ term, heard: true }),
});
const terms = observe({ node: ({ term }) => term });
const heard = observe({ node: (state) => state.heard });

const terming = model({
  name: "terms",
  source: "none",
  population: ({ nodes }) => ({ node: nodes }),
  initial: { node: () => [become({ term: 0, heard: false })] },
  rules: { node },
  properties: {
    small: always(terms, (seen) => seen.node.every((term) => term < 3)),
    hears: sometimes(heard, (seen) => seen.node.some(Boolean)),
  },
  scenarios: {
    only: { parameters: { nodes: 2 }, network: "set" },
    restarts: { parameters: { nodes: 2 }, network: "set", faults: { crash: 1, restart: 1 } },
  },
  bugs: {
    "forgets-its-term": { breaks: "small", in: "restarts", length: 3, durable: { node: [] } },
  },
});
type Declarations = NonNullable<Model["obsolete"]>;
const older = (({ term }: { term: number }, message: { term: number }) =>
  message.term < term) as unknown as Declarations[string];
const declaring = (declaration: Declarations[string]): Model => ({
  ...terming,
  obsolete: { node: declaration },
});

const problemOf = async (subject: Model, options = {}) => {
  const { verdict, problem } = await check(subject, { goOn: true, ...options });
  return { verdict, rule: problem?.rule, message: problem?.message };
};

describe("an obsolete message", () => {
  it("is dropped, which merges states without changing any result", async () => {
    const [whole, lean] = [
      await check(terming, { goOn: true }),
      await check(declaring(older), { goOn: true }),
    ];
    expect([whole.states, lean.states]).toEqual([52, 28]);
    expect(lean.properties).toEqual(whole.properties);
    expect(lean.counterexample?.length).toBe(whole.counterexample?.length);
  });

  it("can be declared per message type as well as per role", async () => {
    const [byRole, byTag] = [declaring(older), declaring({ Ping: older } as Declarations[string])];
    expect((await check(byTag, { goOn: true })).states).toBe(
      (await check(byRole, { goOn: true })).states,
    );
  });

  it("is kept in a queue, where it blocks later messages", async () => {
    const scenarios = { only: { parameters: { nodes: 2 }, network: "queue" } } as const;
    const [whole, lean] = [terming, declaring(older)].map((variant) => ({
      ...variant,
      scenarios,
      bugs: {},
    }));
    expect((await check(lean!, { goOn: true })).states).toBe(
      (await check(whole!, { goOn: true })).states,
    );
  });
});

describe("a reply to a call that is over", () => {
  type Node = { call: number; phase: string };
  const during =
    (phase: string) =>
    (state: Node, { call }: Node) =>
      call !== state.call || state.phase !== phase;
  const coordinator = { Holds: during("asking"), Stored: during("storing") };
  const natural = { ...quorumRegister, obsolete: { coordinator } } as Any;

  it.each(["two-of-three", "repairs-first", "two-writers"])(
    "is dropped in %s, although the predicate also holds for replies to later calls",
    async (scenario) => {
      const { verdict, states } = await check(natural, { scenario });
      expect({ verdict, states }).toEqual(quorumRegister.scenarios[scenario]!.expect);
    },
  );

  it("is refused if the next call reuses its number", async () => {
    const rules = natural.rules.coordinator;
    const Read = (state: Node, ...rest: unknown[]) => rules.Read({ ...state, call: 0 }, ...rest);
    const reusing = { ...natural, rules: { ...natural.rules, coordinator: { ...rules, Read } } };
    const { message } = await problemOf(reusing, { scenario: "repairs-first" });
    expect(message).toMatch(/but no longer after coordinator\.(Read|Holds)$/);
  });
});

describe("an incorrect `obsolete` declaration", () => {
  it("is detected if the rule accepts the message", async () => {
    const all = (() => true) as Declarations[string];
    expect(await problemOf(declaring(all))).toEqual({
      verdict: "invalid-model",
      rule: "obsolete.node.Ping",
      message:
        "the message is obsolete in the state {term: 0, heard: false}, but its rule accepts it",
    });
  });

  it("is detected if the message becomes relevant again after a step", async () => {
    const whileHeard = ((state: { heard: boolean }) =>
      state.heard) as unknown as Declarations[string];
    const { verdict, message } = await problemOf(declaring(whileHeard));
    expect(verdict).toBe("invalid-model");
    expect(message).toMatch(/^the message is obsolete in the state .*, but no longer after node\./);
  });

  it("is detected after a buggy restart, unless the bug overrides the declaration", async () => {
    const bug = { bug: "forgets-its-term" };
    const { message } = await problemOf(declaring(older), bug);
    expect(message).toMatch(/but no longer after node\.Restart$/);
    const fixed = declaring(older);
    const bugs = {
      "forgets-its-term": { ...terming.bugs["forgets-its-term"]!, obsolete: { node: undefined } },
    };
    expect((await check({ ...fixed, bugs }, bug)).verdict).toBe("violated");
  });

  it.each([
    [{ nod: older }, 'terms: unknown role in obsolete "nod"; did you mean "node"?'],
    [{ node: { Pin: older } }, 'unknown message in obsolete.node "Pin"; did you mean "Ping"?'],
    [{ node: 7 }, "terms: obsolete.node: expected"],
  ])(
    "is rejected if it is malformed or names an unknown role or message: %o",
    async (obsolete, message) => {
      await expect(check({ ...terming, obsolete } as unknown as Model)).rejects.toThrow(message);
    },
  );
});

describe("a counterexample that needs a message which is wrongly declared obsolete", () => {
  const acceptor = paxos.rules["acceptor"] as Any;
  // The history records this answer to a stale proposal as a vote, so agreement is violated.
  const Accept = (state: Any, event: Any, context: Any) =>
    event.ballot < state.promised ? become(state) : acceptor.Accept(state, event, context);
  const faulty = { ...paxos, rules: { ...paxos.rules, acceptor: { ...acceptor, Accept } } };
  const options = { scenario: "two-ballots", properties: ["agreement"] };

  it.each([
    ["a search", () => check(faulty, options)],
    ["lemmas", () => check(faulty, { ...options, method: "lemmas" })],
    ["random schedules", () => simulate(faulty, { guided: false, ...options, seed: 1 })],
    ["guided schedules", () => simulate(faulty, { ...options, seed: 1, guided: true })],
  ])("is reported as an error of the model by %s", async (_, run) => {
    expect(await run()).toMatchObject({
      verdict: "invalid-model",
      problem: { rule: "obsolete.acceptor.Accept" },
    });
  });
});
