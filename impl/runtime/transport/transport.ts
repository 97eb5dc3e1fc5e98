/**
 * Keeps one connection to each peer, which the higher number dials. Between a link's going up and
 * down, the peer receives a prefix of the messages, each once and in order.
 */
import { connect, createServer, type Socket } from "node:net";
import type { Codec } from "../../core.ts";
import { addressText, nodeOf } from "../config.ts";
import { slicesOf } from "../frames.ts";
import { listen } from "../listen.ts";
import type { Logger } from "../logger.ts";
import { messageOf } from "../node-error.ts";
import type { LinkStatus, NodeOptions } from "../running-node.ts";
import { Timers } from "../timers.ts";
import { Connection, TICKS_MAX } from "./connection.ts";
import { type Credentials, Handshake } from "./handshake.ts";

export interface TransportOptions<Message>
  extends Credentials, Pick<NodeOptions, "listenHost" | "dial" | "linkTimeout"> {
  readonly codec: Codec<Message>;
  readonly logger: Logger;
  /** Neither is called from within `send`, and neither may throw. */
  readonly onLink: (peer: number, up: boolean) => void;
  readonly onMessages: (from: number, messages: readonly Message[], bytes: number) => void;
}

/** The milliseconds before dialing again. They double until a link has lasted for `max`. */
const BACK_OFF = { min: 25, max: 1000 };

/** More accepted connections than this in their handshake evict the oldest. */
const STRANGERS_MAX = 64;

/** A problem is logged once in a period, and only so many different ones. */
const REPORTS = { periodMs: 60_000, max: 100 };

class Link {
  connection: Connection | null = null;
  /** The serial number of the latest connection that was opened, and the time of that. */
  serial = 0;
  openedAt = 0;
  backOff = BACK_OFF.min;
  readonly counts = {
    connections: 0,
    messagesSent: 0,
    messagesReceived: 0,
    bytesSent: 0,
    bytesReceived: 0,
  };
}

