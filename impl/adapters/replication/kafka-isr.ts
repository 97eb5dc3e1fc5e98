/** Conformance adapter for a Kafka partition. The model represents a record by its epoch alone. */
import kafkaIsr, { type Broker, type Controller } from "../../replication/kafka-isr.ts";
import type { Entry, Partition } from "../../replication/kafka-isr/values.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";

const protocolOf = ({ parameters, initial, numberOf }: ModelNode<{ minInSync: number }>) =>
  kafkaIsr({
    controller: 0,
    leader: initial["leader"] === null ? null : numberOf(initial["leader"]),
    minInSync: parameters.minInSync,
    longPoll: false,
  });

const epochsOf = (entries: readonly Entry[]) => entries.map(({ epoch }) => epoch);

const partitionIn = ({ leader, epoch, isr, version }: Partition, { idOf, setOf }: ModelNode) => ({
  leader: idOf(leader),
  epoch,
  isr: setOf(isr),
  version,
});

export default adapt(protocolOf, {
  names: { LeaderAndIsr: "partition" },
  inputs: { Produce: () => [{ kind: "request", request: { kind: "produce", data: "" } }] },
  receives: {
    LeaderAndIsr: ({ leader, isr, ...numbers }, { numberOf, numbersOf }) => ({
      kind: "partition",
      ...numbers,
      leader: numberOf(leader),
      isr: numbersOf(isr),
    }),
    AlterIsr: ({ isr, version }, { numbersOf }) => ({
      kind: "alter-isr",
      isr: numbersOf(isr),
      version,
    }),
    Fetched: ({ records, ...response }) => ({
      kind: "fetched",
      ...response,
      entries: records.map((epoch: number) => ({ epoch, data: "" })),
    }),
  },
  sends: {
    partition: partitionIn,
    "alter-isr": ({ isr, version }, { setOf }) => ({ isr: setOf(isr), version }),
    fetched: ({ epoch, offset, entries, highWatermark, diverging }) => ({
      epoch,
      offset,
      records: epochsOf(entries),
      highWatermark,
      diverging,
    }),
  },
  roles: {
    controller: { state: ({ partition }: Controller, node) => partitionIn(partition, node) },
    replica: {
      state: ({ replica: { epoch, leader, leadership, log } }: Broker, { idOf, setOf }) => ({
        leader: idOf(leader),
        epoch,
        log: epochsOf(log.entries),
        highWatermark: log.highWatermark,
        version: leadership?.version ?? 0,
        isr: setOf(leadership?.isr ?? []),
        proposed: setOf(leadership?.proposed ?? []),
        ends: new Map(Array.from(leadership?.ends ?? [], ([node, end]) => [idOf(node), end])),
      }),
    },
  },
});
