/**
 * A standby server takes over as soon as it loses contact with the leader. If only a cable has
 * failed, both servers then lead and write: split brain. The scenarios compare the usual
 * countermeasures.
 *
 * Source    Two-server clusters as run by Corosync and Pacemaker, with `quorum`, redundant links, a
 *           `qdevice` as arbiter, and fencing. Fencing tokens are the sequencers of Burrows, "The
 *           Chubby lock service for loosely-coupled distributed systems" (2006), section 2.4.
 * Network   Each server has one cable to each link. Two servers are connected if both have a
 *           working cable to the same link. A broken cable is never repaired.
 * Left out  Messages: a server sees immediately which servers it can reach. Crashes: to the others,
 *           a crashed server looks like one with broken cables, and it cannot write.
 * Claims    An article states that a second link prevents split brain. It only takes one more
 *           failure: see `both-links-fail`.
 */
import {
  always,
  become,
  cite,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Server = S.Struct({
  leads: S.Boolean,
  /**
   * The fencing token, which increases with each new leader. The storage knows the highest token.
   */
  token: int(0, 9),
  /** The network links to which this server has a working cable. */
  links: S.ReadonlySet(int(1, "links")),
});
type Server = typeof Server.Type;

const Parameters = S.Struct({
  servers: int(2, 4),
  links: int(1, 2),
  /** The number of arbiters: voters that store no data and never lead. Their cables never break. */
  arbiters: int(0, 1),
  /** Whether a leader needs a majority of the voters, both to take over and for each write. */
  quorum: S.Boolean,
  /** Whether the storage rejects writes that carry an outdated fencing token. */
  fencing: S.Boolean,
});
type Parameters = typeof Parameters.Type;

const { model, observe, rules } = vocabulary({
  parameters: Parameters,
  roles: {
    server: {
      state: Server,
      ordered: "the first one leads at the start",
      requests: { CableBreaks: { link: int(1, "links") } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const server = rules.server({
  CableBreaks: cite("Network", (node, { link }) =>
    node.links.has(link)
      ? become({ ...node, links: new Set([...node.links].filter((other) => other !== link)) })
      : null,
  ),
});

/** The view of a server that rules and properties share. */
interface ServerView extends Pick<Server, "leads" | "token"> {
  readonly links: Iterable<number>;
}
type Servers = readonly ServerView[];

const reaches = (one: ServerView, other: ServerView): boolean => {
  const links = new Set(other.links);
  return [...one.links].some((link) => links.has(link));
};

/** Whether a server reaches enough voters to lead, counting itself. */
const hasVotes = (node: ServerView, others: Servers, parameters: Parameters): boolean => {
  const { arbiters, quorum } = parameters;
  const reachable = others.filter((other) => reaches(node, other)).length;
  const votes = 1 + reachable + ([...node.links].length > 0 ? arbiters : 0);
  return !quorum || 2 * votes > parameters.servers + arbiters;
};

const reachesLeader = (node: ServerView, others: Servers): boolean =>
  others.some((other) => other.leads && reaches(node, other));

/** Whether a server reaches a leader, directly or through a neighbour that it queries. */
const learnsOfLeader = (node: ServerView, others: Servers): boolean =>
  reachesLeader(node, others) ||
  others.some((other) => reaches(node, other) && reachesLeader(other, others));

const newestOf = (servers: Servers): number => Math.max(...servers.map(({ token }) => token));

type Candidacy = [node: Server, others: readonly Server[], parameters: Parameters];

/** Promotes a server to leader if it knows of no leader and has enough votes. */
const takeOver = (knowsLeader: typeof learnsOfLeader, ...[node, others, parameters]: Candidacy) => {
  if (node.leads || knowsLeader(node, others) || !hasVotes(node, others, parameters)) return null;
  return {
    node: become<Server>({ ...node, leads: true, token: 1 + newestOf([node, ...others]) }),
    partners: others.map((other) => become(other)),
  };
};

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const all = observe({
  server: ({ links, ...node }, { parameters }) => ({ ...node, links: [...links], parameters }),
});

/** The leaders whose writes succeed, given the quorum and fencing settings. */
const writersIn = (servers: readonly (ServerView & { readonly parameters: Parameters })[]) =>
  servers.filter((node) => {
    const others = servers.filter((other) => other !== node);
    const isNewest = !node.parameters.fencing || node.token === newestOf(servers);
    return node.leads && isNewest && hasVotes(node, others, node.parameters);
  });

const pair = { servers: 2, links: 1, arbiters: 0, quorum: false, fencing: false } as const;
const holds = (states: number) => ({ verdict: "holds-within-bounds", states }) as const;

export default model({
  name: "failover",
  source: "Pacemaker; Burrows 2006",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: ({ self, nodes, parameters: { links } }) => {
      const leads = self === nodes.server[0];
      const all = new Set(Array.from({ length: links }, (_, at) => at + 1));
      return [become({ leads, token: leads ? 1 : 0, links: all })];
    },
  },
  rules: { server },
  joint: {
    TakeOver: {
      role: "server",
      with: "server",
      partners: "all",
      rule: cite("Pacemaker, quorum", (node, others, _, { parameters }) =>
        takeOver(learnsOfLeader, node, others, parameters),
      ),
    },
  },
  properties: {
    /** At most one server can write. Two concurrent writers would make the data diverge. */
    "one-writes": always(all, ({ server }) => writersIn(server).length <= 1),
    /** A standby server has taken over and can write. */
    "standby-writes": sometimes(all, ({ server }) =>
      writersIn(server).some((writer) => writer.token > 1),
    ),
    /** The old leader keeps leading, unaware that it was replaced. This alone is not unsafe. */
    "two-lead": sometimes(all, ({ server }) => server.filter(({ leads }) => leads).length > 1),
  },
  scenarios: {
    /** No protection against split brain: after one cable failure, both servers write. */
    "two-servers": {
      parameters: pair,
      limits: { CableBreaks: 1 },
      expect: { verdict: "violated", property: "one-writes", length: 2 },
    },
    /** A redundant link tolerates one cable failure, so no failover happens. */
    "second-link": {
      parameters: { ...pair, links: 2 },
      limits: { CableBreaks: 1 },
      outOfReach: ["two-lead", "standby-writes"],
      expect: holds(5),
    },
    /** A redundant link does not tolerate two cable failures: both servers write. */
    "both-links-fail": {
      parameters: { ...pair, links: 2 },
      limits: { CableBreaks: 2 },
      expect: { verdict: "violated", property: "one-writes", length: 3 },
    },
    /** With fencing tokens, the storage rejects the old leader's writes. */
    fencing: {
      parameters: { ...pair, fencing: true },
      limits: { CableBreaks: 2 },
      expect: holds(7),
    },
    /** One of two servers is not a majority, so neither can write after a cable failure. */
    "quorum-of-two": {
      parameters: { ...pair, quorum: true },
      limits: { CableBreaks: 2 },
      outOfReach: ["two-lead", "standby-writes"],
      expect: holds(4),
    },
    /** An arbiter breaks the tie: the server that still reaches it leads. */
    arbiter: {
      parameters: { ...pair, arbiters: 1, quorum: true },
      limits: { CableBreaks: 2 },
      expect: holds(6),
    },
    /** In a three-server cluster, the two connected servers form a majority. */
    "quorum-of-three": {
      parameters: { ...pair, servers: 3, quorum: true },
      limits: { CableBreaks: 3 },
      expect: holds(16),
    },
    /** Partial partition: with two links, two servers may both reach a third but not each other. */
    "links-that-cross": {
      parameters: { ...pair, servers: 3, links: 2, quorum: true },
      limits: { CableBreaks: 4 },
      expect: holds(91),
    },
  },
  bugs: {
    /**
     * A standby takes over without asking its neighbours for a leader. The third server gives both
     * leaders a majority.
     */
    "asks-nobody": {
      breaks: "one-writes",
      in: "links-that-cross",
      length: 3,
      joint: {
        TakeOver: {
          rule: (node, others, _, { parameters }) =>
            takeOver(reachesLeader, node, others, parameters),
        },
      },
    },
  },
  view: {
    server: ({ leads, token, links }, { parameters }) => ({
      role: leads ? "leader" : "standby",
      ...(parameters.fencing && { token }),
      "cable 1": links.has(1) ? "works" : "broken",
      ...(parameters.links > 1 && { "cable 2": links.has(2) ? "works" : "broken" }),
    }),
  },
});