export class Transport<Message> {
  readonly #options: TransportOptions<Message>;
  readonly #server = createServer((socket) => this.#accept(socket));
  readonly #links: readonly Link[];
  readonly #connections = new Set<Connection>();
  readonly #strangers = new Set<Connection>();
  /** The tick, and by peer the next attempt to dial. */
  readonly #timers = new Timers<number | "tick">((name) =>
    name === "tick" ? this.#tick() : this.#dial(name),
  );
  /** The JSON of the messages that are being sent, since many go to several peers. */
  readonly #encoded = new Map<Message, string>();
  readonly #reported = new Set<string>();
  #reportedSince = 0;
  #serial = 0;
  #isRunning = false;
  #isReading = true;

  constructor(options: TransportOptions<Message>) {
    this.#options = options;
    this.#links = options.config.nodes.map(() => new Link());
  }

  /** Takes the port. Connections are turned away until `start`. */
  listen(): Promise<void> {
    const { config, self, listenHost } = this.#options;
    const { host, peerPort } = nodeOf(config, self);
    return listen(this.#server, "peers", { host: listenHost ?? host, port: peerPort });
  }

  start(): void {
    this.#isRunning = true;
    this.#tick();
    for (let peer = 0; peer < this.#options.self; peer++) this.#dial(peer);
  }

  /** Sends in one write. Without a connection, the messages are lost. */
  send(to: number, messages: readonly Message[]): void {
    const link = this.#links[to];
    if (link === undefined || link.connection === null) return;
    link.counts.bytesSent += link.connection.send([...slicesOf(messages, this.#jsonOf)]);
    link.counts.messagesSent += messages.length;
  }

  /** While it does not read, TCP's flow control holds the peers back. */
  setReading(isReading: boolean): void {
    if (isReading === this.#isReading) return;
    this.#isReading = isReading;
    for (const { connection } of this.#links) connection?.setReading(isReading);
  }

  status(): LinkStatus[] {
    return this.#links
      .map(({ connection, counts }, peer) => {
        const up = connection !== null && this.#isRunning;
        return { peer, up, ...counts, queuedBytes: connection?.queuedBytes ?? 0 };
      })
      .filter(({ peer }) => peer !== this.#options.self);
  }

  close(): void {
    this.#isRunning = false;
    this.#timers.clear();
    this.#server.close();
    for (const connection of this.#connections) connection.close("this node stops");
  }

  readonly #jsonOf = (message: Message): string => {
    let json = this.#encoded.get(message);
    if (json === undefined) {
      if (this.#encoded.size === 0) queueMicrotask(() => this.#encoded.clear());
      json = JSON.stringify(this.#options.codec.encode(message) ?? null);
      this.#encoded.set(message, json);
    }
    return json;
  };

  #tick(): void {
    this.#timers.set("tick", (this.#options.linkTimeout ?? 4000) / TICKS_MAX);
    for (const connection of this.#connections) connection.tick();
  }

  #dial(peer: number): void {
    const { config, dial } = this.#options;
    const { host, peerPort } = nodeOf(config, peer);
    const place = `node ${peer}`;
    try {
      const address = dial?.(peer) ?? { host, port: peerPort };
      this.#adopt(connect({ ...address }), `${place} at ${addressText(address)}`, peer);
    } catch (error) {
      this.#report("unreachable", `cannot reach ${place}: ${messageOf(error)}`);
      this.#dialLater(peer);
    }
  }

  #dialLater(peer: number): void {
    const link = this.#links[peer]!;
    this.#timers.set(peer, link.backOff * (0.5 + Math.random() / 2));
    link.backOff = Math.min(2 * link.backOff, BACK_OFF.max);
  }

  #accept(socket: Socket): void {
    if (!this.#isRunning) return void socket.destroy();
    this.#strangers.add(this.#adopt(socket, `a connection from ${socket.remoteAddress}`, null));
    if (this.#strangers.size <= STRANGERS_MAX) return;
    const [oldest] = this.#strangers;
    this.#strangers.delete(oldest!);
    oldest!.close("too many connections are in their handshake", true);
  }

  #adopt(socket: Socket, place: string, dialed: number | null): Connection {
    const serial = ++this.#serial;
    let peer: number | null = null;
    const connection: Connection = new Connection(socket, new Handshake(this.#options, dialed), {
      opened: (proved) => this.#opened((peer = proved), connection, serial),
      received: (values, bytes) => this.#received(peer!, values, bytes),
      closed: (reason, isRefusal) => {
        this.#connections.delete(connection);
        this.#strangers.delete(connection);
        if (!this.#isRunning) return;
        const who = peer === null ? place : `node ${peer}`;
        if (isRefusal) this.#report("refused", `refused ${who}: ${reason}`);
        else if (dialed !== null && !connection.isOpen)
          this.#report("unreachable", `cannot reach ${place}`, reason);
        if (peer !== null && this.#links[peer]!.connection === connection) this.#down(peer, reason);
        if (dialed !== null && this.#isRunning) this.#dialLater(dialed);
      },
    });
    this.#connections.add(connection);
    return connection;
  }

  #opened(peer: number, connection: Connection, serial: number): void {
    const link = this.#links[peer]!;
    const reason = "the peer has opened a newer connection";
    this.#strangers.delete(connection);
    // The frames of a connection that the peer gave up may arrive after those of its next one.
    if (serial < link.serial) return connection.close(reason);
    if (link.connection !== null) {
      link.connection.close(reason);
      this.#down(peer, reason);
    }
    link.connection = connection;
    link.serial = serial;
    link.openedAt = performance.now();
    link.counts.connections++;
    if (!this.#isReading) connection.setReading(false);
    this.#options.logger.info({ event: "link-up", peer }, `the link to node ${peer} is up`);
    this.#options.onLink(peer, true);
  }

  #down(peer: number, reason: string): void {
    const link = this.#links[peer]!;
    link.connection = null;
    if (performance.now() - link.openedAt > BACK_OFF.max) link.backOff = BACK_OFF.min;
    const message = `the link to node ${peer} is down: ${reason}`;
    this.#options.logger.warn({ event: "link-down", peer }, message);
    this.#options.onLink(peer, false);
  }

  #received(peer: number, values: readonly unknown[], bytes: number): void {
    const { counts } = this.#links[peer]!;
    counts.bytesReceived += bytes;
    if (values.length === 0) return;
    let messages: Message[];
    try {
      messages = values.map((json) => this.#options.codec.decode(json));
    } catch (cause) {
      throw new Error(`a message is malformed: ${messageOf(cause)}`, { cause });
    }
    counts.messagesReceived += messages.length;
    this.#options.onMessages(peer, messages, bytes);
  }

  /** Logs a problem, but not again at each retry. Its `detail` may vary between retries. */
  #report(event: "refused" | "unreachable", problem: string, detail?: string): void {
    const now = performance.now();
    if (now - this.#reportedSince > REPORTS.periodMs) this.#reported.clear();
    if (this.#reported.size === 0) this.#reportedSince = now;
    if (this.#reported.has(problem) || this.#reported.size >= REPORTS.max) return;
    this.#reported.add(problem);
    this.#options.logger.warn({ event }, detail === undefined ? problem : `${problem}: ${detail}`);
  }
}
