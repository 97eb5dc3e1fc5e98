/**
 * No proof may rest on the interpreter's reading of JavaScript alone. Each model here is violated
 * only with 20 nodes or more, which no search that cross-checks a proof reaches.
 */
import { match } from "ts-pattern";
import { describe, expect, it } from "vitest";
import { prove } from "../../../checks/index.ts";
import { openConfigurationAbstraction } from "../../../checks/proofs/prove/configuration-abstraction.ts";
import { Family } from "../../../checks/proofs/prove/family.ts";
import { openFlowAbstraction } from "../../../checks/proofs/prove/flows/flow-abstraction.ts";
import {
  add,
  always,
  atLeast,
  become,
  dropVotes,
  empty,
  equal,
  hasVoted,
  highest,
  type Model,
  Schema as S,
} from "../../../models/language/protocol.ts";
import { toolsFor } from "../flows/tools.ts";
import { to, type Toy, type ToyRule, toyModelOf, Value } from "../flows/toy.ts";
import { misread, secretlyHas } from "../interpreter/misread.ts";
import { finalityWith, observe } from "./quorum-vote.ts";

type Votes = ReadonlySet<{ readonly value: string }>;

const ANY_SIZE = { assume: "t = 0, n >= 2" };
const DISAGREES = "it acts otherwise on opaque values than";

/** Each node casts one vote. `finish` returns the outcome of a node that has stored another. */
const voting = (finish: ToyRule, parts: Partial<Toy> = {}): Model =>
  toyModelOf({
    receives: { Vote: { value: Value } },
    rules: {
      Cast: (node, { value }, { nodes }) =>
        node.sent ? null : become({ ...node, sent: true }, to(nodes.node, "Vote", { value })),
      Vote: (node, event, context) => {
        if (node.done || hasVoted(node.votes, event.from)) return null;
        const votes = add(node.votes, { by: event.from, value: event.value });
        return finish({ ...node, votes }, event, context);
      },
    },
    ...parts,
  });

const doneIf = (test: (votes: Votes) => boolean, parts?: Partial<Toy>): Model =>
  voting((node) => become({ ...node, done: test(node.votes) }), parts);

const claiming = (holds: (done: readonly boolean[]) => boolean): Model =>
  doneIf((votes) => atLeast(1, votes, () => true), { holds: ({ node }) => holds(node) });

const countOf = (done: readonly boolean[], wanted = true): number =>
  done.filter((isDone) => isDone === wanted).length;

const extractFlows = async (model: Model) => {
  const family = new Family(model, {});
  return openFlowAbstraction(family, await toolsFor(family.domain));
};

const UNPARSED = { stake: NaN };

class Doubles extends Array<number> {
  override map<Item>(): Item[] {
    return [];
  }
}
const DOUBLES = Doubles.from([1, 2]);

function hasListOfArguments(): boolean {
  return Array.isArray(arguments);
}

/** JavaScript finds each of these true, and the interpreter false. */
const SPELLINGS: readonly (readonly [string, () => boolean])[] = [
  ["a record with NaN", () => equal(UNPARSED, UNPARSED)],
  ["a subclass of Array", () => DOUBLES.flatMap((item) => [item]).length === 2],
  ["arguments", () => !hasListOfArguments()],
  ["the prototype of a function", () => "prototype" in function () {}],
  [
    "a frozen field",
    () => !Object.getOwnPropertyDescriptor(Object.freeze({ a: 1 }), "a")!.writable,
  ],
];

describe.each(SPELLINGS)("a model that misleads the interpreter with %s", (_, isTrue) => {
  it("is not proved if that selects votes", async () => {
    const model = doneIf((votes) => atLeast(20, votes, isTrue));
    await expect(prove(model, ANY_SIZE)).rejects.toThrow(DISAGREES);
  });

  it("is not proved if its predicate uses that for many nodes", async () => {
    const report = await prove(
      claiming((done) => countOf(done) < 20 || !isTrue()),
      ANY_SIZE,
    );
    expect(report.properties).toMatchObject([
      { status: "unknown", reason: expect.stringContaining(DISAGREES) },
    ]);
  });
});

const isTrue = misread(() => true);
const isAt = misread((count, limit) => count === limit);
const isAbove = misread((count, limit) => count > limit);

