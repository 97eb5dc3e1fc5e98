/** Conformance adapter for digest gossip. The model has neither values nor restarts. */
import type { NodeId } from "../../../models/language/protocol.ts";
import gossipDigests, {
  type Change,
  type Digest,
  HEARTBEAT,
} from "../../replication/gossip-digests.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";

type Changes = ReadonlySet<{ readonly by: NodeId; readonly of: string; readonly version: number }>;

const [generation, VALUE] = [1, "value"];

const changesFrom = (changes: Changes, { numberOf }: ModelNode): readonly Change[] =>
  [...changes]
    .toSorted((one, other) => one.version - other.version)
    .map(({ by, of, version }) => {
      const key = of === "beat" ? HEARTBEAT : VALUE;
      return { site: numberOf(by), key, value: "", generation, version };
    });
const changesIn = (changes: readonly Change[], { ids }: ModelNode): Changes =>
  new Set(
    changes.map(({ site, key, version }) => ({
      by: ids[site]!,
      of: key === HEARTBEAT ? "beat" : VALUE,
      version,
    })),
  );

const digestFrom = (digest: ReadonlyMap<NodeId, number>, { ids }: ModelNode): Digest =>
  ids.map((id) => ({ generation, version: digest.get(id)! }));
const digestIn = (digest: Digest, { ids }: ModelNode) =>
  new Map(digest.map(({ version }, site) => [ids[site], version]));

const protocolOf = ({ parameters }: ModelNode<{ room: number; patience: number }>) =>
  gossipDigests({ maxChanges: parameters.room, suspectAfter: parameters.patience });

export default adapt(protocolOf, {
  inputs: { Write: () => [{ kind: "request", request: { kind: "write", key: VALUE, value: "" } }] },
  receives: {
    Ask: ({ digest }, node) => ({ kind: "ask", digest: digestFrom(digest, node) }),
    Answer: ({ digest, changes }, node) => ({
      kind: "answer",
      digest: digestFrom(digest, node),
      changes: changesFrom(changes, node),
      generation,
    }),
    News: ({ changes }, node) => ({
      kind: "news",
      changes: changesFrom(changes, node),
      generation,
    }),
  },
  sends: {
    ask: ({ digest }, node) => ({ digest: digestIn(digest, node) }),
    answer: ({ digest, changes }, node) => ({
      digest: digestIn(digest, node),
      changes: changesIn(changes, node),
    }),
    news: ({ changes }, node) => ({ changes: changesIn(changes, node) }),
  },
  roles: {
    node: {
      state: ({ gossip }, node) => {
        const { ids, self, parameters } = node;
        const silence = ids.map(
          (id, site) => [id, Math.min(gossip.silenceOf(site), parameters.patience)] as const,
        );
        return {
          known: changesIn(gossip.changes, node),
          silence: new Map(silence.toSpliced(self, 1)),
        };
      },
    },
  },
});
