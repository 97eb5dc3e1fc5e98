/** Tiny models that each try to obtain a wrong proof from flows. The search is the reference. */
import { describe, expect, it } from "vitest";
import { check, prove } from "../../../checks/index.ts";
import { Family } from "../../../checks/proofs/prove/family.ts";
import { OutsideFragment } from "../../../checks/proofs/prove/fragment.ts";
import {
  add,
  atLeast,
  atLeastVoters,
  become,
  certificate,
  contentsOf,
  dropVotes,
  empty,
  fileSystem,
  hasVoted,
  highest,
  int,
  leaderOf,
  mixedCertificate,
  NodeId,
  passesFor,
  Schema as S,
  signed,
  vocabulary,
} from "../../../models/language/protocol.ts";
import type { Any } from "../../laws/table-models.ts";
import { openGoal } from "./tools.ts";
import { Signed, to, type Toy, toyModelOf, type ToyRule, Value } from "./toy.ts";

const finish = (node: object, done: unknown = true) => (done ? become({ ...node, done }) : null);
const byRank = (value: unknown): number => (value === "a" ? 0 : 1);
const valueIn = ({ value }: Any) => value;
const atMostOne: NonNullable<Toy["holds"]> = ({ node }) => node.filter(Boolean).length < 2;

const Cast: ToyRule = (node, { value }, { everyone }) =>
  node.sent ? null : become({ ...node, sent: true }, to(everyone, "Vote", { value }));
const CastA: ToyRule = (node, _, context) => Cast(node, { value: "a" }, context);
const store: ToyRule = (node, { from, value }) =>
  become({ ...node, votes: add(node.votes, { by: from, value }) });
const storeFirst: ToyRule = (node, event, context) =>
  hasVoted(node.votes, event.from) ? null : store(node, event, context);
const Count: ToyRule = (node, _, { parameters }) =>
  finish(node, atLeast(parameters.quorum, node.votes));

const voting = (rules: Toy["rules"], more: Partial<Toy> = {}): Toy => ({
  receives: { Vote: { value: Value } },
  rules: { Vote: store, Count, ...rules },
  ...more,
});

const Other = signed({ value: Value });
const Certified = certificate(Signed, "quorum");
const Mixed = mixedCertificate(Signed, "quorum");
const SignA: ToyRule = (node, _, { self, peers }) =>
  become(node, to(peers, "Vote", { vote: { by: self, value: "a" } }));
const storeSigned: ToyRule = (node, { vote }) => become({ ...node, votes: add(node.votes, vote) });

const signing = (proof: unknown, rules: Toy["rules"], more: Partial<Toy> = {}): Toy => ({
  state: { votes: [S.ReadonlySet(Signed), empty] },
  receives: { Vote: { vote: Signed }, Proof: { proof } },
  rules: { Vote: () => null, Proof: (node) => finish(node), ...rules },
  ...more,
});
const counting = (rules: Toy["rules"], more: Partial<Toy> = {}): Toy =>
  signing(Mixed, rules, { ...more, countsInCertificates: true });
const acceptsB: ToyRule = (node, { proof }) => finish(node, proof.value === "b");

const A = { value: "a" };
const ifQuorum =
  (rule: ToyRule): ToyRule =>
  (node, event, context) =>
    atLeast(context.parameters.quorum, node.votes, "a") ? rule(node, event, context) : null;
const Echo: ToyRule = (node, _, { peers }) => become({ ...node, done: true }, to(peers, "Vote", A));
const withOwnVote =
  (rule: ToyRule): ToyRule =>
  (node, event, context) =>
    rule({ ...node, votes: add(node.votes, { ...A, by: context.self }) }, event, context);
const echoing = (rules: Toy["rules"]): Toy =>
  voting({ Count: () => null, ...rules }, { quorum: "2" });

/** Nodes send a vote to `recipients`, and the invariant is that only one of them gets a quorum. */
const electing = (recipients: ToyRule, quorum = "2"): Toy =>
  voting(
    {
      Cast: (node, event, context) =>
        node.sent
          ? null
          : become({ ...node, sent: true }, to(recipients(node, event, context), "Vote", A)),
      Vote: (node, event, context) => (event.value === "a" ? store(node, event, context) : null),
    },
    { holds: atMostOne, quorum },
  );
