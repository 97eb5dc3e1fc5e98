/** Conformance adapter for Paxos. In the model, client number i proposes the value i. */
import type { Context, Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../adapter.ts";
import {
  Acceptor,
  type AcceptorRecord,
  Client,
  type Cluster,
  type Content,
  Learner,
  type Message,
  type Proposal,
  Proposer,
} from "../../consensus/paxos.ts";
import { NOTHING } from "../../step.ts";
import { sitesOf } from "../../sites.ts";

type Parameters = Readonly<Record<"ballots" | "prepare" | "accept" | "distinguished", number>>;

/** A Paxos proposal as the model represents it, with a number as its value. */
interface Numbered {
  readonly ballot: number;
  readonly value: number;
}

const numbered = (proposal: Proposal): Numbered => ({
  ballot: proposal.ballot,
  value: Number(proposal.value),
});

const proposalOf = ({ ballot, value }: Numbered): Proposal => ({ ballot, value: String(value) });

/** Translates a message for the model. Drops rejections, which the model omits. */
const toModel = (message: Message): readonly Omit<Send, "to">[] => {
  switch (message.kind) {
    case "request":
      return [{ tag: "Request", payload: { value: Number(message.value) } }];
    case "prepare":
      return [{ tag: "Prepare", payload: { ballot: message.ballot } }];
    case "promise": {
      const { ballot, accepted } = message;
      return [{ tag: "Promise", payload: { ballot, accepted: accepted && numbered(accepted) } }];
    }
    case "accept":
      return [{ tag: "Accept", payload: numbered(message) }];
    case "accepted":
      return [{ tag: "Accepted", payload: numbered(message) }];
    case "learned":
      return [{ tag: "Learned", payload: { value: Number(message.value) } }];
    case "refused":
      return [];
  }
};

const fromModel = ({ tag, fields }: NodeEvent): Content => {
  const { accepted, ...proposal } = fields as unknown as Numbered & { accepted: Numbered | null };
  const { ballot, value } = proposalOf(proposal);
  switch (tag) {
    case "Request":
      return { kind: "request", value };
    case "Prepare":
      return { kind: "prepare", ballot };
    case "Promise":
      return { kind: "promise", ballot, accepted: accepted && proposalOf(accepted) };
    case "Accept":
      return { kind: "accept", ballot, value };
    case "Accepted":
      return { kind: "accepted", ballot, value };
    default:
      return { kind: "learned", value };
  }
};

const hostOf = (context: Context<string, Parameters>) => {
  const sites = sitesOf(context, "proposer", "acceptor", "learner", "client");
  const { prepare, accept, distinguished } = context.parameters;
  const sitesIn = (role: string) => context.nodes[role]!.map(sites.siteOf);
  const learners = sitesIn("learner");
  const cluster: Cluster = {
    proposers: sitesIn("proposer"),
    acceptors: sitesIn("acceptor"),
    learners: learners.slice(0, distinguished),
    audience: [...learners.slice(distinguished), ...sitesIn("client")],
    quorums: { prepare, accept },
  };
  const sendsOf = (messages: readonly Message[]): readonly Send[] =>
    messages.flatMap((message) =>
      toModel(message).map((translated) => ({ to: sites.idsOf(message.to), ...translated })),
    );
  return { ...sites, site: sites.siteOf(context.self), cluster, sendsOf };
};

const client: StartNode<Parameters> = (context) => {
  const { cluster, sendsOf } = hostOf(context);
  const value = String(context.nodes.client!.indexOf(context.self) + 1);
  const run = (): RunningNode => {
    const core = new Client(cluster);
    return {
      take: (event) => {
        if (event.kind !== "message") return sendsOf(core.request(value).messages);
        core.receive(fromModel(event));
        return [];
      },
      state: () => ({ answer: core.chosen === null ? null : Number(core.chosen) }),
      restarted: run,
    };
  };
  return run();
};

const proposer: StartNode<Parameters> = (context) => {
  const { site, cluster, ids, siteOf, sendsOf } = hostOf(context);
  const run = (written: readonly number[]): RunningNode => {
    const [core, disk] = [Proposer.recover(site, cluster, written), [...written]];
    const hasClients = context.nodes.client!.length > 0;
    if (!hasClients) core.receive(site, { kind: "request", value: String(site + 1) });
    const handle = (event: NodeEvent) => {
      if (event.kind === "message") return core.receive(siteOf(event.from), fromModel(event));
      // The model bounds the number of ballots; the implementation does not.
      if (core.nextBallot > context.parameters.ballots) return NOTHING;
      return core.propose();
    };
    return {
      take: (event) => {
        const { records, messages } = handle(event);
        disk.push(...records);
        return sendsOf(messages);
      },
      state: () => ({
        phase: core.phase,
        ballot: core.ballot,
        value: Number(core.value),
        promises: new Set(
          [...core.promises].map(([by, accepted]) => ({
            by: ids[by],
            accepted: accepted && numbered(accepted),
          })),
        ),
      }),
      restarted: () => run(disk),
    };
  };
  return run([]);
};

const acceptor: StartNode<Parameters> = (context) => {
  const { cluster, siteOf, sendsOf } = hostOf(context);
  const run = (written: readonly AcceptorRecord[]): RunningNode => {
    const [core, disk] = [Acceptor.recover(cluster, written), [...written]];
    return {
      take: (event) => {
        const { records, messages } = core.receive(siteOf(event.from), fromModel(event));
        disk.push(...records);
        return sendsOf(messages);
      },
      state: () => {
        const { promised, accepted } = core.state;
        return { promised, accepted: accepted && numbered(accepted) };
      },
      restarted: () => run(disk),
    };
  };
  return run([]);
};

const learner: StartNode<Parameters> = (context) => {
  const { cluster, ids, siteOf, sendsOf } = hostOf(context);
  const run = (): RunningNode => {
    const core = new Learner(cluster);
    return {
      take: (event) => sendsOf(core.receive(siteOf(event.from), fromModel(event)).messages),
      state: () => ({
        votes: new Set(
          [...core.votes].flatMap(([ballot, { value, sites }]) =>
            [...sites].map((by) => ({ by: ids[by], ...numbered({ ballot, value }) })),
          ),
        ),
        learned: core.learned === null ? null : Number(core.learned),
      }),
      restarted: run,
    };
  };
  return run();
};

const adapter: Adapter = { roles: { client, proposer, acceptor, learner } };
export default adapter;
