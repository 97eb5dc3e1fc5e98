/** The verification of one lie accepts exactly the messages that the search's menus list. */
import { expect, it } from "vitest";
import { instanceOf } from "../../../checks/model/instance.ts";
import { domainOf } from "../../../checks/model/schema/domain.ts";
import { canForge, whyUnforgeable } from "../../../checks/semantics/adversary/forgeable.ts";
import { learntFrom } from "../../../checks/semantics/adversary/knowledge.ts";
import { sampledForgeries } from "../../../checks/semantics/adversary/sampled-forgeries.ts";
import { forgeriesBy } from "../../../checks/semantics/adversary/signing.ts";
import { Interpreter } from "../../../checks/semantics/interpreter/interpreter.ts";
import { EnvelopeTable } from "../../../checks/semantics/network/envelopes.ts";
import {
  add,
  always,
  become,
  certificate,
  empty,
  int,
  list,
  mixedCertificate,
  passesFor,
  Schema as S,
  signed,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { type Prng, prngOf } from "../../fuzz/prng.ts";

const Vote = signed({ value: int(0, 1) });
const Other = signed({ value: int(0, 1) });
const Count = certificate(Vote, "needed");
const Report = signed({ proof: S.NullOr(Count) });
const Poll = mixedCertificate(Vote, "needed");

const RECEIVES = {
  Plain: { value: int(0, 2), flag: S.Boolean },
  Vote: { vote: Vote },
  Other: { vote: Other },
  Maybe: { given: S.Struct({ vote: S.optional(Vote) }) },
  Named: { proof: certificate(Vote) },
  Count: { proof: Count },
  Pair: { proof: certificate(Vote, 2) },
  Poll: { votes: Poll },
  SmallPoll: { votes: mixedCertificate(Vote, 2) },
  Report: { report: Report },
  Reports: { reports: mixedCertificate(Report, 2) },
  Several: { votes: list(Vote, 1), proofs: S.ReadonlyMap({ key: S.Literal("a"), value: Count }) },
  Either: { why: S.Union(S.Struct({ vote: Other }), S.Struct({ proof: Count })) },
};

const FLAWS = [
  passesFor(Vote, Other),
  passesFor(Other, Vote),
  passesFor(Vote, Vote, "value"),
  passesFor(Vote, Count),
  passesFor(Vote, Poll),
  passesFor(Vote, certificate(Vote)),
];

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ needed: int(1, 4), traitors: int(1, 2) }),
  roles: { node: { state: S.Struct({}), receives: RECEIVES } },
});

const NODES = 3;

/** Returns random traitors, and what they have learnt from a few messages that anyone could make. */
const situationOf = (prng: Prng) => {
  const traitors = new Set(prng.pick([[0], [2], [1], [0, 2]]));
  const parameters = { needed: 1 + prng.below(4), traitors: traitors.size };
  const ignores = Object.fromEntries(Object.keys(RECEIVES).map((tag) => [tag, () => null]));
  const signatures = prng.some(FLAWS, 0.15);
  const signing = model({
    name: "signing",
    source: "this file",
    population: () => ({ node: NODES }),
    traitors: "traitors",
    countsInCertificates: prng.chance(0.5),
    initial: { node: () => [become({})] },
    rules: { node: rules.node(ignores as never) },
    properties: { fine: always(observe({ node: () => true }), () => true) },
    scenarios: { only: { parameters } },
    bugs: signatures.length > 0 ? { weak: { breaks: "fine", in: "only", signatures } } : {},
  });
  const instance = instanceOf(signing, signatures.length > 0 ? { bug: "weak" } : {});
  const interned = { instance, envelopes: new EnvelopeTable(instance) };

  const node = instance.nodes[[...traitors][0]!]!;
  const genuine = forgeriesBy(new Set([0, 1, 2]), [], instance, node);
  const learnt = Array.from({ length: prng.below(5) }, () => {
    const type = prng.chance(0.4) ? node.tagNumber.get("Vote") : prng.below(node.receives.length);
    const ofType = genuine.filter(({ tag }) => tag === type);
    const { tag, payload } = prng.pick(ofType.length > 0 ? ofType : genuine);
    return learntFrom(interned, traitors, interned.envelopes.intern(1, node.index, tag, payload));
  });
  const known = new Map(learnt.flat().map((value) => [instance.signatures.keyOf(value), value]));
  return { interned, traitors, node, known };
};

