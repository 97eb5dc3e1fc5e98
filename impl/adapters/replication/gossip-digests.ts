/**
 * Conformance adapter for digest gossip. The model tracks versions only, not the written values.
 */
import type { Context, NodeId, Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, StartNode } from "../../adapter.ts";
import {
  type Change,
  type Content,
  type Digest,
  Gossip,
  HEARTBEAT,
  type Message,
} from "../../replication/gossip-digests.ts";
import { carryOut, sitesOf } from "../../sites.ts";

interface ModelChange {
  readonly by: NodeId;
  readonly of: string;
  readonly version: number;
}
interface Fields {
  readonly digest: ReadonlyMap<NodeId, number>;
  readonly changes: ReadonlySet<ModelChange>;
}

const VALUE = "value";

const translatorOf = (context: Context) => {
  const { ids, siteOf, idsOf } = sitesOf(context, "node");

  const changesOf = (modelChanges: ReadonlySet<ModelChange>): readonly Change[] =>
    [...modelChanges]
      .toSorted((one, other) => one.version - other.version)
      .map(({ by, of, version }) => {
        const key = of === "beat" ? HEARTBEAT : VALUE;
        return { site: siteOf(by), key, value: "", version };
      });
  const modelChanges = (changes: readonly Change[]): ReadonlySet<ModelChange> =>
    new Set(
      changes.map(({ site, key, version }) => {
        const of = key === HEARTBEAT ? "beat" : "value";
        return { by: ids[site]!, of, version };
      }),
    );
  const digestOf = (digest: Fields["digest"]): Digest => ids.map((id) => digest.get(id)!);
  const byId = (digest: Digest): Fields["digest"] =>
    new Map(digest.map((version, site) => [ids[site]!, version]));

  const contentOf = ({ tag, fields }: NodeEvent): Content => {
    const { digest, changes } = fields as unknown as Fields;
    if (tag === "Ask") return { kind: "ask", digest: digestOf(digest) };
    if (tag === "News") return { kind: "news", changes: changesOf(changes) };
    return { kind: "answer", digest: digestOf(digest), changes: changesOf(changes) };
  };
  const sendOf = (message: Message): Send => {
    const to = idsOf(message.to);
    if (message.kind === "ask")
      return { to, tag: "Ask", payload: { digest: byId(message.digest) } };
    const changes = modelChanges(message.changes);
    if (message.kind === "news") return { to, tag: "News", payload: { changes } };
    return { to, tag: "Answer", payload: { digest: byId(message.digest), changes } };
  };
  return { ids, siteOf, told: modelChanges, contentOf, sendOf };
};

const node: StartNode<{ room: number; patience: number }> = (context) => {
  const { self, peers, parameters } = context;
  const { ids, siteOf, told: modelChanges, contentOf, sendOf } = translatorOf(context);
  const core = new Gossip(siteOf(self), ids.length, {
    maxChanges: parameters.room,
    suspectAfter: parameters.patience,
  });

  const take = (event: NodeEvent): readonly Send[] => {
    if (event.tag === "Write") core.write(VALUE, "");
    else if (event.tag === "Beat") core.beat();
    else if (event.tag === "Gossip")
      return carryOut(core.gossipWith(siteOf(event.fields["peer"])), [], sendOf);
    else return carryOut(core.receive(siteOf(event.from), contentOf(event)), [], sendOf);
    return [];
  };
  const silenceOf = (id: NodeId): number =>
    Math.min(core.silenceOf(siteOf(id)), parameters.patience);
  return {
    take,
    state: () => ({
      known: modelChanges(core.changes),
      silence: new Map(peers.map((id) => [id, silenceOf(id)])),
    }),
  };
};

const adapter: Adapter = { roles: { node } };
export default adapter;