const firstLeader: ToyRule = (_, __, { nodes }) => leaderOf(0, nodes.node);
const replying = (mayAsk: ToyRule): Toy => ({
  receives: { Ask: {}, Reply: {} },
  rules: {
    Go: (node, event, context) =>
      mayAsk(node, event, context) ? become(node, to(context.peers, "Ask")) : null,
    Ask: (node, { from }) => become(node, to(from, "Reply")),
    Reply: (node) => finish(node),
  },
  holds: atMostOne,
});

type Size = readonly [nodes: number, traitors: number];

/** Each model with a size that violates its invariant, and one that does not. */
// prettier-ignore
const DECIDED: Record<string, readonly [Toy, violated: Size | null, safe: Size | null]> = {
  "a traitor counts once for each value": [voting({}, { quorum: "2" }), [3, 1], [3, 0]],
  "a traitor counts once after hasVoted":
    [voting({ Vote: storeFirst }, { quorum: "2" }), [4, 2], [3, 1]],
  "hasVoted asks about one value only": [voting({
    Vote: (node, event, context) =>
      hasVoted(node.votes, event.from, "a") ? null : store(node, event, context),
  }, { quorum: "2" }), [3, 1], [3, 0]],
  "hasVoted asks about another node": [voting({
    Vote: (node, event, context) =>
      hasVoted(node.votes, context.self) ? null : store(node, event, context),
  }, { quorum: "2" }), [3, 1], [3, 0]],
  "one message is stored as two votes": [voting({
    Vote: (node, { from: by }) => hasVoted(node.votes, by) ? null :
      become({ ...node, votes: add(add(empty, { by, value: "a" }), { by, value: "b" }) }),
  }, { quorum: "2" }), [3, 1], [3, 0]],
  "a node counts its own message": [voting({ CastA }), [3, 0], [2, 0]],
  "a node stores its own vote without a message": [voting({
    Own: (node, { value }, context) => store(node, { from: context.self, value }, context),
  }, { quorum: "2" }), [2, 0], null],
  "a node finds its own vote": [voting({
    CastA,
    Count: (node, _, { self }) => finish(node, hasVoted(node.votes, self)),
  }), [2, 0], null],
  "only its stored vote keeps a node from voting again": [voting({
    Own: (node, { value }, context) => storeFirst(node, { from: context.self, value }, context),
  }), [3, 1], [2, 0]],
  "a node votes again after a restart":
    [voting({ Cast }, { scenario: { faults: { crash: 1, restart: 1 } } }), [2, 0], null],
  "a node votes only once without a restart": [voting({ Cast }), null, [2, 0]],
  "a vote is dropped and added again": [voting({
    Vote: (node, { from, value }, { parameters }) => {
      const votes = add(dropVotes<Any>(node.votes, { value }), { by: from, value });
      return become({ ...node, votes, done: atLeast(parameters.quorum, votes) });
    },
  }, { quorum: "2" }), [3, 1], [3, 0]],
  "a set is built from empty": [voting({
    CastA,
    Vote: (node, { from }, { self, parameters: { quorum } }) => {
      const votes = add(empty, { by: self });
      return finish(node, !atLeast(quorum, votes) && atLeast(quorum, add(votes, { by: from })));
    },
  }, { quorum: "n" }), [2, 0], [3, 0]],
  "a count lies between two thresholds": [voting({
    CastA,
    Count: (node, _, { parameters: { quorum } }) =>
      finish(node, !atLeast(quorum, node.votes) && atLeast(quorum - 1, node.votes)),
  }), [2, 0], null],
  "a quorum has no majority": [voting({
    CastA,
    Count: (node, _, { parameters: { quorum } }) =>
      finish(node, !atLeast(quorum, node.votes, "a") && atLeast(quorum, node.votes)),
  }, { quorum: "2" }), [3, 1], [2, 0]],
  "two sets have equal votes": [voting({
    Count: (node) => finish(node, !atLeast(1, node.more, "a") && atLeast(1, node.votes, "a")),
  }, { state: { more: [S.ReadonlySet(S.Struct({ by: NodeId, value: Value })), empty] } }),
  [3, 1], [2, 0]],
  "the highest vote is a lie": [voting({
    CastA,
    Count: (node) => finish(node, highest(node.votes, valueIn, byRank) === "b"),
  }), [3, 1], [2, 0]],
  "an earlier vote ties with the one that arrives": [voting({
    Vote: (node, { from, value }) => {
      const votes = add(node.votes, { by: from, value });
      return become({ ...node, votes, done: highest<Any, Any>(votes, valueIn, () => 0) !== value });
    },
  }, { quorum: "9" }), [3, 1], [2, 0]],
  "the last of equal votes wins in a set built from empty": [voting({
    Vote: (node, { from: by }, context) => {
      const both = add(add(empty, { by, value: "a" }), { by, value: "b" });
      return store(node, { from: by, value: highest(both, valueIn, () => 0, "last") }, context);
    },
    Count: (node) => finish(node, atLeast(1, node.votes, "b")),
  }), [3, 1], [2, 0]],
  "a message is first declined, and later accepted":
    [voting({ CastA, Vote: (node) => finish(node, node.sent) }), [2, 0], null],
  "a round has one leader": [voting({
    Count: (node, _, { self, peers, nodes }) => self !== leaderOf(0, nodes.node) ? null :
      become({ ...node, done: true }, to(peers, "Vote", { value: "a" })),
  }, { holds: atMostOne }), null, [2, 0]],
  "two rounds have two leaders": [voting({
    Count: (node, { value }, { self, peers, nodes }) =>
      self !== leaderOf(byRank(value), nodes.node) ? null :
        become({ ...node, done: true }, to(peers, "Vote", { value })),
  }, { holds: atMostOne }), [2, 0], null],
  "a leader sends twice": [voting({
    Cast: (node, { value }, { self, peers, nodes }) =>
      self === leaderOf(0, nodes.node) ? become(node, to(peers, "Vote", { value })) : null,
  }, { quorum: "2" }), [2, 0], null],
  "an echo would have to supply its own quorum": [echoing({ Echo: ifQuorum(Echo) }), [4, 2], [3, 1]],
  "an echo comes a step after its quorum": [echoing({
    Count: ifQuorum((node) => become({ ...node, sent: true })),
    Echo: (node, event, context) => node.sent ? Echo(node, event, context) : null,
  }), [4, 2], [3, 1]],
  "an echo counts its own vote": [echoing({ Echo: withOwnVote(ifQuorum(Echo)) }), [3, 1], [2, 0]],
  "an echo counts itself among the voters": [echoing({
    Echo: withOwnVote((node, event, context) =>
      atLeastVoters(context.parameters.quorum, node.votes) ? Echo(node, event, context) : null),
  }), [3, 1], [2, 0]],
  "an echo counts its own vote in a split quorum": [echoing({
    Echo: withOwnVote((node, event, context) =>
      !atLeast(2, node.votes, "b") && atLeast(3, node.votes) ? Echo(node, event, context) : null),
  }), [3, 1], [2, 0]],
  "an echo stores its own vote after counting":
    [echoing({ Echo: ifQuorum(withOwnVote(Echo)) }), [4, 2], [3, 1]],
  "two echoes would have to justify each other": [echoing({
    Echo: (node, { value }, { peers, parameters }) => !atLeast(parameters.quorum, node.votes, value) ? null :
      become({ ...node, done: true }, to(peers, "Vote", { value: value === "a" ? "b" : "a" })),
  }), [4, 2], [3, 1]],
  "a single message is relayed": [echoing({ Vote: Echo }), [3, 1], [2, 0]],
  "votes go only to a leader": [electing(firstLeader), [4, 2], [3, 1]],
  "votes go to one of two leaders":
    [electing((_, { value }, { nodes }) => leaderOf(byRank(value), nodes.node), "1"), [2, 0], null],
  "votes go to a leader or to all": [electing((_, { value }, { nodes }) =>
    value === "a" ? leaderOf(0, nodes.node) : nodes.node), [2, 0], null],
  "votes go to a leader and to the voter":
    [electing((_, __, { self, nodes }) => [self, leaderOf(0, nodes.node)]), [3, 1], [3, 0]],
  "only a leader asks for replies":
    [replying((_, __, { self, nodes }) => self === leaderOf(0, nodes.node)), [3, 1], [3, 0]],
  "any node asks for replies": [replying(() => true), [2, 0], null],
  "one node leads two rounds": [{ rules: {
    Go: (node, _, { self, nodes }) =>
      finish(node, self === leaderOf(0, nodes.node) && self === leaderOf(2, nodes.node)),
  } }, [2, 0], null],
  "a role has a constant size": [voting({
    Cast: (node, _, { nodes }) => become(node, to(nodes.node, "Vote", { value: "a" })),
  }, { constant: 2 }), [1, 1], [1, 0]],
  "a threshold is 0": [voting({}, { quorum: "t" }), [2, 0], null],
  "hasVoted asks about the sender, not the signer": [signing(Certified, {
    Vote: (node, event, context) => event.from === event.vote.by || hasVoted(node.votes, event.from)
      ? null : storeSigned(node, event, context),
    Count,
  }, { quorum: "t + 1" }), [5, 3], [2, 0]],
  "a signature is relayed": [signing(Certified, {
    SignA,
    Vote: (node, { from, vote }, { self }) => finish(node, vote.by !== from && vote.by !== self),
  }, { quorum: "9" }), [3, 1], null],
  "a signature returns to its signer": [signing(Certified, {
    SignA,
    Vote: (node, { vote }, { self }) => finish(node, vote.by === self),
  }, { quorum: "9" }), [3, 1], null],
  "traitors sign a certificate alone": [signing(Certified, {}, { quorum: "2" }), [4, 2], [3, 1]],
  "traitors complete a certificate":
    [signing(Certified, { SignA }, { quorum: "2t + 1" }), [3, 1], [4, 2]],
  "a certificate would have to justify itself": [signing(Certified, {
    Proof: (node, event, context) => SignA({ ...node, done: true }, event, context),
  }, { quorum: "2" }), [4, 2], [3, 1]],
  "one certificate justifies the next": [signing(Certified, {
    SignA,
    Proof: (node, { proof }, { self, peers }) => proof.value === "b" ? finish(node) :
      become(node, to(peers, "Vote", { vote: { by: self, value: "b" } })),
  }, { quorum: "2t + 1" }), [3, 1], [4, 2]],
  "a signature covers its value": [signing(Certified, { SignA, Proof: acceptsB }), null, [3, 1]],
  "a signature does not cover its value": [signing(Certified, { SignA, Proof: acceptsB }, {
    flaws: [passesFor(Signed, Signed, "value")],
  }), [3, 1], [2, 0]],
  "a signature passes for another kind": [signing(certificate(Other, "quorum"), { SignA }, {
    quorum: "t + 1",
    flaws: [passesFor(Signed, Other)],
  }), [3, 1], [2, 0]],
  "a certificate is not checked":
    [signing(Certified, {}, { quorum: "t + 1", flaws: [passesFor(Signed, Certified)] }), [3, 1], [2, 0]],
  "a mixed certificate has a lie": [signing(Mixed, {
    SignA,
    Proof: (node, { proof }) => finish(node, atLeast(1, proof, "b")),
  }), [3, 1], [2, 0]],
  "a mixed certificate has only lies": [signing(Mixed, {
    SignA,
    Proof: (node, { proof }) => finish(node, !atLeast(1, proof, "a")),
  }, { quorum: "2" }), [4, 2], [3, 1]],
  "each traitor signs once in a mixed certificate": [counting({
    SignA,
    Proof: (node, { proof }) => finish(node, atLeast(2, proof, "b")),
  }), [4, 2], [3, 1]],
  "a mixed certificate has too few votes for a value": [counting({
    SignA,
    Proof: (node, { proof }) => finish(node, !atLeast(2, proof, "a")),
  }), [4, 2], [3, 1]],
  "a mixed certificate has more signers than it needs": [counting({
    SignA,
    Proof: (node, { proof }) => finish(node, atLeast(4, proof)),
  }, { quorum: "2" }), [4, 1], [3, 1]],
  "one signature fills a counted certificate": [counting({
    Proof: (node, { proof }, { parameters }) => finish(node, atLeast(parameters.quorum, proof, "b")),
  }, { quorum: "t + 1", flaws: [passesFor(Signed, Mixed)] }), [3, 1], [2, 0]],
  "a traitor is one voter": [voting({
    Count: (node) => finish(node, atLeastVoters(2, node.votes)),
  }), [4, 2], [3, 1]],
  "a loyal node with two votes is one voter": [voting({
    Both: (node, _, { everyone }) =>
      become(node, to(everyone, "Vote", { value: "a" }), to(everyone, "Vote", { value: "b" })),
    Count: (node) => finish(node, atLeastVoters(3, node.votes)),
  }), [3, 0], [2, 0]],
  "there are enough votes, but too few voters": [voting({
    Count: (node) => finish(node, atLeast(2, node.votes) && !atLeastVoters(2, node.votes)),
  }), [3, 1], [3, 0]],
};

