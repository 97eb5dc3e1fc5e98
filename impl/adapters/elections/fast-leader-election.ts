/** Conformance adapter for ZooKeeper's Fast Leader Election: maps server numbers to node ids. */
import type { Context, NodeId, Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../adapter.ts";
import {
  Elector,
  type LogEnd,
  type Message,
  NO_VOTE,
  type Notification,
  type Vote,
} from "../../elections/fast-leader-election.ts";
import { Quorums } from "../../elections/quorums.ts";
import { carryOut, sitesOf } from "../../sites.ts";

type Parameters = {
  readonly running: number;
  readonly epochs: readonly number[];
  readonly zxids: readonly number[];
  readonly weights: readonly number[];
  readonly groups: readonly number[];
  readonly timely: boolean;
};
interface NotificationFields {
  readonly phase: Notification["state"];
  readonly clock: number;
  readonly vote: (LogEnd & { readonly leader: NodeId }) | null;
}

const quorumsOf = ({ nodes, parameters }: Context<string, Parameters>): Quorums => {
  const { weights, groups } = parameters;
  const shares = nodes["server"]!.map(
    (_, sid) => [sid, { weight: weights[sid] ?? 1, group: groups[sid] ?? 1 }] as const,
  );
  return new Quorums(new Map(shares));
};

/**
 * The model's restrictions on timing: only the first `running` servers start, and with `timely` the
 * finalize wait ends only for the best candidate.
 */
const guardsOf = ({ nodes, parameters }: Context<string, Parameters>, quorums: Quorums) => {
  const { running, timely } = parameters;
  const logOf = (sid: number): LogEnd => ({
    epoch: parameters.epochs[sid] ?? 0,
    zxid: parameters.zxids[sid] ?? 0,
  });
  const isAhead = (one: LogEnd, other: LogEnd) =>
    one.epoch > other.epoch || (one.epoch === other.epoch && one.zxid >= other.zxid);
  const best = quorums.voters
    .filter((sid) => quorums.mayLead(sid))
    .reduce((one, other) => (isAhead(logOf(other), logOf(one)) ? other : one));
  return {
    logOf,
    mayStart: (sid: number) => sid < running || sid >= nodes["server"]!.length,
    mayEnd: ({ leader }: Vote) => !timely || leader === best,
  };
};

const start = (context: Context<string, Parameters>): RunningNode => {
  const { ids, siteOf, idsOf } = sitesOf(context, "server", "observer");
  const quorums = quorumsOf(context);
  const { logOf, mayStart, mayEnd } = guardsOf(context, quorums);
  const self = siteOf(context.self);
  const core = new Elector(self, quorums);

  const voteOf = (vote: Vote) =>
    vote.leader === NO_VOTE.leader ? null : { ...vote, leader: ids[vote.leader]! };
  const sendOf = ({ to, state, round, vote }: Message): Send => ({
    to: idsOf(to),
    tag: "Notification",
    payload: { phase: state, clock: round, vote: voteOf(vote) },
  });
  const notificationOf = ({ phase, clock, vote }: NotificationFields): Notification => ({
    state: phase,
    round: clock,
    vote: vote === null ? NO_VOTE : { ...vote, leader: siteOf(vote.leader) },
  });
  const isSettled = () => core.state !== "looking" && core.state !== "stopped";
  const isEnabled = ({ tag, fields }: NodeEvent): boolean => {
    switch (tag) {
      case "Start":
        return core.state === "stopped" && mayStart(self);
      case "LeaderLost":
        return isSettled() && core.vote.leader === siteOf(fields["leader"]);
      case "FinalizeWait":
        return core.isFinal && mayEnd(core.vote);
      default:
        return core.state === "looking" && !core.isFinal;
    }
  };
  const handle = (event: NodeEvent) => {
    const { tag, from, fields } = event;
    if (tag === "Notification")
      return core.receive(siteOf(from), notificationOf(fields as unknown as NotificationFields));
    if (!isEnabled(event)) return null;
    return tag === "Start" || tag === "LeaderLost" ? core.look(logOf(self)) : core.elapse();
  };
  const leadersOf = (votes: readonly (readonly [number, Vote])[]) =>
    new Map(votes.map(([sid, { leader }]) => [ids[sid]!, ids[leader]!]));
  return {
    take: (event) => {
      const output = handle(event);
      return output === null ? [] : carryOut(output, [], sendOf);
    },
    state: () => ({
      phase: core.state === "stopped" ? "asleep" : core.state,
      clock: core.round,
      vote: voteOf(core.vote),
      received: leadersOf([...core.receivedVotes]),
      settled: leadersOf([...core.settled].map(([sid, { vote }]) => [sid, vote])),
      isDeciding: core.isFinal,
    }),
    restarted: () => start(context),
  };
};

const node: StartNode<Parameters> = (context) => start(context);
const adapter: Adapter = { roles: { server: node, observer: node } };
export default adapter;
