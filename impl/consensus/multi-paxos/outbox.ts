/** Collects what the parts of a server write and send while it handles one input. */
import { OutputBuilder } from "../../output-builder.ts";
import type { Message, MultiPaxosTypes } from "./values.ts";

export class Outbox extends OutputBuilder<MultiPaxosTypes> {
  readonly peers: readonly number[];

  constructor(peers: readonly number[]) {
    super();
    this.peers = peers;
  }

  send(site: number, message: Message): void {
    this.add({ messages: [{ to: [site], ...message }] });
  }

  sendToPeers(message: Message): void {
    this.add({ messages: [{ to: this.peers, ...message }] });
  }
}
