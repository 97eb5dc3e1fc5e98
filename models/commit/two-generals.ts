/**
 * The two generals' problem (coordinated attack): both must attack or neither, but a messenger may
 * be captured. They acknowledge each other's messages, and no number of acknowledgements is enough:
 * whoever sends the last one cannot know whether it arrives.
 *
 * Source    Gray, "Notes on Data Base Operating Systems" (1978), "The Generals Paradox".
 * Network   may lose messages. Both generals are loyal.
 * Left out  Other algorithms: `strategos synthesize two-generals` rules out all of a few rounds.
 */
import {
  atQuiescence,
  become,
  cite,
  int,
  type NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

/** A message's place in the exchange: 0 is the plan, and k + 1 acknowledges k. */
const Turn = int(0, "acks");
const General = S.Struct({ heard: S.NullOr(Turn), attacks: S.Boolean });

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    /** The number of acknowledgements that follow the plan. */
    acks: int(0, 20),
    /** The number of messengers that carry each message. */
    copies: int(1, 3),
  }),
  roles: {
    general: {
      state: General,
      receives: { Note: { turn: Turn } },
      ordered: "the first general proposes the plan",
    },
  },
});

interface Context {
  readonly peers: readonly NodeId[];
  readonly parameters: { readonly acks: number; readonly copies: number };
}

/** Sends the next message, if there is one. A general who awaits no further message attacks. */
const reply = (heard: number | null, { peers, parameters: { acks, copies } }: Context) => {
  const turn = heard === null ? 0 : heard + 1;
  const notes = Array.from({ length: turn > acks ? 0 : copies }, () => to(peers, "Note", { turn }));
  return become({ heard, attacks: turn >= acks }, ...notes);
};

const general = rules.general({
  Note: cite("The Generals Paradox", (node, { turn }, context) =>
    node.heard !== null && turn <= node.heard ? become(node) : reply(turn, context),
  ),
});

const plans = observe({ general: ({ attacks }) => attacks });

export default model({
  name: "two-generals",
  source: "Gray 1978",
  population: () => ({ general: 2 }),
  defaults: { copies: () => 1 },
  initial: {
    general: (context) => [
      context.self === context.everyone[0]
        ? reply(null, context)
        : become({ heard: null, attacks: false }),
    ],
  },
  rules: { general },
  properties: {
    /** Once no messenger is left, both generals attack or neither does. */
    together: atQuiescence(plans, ({ general }) => new Set(general).size === 1),
    "both-attack": sometimes(plans, ({ general }) => general.every(Boolean)),
  },
  scenarios: {
    /** The acknowledgement is lost, so the second general attacks alone. */
    "one-ack": {
      parameters: { acks: 1 },
      faults: { drop: 1 },
      expect: { verdict: "violated", property: "together", length: 2 },
    },
    /** More acknowledgements only move the doubt to the last one. */
    "four-acks": {
      parameters: { acks: 4 },
      faults: { drop: 1 },
      expect: { verdict: "violated", property: "together", length: 5 },
    },
    /** A known bound on the losses solves the problem: send one messenger more. */
    "bounded-losses": {
      parameters: { acks: 1, copies: 2 },
      faults: { drop: 1 },
      expect: { verdict: "holds-within-bounds", states: 14, generated: 24, depth: 5 },
    },
  },
  bugs: {
    "too-few-messengers": {
      breaks: "together",
      in: "bounded-losses",
      length: 2,
      parameters: { copies: 1 },
    },
  },
});
