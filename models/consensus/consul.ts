/**
 * Consul's servers run Raft, and offer three consistency modes for reads. Only `consistent` is
 * linearizable. In `default`, whichever server believes that it leads answers at once: an old
 * leader whose successor has been elected, or a new one that has not yet applied the last write. In
 * `stale`, followers answer too.
 *
 * Source    HashiCorp, "Consensus Protocol" and "Consistency Modes" in Consul's documentation, and
 *           `agent/consul/rpc.go` in the repository `hashicorp/consul`. Raft's rules are those of
 *           `raft-reads`. `Read` is the mode `consistent`, `ReadLocally` is `default`, and
 *           `ReadAlone` is `stale`.
 * Network   none. An election and a heartbeat round are each one atomic step of the servers
 *           involved.
 * Left out  Time, and so how rare a stale read is: Consul's leader steps down soon after its lease
 *           ends, but here only when it hears of a later term. The entry that a new leader commits
 *           on its own; here it waits for a write. Client agents, forwarding to the leader,
 *           datacenters and leadership transfer.
 * Claims    An article says that Consul elects with Raft. It does, but that alone does not make its
 *           reads fresh: see `default`.
 */
import { become, cite, type Context, int, type Model, Schema as S } from "../language/protocol.ts";
import raftReads from "./raft-reads.ts";
import { holds } from "./shared/expected.ts";

const Parameters = S.Struct({
  servers: int(2, 5),
  /**
   * Whether reads in the default mode reach only a leader that holds a lease and has committed an
   * entry of its term. Consul checks neither, so this is an assumption about timing.
   */
  settled: S.Boolean,
});

const { Elect, Round, LeasesEnd } = raftReads.joint!;
const server = raftReads.rules["server"]!;

/** Unlike a consistent read, this one waits neither for a majority nor for a commit in the term. */
const readAtLeader = (node: object, event: object, context: Context) => {
  const { settled } = context.parameters as typeof Parameters.Type;
  return server[settled ? "ReadLocally" : "ReadAlone"]!(node, event, context);
};

/** Any server answers its idle client, once it has taken part in an election or heard a leader. */
const readAtAnyServer = (node: object) => {
  const { term, call } = node as { readonly term: number; readonly call: unknown };
  return term > 0 && call === null ? become(node) : null;
};

const withoutLease = (server: object): object => ({ ...server, hasLease: false });

const three = { parameters: { servers: 3 }, symmetric: true } as const;
const limits = { Elect: 2, Command: 2, Read: 0, ReadLocally: 0, ReadAlone: 0 };

const consul: Model = {
  ...raftReads,
  name: "consul",
  source: "Consul documentation",
  vocabulary: { ...raftReads.vocabulary, parameters: Parameters },
  defaults: { settled: () => false },
  rules: {
    server: {
      ...server,
      ReadLocally: cite("Consistency Modes, default", readAtLeader),
      ReadAlone: cite("Consistency Modes, stale", readAtAnyServer),
    },
  },
  joint: {
    Elect: {
      ...Elect!,
      rule: cite("Consistency Modes, default", (node, voters, together, context) =>
        Elect!.rule(withoutLease(node), voters.map(withoutLease), together, context),
      ),
    },
    Round: Round!,
    LeasesEnd: LeasesEnd!,
  },
  properties: {
    /** Reads and writes of one key are linearizable. */
    "reads-are-fresh": raftReads.properties["reads-are-fresh"]!,
    /** Some read returns a written value, rather than the initial one. */
    reads: raftReads.properties["reads"]!,
  },
  scenarios: {
    /** The leader answers once a majority has confirmed that it still leads. */
    consistent: { ...three, limits: { ...limits, Read: 1 }, expect: holds(1_532) },
    /** As long as no second leader is elected, the default mode is linearizable too. */
    "default-with-one-leader": {
      ...three,
      limits: { ...limits, Elect: 1, ReadLocally: 1 },
      expect: holds(219),
    },
    /** The old leader answers under its lease, after its successor has committed a write. */
    default: {
      ...three,
      parameters: { servers: 3, settled: true },
      limits: { ...limits, ReadLocally: 1 },
      expect: { verdict: "violated", property: "reads-are-fresh", length: 7 },
    },
    /** A new leader answers before it has applied a write that its predecessor has committed. */
    "default-at-a-new-leader": {
      ...three,
      limits: { ...limits, ReadLocally: 1 },
      expect: { verdict: "violated", property: "reads-are-fresh", length: 5 },
    },
    /** A follower answers before it knows of a committed write, even under one leader. */
    stale: {
      ...three,
      limits: { ...limits, Elect: 1, ReadAlone: 1 },
      expect: { verdict: "violated", property: "reads-are-fresh", length: 4 },
    },
  },
  bugs: {
    /** A new leader serves a consistent read before it has committed an entry of its own term. */
    "reads-before-it-commits": {
      ...raftReads.bugs["reads-before-it-commits"]!,
      in: "consistent",
      length: 6,
    },
  },
};

export default consul;
