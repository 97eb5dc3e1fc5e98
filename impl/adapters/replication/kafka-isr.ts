/** Conformance adapter for a Kafka partition. The model represents a record by its epoch alone. */
import type { Context, NodeId, Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../adapter.ts";
import { Controller } from "../../replication/kafka-isr/controller.ts";
import { type Options, Replica } from "../../replication/kafka-isr/replica.ts";
import type {
  DiskRecord,
  Effects,
  Fetch,
  Fetched,
  Message,
  Partition,
} from "../../replication/kafka-isr/values.ts";
import { NOTHING } from "../../step.ts";
import { carryOut, sitesOf } from "../../sites.ts";

type Parameters = Readonly<{ minInSync: number }>;

/** The partition state as the model represents it: node ids, and the ISR as a set. */
interface PartitionFields {
  readonly leader: NodeId;
  readonly epoch: number;
  readonly isr: ReadonlySet<NodeId>;
  readonly version: number;
}
type FetchResponse = Omit<Fetched, "entries"> & { readonly records: readonly number[] };

const hostOf = (context: Context) => {
  const { siteOf, idsOf } = sitesOf(context, "replica", "controller");
  const setOf = (sites: Iterable<number> = []) => new Set(idsOf([...sites]));
  const sitesIn = (ids: ReadonlySet<NodeId>) => [...ids].map(siteOf);

  const toModel = (message: Message): Omit<Send, "to"> => {
    switch (message.kind) {
      case "partition": {
        const { leader, epoch, isr, version } = message;
        const [id] = idsOf([leader]);
        return { tag: "LeaderAndIsr", payload: { leader: id, epoch, isr: setOf(isr), version } };
      }
      case "alter-isr":
        return {
          tag: "AlterIsr",
          payload: { isr: setOf(message.isr), version: message.version },
        };
      case "fetch": {
        const { epoch, offset, lastEpoch } = message;
        return { tag: "Fetch", payload: { epoch, offset, lastEpoch } };
      }
      case "fetched": {
        const { epoch, offset, entries, highWatermark, diverging } = message;
        const records = entries.map((entry) => entry.epoch);
        return { tag: "Fetched", payload: { epoch, offset, records, highWatermark, diverging } };
      }
    }
  };
  const partitionFrom = ({ leader, epoch, isr, version }: PartitionFields): Partition => ({
    leader: siteOf(leader),
    epoch,
    isr: sitesIn(isr),
    version,
  });
  return {
    siteOf,
    idsOf,
    setOf,
    sitesIn,
    partitionFrom,
    sendOf: (message: Message): Send => ({ to: idsOf(message.to), ...toModel(message) }),
  };
};

const controller: StartNode = (context, initial) => {
  const { siteOf, idsOf, setOf, sitesIn, partitionFrom, sendOf } = hostOf(context);
  const core = new Controller(
    context.nodes["replica"]!.map(siteOf),
    partitionFrom(initial as PartitionFields),
  );
  const handle = ({ tag, fields }: NodeEvent) => {
    if (tag === "Elect") return core.elect(siteOf(fields["replica"]));
    const { isr, version } = fields as unknown as Pick<PartitionFields, "isr" | "version">;
    return core.alterIsr({ kind: "alter-isr", isr: sitesIn(isr), version });
  };
  return {
    sent: carryOut(core.announce(), [], sendOf),
    take: (event) => carryOut(handle(event), [], sendOf),
    state: () => {
      const { leader, isr, ...numbers } = core.partition;
      return { ...numbers, leader: idsOf([leader])[0], isr: setOf(isr) };
    },
  };
};

const run = (
  context: Context<string, Parameters>,
  core: Replica,
  disk: DiskRecord[],
  first: Effects = NOTHING,
): RunningNode => {
  const { siteOf, idsOf, setOf, partitionFrom, sendOf } = hostOf(context);
  const handle = ({ tag, from, fields }: NodeEvent): Effects => {
    const site = siteOf(from);
    switch (tag) {
      case "LeaderAndIsr":
        return core.receive(site, {
          kind: "partition",
          ...partitionFrom(fields as unknown as PartitionFields),
        });
      case "Fetch":
        return core.receive(site, { ...(fields as unknown as Fetch), kind: "fetch" });
      case "Fetched": {
        const { records, ...response } = fields as unknown as FetchResponse;
        const entries = records.map((epoch) => ({ epoch, data: "" }));
        return core.receive(site, { ...response, entries, kind: "fetched" });
      }
      case "Produce":
        return core.produce("");
      default:
        return core.lag(siteOf(fields["peer"]));
    }
  };
  return {
    sent: carryOut(first, disk, sendOf),
    take: (event) => carryOut(handle(event), disk, sendOf),
    state: () => {
      const { epoch, leader, leadership, log } = core;
      return {
        leader: leader === null ? null : idsOf([leader])[0],
        epoch,
        log: log.entries.map((entry) => entry.epoch),
        highWatermark: log.highWatermark,
        version: leadership?.version ?? 0,
        isr: setOf(leadership?.isr),
        proposed: setOf(leadership?.proposed ?? []),
        ends: new Map([...(leadership?.ends ?? [])].map(([site, end]) => [idsOf([site])[0], end])),
      };
    },
    restarted: () => {
      const again = Replica.recover(...identityOf(context), disk, optionsOf(context));
      return run(context, again, [...disk], again.refetch());
    },
  };
};

const identityOf = (context: Context): [self: number, controller: number] => {
  const { siteOf } = sitesOf(context, "replica", "controller");
  return [siteOf(context.self), siteOf(context.nodes["controller"]![0])];
};
const optionsOf = ({ parameters }: Context<string, Parameters>): Options => ({
  minInSync: parameters.minInSync,
  fetchLengthMax: Infinity,
});

const replica: StartNode<Parameters> = (context) =>
  run(context, new Replica(...identityOf(context), optionsOf(context)), []);

const adapter: Adapter = { roles: { controller, replica } };
export default adapter;
