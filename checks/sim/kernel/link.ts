/**
 * Ordered delivery between two machines, and partitions. Links are independent of each other. As in
 * TCP, a partition loses nothing: it holds messages back until it heals. Only on a `lossy` link
 * may it lose them.
 */
import { Random } from "../../base/random.ts";
import type { ChoiceMenu, ChoicePoint } from "./choices.ts";
import { KernelEvent } from "./event.ts";
import { hashPrefix } from "./hash.ts";
import type { DeliveryGate, Incarnation, Machine, Run, SimEvent } from "./interfaces.ts";
import type { Origin } from "./log.ts";
import { isDelay, JITTER, LATENCY } from "./time.ts";

export interface Packet {
  /** Describes the packet for a trace: `GET /orders`. */
  readonly label: () => string;
  /**
   * Hands the packet to the receiving host's process, in a step of that host. If the host is down,
   * this function is called with null, outside of any host.
   */
  readonly deliver: (incarnation: Incarnation | null) => void;
  /**
   * Whether the receiver may read this packet in the same poll phase of its event loop as the
   * previous packet. By default it may not, since Node reads a socket once in each turn of the
   * loop.
   */
  readonly sharesPoll?: () => boolean;
  /**
   * True for a packet that the operating system sends on its own, such as the reply to a TCP
   * connect. On a connection from a host to itself, such a packet is there at once, so the event
   * loop can read it in the current poll phase.
   */
  readonly isPrompt?: boolean;
  /** Replaces the default latency, in ms. */
  readonly latency?: number;
  /** Set for a statement to a real server. */
  readonly session?: Origin["session"];
  readonly segment?: Origin["segment"];
}

/**
 * A value that the search can choose as a message's latency. It delays the message until the next
 * message for the same host arrives. Both are then read in one turn of the event loop, which
 * exposes a handler that has an `await` between a check and an update.
 */
export const RACE = "race";

/**
 * The latency of a message in ms, given the value that the search chose (null for the default). For
 * the value `race` the result is an upper bound: the message arrives earlier if another message
 * reaches the same host.
 */
export const messageDelay = ({ delays }: Run, value: string | null): number =>
  value === RACE ? Math.max(LATENCY, ...delays) : Number(value ?? LATENCY);

type Medium = "net" | "lossy" | "copy" | "ipc";

interface InFlight {
  readonly packet: Packet;
  readonly due: number;
  /** The virtual time at which the packet was sent. */
  readonly since: number;
  /**
   * The `position` (a running count of phases) of the receiver's event loop when the packet was
   * sent.
   */
  readonly position: number;
  readonly id: number;
  /**
   * The search chooses a latency for each packet from one host to another. This is the number of
   * this packet's choice, from 1. A replay token uses it to say, for example, "delay the third
   * packet from a to b".
   */
  readonly index: number;
  readonly isRacing: boolean;
  readonly origin: Origin | null;
}

/** Whether a partition blocks messages from one machine to another. */
export type LinkCut = (from: Machine, to: Machine) => boolean;

/**
 * The two choices that the search has about each message from host a to host b. All connections
 * from a to b share them.
 * - `point` (`net a>b`) picks the message's latency, when the message is sent.
 * - `source` (`arrive a>b`) names the choice to postpone the message, when it is about to arrive.
 */
type Route = { readonly point: ChoicePoint; readonly source: string };

/** The choice whether a partition loses the messages of lossy links, or holds them back. */
export const BLOCKED_MESSAGES = "blocked messages";

/** A period in which the messages of some senders take up to `longest` ms. */
interface Slowdown {
  readonly senders: readonly Machine[];
  readonly longest: number;
  readonly until: number;
  /**
   * The random numbers of each route, which start anew in each ms. So when shrinking removes a
   * message, later messages keep their latencies.
   */
  readonly streams: Map<Route, { readonly ms: number; readonly random: Random }>;
}

/** The state that all links of a run share. */
class Network {
  readonly cuts = new Set<LinkCut>();
  /** What each partition does to the messages of lossy links, once it has blocked one. */
  readonly fates = new Map<LinkCut, "lost" | "held">();
  slowdown: Slowdown | null = null;
  /** Links whose first message is due, but blocked by a partition. */
  readonly blocked: Link[] = [];
  /** Links whose first message is delayed until another message reaches the same machine. */
  readonly racing = new Set<Link>();
  /** Called when a partition starts or heals. */
  readonly watchers: (() => void)[] = [];
  readonly menu: ChoiceMenu;
  /** The longest delay to offer for the message that is being sent. */
  limit = Infinity;
  /**
   * Caches the `Route` for each sender, receiver and medium (network or IPC). A route names the
   * search's decisions about message delays. Every remote call creates new links, which would
   * otherwise each build a route.
   */
  readonly routes = new Map<number, Route>();

