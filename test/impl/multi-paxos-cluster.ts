/** A `Cluster` of Multi-Paxos with the steps that its tests share. Node 0 leads in ballot 1. */
import multiPaxos, {
  type Message,
  type MultiPaxos,
  type MultiPaxosTypes,
  type Options,
} from "../../impl/consensus/multi-paxos.ts";
import type { Command } from "../../impl/core.ts";
import { Cluster, type Packet } from "./cluster.ts";

/** Reads commands such as `7:2`, the second request of client 7. */
export const identify = (command: Command) =>
  String(command).split(":").map(Number) as [number, number];

export class PaxosCluster extends Cluster<MultiPaxosTypes, MultiPaxos> {
  constructor(options: Partial<Options> = {}, size = 3) {
    super(multiPaxos(options), { size });
    this.elect(0);
  }

  /** Ends all leases and the election timeout of one node, which then sends a heartbeat. */
  elect(self: number): readonly Packet<MultiPaxosTypes>[] {
    for (const node of this.nodes) node.fire("lease");
    return [...this.fire(self, "election"), ...this.fire(self, "heartbeat")];
  }

  /** Fires a timer and settles. Returns all packets. */
  fire(self: number, timer: string): readonly Packet<MultiPaxosTypes>[] {
    this.node(self).fire(timer);
    return this.exchange();
  }

  /** Settles, and returns all packets. */
  exchange(): readonly Packet<MultiPaxosTypes>[] {
    const [packets, { passes }] = [[] as Packet<MultiPaxosTypes>[], this];
    this.passes = (packet) => packets.push(packet) > 0 && passes(packet);
    this.settle();
    this.passes = passes;
    return packets;
  }

  /** Gives a node a message. Returns the messages that it sends, which are lost. */
  tell(to: number, from: number, message: Message): readonly Message[] {
    this.deliver({ from, to, message });
    return this.sentBy(to);
  }

  /** Ends a node's turn. Returns the messages that it sends, which are lost. */
  sentBy(self: number): readonly Message[] {
    this.node(self).endTurn();
    return this.inFlight.splice(0).map(({ message }) => message);
  }

  /** Loses all packets of a node, without closing its links. */
  silence(self: number): void {
    this.passes = ({ from, to }) => from !== self && to !== self;
  }

  propose(self: number, command: Command) {
    return this.node(self).request({ kind: "propose", command });
  }

  read(self: number) {
    return this.node(self).request({ kind: "read" });
  }

  /** Commits each command in a slot of its own. */
  write(self: number, ...commands: readonly Command[]): void {
    for (const command of commands) {
      this.propose(self, command);
      this.settle();
    }
  }

  /** Takes a snapshot of all that a node has applied. */
  compact(self: number, chunks: readonly string[] = ["state"]): void {
    const node = this.node(self);
    node.request({ kind: "compact", index: node.core.view().commit, chunks });
    node.endTurn();
  }

  viewOf<Field extends "role" | "leader" | "term" | "commit">(field: Field) {
    return this.nodes.map(({ core }) => core.view()[field]);
  }
}

export const ofKind = (packets: readonly Packet<MultiPaxosTypes>[], kind: Message["kind"]) =>
  packets.map(({ message }) => message).filter((message) => message.kind === kind);

export const numbered = (count: number): string[] =>
  Array.from({ length: count }, (_, at) => `c${at}`);
