/**
 * Any protocol's nodes in memory, on the runtime's `Host`. The test decides what happens next: which
 * message arrives, which timer fires, which disk syncs. Messages and records pass through JSON.
 */
import type { Answer, Codec, Core, Event, Protocol, Timer, Types } from "../../impl/core.ts";
import { Host } from "../../impl/runtime/host.ts";

export interface Packet<T extends Types> {
  readonly from: number;
  readonly to: number;
  readonly message: T["message"];
}

const viaJson = <Value>(codec: Codec<Value>, value: Value): Value =>
  codec.decode(JSON.parse(JSON.stringify(codec.encode(value))));

export class TestNode<T extends Types, C extends Core<T>> {
  readonly self: number;
  /** The events of this incarnation. */
  events: Event<T["result"]>[] = [];
  /** The fsynced records. */
  disk: T["record"][] = [];
  /** When each timer fires. */
  readonly timers = new Map<string, number>();
  /** Set it to keep appends pending until `sync`. */
  isDiskStalled = false;
  /** Set it to ignore checkpoints, like a host that crashes before it has finished any. */
  skipsCheckpoints = false;
  /** The rate of this node's clock and timers. */
  clockRate = 1;
  incarnation = 0;
  readonly #cluster: Cluster<T, C>;
  #host!: Host<T, C>;
  #unsynced: { records: readonly T["record"][]; replaces: boolean; synced?: () => void }[] = [];
  #turn: (() => void) | null = null;
  #requests = 0;

