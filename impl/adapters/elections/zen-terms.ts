/**
 * Conformance adapter for Elasticsearch 7's election. In the model, a cluster state is a list of
 * changes.
 */
import type { Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../adapter.ts";
import {
  type ClusterState,
  type Content,
  Coordinator,
  type Message,
  type Saved,
  type Stamp,
} from "../../elections/zen-terms.ts";
import { carryOut, sitesOf } from "../../sites.ts";

interface Change {
  readonly term: number;
  readonly value: number;
}
type Changes = readonly Change[];

const stateOf = (contents: Changes): ClusterState<Changes> => ({
  term: contents.at(-1)?.term ?? 0,
  version: contents.length,
  contents,
});

const toModel = (message: Message<Changes>): Omit<Send, "to"> => {
  switch (message.kind) {
    case "join":
      return { tag: "Join", payload: { term: message.term, accepted: message.last } };
    case "publish":
      return { tag: "Publish", payload: { state: message.state.contents } };
    case "accepted":
      return { tag: "Ack", payload: { term: message.term, version: message.version } };
  }
};

const fromModel = ({ tag, fields }: NodeEvent): Content<Changes> => {
  const { accepted, state, ...stamp } = fields as unknown as Stamp & {
    readonly accepted: Stamp;
    readonly state: Changes;
  };
  if (tag === "Publish") return { kind: "publish", state: stateOf(state) };
  return tag === "Join"
    ? { kind: "join", term: stamp.term, last: accepted }
    : { kind: "accepted", ...stamp };
};

const node: StartNode = (context) => {
  const { ids, siteOf, idsOf } = sitesOf(context, "node");
  const sendOf = (message: Message<Changes>) => ({ to: idsOf(message.to), ...toModel(message) });
  const run = (written: readonly Saved<Changes>[]): RunningNode => {
    const disk = [...written];
    const saved = disk.at(-1) ?? { term: 0, state: stateOf([]) };
    const core = new Coordinator(siteOf(context.self), [...ids.keys()], saved);
    const handle = (event: NodeEvent) => {
      const { candidate, term, value } = event.fields as Record<string, number>;
      if (event.kind === "message") return core.receive(siteOf(event.from), fromModel(event));
      if (event.kind === "timer") return core.join(siteOf(candidate), term!);
      const { state, ...own } = core.saved;
      return core.publish([...state.contents, { term: own.term, value: value! }]);
    };
    return {
      take: (event) => carryOut(handle(event), disk, sendOf),
      state: () => ({
        phase: phaseOf(core),
        term: core.saved.term,
        accepted: core.saved.state.contents,
        joins: new Set(idsOf([...(core.joins ?? [])])),
        published: core.published?.contents ?? [],
        acks: new Set(idsOf([...core.holders])),
      }),
      restarted: () => run(disk),
    };
  };
  return run([]);
};

const phaseOf = ({ published, joins }: Coordinator<Changes>): string => {
  if (published !== null) return "master";
  return joins === null ? "started" : "joined";
};

const adapter: Adapter = { roles: { node } };
export default adapter;
