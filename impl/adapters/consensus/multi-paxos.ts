/**
 * Conformance adapter for Multi-Paxos. The model has one command per slot, and applies each command
 * once. It has no pre-vote, heartbeats or leases, so a restart forgets what is chosen.
 */
import multiPaxos, { type MultiPaxos, type MultiPaxosTypes } from "../../consensus/multi-paxos.ts";
import type { Batch, Proposal } from "../../consensus/multi-paxos/values.ts";
import { adapt } from "../adapt.ts";

type Proposals = ReadonlyMap<number, { readonly ballot: number; readonly command: number }>;

const batchOf = (command: number): Batch => (command === 0 ? [] : [String(command)]);
const commandOf = (batch: Batch): number => Number(batch[0] ?? 0);

const proposalsOf = (proposals: Iterable<Proposal>): Proposals =>
  new Map(
    [...proposals].map(({ slot, ballot, batch }) => [slot, { ballot, command: commandOf(batch) }]),
  );

const protocol = multiPaxos({
  preVote: false,
  checkQuorum: false,
  // Each command has its own client, so that deduplication allows any order of commands.
  identify: (command) => [Number(command), 1],
});

export default adapt<MultiPaxosTypes, MultiPaxos, { told: boolean }>(() => protocol, {
  names: { LeaderTimeout: "election" },
  inputs: {
    Submit: ({ command }) => [
      { kind: "request", request: { kind: "propose", command: String(command) } },
    ],
  },
  receives: {
    Promise: ({ ballot, accepted }: { ballot: number; accepted: Proposals }) => ({
      kind: "promise",
      ballot,
      accepted: [...accepted].map(([slot, one]) => ({
        slot,
        ballot: one.ballot,
        batch: batchOf(one.command),
      })),
      hasMore: false,
    }),
    Accept: ({ ballot, slot, command }) => ({
      kind: "accept",
      ballot,
      slot,
      batch: batchOf(command),
    }),
    // The model's message names the command, as only the response to a lagging server does.
    Chosen: ({ slot, command }) => ({
      kind: "entries",
      entries: [{ slot, batch: batchOf(command) }],
      firstUnknown: 1,
    }),
  },
  sends: {
    promise: ({ ballot, accepted }) => ({ ballot, accepted: proposalsOf(accepted) }),
    accept: ({ ballot, slot, batch }) => ({ ballot, slot, command: commandOf(batch) }),
    chosen: ({ slot }, { parameters }, { core }) =>
      parameters.told
        ? { slot, command: commandOf(core.server.acceptor.accepted.get(slot)!.batch) }
        : null,
    refused: () => null,
  },
  roles: {
    server: {
      state: ({ server: { phase, acceptor, log, campaign, leadership } }, node, { events }) => ({
        phase,
        promised: acceptor.promised,
        accepted: proposalsOf(acceptor.accepted.values()),
        chosen: new Map([...log.chosen].map(([slot, batch]) => [slot, commandOf(batch)])),
        applied: events.flatMap((event) =>
          event.kind === "apply" ? event.commands.map(Number) : [],
        ),
        promises: node.setOf(campaign?.promises ?? []),
        found: proposalsOf(campaign?.found.values() ?? []),
        next: leadership?.next ?? 1,
        votes: new Set(
          [...(leadership?.open ?? [])].flatMap(([slot, { sites }]) =>
            [...sites]
              .filter((site) => site !== node.self)
              .map((site) => ({ slot, by: node.idOf(site) })),
          ),
        ),
      }),
    },
  },
});
