/**
 * Conformance adapter for Multi-Paxos. The model has one command per slot, and applies each command
 * once. It has no pre-vote, heartbeats or leases, so a restart forgets what is chosen.
 */
import { adapt, digits, field, map, struct } from "../../adapter.ts";
import multiPaxos, { type MultiPaxos, type MultiPaxosTypes } from "../../consensus/multi-paxos.ts";
import type { Batch } from "../../consensus/multi-paxos/values.ts";

const batchOf = (command: number): Batch => (command === 0 ? [] : [String(command)]);
const commandOf = (batch: Batch): number => Number(batch[0] ?? 0);

const batch = field("command", { toCore: batchOf, toModel: commandOf });
/** An acceptor keeps a proposal as its record, which has a `kind`. */
const proposals = map("slot", struct({ kind: undefined, slot: undefined, batch }));

const protocol = multiPaxos({
  preVote: false,
  checkQuorum: false,
  // Each command has its own client, so that deduplication allows any order of commands.
  identify: (command) => [Number(command), 1],
});

export default adapt<MultiPaxosTypes, MultiPaxos, { told: boolean }>(() => protocol, {
  names: { LeaderTimeout: "election" },
  requests: { Submit: { kind: "propose", command: digits } },
  messages: { promise: { accepted: proposals, hasMore: false }, accept: { batch } },
  receives: {
    // The model's message names the command, as only the response to a lagging server does.
    Chosen: ({ slot, command }) => ({
      kind: "entries",
      entries: [{ slot, batch: batchOf(command) }],
      firstUnknown: 1,
    }),
  },
  sends: {
    chosen: ({ slot }, { parameters }, { core }) =>
      parameters.told
        ? { slot, command: commandOf(core.server.acceptor.accepted.get(slot)!.batch) }
        : null,
    refused: () => null,
  },
  roles: {
    server: ({ server: { phase, acceptor, log, campaign, leadership } }, node, { events }) => ({
      phase,
      promised: acceptor.promised,
      accepted: proposals.toModel([...acceptor.accepted.values()], node),
      chosen: new Map([...log.chosen].map(([slot, one]) => [slot, commandOf(one)])),
      applied: events.flatMap((event) =>
        event.kind === "apply" ? event.commands.map(Number) : [],
      ),
      promises: node.setOf(campaign?.promises ?? []),
      found: proposals.toModel([...(campaign?.found.values() ?? [])], node),
      next: leadership?.next ?? 1,
      votes: new Set(
        [...(leadership?.open ?? [])].flatMap(([slot, { sites }]) =>
          [...sites].flatMap((site) => (site === node.self ? [] : { slot, by: node.idOf(site) })),
        ),
      ),
    }),
  },
});