it("accepts a message if and only if the enumeration lists it", () => {
  const answers = new Set<string>();
  for (let run = 0; run < 120; run++) {
    const { interned, traitors, node, known } = situationOf(prngOf(1, run));
    const { instance, envelopes } = interned;
    const holdsKey = (key: string): boolean => known.has(key);

    for (const [tag, type] of node.receives.entries()) {
      const intern = (payload: unknown): number => envelopes.intern(0, node.index, tag, payload);
      const listed = forgeriesBy(traitors, [...known.values()], instance, node, tag);
      const offered = new Set(listed.map(({ payload }) => intern(payload)));
      const all = domainOf(type.shape, instance.setting.everyone).map(intern);
      const accepted = all.filter((envelope) => canForge(interned, traitors, envelope, holdsKey));

      const texts = (messages: Iterable<number>) =>
        Array.from(messages, (envelope) => envelopes.key(envelope).join()).toSorted();
      expect(texts(accepted), `run ${run}, ${type.tag}`).toEqual(texts(offered));
      if (accepted.length > 0) answers.add(`${type.tag} accepted`);
      if (accepted.length < all.length) answers.add(`${type.tag} refused`);
    }
  }
  // Only the message without signatures is never refused.
  expect(answers.size).toBe(2 * Object.keys(RECEIVES).length - 1);
});

it("gives a reason for each message that it refuses", () => {
  const reasons = new Set<string | undefined>();
  for (let run = 0; run < 20; run++) {
    const { interned, traitors, node } = situationOf(prngOf(2, run));
    const tag = node.tagNumber.get("Poll")!;
    for (const payload of domainOf(node.receives[tag]!.shape, interned.instance.setting.everyone)) {
      const envelope = interned.envelopes.intern(0, node.index, tag, payload);
      const reason = whyUnforgeable(interned, traitors, envelope, () => true);
      reasons.add(reason?.replace(/ [{[].*/s, ""));
    }
  }
  expect(reasons).toEqual(new Set([undefined, "no votes make up the certificate"]));
});

it("refuses a counted vote of a traitor that holds a certificate without signatures", () => {
  const counting = vocabulary({
    parameters: S.Struct({ needed: int(2, 2), traitors: int(1, 1) }),
    roles: {
      node: {
        state: S.Struct({ reports: S.ReadonlySet(Report), heard: S.Boolean }),
        receives: { Report: { report: Report } },
      },
    },
  });
  const reporting = counting.model({
    name: "reporting",
    source: "this file",
    population: () => ({ node: NODES }),
    traitors: "traitors",
    initial: { node: () => [become({ reports: empty, heard: false })] },
    rules: {
      node: counting.rules.node({
        Report: ({ reports }, { report }) => become({ reports: add(reports, report), heard: true }),
      }),
    },
    votes: { node: { Report: "reports" } },
    properties: {},
    scenarios: { only: { parameters: { needed: 2, traitors: 1 }, countsVotes: true } },
  });
  const interpreter = new Interpreter(instanceOf(reporting, {}), false);
  const starts = interpreter.instance.nodes.map(() => become({ reports: empty, heard: false }));
  const world = interpreter.start(starts, [0]);
  const read = (proof: object | null) => {
    const subject = interpreter.envelopes.intern(0, 1, 0, { report: { proof, by: "node1" } });
    return interpreter.take(world, { kind: "deliver", node: 1, subject, said: "lie" });
  };
  expect(read(null).world.states[1]).toMatchObject({ heard: true });
  expect(() => read({ value: 1 })).toThrow(/no traitor has the 2 signatures/);
});

it("draws only forgeries that the enumeration lists, and all of a small type", () => {
  for (let run = 0; run < 10; run++) {
    const { interned, traitors, node, known } = situationOf(prngOf(3, run));
    const { instance, envelopes } = interned;
    const [drawn, listed] = [sampledForgeries(interned), forgeriesBy].map((lister) =>
      lister(traitors, [...known.values()], instance, node).map(({ tag, payload }) =>
        envelopes.intern(0, node.index, tag, payload),
      ),
    );
    expect(listed).toEqual(expect.arrayContaining(drawn!));
    const votes = (all: number[]) => all.filter((it) => envelopes.type(it).tag === "Vote");
    expect(votes(drawn!)).toEqual(votes(listed!));
  }
});