describe("JavaScript contradicts a proof by flows that misreads", () => {
  it.each<[string, Model]>([
    ["a threshold", doneIf((votes) => atLeast(isTrue(0, 1, 0) ? 20 : 21, votes, () => true))],
    ["a value", doneIf((votes) => atLeast(20, votes, { value: isTrue(0, 1, 0) ? "a" : "b" }))],
    [
      "which set is tested",
      doneIf((votes) => {
        const fewer = dropVotes(votes, { value: "a" });
        return atLeast(20, isTrue(0, 1, 0) ? votes : fewer, () => true);
      }),
    ],
    [
      "a rank",
      doneIf(
        (votes) =>
          highest(
            votes,
            ({ value }) => value,
            (value) => (isTrue(0, 1, 0) && value === "b" ? 1 : 0),
          ) === "b",
      ),
    ],
    [
      "which votes are kept",
      voting((node) => become({ ...node, votes: isTrue(0, 1, 0) ? node.votes : empty })),
    ],
    [
      "a recipient",
      voting((node, { from, value }, { self }) =>
        become(node, to(isTrue(0, 1, 0) ? from : self, "Vote", { value })),
      ),
    ],
    [
      "a loop over 150 nodes",
      voting((node, _, { peers }) => become({ ...node, done: secretlyHas(150, peers) })),
    ],
  ])("%s", async (_, model) => {
    await expect(extractFlows(model)).rejects.toThrow(DISAGREES);
  });

  it("and the refusal names the rule and the trial input", async () => {
    const model = doneIf((votes) => atLeast(20, votes, () => isTrue(0, 1, 0)));
    await expect(extractFlows(model)).rejects.toThrow(
      /^node\.Vote \(.*\): .* than with 4 nodes, in the state \{"done":false.*\}, for Vote\(a\)$/,
    );
  });
});

it("JavaScript contradicts a proof by configurations that misreads a loop over 150 nodes", async () => {
  const model = finalityWith((node, _, { peers }) =>
    become({ ...node, final: secretlyHas(150, peers) ? "a" : node.final }),
  );
  await expect(prove(model)).rejects.toThrow("it acts otherwise at n = 151");
});

it("JavaScript contradicts a misread population", async () => {
  const population = (given: unknown) => {
    const { nodes } = given as { readonly nodes: number };
    return { node: isAt(0, 1, nodes, 57) ? 56 : nodes };
  };
  await expect(extractFlows({ ...doneIf(() => false), population })).rejects.toThrow(
    `${DISAGREES} at n = 57`,
  );
});

describe("JavaScript contradicts a misread predicate", () => {
  it.each<[string, (done: readonly boolean[]) => boolean, string]>([
    [
      "at one count",
      (done) =>
        match(-(countOf(done) - 20))
          .with(0, () => true)
          .otherwise(() => countOf(done) !== 20),
      "20 node nodes that show true",
    ],
    [
      "behind two computed limits",
      (done) =>
        countOf(done) !== 7 * 9 + 8 || countOf(done, false) < 3 * countOf(done) || !isTrue(0, 1, 0),
      "213 node nodes that show false, 71 node nodes that show true",
    ],
    ["that compares no count", (done) => !isAbove(0, 1, countOf(done), 40), "41 node nodes"],
  ])("%s", async (_, holds, input) => {
    const { properties } = await prove(claiming(holds), ANY_SIZE);
    expect(properties).toMatchObject([
      { status: "unknown", reason: expect.stringContaining(`${DISAGREES} for ${input}`) },
    ]);
  });

  it("behind a threshold", async () => {
    const quorums = observe({ validator: (_, { parameters }) => parameters.quorum });
    const claim = always(
      quorums,
      ({ validator }) => !validator.some((quorum) => quorum === 25) || !isTrue(0, 1, 0),
    );
    const { properties } = await prove({ ...finalityWith(), properties: { claim } });
    expect(properties).toMatchObject([
      { status: "unknown", reason: expect.stringMatching(/acts otherwise .* show 25/) },
    ]);
  });
});

describe("the order of a set", () => {
  const state = { marks: [S.ReadonlySet(S.Literal(1, 2)), empty] } as const;
  /** After 20 votes, a node marks 2 and then 1. It is done if its marks pass the test. */
  const marking = (test: (marks: readonly number[]) => boolean): Model => ({
    ...voting(
      (node) =>
        atLeast(20, node.votes)
          ? become({ ...node, marks: new Set([2, 1]), done: test([...node.marks]) })
          : become(node),
      { state, isUnordered: true },
    ),
    votes: { node: { Vote: "votes" } },
  });

  it("is an open assumption of a proof if a rule depends on it", async () => {
    const report = await prove(
      marking(([first]) => first === 2),
      ANY_SIZE,
    );
    expect(report.refused?.map(({ kind }) => kind)).toContain("set-order");
  });

  it.each([
    ["flows", openFlowAbstraction],
    ["configurations", openConfigurationAbstraction],
  ])("is noted by %s only if it matters", async (_, open) => {
    const namesIn = async (model: Model) => {
      const scenarios = { only: { parameters: { nodes: 3, traitors: 0 } } };
      const family = new Family({ ...model, scenarios }, {});
      return [...(await open(family, await toolsFor(family.domain))).orderDependent];
    };
    expect(await namesIn(marking(([first]) => first === 2))).toEqual(["node.Vote"]);
    expect(await namesIn(marking((marks) => marks.includes(2)))).toEqual([]);
  });
});
