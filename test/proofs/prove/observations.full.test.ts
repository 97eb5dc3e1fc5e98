/** Tests proofs of properties that observe thresholds or votes, and of networks that duplicate. */
import { describe, expect, it } from "vitest";
import { prove } from "../../../checks/index.ts";
import {
  always,
  atLeast,
  atQuiescence,
  become,
  empty,
  eventually,
  hasVoted,
  type Model,
  type NodeId,
  type Property,
} from "../../../models/language/protocol.ts";
import relay, { observe, onYes, seen, to, withRule } from "./relay.ts";

const decide = async (claim: Property, assume = "n > 3t, t >= 1", model = relay) => {
  const report = await prove({ ...model, properties: { claim } }, { assume });
  expect(report.sampled).toBeUndefined();
  return { ...report.properties[0]!, trace: report.violation?.counterexample };
};

const PROVED = { status: "proved" };
/** Ten nodes are beyond the search, so only the solver can find these runs. */
const LARGE = "n > 3t, t >= 3";
const REFUTED = { status: "violated", sizes: [{ n: 10, t: 3 }], trace: expect.anything() };

describe("a property that counts nodes against a threshold", () => {
  const support = (shift: number) =>
    observe({
      replica: ({ wants, switched }, { parameters }) => ({
        wants,
        switched,
        needed: parameters.join + shift,
      }),
    });
  const obligation = (shift: number) =>
    atQuiescence(support(shift), ({ replica }) =>
      replica.every(
        ({ switched, needed }) => switched || replica.filter(({ wants }) => wants).length < needed,
      ),
    );

  it("is proved for t + 1 supporters, and refuted for t", async () => {
    expect(await decide(obligation(0))).toMatchObject(PROVED);
    expect(await decide(obligation(-1), LARGE)).toMatchObject(REFUTED);
  });

  it("is never sampled with a placeholder for the threshold", async () => {
    const claim = always(support(0), ({ replica }) =>
      replica.every(({ needed }) => needed % 100 !== 50),
    );
    expect(await decide(claim)).toMatchObject({
      status: "unknown",
      reason: expect.stringContaining("observes a threshold"),
    });
  });

  it("does not take a large constant for a threshold", async () => {
    const claim = atQuiescence(observe({ replica: () => 1e9 }), ({ replica }) =>
      replica.every((price) => price === 1e9),
    );
    expect(await decide(claim)).toMatchObject(PROVED);
  });
});

describe("an observation that calls atLeast", () => {
  const quorum = (shift: number) =>
    observe({
      replica: ({ switched, votes }, { parameters }) => ({
        switched,
        isMet: atLeast(parameters.accept + shift, votes),
      }),
    });
  const together = (shift: number) =>
    atQuiescence(
      quorum(shift),
      ({ replica }) => new Set(replica.map(({ isMet }) => isMet)).size === 1,
    );
  const justified = (shift: number) =>
    always(quorum(shift), ({ replica }) =>
      replica.every(({ switched, isMet }) => isMet || !switched),
    );

  it.each([
    ["at quiescence", together],
    ["in every state", justified],
  ])("is proved %s, and refuted with one vote more", async (_, claim) => {
    expect(await decide(claim(0))).toMatchObject(PROVED);
    expect(await decide(claim(1), LARGE)).toMatchObject(REFUTED);
  });

  it("leaves liveness unknown", async () => {
    const claim = eventually(quorum(0), ({ replica }) => replica.every(({ isMet }) => isMet));
    expect(await decide(claim)).toMatchObject({
      status: "unknown",
      reason: expect.stringContaining("counts votes"),
    });
  });
});

describe("the network set", () => {
  const duplicating = (model: Model): Model => ({
    ...model,
    scenarios: { four: { ...relay.scenarios["four"]!, network: "set" } },
  });
  const together = relay.properties["together"]!;

  it("has a proof at quiescence, and a run below the bound", async () => {
    expect(await decide(together, "n > 3t", duplicating(relay))).toMatchObject(PROVED);
    expect(await decide(together, "n = 9, t = 3", duplicating(relay))).toMatchObject({
      status: "violated",
      trace: expect.anything(),
    });
  });

  it("repeats the votes of loyal nodes", async () => {
    const jumpy = withRule((node, event, context) =>
      hasVoted(node.votes, event.from)
        ? become({ ...node, switched: true })
        : onYes(node, event, context),
    );
    const assume = "n > 3t, t >= 1, f = 0";
    expect(await decide(together, assume, jumpy)).toMatchObject(PROVED);
    expect(await decide(together, assume, duplicating(jumpy))).toMatchObject({
      status: "violated",
    });
  });

  it("refuses a node that reacts twice to its own message", async () => {
    const start = (self: NodeId) =>
      become({ wants: false, switched: false, votes: empty }, to(self, "Yes"));
    const twice: Model = {
      ...withRule((node, { from }, { self }) =>
        from === self ? become({ ...node, wants: true, switched: node.wants }) : null,
      ),
      initial: { replica: ({ self }) => [start(self)] },
    };
    const never = atQuiescence(seen, ({ replica }) => !replica.some(({ switched }) => switched));
    await expect(decide(never, "n > 3t", duplicating(twice))).rejects.toThrow("to itself");
  });
});
