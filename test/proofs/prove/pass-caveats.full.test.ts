/** A pass by the solver has the warnings and notes that a search would give. */
import { expect, it } from "vitest";
import { bounds, type CheckReport, prove } from "../../../checks/index.ts";
import { Family } from "../../../checks/proofs/prove/family.ts";
import { unfailingPropertiesUnder } from "../../../checks/proofs/prove/unfailing-properties.ts";
import {
  always,
  atQuiescence,
  become,
  int,
  type Model,
  Schema as S,
  sometimes,
} from "../../../models/language/protocol.ts";
import collector from "../../laws/methods/collector.ts";
import type { Any } from "../../laws/table-models.ts";

const done = { collector: ({ isDone }: { isDone: boolean }) => isDone };

it("reviews a proof whose only properties are witnesses", async () => {
  const ends = sometimes(done, (seen) => seen.collector.includes(true));
  const model: Model = { ...collector, properties: { ends } };

  expect(await prove(model, { assume: "n = 3" })).toMatchObject({
    verdict: "proved",
    unexercised: expect.arrayContaining([{ kind: "unsent", name: "Unsent" }]),
    crossChecks: expect.arrayContaining([expect.objectContaining({ complete: true })]),
  });
});

it("refuses the proof of a property that cannot fail, in prove and in a proved cell", async () => {
  const one = always(done, (seen) => seen.collector.length === 1);
  const model: Model = { ...collector, properties: { one } };
  const refused = [{ kind: "always-true", conclusion: "vacuous" }];

  expect(await prove(model, { assume: "n > 2" })).toMatchObject({ verdict: "proved", refused });
  expect(await bounds(model, { nodes: 5 })).toMatchObject({
    cells: [{ method: "proof" }],
    refused,
  });
});

it("does not take a property that only a declared bug violates for one that cannot fail", async () => {
  const code = 7 * 104_729;
  const { roles } = collector.vocabulary;
  const voter = { ...roles["voter"]!, state: S.Struct({ hasVoted: S.Boolean, said: int(0, 1e6) }) };
  const casting = (said: number) => ({
    Cast: (node: Any, _: Any, { nodes }: Any) =>
      node.hasVoted
        ? null
        : become({ hasVoted: true, said }, { to: nodes.collector, tag: "Vote", payload: {} }),
  });
  const said = { voter: (node: Any) => node.said };
  const model: Model = {
    ...collector,
    vocabulary: { ...collector.vocabulary, roles: { ...roles, voter } },
    initial: {
      ...collector.initial,
      voter: () => [{ state: { hasVoted: false, said: 0 }, sends: [] }],
    },
    rules: { ...collector.rules, voter: casting(1) },
    properties: { discreet: always(said, (seen) => !seen.voter.includes(code)) },
  };
  const tells = { breaks: "discreet", in: "five", rules: { voter: casting(code) } };

  const options = { assume: "n > 2" };
  expect((await prove(model, options)).refused).toMatchObject([{ kind: "always-true" }]);
  expect((await prove({ ...model, bugs: { tells } }, options)).refused).toBeUndefined();
});

it("does not take a property that only a larger size could violate for one that cannot fail", async () => {
  const votes = { collector: ({ votes }: { votes: ReadonlySet<string> }) => votes.size > 2 };
  const few = always(votes, (seen) => !seen.collector.includes(true));
  const family = new Family({ ...collector, properties: { few } }, {});

  expect(unfailingPropertiesUnder(family, family.condition("n >= 2"))).toEqual([]);
});

it("warns of integer division with the values of each proved cell, and of no other size", async () => {
  const model: Model = {
    ...collector,
    thresholds: { quorum: "n / 2" },
    properties: { one: always(done, (seen) => seen.collector.length === 1) },
  };
  const reports: CheckReport[] = [];
  await bounds(model, { nodes: "5..7", onReport: (report) => void reports.push(report) });

  expect(reports).toMatchObject([
    { method: "proof", warnings: [expect.stringContaining("is 3 here")] },
    { method: "proof", warnings: [] },
    { method: "proof", warnings: [expect.stringContaining("is 4 here")] },
  ]);
});

it("warns of a mistake in a proved cell although the smallest size violates a property", async () => {
  const voter = () => {
    become({ hasVoted: true });
    return [become({ hasVoted: false })];
  };
  const model: Model = {
    ...collector,
    initial: { ...collector.initial, voter },
    // Of two nodes only one votes, which is no majority.
    properties: { ends: atQuiescence(done, (seen) => seen.collector.includes(true)) },
  };
  const reports: CheckReport[] = [];
  await bounds(model, { nodes: 5, onReport: (report) => void reports.push(report) });

  expect(reports).toMatchObject([
    { method: "proof", warnings: [expect.stringContaining("never returns the result")] },
  ]);
});
