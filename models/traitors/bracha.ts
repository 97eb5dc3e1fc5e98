/**
 * Bracha's reliable broadcast as his paper has it. A node echoes a value that it has from the
 * source, and also one for which it has more than (n + t) / 2 echoes or t + 1 readies. The shorter
 * `reliable-broadcast` omits those two reasons to echo, and needs the same n > 3t.
 *
 * Source    Bracha, "Asynchronous Byzantine Agreement Protocols" (1987), figure 1. The other rules
 *           and the properties are those of `reliable-broadcast`.
 * Network   delivers every message of a loyal node once, in any order, over authenticated channels.
 * Left out  More than two values, and more than one broadcast. A node counts only the first Echo
 *           and the first Ready of each sender, and discards votes that it no longer needs. A loyal
 *           source echoes as it broadcasts.
 */
import { become, cite, type Model, Schema as S, vocabulary } from "../language/protocol.ts";
import reliableBroadcast from "./reliable-broadcast.ts";

type Rule = Model["rules"][string][string];

// The part of the vocabulary of `reliable-broadcast` that step 1 needs.
const Value = S.Literal("a", "b");
const Node = S.Struct({ echoed: S.NullOr(Value), ready: S.NullOr(Value) });
const { to } = vocabulary({
  parameters: S.Struct({}),
  roles: { relay: { state: Node, receives: { Echo: { value: Value } } } },
});

/**
 * Adds step 1 to a rule that counts votes. Steps 1 and 2 wait for the same numbers of votes, so a
 * node that has not echoed yet does so just before it sends Ready.
 */
const withLateEcho = (rule: Rule): Rule =>
  cite("figure 1, steps 1 to 3", (node, event, context) => {
    const outcome = rule(node, event, context);
    if (outcome === null) return null;

    const { echoed, ready } = outcome.state as typeof Node.Type;
    if (echoed !== null || ready === null) return outcome;
    const others = context.everyone.filter((id) => id !== context.self);
    const echo = to(others, "Echo", { value: ready });
    return become<object>({ ...outcome.state, echoed: ready }, echo, ...outcome.sends);
  });

const relay = reliableBroadcast.rules["relay"]!;
const deliversTooEarly = reliableBroadcast.bugs["delivers-too-early"]!;

const votesWithLateEcho = (rules: Partial<typeof relay>) => ({
  Echo: withLateEcho(rules["Echo"]!),
  Ready: withLateEcho(rules["Ready"]!),
});

const bracha: Model = {
  ...reliableBroadcast,
  name: "bracha",
  grid: { nodes: "3..4", traitors: "0..1" },
  rules: { ...reliableBroadcast.rules, relay: { ...relay, ...votesWithLateEcho(relay) } },
  scenarios: {
    /** Four nodes tolerate one traitor. The search uses the vote-counting reduction. */
    "four-nodes": {
      parameters: { nodes: 4, traitors: 1 },
      symmetric: true,
      countsVotes: true,
      expect: { verdict: "holds-within-bounds", states: 106 },
    },
    /** Among three nodes, one silent traitor prevents the other two from delivering. */
    "three-nodes": reliableBroadcast.scenarios["three-nodes"]!,
  },
  bugs: {
    /** Delivers after 2t readies, of which too few are loyal to make the others follow. */
    "delivers-too-early": {
      ...deliversTooEarly,
      in: "four-nodes",
      rules: {
        ...deliversTooEarly.rules,
        relay: votesWithLateEcho(deliversTooEarly.rules!["relay"]!),
      },
    },
  },
};

export default bracha;
