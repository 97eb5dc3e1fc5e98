/** A node that sends a vote again is one voter, even if other nodes reach its location without that vote. */
import { expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { Family } from "../../../checks/proofs/prove/family.ts";
import {
  add,
  always,
  atLeast,
  become,
  empty,
  hasVoted,
  int,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { openGoal } from "./tools.ts";

const Value = S.Literal("yes", "late", "invalid");

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(2, 9), quorum: int(1, 9) }),
  roles: {
    node: {
      state: S.Struct({
        mood: S.Literal("open", "approves", "objects"),
        decided: S.NullOr(Value),
        votes: S.ReadonlySet(S.Struct({ by: NodeId, value: Value })),
      }),
      requests: { Cast: { value: Value } },
      receives: { Vote: { value: Value } },
    },
  },
});

/** A node either approves, or objects for any reasons, and may repeat itself. */
const objecting = (isForbidden: (decided: readonly unknown[]) => boolean) =>
  model({
    name: "objecting",
    source: "a test",
    population: ({ nodes }) => ({ node: nodes }),
    thresholds: { quorum: "> n / 2" },
    initial: { node: () => [become({ mood: "open", decided: null, votes: empty })] },
    rules: {
      node: rules.node({
        Cast: (node, { value }, { nodes }) => {
          const mood = value === "yes" ? "approves" : "objects";
          return node.mood === "open" || node.mood === mood
            ? become({ ...node, mood }, to(nodes.node, "Vote", { value }))
            : null;
        },
        Vote: (node, { from, value }, { parameters }) => {
          if (node.decided !== null || hasVoted(node.votes, from, value)) return null;
          const votes = add(node.votes, { by: from, value });
          return atLeast(parameters.quorum, votes, value)
            ? become({ ...node, decided: value, votes: empty })
            : become({ ...node, votes });
        },
      }),
    },
    properties: {
      safe: always(observe({ node: ({ decided }) => decided }), ({ node }) => !isForbidden(node)),
    },
    scenarios: { two: { parameters: { nodes: 2 }, network: "set" } },
  });

it.each([
  ["yes", false],
  ["invalid", true],
])(
  "flows agree with the search on whether late and %s are both decided",
  async (other, isPossible) => {
    const both = objecting((decided) => decided.includes("late") && decided.includes(other));
    const mayViolate = await openGoal(new Family(both, {}), "safe");

    expect((await check(both)).verdict === "violated").toBe(isPossible);
    for (const n of [2, 6]) expect(await mayViolate({ n, t: 0, f: 0 })).toBe(isPossible);
  },
);
