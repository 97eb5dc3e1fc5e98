/**
 * Adapts the package liferaft, unchanged, to the model of its election. From `examples/conform`:
 *
 *     npx strategos conform election.ts --impl liferaft-adapter.ts --scenario one-term
 */
import type { NodeEvent } from "strategos/adapter";
import type { NodeId } from "strategos/model";
import { asyncAdapter, type StartAsyncNode } from "strategos/sim";

/** Liferaft's states, by their numbers. */
const PHASES = ["stopped", "leader", "candidate", "follower"];
/** Liferaft's shortest election timeout, in ms. A leader's heartbeat timer is shorter. */
const ELECTION_TIMEOUT = 150;

interface Packet {
  readonly type: string;
  readonly term: number;
  readonly state: number;
  readonly data?: { readonly granted: boolean };
}

/** The packet that the sender of a message has written. Its log is empty. */
const packetOf = ({ tag, from, fields: { term, granted, leads } }: NodeEvent): object => ({
  type: tag.toLowerCase(),
  address: from,
  term,
  state: PHASES.indexOf(tag === "Append" || leads === true ? "leader" : "follower"),
  last: { index: 0, term, committedIndex: 0 },
  ...(tag === "Voted" && { data: { granted } }),
});

/** @param hasLog whether the server keeps a log, on memdown. */
export const liferaft =
  (hasLog: boolean): StartAsyncNode<{ terms: number }> =>
  async ({ self, peers, parameters }, _, host) => {
    const load = async (name: string) => (await host.import(name)).default;
    const Raft = await load("@markwylde/liferaft");
    const log = hasLog && {
      Log: await load("@markwylde/liferaft/log.js"),
      adapter: await load("memdown"),
    };
    const raft = new Raft(self, { ...log }).on("error", () => {});
    const writeTo = (peer: NodeId) => (packet?: Packet) => {
      if (packet === undefined) return;
      const { type, term, state, data } = packet;
      const leads = PHASES[state] === "leader";
      if (type === "vote") host.send(peer, "Vote", { term });
      if (type === "voted") host.send(peer, "Voted", { term, granted: data?.granted, leads });
      if (type === "append") host.send(peer, "Append", { term });
    };
    for (const peer of peers) raft.join(peer, writeTo(peer));
    return {
      take: (event) => {
        if (event.from !== null) raft.emit("data", packetOf(event), writeTo(event.from));
        // The model has a last term, and liferaft has none.
        else if (raft.term < parameters.terms) host.fireTimer((ms) => ms >= ELECTION_TIMEOUT);
      },
      state: () => ({
        phase: PHASES[raft.state],
        term: raft.term,
        votedFor: raft.votes.for,
        granted: raft.votes.granted,
      }),
    };
  };

export default asyncAdapter({ roles: { server: liferaft(true) } });
