/** A common interface to Raft and Multi-Paxos servers, each with an in-memory disk. */
import { MultiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import type * as paxos from "../../../impl/consensus/multi-paxos/values.ts";
import { Raft } from "../../../impl/consensus/raft/raft.ts";
import type * as raft from "../../../impl/consensus/raft/values.ts";
import type { Addressed } from "../../../impl/step.ts";

export interface Step<Message extends Addressed> {
  readonly messages: readonly Message[];
  /** The committed requests that the service must apply now. They may include duplicates. */
  readonly agreed: readonly paxos.Request[];
  readonly restartsTimer: boolean;
}

export interface Replica<Message extends Addressed> {
  /** Fires the election timeout. */
  timeout(): Step<Message>;
  /** Fires the heartbeat timer. */
  heartbeat(): Step<Message>;
  submit(request: paxos.Request): Step<Message>;
  receive(from: number, message: Message): Step<Message>;
  /** Restarts the server from its disk. */
  restart(): void;
}

export class RaftReplica implements Replica<raft.Message> {
  readonly #recover: () => Raft;
  readonly #disk: raft.DiskRecord[] = [];
  #core: Raft;

  constructor(site: number, sites: readonly number[]) {
    // The simulated cluster has one timer per server, so leases are disabled.
    const options = { preVote: false, checkQuorum: false };
    this.#recover = () => Raft.recover(site, sites, this.#disk, options);
    this.#core = this.#recover();
  }

  timeout = () => this.#step((core) => core.electionTimeout());
  heartbeat = () => this.#step((core) => core.heartbeat());
  submit = (request: paxos.Request) => this.#step((core) => core.propose(JSON.stringify(request)));
  receive = (from: number, message: raft.Message) =>
    this.#step((core) => core.receive(from, message));

  restart(): void {
    this.#core = this.#recover();
  }

  #step(input: (core: Raft) => raft.Effects): Step<raft.Message> {
    const all = [input(this.#core)];
    for (const peer of this.#core.peersToReplicate) all.push(this.#core.replicate(peer));
    this.#disk.push(...all.flatMap(({ records }) => records));
    return {
      messages: all.flatMap(({ messages }) => messages),
      agreed: all
        .flatMap(({ committed }) => committed)
        .flatMap((entry) => (entry.kind === "command" ? JSON.parse(String(entry.command)) : [])),
      restartsTimer: all.some(({ restartsTimer }) => restartsTimer),
    };
  }
}

export class PaxosReplica implements Replica<paxos.Message> {
  readonly #recover: () => MultiPaxos;
  readonly #disk: paxos.DiskRecord[] = [];
  #core: MultiPaxos;

  constructor(site: number, sites: readonly number[]) {
    this.#recover = () => MultiPaxos.recover(site, sites, this.#disk, { checkQuorum: false });
    this.#core = this.#recover();
  }

  timeout = () => this.#step((core) => core.leaderTimeout());
  heartbeat = () => this.#step((core) => core.heartbeat());
  submit = (request: paxos.Request) => this.#step((core) => core.submit([request]));
  receive = (from: number, message: paxos.Message) =>
    this.#step((core) => core.receive(from, message));

  restart(): void {
    this.#core = this.#recover();
  }

  #step(input: (core: MultiPaxos) => paxos.Effects): Step<paxos.Message> {
    const { records, messages, applied, restartsTimer } = input(this.#core);
    this.#disk.push(...records);
    return { messages, agreed: applied, restartsTimer };
  }
}