  constructor(cluster: Cluster<T, C>, self: number) {
    [this.#cluster, this.self] = [cluster, self];
    this.boot();
  }

  get core(): C {
    return this.#host.core;
  }

  /** The commands that this incarnation has applied. */
  get applied(): readonly (string | Uint8Array)[] {
    return this.events.flatMap((event) => (event.kind === "apply" ? event.commands : []));
  }

  /** Gives the core an input. Its turn ends with `endTurn`, or when the cluster runs. */
  take(input: Parameters<Host<T, C>["take"]>[0]): void {
    this.#host.take(input);
  }

  /** Makes a request, and returns a function that gives its answer once there is one. */
  request(request: T["request"]): () => Answer<T["result"]> | undefined {
    const [id, { events }] = [++this.#requests, this];
    this.take({ kind: "request", id, request });
    return () =>
      events.findLast(
        (event): event is Event<T["result"]> & { kind: "answer" } =>
          event.kind === "answer" && event.id === id,
      );
  }

  /** Fires a timer now, whether or not it is set. */
  fire(name: string): void {
    this.timers.delete(name);
    this.take({ kind: "timer", name });
  }

  /** Ends the turn, and those that its own output causes. */
  endTurn(): void {
    for (let turn = this.#turn; turn !== null; turn = this.#turn) {
      this.#turn = null;
      turn();
      if (!this.isDiskStalled) this.sync();
    }
  }

  sync(): void {
    for (const { records, replaces, synced } of this.#unsynced.splice(0)) {
      if (replaces) this.disk = [];
      for (const record of records) this.disk.push(record);
      synced?.();
    }
  }

  /** Starts a new incarnation from the disk and the first `kept` records that were not fsynced. */
  boot(kept = 0): void {
    const cluster = this.#cluster;
    const protocol = cluster.protocolOf(this.self);
    const { record, message } = protocol.codecs;
    const unsynced = this.#unsynced.flatMap((write) => (write.replaces ? [] : write.records));
    this.disk = [...this.disk, ...unsynced.slice(0, kept)];
    [this.events, this.#unsynced, this.#requests] = [[], [], 0];
    this.timers.clear();
    const stored = (records: readonly T["record"][]) =>
      records.map((entry) => viaJson(record, entry));
    const boot = { self: this.self, peers: cluster.peers, incarnation: ++this.incarnation };
    this.#host = new cluster.Host(
      protocol,
      { ...boot, records: [...this.disk] },
      {
        now: () => cluster.now * this.clockRate,
        schedule: (turn) => void (this.#turn = turn),
        setTimer: (timer) => this.#setTimer(timer),
        append: (records, synced) =>
          void this.#unsynced.push({ records: stored(records), replaces: false, synced }),
        compact: (records) => {
          if (!this.skipsCheckpoints)
            this.#unsynced.push({ records: stored(records), replaces: true });
        },
        send: (to, messages) => {
          for (const one of messages)
            cluster.inFlight.push({ from: this.self, to, message: viaJson(message, one) });
        },
        deliver: (event) => {
          this.events.push(event);
          cluster.onEvent(this, event);
        },
      },
    );
  }

  #setTimer({ name, after }: Timer): void {
    const { now, random } = this.#cluster;
    if (after === null) this.timers.delete(name);
    else
      this.timers.set(name, now + (after[0] + random() * (after[1] - after[0])) / this.clockRate);
  }
}

export interface ClusterOptions {
  /** The number of nodes. Default: 3. */
  readonly size?: number;
  /** The founding nodes. Default: all. */
  readonly peers?: readonly number[];
  /** Draws timeouts, from 0 up to 1. Default: a fixed sequence. */
  readonly random?: () => number;
  /** Replaces the runtime's, such as with one that has a defect. */
  readonly host?: typeof Host | undefined;
}

/** More deliveries than this without a pause are an infinite exchange of messages. */
const DELIVERIES_MAX = 1_000_000;

export class Cluster<T extends Types, C extends Core<T>> {
  readonly protocolOf: (self: number) => Protocol<T, C>;
  readonly peers: readonly number[];
  readonly random: () => number;
  readonly Host: typeof Host;
  readonly nodes: readonly TestNode<T, C>[];
  now = 0;
  inFlight: Packet<T>[] = [];
  /** `settle` loses the packets that this rejects. */
  passes: (packet: Packet<T>) => boolean = () => true;
  onEvent: (node: TestNode<T, C>, event: Event<T["result"]>) => void = () => {};
  /** The pairs of nodes whose link is up. */
  readonly #links = new Set<string>();

  constructor(
    protocol: Protocol<T, C> | ((self: number) => Protocol<T, C>),
    { size = 3, peers, random = goldenSequence(), host = Host }: ClusterOptions = {},
  ) {
    const all = [...Array(size).keys()];
    this.protocolOf = typeof protocol === "function" ? protocol : () => protocol;
    [this.peers, this.random, this.Host] = [peers ?? all, random, host];
    this.nodes = all.map((self) => new TestNode(this, self));
    this.heal();
  }

  node(self: number): TestNode<T, C> {
    return this.nodes[self]!;
  }

  /** Delivers messages in order until none is in flight. No time passes. */
  settle(): void {
    for (let deliveries = 0; deliveries < DELIVERIES_MAX;) {
      for (const node of this.nodes) node.endTurn();
      const packets = this.inFlight.splice(0);
      if (packets.length === 0) return;
      for (const packet of packets) if (this.passes(packet)) this.deliver(packet);
      deliveries += packets.length;
    }
    throw new Error("the nodes never stop sending");
  }

  deliver({ from, to, message }: Packet<T>): void {
    this.node(to).take({ kind: "message", from, message });
  }

  /** Lets time pass: fires the timers that are due, and settles after each. */
  run(milliseconds: number): void {
    const end = this.now + milliseconds;
    do this.settle();
    while (this.fireNext(end));
    this.now = end;
  }

  /** Advances the clock to the earliest timer and fires it, unless that is after `end`. */
  fireNext(end: number): boolean {
    let next: { node: TestNode<T, C>; name: string; at: number } | undefined;
    for (const node of this.nodes)
      for (const [name, at] of node.timers)
        if (at <= end && (next === undefined || at < next.at)) next = { node, name, at };
    if (next === undefined) return false;
    this.now = Math.max(this.now, next.at);
    next.node.fire(next.name);
    return true;
  }

  /** Opens or closes a connection. Closing it loses its messages in flight. */
  link(one: number, other: number, up: boolean): void {
    const pair = `${Math.min(one, other)} ${Math.max(one, other)}`;
    if (one === other || this.#links.has(pair) === up) return;
    if (up) this.#links.add(pair);
    else this.#links.delete(pair);
    const isOnLink = ({ from, to }: Packet<T>) =>
      [from, to].every((end) => end === one || end === other);
    this.inFlight = this.inFlight.filter((packet) => !isOnLink(packet));
    this.node(one).take({ kind: "link", peer: other, up });
    this.node(other).take({ kind: "link", peer: one, up });
  }

  /** Closes all connections of a node. */
  isolate(self: number): void {
    for (const other of this.nodes) this.link(self, other.self, false);
  }

  /** Opens all connections, and lets every packet pass. */
  heal(): void {
    this.passes = () => true;
    for (const one of this.nodes)
      for (const other of this.nodes) this.link(one.self, other.self, true);
  }

  /** Crashes a node, which keeps the first `kept` of its unsynced records, and reconnects it. */
  restart(self: number, kept = 0): void {
    this.isolate(self);
    this.node(self).boot(kept);
    for (const other of this.nodes) this.link(self, other.self, true);
  }
}

/** Evenly spread numbers from 0 up to 1, so that timeouts differ without a seed. */
const goldenSequence = (): (() => number) => {
  let last = 0;
  return () => (last = (last + 0.618_033_988_75) % 1);
};
