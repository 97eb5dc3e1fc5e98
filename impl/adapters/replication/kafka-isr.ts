/** Conformance adapter for a Kafka partition. The model represents a record by its epoch alone. */
import { adapt, field, list, type ModelNode, nodeId, set, struct } from "../../adapter.ts";
import kafkaIsr, { type Broker, type Controller } from "../../replication/kafka-isr.ts";
import type { Entry, Partition } from "../../replication/kafka-isr/values.ts";

const protocolOf = ({ parameters, initial, numberOf }: ModelNode<{ minInSync: number }>) =>
  kafkaIsr({
    controller: 0,
    leader: initial["leader"] === null ? null : numberOf(initial["leader"]),
    minInSync: parameters.minInSync,
    longPoll: false,
  });

const records = list({
  toCore: (epoch: number): Entry => ({ epoch, data: "" }),
  toModel: ({ epoch }) => epoch,
});

const nodes = { leader: nodeId, isr: set(nodeId) };
const partition = struct<Partition>({ kind: "partition", ...nodes });

export default adapt(protocolOf, {
  names: { LeaderAndIsr: "partition" },
  requests: { Produce: { data: "" } },
  everyMessage: { ...nodes, entries: field("records", records) },
  roles: {
    controller: (core: Controller, node) => partition.toModel(core.partition, node),
    replica: ({ replica: { epoch, leader, leadership, log } }: Broker, node) => ({
      leader: node.idOf(leader),
      epoch,
      log: records.toModel(log.entries, node),
      highWatermark: log.highWatermark,
      version: leadership?.version ?? 0,
      isr: node.setOf(leadership?.isr ?? []),
      proposed: node.setOf(leadership?.proposed ?? []),
      ends: node.mapOf(leadership?.ends ?? []),
    }),
  },
});