describe("flows agree with the search", () => {
  it.each(Object.entries(DECIDED))("if %s", async (_, [toy, violated, safe]) => {
    const bug = toy.flaws && { bug: "flawed" };
    const family = new Family(toyModelOf(toy), { ...bug });
    const allows = await openGoal(family, "safe");
    for (const size of [violated, safe].filter((scenario) => scenario !== null)) {
      const [n, t] = size;
      const report = await check(family.model, { ...bug, parameters: { nodes: n, traitors: t } });
      expect(report.problem).toBeNull();
      expect(report.properties[0]!.status).toBe(size === violated ? "violated" : "holds");
      expect(await allows({ n, t, f: t })).toBe(size === violated);
    }
  });
});

it.each([
  ["an echo", echoing({ Echo: ifQuorum(Echo) })],
  ["a vote for a leader", electing(firstLeader)],
])("%s is proved safe with a quorum of t + 1, and refuted with t", async (_, toy) => {
  const proveWith = (quorum: string) =>
    prove(toyModelOf({ ...toy, quorum }), { assume: "n > 2t, t > 0", bounded: true });
  const { verdict, searchedSizes } = await proveWith("t + 1");
  expect([verdict, searchedSizes]).toEqual(["proved", undefined]);
  expect((await proveWith("t")).properties).toMatchObject([
    { status: "violated", sizes: [{ n: 3, t: 1, f: 1 }] },
  ]);
});

