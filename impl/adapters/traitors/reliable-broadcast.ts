/** Conformance adapter for Bracha's reliable broadcast. The source always broadcasts "a". */
import type { Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, StartNode } from "../../adapter.ts";
import { carryOut, sitesOf } from "../../sites.ts";
import {
  type Content,
  type Message,
  ReliableBroadcast,
  type Value,
} from "../../traitors/reliable-broadcast.ts";

const TAGS = { initial: "Initial", echo: "Echo", ready: "Ready" } as const;
const KINDS: Readonly<Record<string, Content["kind"]>> = {
  Initial: "initial",
  Echo: "echo",
  Ready: "ready",
};

const site: StartNode<{ traitors: number }> = (context) => {
  const { ids, siteOf, idsOf } = sitesOf(context, "source", "relay");
  const group = { sites: ids.length, source: 0, faulty: context.parameters.traitors };
  const core = new ReliableBroadcast(siteOf(context.self), group);
  const handle = ({ tag, from, fields }: NodeEvent) => {
    const kind = KINDS[tag];
    if (kind === undefined) return core.broadcast("a");
    return core.receive(siteOf(from), { kind, value: fields["value"] as Value });
  };
  const sendOf = ({ to, kind, value }: Message): Send => ({
    to: idsOf(to),
    tag: TAGS[kind],
    payload: { value },
  });
  const votesOf = (votes: ReadonlyMap<number, Value>) =>
    new Set([...votes].map(([by, value]) => ({ by: ids[by], value })));
  return {
    take: (event) => carryOut(handle(event), [], sendOf),
    state: () => ({
      echoed: core.echoed,
      ready: core.ready,
      delivered: core.delivered,
      echoes: votesOf(core.votes.echoes),
      readies: votesOf(core.votes.readies),
    }),
  };
};

const adapter: Adapter = { roles: { source: site, relay: site } };
export default adapter;
