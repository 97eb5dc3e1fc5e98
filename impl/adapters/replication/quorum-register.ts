/**
 * Conformance adapter for the quorum register. The writer's node id serves as the written value.
 */
import type { Context, NodeId, Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../adapter.ts";
import {
  BLANK,
  type Content,
  Coordinator,
  type Copy,
  type Message,
  type Options,
  Replica,
} from "../../replication/quorum-register.ts";
import { carryOut, sitesOf } from "../../sites.ts";

interface Version {
  readonly number: number;
  readonly by: NodeId | null;
}

const TAGS = { ask: "Ask", holds: "Holds", store: "Store", stored: "Stored" } as const;

const translatorOf = (context: Context) => {
  const { siteOf, idsOf, ids } = sitesOf(context, "coordinator", "replica");
  const versionOf = ({ number, by }: Copy): Version => ({ number, by: ids[by] ?? null });
  const copyOf = ({ number, by }: Version): Copy =>
    by === null ? BLANK : { number, by: siteOf(by), value: by };

  const contentOf = ({ tag, fields }: NodeEvent): Content => {
    const { call, version } = fields as { readonly call: number; readonly version: Version };
    if (tag === "Ask") return { kind: "ask", call };
    if (tag === "Stored") return { kind: "stored", call };
    return { kind: tag === "Holds" ? "holds" : "store", call, copy: copyOf(version) };
  };
  const sendOf = (message: Message): Send => {
    const version = "copy" in message ? { version: versionOf(message.copy) } : {};
    const payload = { call: message.call, ...version };
    return { to: idsOf(message.to), tag: TAGS[message.kind], payload };
  };
  return { siteOf, idsOf, versionOf, contentOf, sendOf };
};

const coordinator: StartNode<Omit<Options, "replicas">> = (context) => {
  const { self, nodes, parameters } = context;
  const { siteOf, idsOf, versionOf, contentOf, sendOf } = translatorOf(context);
  const replicas = nodes["replica"]!.map(siteOf);
  const core = new Coordinator(siteOf(self), { ...parameters, replicas });
  const handle = (event: NodeEvent) => {
    if (event.tag === "Read") return core.read();
    if (event.tag === "Write") return core.write(self);
    return core.receive(siteOf(event.from), contentOf(event));
  };
  return {
    take: (event) => carryOut(handle(event), [], sendOf),
    state: () => ({
      phase: core.phase,
      does: core.isWriting ? "write" : "read",
      call: core.call,
      answers: new Set(idsOf([...core.responders])),
      version: versionOf(core.copy),
    }),
  };
};

const replica: StartNode = (context) => {
  const { siteOf, versionOf, contentOf, sendOf } = translatorOf(context);
  const run = (written: readonly Copy[]): RunningNode => {
    const [core, log] = [Replica.recover(written), [...written]];
    return {
      take: (event) => carryOut(core.receive(siteOf(event.from), contentOf(event)), log, sendOf),
      state: () => ({ version: versionOf(core.copy) }),
      restarted: () => run(log),
    };
  };
  return run([]);
};

const adapter: Adapter = { roles: { coordinator, replica } };
export default adapter;