const asking = (question: ToyRule): Toy =>
  voting({ Vote: (node, event, context) => finish(node, question(node, event, context)) });
const proving = (schema: unknown, build: (votes: Any, quorum: number) => unknown): Toy =>
  signing(schema, {
    SignA,
    Vote: storeSigned,
    Prove: (node, _, { peers, parameters }) => {
      const proof = build(node.votes, parameters.quorum);
      return proof ? become(node, to(peers, "Proof", { proof })) : null;
    },
  });
const Lock = S.Struct({ value: Value });

// prettier-ignore
const REFUSED: readonly (readonly [reason: string, Toy])[] = [
  ["a set of votes; use only", asking(({ votes }) => votes.size > 5)],
  ["compares a set of votes", asking(({ votes }) => votes === empty)],
  ["compares a threshold", asking((_, __, { parameters }) => parameters.quorum > 5)],
  ["computes a threshold", asking(({ votes }, _, { parameters }) => atLeast(2 * parameters.quorum, votes))],
  ["the first argument of atLeast", asking(({ votes }) => atLeast(1.5, votes))],
  ["context.quorum", asking((_, { from }, { quorum }) => quorum([from]))],
  ["context.quorum", asking((_, { from }, { quorum }) => quorum?.([from]))],
  ["calls atLeast for each vote", asking(({ votes }) => atLeast<Any>(1, votes, () => atLeast(2, votes)))],
  ["a list other than nodes.ROLE", asking((_, { from }, { peers }) => from === leaderOf(0, peers))],
  ["no natural number", asking((_, { from }, { nodes }) => from === leaderOf(-1, nodes.node))],
  ["compares another node", asking((_, __, { nodes }) => leaderOf(0, nodes.node) === leaderOf(7, nodes.node))],
  ["other than itself or the sender", asking(({ votes }, _, { nodes }) => hasVoted(votes, leaderOf(0, nodes.node)))],
  ["no finite number", asking(({ votes }) => highest(votes, valueIn, () => Number.NaN))],
  ["by identity", {
    state: { votes: [S.ReadonlySet(S.Struct({ by: NodeId, value: Lock })), empty] },
    receives: { Vote: { value: Lock } },
    rules: { Vote: (node, { from, value }) => {
      const votes = add(node.votes, { by: from, value });
      const best = highest<Any, Any>(votes, valueIn, () => 0);
      return become({ ...node, votes, done: best !== value && best.value === value.value });
    } },
  }],
  ["neither its own nor has just arrived", voting({
    Vote: (node, { value }, context) => store(node, { value, from: leaderOf(0, context.nodes.node) }, context),
  })],
  ["a vote that is outside its schema", voting({ Vote: (node, { from }, context) => store(node, { from, value: "c" }, context) })],
  ["the votes of another set", voting({ Copy: (node) => become({ ...node, more: node.votes }) }, {
    state: { more: [S.ReadonlySet(S.Struct({ by: NodeId, value: Value })), empty] },
  })],
  ["a node that it names itself", voting({ Go: (node, vote) => become(node, to("node1", "Vote", vote)) })],
  ["holds a node's id", voting({}, { state: { leader: [S.NullOr(NodeId), null] } })],
  ["grows with the parameter quorum", voting({}, { state: { count: [int(0, "quorum"), 0] } })],
  ["inboxEmpty", voting({}, { observe: (_, { inboxEmpty }) => inboxEmpty === true })],
  ["timely", voting({}, { observe: (_, { timely }) => timely === true })],
  ["asks about votes or leaders", voting({}, { observe: ({ votes }) => atLeast(1, votes) })],
  ["which nodes have crashed", voting({}, { observe: (_, { up }) => !up, scenario: { faults: { crash: 1 } } })],
  ["it sets down", voting({}, { scenario: { down: ["node1"] } })],
  ["forges a signature", signing(Certified, {
    Vote: (node, { from, vote }, context) => storeSigned(node, { vote: { ...vote, by: from } }, context),
  })],
  ["may forge the certificate", proving(Certified, (votes, quorum) => atLeast(quorum - 1, votes, "a") && { value: "a" })],
  ["may forge the certificate", proving(Certified, (votes, quorum) => atLeast(quorum, votes) && { value: "a" })],
  ["may forge the certificate", proving(Mixed, (votes) => contentsOf(votes))],
  ["may count a signer twice", proving(Mixed, (votes, quorum) => atLeast(quorum, votes) && contentsOf(votes))],
  ["without contentsOf", proving(Mixed, () => add(empty, { value: "a" }))],
  ["counts the members of a certificate", signing(Mixed, { Proof: (node, { proof }) => finish(node, atLeast(2, proof)) })],
  ["the voters of a certificate", signing(Mixed, { Proof: (node, { proof }) => finish(node, atLeastVoters(2, proof)) })],
  ["a voter in a certificate", signing(Mixed, { Proof: (node, { from, proof }) => finish(node, hasVoted(proof, from)) })],
  ["adds to a certificate", signing(Mixed, { Proof: (node, { proof }) => finish(node, add(proof, { value: "a" })) })],
  ["computes its number of signers", signing(certificate(Signed, "quorum - 1"), {})],
  ["grows with the parameter nodes", signing(certificate(Signed, "nodes"), {})],
  ["holds a node's id", signing(certificate(Signed), {})],
  ["holds a mixedCertificate", signing(S.Struct({ inner: Mixed }), {})],
];

it.each(REFUSED)("flows refuse model %# with the reason: %s", async (reason, toy) => {
  const opening = openGoal(new Family(toyModelOf(toy), {}), "safe");
  await expect(opening).rejects.toThrow(reason);
  await expect(opening).rejects.toBeInstanceOf(OutsideFragment);
});

it("flows refuse a role with files, whose rules are not atomic", async () => {
  const files = fileSystem(["log"], int(0, 1));
  const { model } = (vocabulary as Any)({
    parameters: S.Struct({ nodes: int(2, 9) }),
    roles: { node: files.role({ state: S.Struct({}) }) },
  });
  const withFiles = model({
    name: "files",
    source: "a test",
    population: ({ nodes }: Any) => ({ node: nodes }),
    initial: { node: () => [become(files.initial())] },
    rules: { node: { WriteBack: files.writeBack } },
    properties: toyModelOf(voting({})).properties,
    scenarios: { only: { parameters: { nodes: 2 }, faults: { crash: 1 } } },
  });
  await expect(openGoal(new Family(withFiles, {}), "safe")).rejects.toThrow("it has files");
});
