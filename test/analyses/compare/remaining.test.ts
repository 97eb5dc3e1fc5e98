/** Tests restarting a model from a mid-run state in which nodes hold other nodes' signatures. */
import { expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { initialAfter } from "../../../checks/analyses/compare/derived-models.ts";
import { always } from "../../../models/language/protocol.ts";
import { election, observe } from "../../semantics/adversary/signed-toys.ts";

const votes = observe({ voter: ({ votes }) => votes.size });

it("allows other nodes' signatures only in initial states taken from a run", async () => {
  const model = election({
    nodes: 2,
    traitors: 0,
    needed: 2,
    properties: { deaf: always(votes, ({ voter }) => voter.every((size) => size === 0)) },
  });
  const { counterexample } = await check(model);
  const initial = initialAfter(instanceOf(model, {}), counterexample!, counterexample!.length);
  const continued = await check({ ...model, initial });
  expect(continued).toMatchObject({ verdict: "violated", counterexample: { length: 0 } });

  const written = {
    voter: (...given: Parameters<(typeof initial)[string]>) => initial["voter"]!(...given),
  };
  const { verdict, problem } = await check({ ...model, initial: written });
  expect(verdict).toBe("invalid-model");
  expect(problem?.message).toMatch(/^voter\d forges a signature/);
});
