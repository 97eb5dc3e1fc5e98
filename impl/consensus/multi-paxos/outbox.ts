/** Buffers a server's outgoing messages until the application collects them for sending. */
import type { Content, Message } from "./values.ts";

export class Outbox {
  readonly peers: readonly number[];
  #messages: Message[] = [];

  constructor(peers: readonly number[]) {
    this.peers = peers;
  }

  send(site: number, content: Content): void {
    this.#messages.push({ to: [site], ...content });
  }

  sendToPeers(content: Content): void {
    this.#messages.push({ to: this.peers, ...content });
  }

  take(): readonly Message[] {
    const messages = this.#messages;
    this.#messages = [];
    return messages;
  }
}
