/**
 * Conformance adapter for Multi-Paxos. The model has one command per log slot and no client ids.
 */
import type { Context, Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../adapter.ts";
import { MultiPaxos } from "../../consensus/multi-paxos/multi-paxos.ts";
import type {
  Batch,
  Content,
  DiskRecord,
  Effects,
  Message,
  Proposal,
} from "../../consensus/multi-paxos/values.ts";
import { sitesOf } from "../../sites.ts";

type Parameters = Readonly<{ told: boolean }>;

/** The union of the fields of the model's messages. Each message has a subset. */
interface Fields extends Readonly<Record<"ballot" | "first" | "slot" | "command", number>> {
  readonly accepted: ReadonlyMap<number, { readonly ballot: number; readonly command: number }>;
}

/** Gives each command a separate client id, so that deduplication allows any order of commands. */
const batchOf = (command: number): Batch =>
  command === 0 ? [] : [{ client: command, number: 1, command: "" }];
const commandOf = (batch: Batch): number => batch[0]?.client ?? 0;

const proposalsOf = (proposals: Iterable<Proposal>): Fields["accepted"] =>
  new Map(
    [...proposals].map(({ slot, ballot, batch }) => [slot, { ballot, command: commandOf(batch) }]),
  );

/**
 * Translates a message for the model. Drops rejections, which the model omits, and `chosen`
 * messages unless the parameter `told` enables them.
 */
const toModel = (message: Message, { told }: Parameters): readonly Omit<Send, "to">[] => {
  switch (message.kind) {
    case "prepare": {
      const { ballot, first } = message;
      return [{ tag: "Prepare", payload: { ballot, first } }];
    }
    case "promise": {
      const { ballot, accepted } = message;
      return [{ tag: "Promise", payload: { ballot, accepted: proposalsOf(accepted) } }];
    }
    case "accept": {
      const { ballot, slot, batch } = message;
      return [{ tag: "Accept", payload: { ballot, slot, command: commandOf(batch) } }];
    }
    case "accepted": {
      const { ballot, slot } = message;
      return [{ tag: "Accepted", payload: { ballot, slot } }];
    }
    case "chosen": {
      const { slot, batch } = message;
      return told ? [{ tag: "Chosen", payload: { slot, command: commandOf(batch) } }] : [];
    }
    case "refused":
      return [];
    case "heartbeat":
    case "heard":
    case "behind":
    case "install":
    case "read-request":
    case "read-index":
      // The model has no such message, so the conformance check will report a difference.
      return [{ tag: message.kind, payload: {} }];
  }
};

const fromModel = ({ tag, fields }: NodeEvent): Content => {
  const { ballot, first, slot, command, accepted } = fields as unknown as Fields;
  switch (tag) {
    case "Prepare":
      return { kind: "prepare", ballot, first };
    case "Promise": {
      const proposals = [...accepted].map(([at, one]) => ({
        slot: at,
        ballot: one.ballot,
        batch: batchOf(one.command),
      }));
      return { kind: "promise", ballot, snapshot: null, accepted: proposals };
    }
    case "Accept":
      return { kind: "accept", ballot, slot, batch: batchOf(command) };
    case "Accepted":
      return { kind: "accepted", ballot, slot };
    default:
      return { kind: "chosen", slot, batch: batchOf(command) };
  }
};

const run = (context: Context<string, Parameters>, written: readonly DiskRecord[]): RunningNode => {
  const { ids, siteOf, idsOf } = sitesOf(context, "server");
  const self = siteOf(context.self);
  const options = { checkQuorum: false, window: Infinity, batchSizeMax: 1 };
  const core = MultiPaxos.recover(self, [...ids.keys()], written, options);
  const disk = [...written];
  const applied: number[] = [];
  const handle = (event: NodeEvent): Effects => {
    if (event.kind === "message") return core.receive(siteOf(event.from), fromModel(event));
    if (event.tag === "LeaderTimeout") return core.leaderTimeout();
    return core.submit(batchOf(Number(event.fields["command"])));
  };
  return {
    take: (event) => {
      const effects = handle(event);
      disk.push(...effects.records);
      applied.push(...effects.applied.map(({ client }) => client));
      return effects.messages.flatMap((message) =>
        toModel(message, context.parameters).map((translated) => ({
          to: idsOf(message.to),
          ...translated,
        })),
      );
    },
    state: () => ({
      phase: core.phase,
      promised: core.acceptor.promised,
      accepted: proposalsOf(core.acceptor.accepted.values()),
      chosen: new Map([...core.log.chosen].map(([slot, batch]) => [slot, commandOf(batch)])),
      applied: [...applied],
      promises: new Set(idsOf([...(core.campaign?.promises ?? [])])),
      found: proposalsOf(core.campaign?.found.values() ?? []),
      next: core.leadership?.next ?? 1,
      votes: new Set(
        [...(core.leadership?.open ?? [])].flatMap(([slot, sites]) =>
          [...sites].filter((site) => site !== self).map((site) => ({ slot, by: ids[site] })),
        ),
      ),
    }),
    restarted: () => run(context, disk),
  };
};

const server: StartNode<Parameters> = (context) => run(context, []);

const adapter: Adapter = { roles: { server } };
export default adapter;
