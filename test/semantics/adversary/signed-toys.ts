/**
 * Toy models with signatures: voters sign their votes, and prove an outcome with a quorum
 * certificate.
 */
import {
  add,
  become,
  certificate,
  empty,
  int,
  mixedCertificate,
  type NodeId,
  Schema as S,
  signed,
  vocabulary,
  type Model,
  type Property,
  type Scenario,
} from "../../../models/language/protocol.ts";

const Vote = signed({ value: int(0, 1) });

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(2, 5), traitors: int(0, 5), needed: int(1, 5) }),
  roles: {
    voter: {
      state: S.Struct({
        hasVoted: S.Boolean,
        votes: S.ReadonlySet(Vote),
        proved: S.ReadonlySet(int(0, 1)),
        isDivided: S.Boolean,
      }),
      durable: ["hasVoted", "votes", "proved", "isDivided"],
      requests: { Cast: {} },
      receives: {
        Vote: { vote: Vote },
        Proof: { proof: certificate(Vote) },
        /** A certificate that does not name its signers. */
        Count: { proof: certificate(Vote, "needed") },
        Poll: { votes: mixedCertificate(Vote, "needed") },
      },
    },
  },
});

export { observe };
type Rules = ReturnType<typeof rules.voter>;

export interface Election extends Partial<Scenario> {
  readonly nodes: number;
  readonly traitors: number;
  readonly needed: number;
  readonly properties?: Readonly<Record<string, Property>>;
  /** Whether voters accept a certificate without any signature. */
  readonly believesNobody?: boolean;
  /** Whether voters send certificates that do not name their signers. */
  readonly countsOnly?: boolean;
  /**
   * Returns the signers that a voter lists in its certificate; by default, those whose votes it
   * has.
   */
  readonly named?: (voters: ReadonlySet<NodeId>, self: NodeId) => ReadonlySet<NodeId>;
}

/** Toy election with signed votes, in which all loyal voters vote for 1. */
export const election = ({
  nodes,
  traitors,
  needed,
  properties = {},
  named = (voters) => voters,
  believesNobody = false,
  countsOnly = false,
  ...scenario
}: Election): Model => {
  const Cast: Rules["Cast"] = (node, _, { self, peers }) =>
    node.hasVoted
      ? null
      : become({ ...node, hasVoted: true }, to(peers, "Vote", { vote: { value: 1, by: self } }));
  const Heard: Rules["Vote"] = (node, { vote }, { self, peers, parameters }) => {
    const isKnown = ({ value, by }: typeof vote) => value === vote.value && by === vote.by;
    if (node.proved.has(vote.value) || [...node.votes].some(isKnown)) return null;
    const votes = add(node.votes, vote);
    const { value } = vote;
    const voters = new Set([...votes].flatMap((cast) => (cast.value === value ? [cast.by] : [])));
    if (voters.size !== parameters.needed) return become({ ...node, votes });
    const proof = { value, by: named(voters, self) };
    return become(
      { ...node, votes, proved: add(node.proved, value) },
      countsOnly ? to(peers, "Count", { proof: { value } }) : to(peers, "Proof", { proof }),
      to(peers, "Poll", { votes: new Set([{ value }]) }),
    );
  };
  const Count: Rules["Count"] = (node, { proof }) =>
    node.proved.has(proof.value)
      ? null
      : become({ ...node, proved: add(node.proved, proof.value) });
  const Poll: Rules["Poll"] = (node, { votes }) =>
    votes.size < 2 || node.isDivided ? null : become({ ...node, isDivided: true });
  const Proof: Rules["Proof"] = (node, { proof }, { parameters }) =>
    (proof.by.size < parameters.needed && !(believesNobody && proof.by.size === 0)) ||
    node.proved.has(proof.value)
      ? null
      : become({ ...node, proved: add(node.proved, proof.value) });
  return model({
    name: "election",
    source: "this file",
    population: (given) => ({ voter: given.nodes }),
    traitors: "traitors",
    countsInCertificates: false,
    initial: {
      voter: () => [become({ hasVoted: false, votes: empty, proved: empty, isDivided: false })],
    },
    rules: { voter: rules.voter({ Cast, Vote: Heard, Proof, Count, Poll }) },
    votes: { voter: { Vote: "votes" } },
    properties,
    scenarios: { votes: { parameters: { nodes, traitors, needed }, ...scenario } as never },
    bugs: {},
  });
};

const treaties = vocabulary({
  parameters: S.Struct({ nodes: int(2, 3) }),
  roles: { state: { state: S.Struct({ treaty: S.NullOr(certificate(Vote)) }) } },
});

/**
 * Toy model in which two of three nodes sign a certificate in one atomic step, and both store it.
 */
export const seals: Model = treaties.model({
  name: "treaties",
  source: "this file",
  population: ({ nodes }) => ({ state: nodes }),
  initial: { state: () => [become({ treaty: null })] },
  rules: { state: {} },
  joint: {
    Sign: {
      role: "state",
      with: "state",
      partners: 1,
      rule: (node, [other], { partners }, { self }) => {
        if (node.treaty !== null || other!.treaty !== null) return null;
        const treaty = { value: 1, by: new Set([self, ...partners]) };
        return { node: become({ treaty }), partners: [become({ treaty })] };
      },
    },
  },
  properties: {},
  scenarios: { three: { parameters: { nodes: 3 } } },
  bugs: {},
});