  constructor({ delays }: Run) {
    const short = delays.filter((delay) => delay <= JITTER[1]).map((delay) => [String(delay)]);
    const long = delays.filter((delay) => delay > JITTER[1]).map(String);
    this.menu = delays.length === 0 ? [] : [...short, [RACE], ...(long.length > 0 ? [long] : [])];
  }

  menuFor(run: Run): ChoiceMenu {
    if (this.limit === Infinity) return this.menu;
    const fits = (value: string): boolean => messageDelay(run, value) <= this.limit;
    return this.menu.map((group) => group.filter(fits)).filter((group) => group.length > 0);
  }
}

const networkOf = (run: Run): Network => new Network(run);

/** Starts a partition. Returns the function that heals it. */
export const partition = (run: Run, cut: LinkCut): (() => void) => {
  const network = run.extension(networkOf);
  network.cuts.add(cut);
  for (const watcher of network.watchers) watcher();
  return () => {
    network.cuts.delete(cut);
    for (const link of network.blocked.splice(0)) link.release();
    for (const watcher of network.watchers) watcher();
  };
};

/** For `duration` ms, gives each message of some senders a random latency of up to `longest` ms. */
export const slowDown = (
  run: Run,
  senders: readonly Machine[],
  longest: number,
  duration: number,
): void => {
  const until = run.now + duration;
  run.extension(networkOf).slowdown = { senders, longest, until, streams: new Map() };
};

/** Calls a function whenever a partition starts or heals. */
export const watchPartitions = (run: Run, watcher: () => void): void =>
  void run.extension(networkOf).watchers.push(watcher);

/** One direction of a connection. */
export class Link implements DeliveryGate {
  readonly from: Machine;
  readonly to: Machine;
  /** Whether the link stays within one machine, where no partition affects it. */
  readonly isLocal: boolean;
  /**
   * Returns the longest delay, in ms, that the search now tries on this link of its own accord. It
   * binds neither the option `delays` nor a replay token.
   */
  delayLimit: (() => number) | null = null;
  readonly #medium: Medium;
  readonly #longest: number;
  readonly #network: Network;
  readonly #route: Route;
  readonly #queue: InFlight[] = [];
  /** The delivery of the first message in flight. Scheduling one at a time keeps them in order. */
  #event: SimEvent | null = null;

  /**
   * Creates one direction of a connection.
   * @param medium `ipc` is for a channel between processes or threads, which neither partitions nor
   * long network delays affect. `lossy` is like `net`, but a partition may lose its messages. `copy`
   * carries a duplicate, which the network may have made beyond any partition.
   */
  constructor(from: Machine, to: Machine, medium: Medium = "net") {
    const { run } = from;
    const network = run.extension(networkOf);
    this.from = from;
    this.to = to;
    this.#network = network;
    this.#medium = medium;
    this.isLocal = medium === "ipc" || from === to;
    // The longest delay that the search may give a message. IPC between threads or processes gets
    // only a short jitter. TCP may get long delays, even within one machine.
    this.#longest = Math.max(
      this.isLocal ? JITTER[1] : 0,
      medium === "ipc" ? 0 : run.reach.longest,
    );

