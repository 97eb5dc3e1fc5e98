/** Conformance adapter for digest gossip. The model has neither values nor restarts. */
import {
  adapt,
  type Conversion,
  field,
  type ModelNode,
  nodeId,
  set,
  struct,
  words,
} from "../../adapter.ts";
import gossipDigests, {
  type Change,
  type Digest,
  HEARTBEAT,
} from "../../replication/gossip-digests.ts";

const generation = 1;
const VALUE = "value";

const key = field("of", words({ beat: HEARTBEAT, value: VALUE }));
const change = struct<Change>({ site: field("by", nodeId), key, value: "", generation });
const changes = set(change, (one, other) => one.version - other.version);

const digest: Conversion<ReadonlyMap<string, unknown>, Digest> = {
  toCore: (versions, { ids }) =>
    ids.map((id) => ({ generation, version: Number(versions.get(id)) })),
  toModel: (stamps, { mapOf }) => mapOf(stamps.entries(), ({ version }) => version),
};

const protocolOf = ({ parameters }: ModelNode<{ room: number; patience: number }>) =>
  gossipDigests({ maxChanges: parameters.room, suspectAfter: parameters.patience });

export default adapt(protocolOf, {
  requests: { Write: { key: VALUE, value: "" } },
  everyMessage: { digest, changes, generation },
  roles: {
    node: ({ gossip }, node) => {
      const { ids, self, parameters } = node;
      const silence = ids.map((_, site) => Math.min(gossip.silenceOf(site), parameters.patience));
      return {
        known: changes.toModel(gossip.changes, node),
        silence: node.mapOf([...silence.entries()].toSpliced(self, 1)),
      };
    },
  },
});
