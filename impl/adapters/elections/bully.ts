/** Conformance adapter for the bully election: derives the model's phase from the node's state. */
import type { Context, Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, RunningNode } from "../../adapter.ts";
import { Contender, type Message } from "../../elections/bully.ts";
import type { Step } from "../../step.ts";
import { carryOut, sitesOf } from "../../sites.ts";

const contenderOf = (context: Context): Contender =>
  new Contender(context.everyone.indexOf(context.self), context.everyone.length);

const run = (context: Context, core: Contender, first?: Step<Message>): RunningNode => {
  const { ids, siteOf, idsOf } = sitesOf(context, "node");
  const sendOf = ({ to, kind }: Message): Send => ({ to: idsOf(to), tag: kind, payload: {} });
  const handle = ({ tag, from, fields }: NodeEvent): Step<Message> => {
    const peer = siteOf(fields["peer"]);
    if (tag === "LeaderTimeout") return core.leaderTimeout(peer);
    if (tag === "AliveTimeout") return core.aliveTimeout(peer);
    if (tag === "VictoryTimeout") return core.victoryTimeout(peer);
    return core.receive(siteOf(from), tag as Message["kind"]);
  };
  return {
    sent: first === undefined ? [] : carryOut(first, [], sendOf),
    take: (event) => carryOut(handle(event), [], sendOf),
    state: () => ({
      phase: phaseOf(core),
      leader: core.leader === null ? null : ids[core.leader]!,
      awaited: new Set(idsOf(core.deputy === null ? core.pending : [core.deputy])),
    }),
    restarted: () => {
      const next = contenderOf(context);
      return run(context, next, next.elect());
    },
  };
};

const phaseOf = ({ leader, deputy }: Contender): string => {
  if (leader !== null) return "normal";
  return deputy === null ? "asking" : "waiting";
};

const adapter: Adapter = { roles: { node: (context) => run(context, contenderOf(context)) } };
export default adapter;