    const key = 2 * (from.id * 2 ** 20 + to.id) + (medium === "ipc" ? 1 : 0);
    this.#route = network.routes.getOrInsertComputed(key, () => {
      const name = `${medium === "ipc" ? medium : "net"} ${from.name}>${to.name}`;
      const allows = (value: string): boolean => value === RACE || isDelay(value);
      return {
        point: this.isLocal
          ? run.jitterPoint(name, [0])
          : run.choices.point(name, { kind: "timing", menu: () => network.menuFor(run), allows }),
        source: `arrive ${from.name}>${to.name}`,
      };
    });
  }

  get longest(): number {
    return Math.min(this.#longest, this.#limit);
  }

  get #limit(): number {
    return this.from.run.reach.given.length > 0 ? Infinity : (this.delayLimit?.() ?? Infinity);
  }

  /** Returns the record of the sending, if the run keeps a log. */
  send(packet: Packet): Origin | null {
    const { run } = this.from;
    this.#network.limit = this.#limit;
    const value = run.choices.choose(this.#route.point);
    const drawn = value === null ? this.#drawLatency() : messageDelay(run, value);
    const isDisturbed = value !== null || drawn > LATENCY;
    if (isDisturbed) run.noteDisturbance(drawn);
    const delay = isDisturbed ? drawn : (packet.latency ?? drawn);

    const origin = run.log?.send(this.from.name, this.to.name, packet.label) ?? null;
    if (origin !== null && packet.session !== undefined) origin.session = packet.session;
    if (origin !== null) origin.segment = packet.segment;
    this.enqueue(packet, delay, origin, this.#route.point.count, value === RACE);
    return origin;
  }

  /** The default latency, or a random one during a slowdown. Short latencies are likelier. */
  #drawLatency(): number {
    const { slowdown } = this.#network;
    const { now, choices, seed } = this.from.run;
    if (slowdown === null || now >= slowdown.until || !choices.isOpen) return LATENCY;
    if (this.isLocal || !slowdown.senders.includes(this.from)) return LATENCY;

    const ms = Math.floor(now);
    let stream = slowdown.streams.get(this.#route);
    if (stream?.ms !== ms) {
      stream = { ms, random: new Random(seed ^ hashPrefix(this.#route.source), ms) };
      slowdown.streams.set(this.#route, stream);
    }

    const longest = Math.min(slowdown.longest, this.#limit);
    return Math.max(LATENCY, Math.floor(longest * stream.random.next() ** 2));
  }

  /**
   * Puts a packet in flight.
   * @param index the number of the choice that has decided the delay; 0 if none has.
   */
  enqueue(packet: Packet, delay: number, origin: Origin | null, index = 0, isRacing = false): void {
    const { run } = this.from;
    if (this.#event !== null) this.#event.latency = null;
    const { length } = this.#queue;
    this.#queue.push({
      packet,
      due: run.now + delay,
      since: run.now,
      position: this.to.loop.position,
      id: run.nextEventId++,
      index,
      isRacing,
      origin,
    });
    if (length === 0) this.#scheduleNext();
  }

  /**
   * Discards the messages in flight. Used when the sender has lost the connection, as in a power
   * loss, and so cannot retransmit them.
   */
  clear(): void {
    for (const { origin } of this.#queue.splice(0)) this.from.run.log?.lose(origin);
    this.#network.racing.delete(this);
    if (this.#event !== null) this.#event.isCancelled = true;
  }

  /** Whether a partition blocks this link now. */
  get isCut(): boolean {
    return this.#findCut() !== null;
  }

  #findCut(): LinkCut | null {
    if (this.isLocal || this.#medium === "copy") return null;
    for (const cut of this.#network.cuts) if (cut(this.from, this.to)) return cut;
    return null;
  }

  /** Whether exactly one message is in flight, and the search has postponed its arrival. */
  get isHeldBack(): boolean {
    return this.#queue.length === 1 && this.#event!.isPostponed;
  }

  tryPass(): boolean {
    const { blocked, racing, fates } = this.#network;
    racing.delete(this);
    const cut = this.#findCut();
    if (cut !== null) {
      const chooseFate = () => this.from.run.chooseOutcome(BLOCKED_MESSAGES, ["lost", "held"]);
      if (this.#medium === "lossy" && fates.getOrInsertComputed(cut, chooseFate) === "lost") {
        const { origin } = this.#queue.shift()!;
        this.from.run.log?.lose(origin);
        this.#scheduleNext();
      } else blocked.push(this);
      return false;
    }

    // The search may have delayed other messages until the next arrival at this host (`RACE`).
    // Release them, so that they arrive together with this message.
    for (const link of racing) if (link.to === this.to && racing.delete(link)) link.release();
    return true;
  }

  /** Makes the first message in flight due at once, since its partition or its delay has ended. */
  release(): void {
    const old = this.#event;
    if (old === null || this.#queue.length === 0) return;

    old.isCancelled = true;
    this.#schedule(0);
    Object.assign(this.#event!, { isOffered: old.isOffered, isPostponed: old.isPostponed });
  }

  #scheduleNext(): void {
    const [first] = this.#queue;
    if (first === undefined) return;
    if (first.isRacing) this.#network.racing.add(this);
    this.#schedule(first.due);
  }

  #schedule(due: number): void {
    const { run, loop } = this.to;
    const { packet, since, position, id, index, origin } = this.#queue[0]!;
    const deliver = (): void => {
      this.#queue.shift();
      this.#scheduleNext();
      packet.deliver(this.to.incarnation);
    };
    const source = this.#route.source;
    const label = packet.label;
    const task = { kind: "message", phase: "poll", source, label, run: deliver } as const;

    const event = new KernelEvent(Math.max(due, run.now), this.to, null, task);
    event.gate = this;
    event.since = since;
    event.id = id;
    event.earliest = packet.sharesPoll?.() === true ? position : loop.position;
    if (!(packet.isPrompt === true && this.from === this.to)) event.earliest++;
    if (this.#queue.length === 1 && due > run.now)
      event.latency = { site: this.#route.point.name, index };
    event.origin = origin;

    this.#event = event;
    run.queue.push(event);
  }
}
